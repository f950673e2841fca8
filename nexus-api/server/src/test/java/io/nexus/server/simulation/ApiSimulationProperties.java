package io.nexus.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Runs the {@link ApiSimulation}, by default on the <em>fixed seeds</em>. See docs/development/simulations.md for the properties. */
class ApiSimulationProperties {
    private static final int FIXED_SEEDS = 200;

    @Test
    void bngsOnTheApi_areSafeAndRecover() {
        SeedRange range = SeedRange.fromProperties(FIXED_SEEDS);

        Tally tally = Tally.of("renewing", range, seed -> ApiSimulation.setup(seed), ApiSimulation::run);

        System.out.println(tally.summary());
        tally.requirePass();
        tally.requireWithin(ExemptionCeilings.read());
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
    void seed_alwaysGivesTheSameRun() {
        for (long seed = 1; seed <= 4; seed++) {
            Setup setup = ApiSimulation.setup(seed);
            RadiusSimulation.Result first = ApiSimulation.run(setup);

            assertThat(ApiSimulation.run(setup)).isEqualTo(first);
        }
    }
}
