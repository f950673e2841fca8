package io.nexus.api.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.simulation.Violation.Kind;
import io.nexus.statemachine.model.FeatureLevel;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Runs the {@link ApiSimulation}, by default on the <em>fixed seeds</em>. See docs/development/api-simulation.md for the system properties. */
class ApiSimulationProperties {
    private static final int FIXED_SEEDS = 200;

    @Test
    void bngsOnTheApi_areSafeAndRecover() {
        SeedRange range = SeedRange.fromProperties(FIXED_SEEDS);
        int level = (int)
                SeedRange.property("nexus.level", FeatureLevel.HIGHEST, FeatureLevel.LEVEL_3, FeatureLevel.HIGHEST);

        Tally tally = Tally.of("renewing", range, seed -> ApiSimulation.setup(seed, level), ApiSimulation::run);

        System.out.println(tally.summary(level));
        tally.requirePass();
        tally.requireWithin(ExemptionCeilings.read(), level);
        if (range.isFixed()) {
            assertThat(tally.scenarios())
                    .contains(ApiScenario.values())
                    .contains(
                            Scenario.RESTORE,
                            Scenario.FORCED_RECOVERY,
                            Scenario.OUTAGE_LONGER_THAN_LEASE,
                            Scenario.GROUP_ACROSS_SEGMENTS,
                            Scenario.POOL_EXHAUSTED,
                            Scenario.STATIC_ADDRESS_LOGIN,
                            Scenario.PACKET_DELAYED,
                            Scenario.PACKET_DUPLICATED,
                            Scenario.ANSWER_LOST,
                            Scenario.COMMAND_REPLAYED);
        }
    }

    @Test
    void level3_breaksEachSafetyRule_withoutLosingWrites() {
        assertThat(LongStream.rangeClosed(1, 20)
                        .mapToObj(seed -> ApiSimulation.setup(2 * seed + 1, FeatureLevel.LEVEL_3))
                        .flatMap(setup -> ApiSimulation.run(setup).counts().keySet().stream()))
                .contains(
                        Kind.ADDRESS_ON_TWO_LINES,
                        Kind.LEASE_ENDED_IN_USE,
                        Kind.RUNNING_SESSION_ENDED,
                        Kind.DISPLACED_SESSION_RENEWED,
                        Kind.PERMANENT_ADDRESS_LOST);
    }

    @Test
    void seed_alwaysGivesTheSameRun() {
        for (long seed = 1; seed <= 4; seed++) {
            Setup setup = ApiSimulation.setup(seed, FeatureLevel.HIGHEST);
            RadiusSimulation.Result first = ApiSimulation.run(setup);

            assertThat(ApiSimulation.run(setup)).isEqualTo(first);
        }
    }
}
