package io.nexus.api.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.simulation.Violation.Kind;
import io.nexus.statemachine.model.FeatureLevel;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the {@link ApiSimulation} with BNGs that synchronize, in small pools. See docs/development/api-simulation.md. */
class SyncSimulationProperties {
    private static final int FIXED_SEEDS = 100;

    /** A search for the harm of a broken rule gives up after this many seeds. */
    private static final int SEARCH_SEEDS = 1_000;

    private final SeedRange range = SeedRange.fromProperties(FIXED_SEEDS);

    @Test
    void bngsThatAllSynchronize_haveTheGuarantee() {
        Tally tally = requirePass("synchronizing", range, seed -> Fleet.SYNCHRONIZING);

        assertThat(tally.exemptions())
                .isSubsetOf(
                        Exemption.OPERATOR_ORDER,
                        Exemption.LONG_SILENCE,
                        Exemption.UNKNOWN_CUT_OFF_BNG,
                        Exemption.RESTART_BEFORE_STANDBY_TABLE);
        if (range.isFixed()) {
            assertThat(tally.scenarios())
                    .contains(SyncScenario.values())
                    .contains(
                            ApiScenario.STANDBY_TAKEOVER,
                            ApiScenario.RESTART_WITH_TABLE,
                            ApiScenario.RESTART_WITHOUT_TABLE,
                            ApiScenario.PARTITION_LONGER_THAN_LEASE,
                            ApiScenario.POOL_WITHOUT_TTL,
                            Scenario.RESTORE,
                            Scenario.FORCED_RECOVERY,
                            Scenario.OUTAGE_LONGER_THAN_LEASE,
                            Scenario.GROUP_ACROSS_SEGMENTS,
                            Scenario.POOL_EXHAUSTED);
        }
    }

    @Test
    void besideRenewalsAndRadius_eachBngKeepsItsOwnGuarantee() {
        requirePass("mixed", range.firstQuarter(), Fleet::mixed);
    }

    @Test
    void lostMoveFromRadius_endsNoSession() {
        replay(507_580_860, Fleet.mixed(507_580_860));
    }

    @Test
    void restoredClaimWithoutDeadline_blocksNoAddressThatItsHolderHasLeft() {
        replay(732, Fleet.of(ApiBng.Protocol.RENEWAL, ApiBng.Protocol.RADIUS, ApiBng.Protocol.SYNC));
    }

    private static void replay(long seed, Fleet fleet) {
        Tally.of(
                        "mixed",
                        SeedRange.pinned(seed),
                        SyncSimulationProperties::setup,
                        setup -> ApiSimulation.run(setup, fleet))
                .requirePass();
    }

    @ParameterizedTest
    @EnumSource
    void bngThatBreaksARule_losesAClaim(ClientMistake mistake) {
        assertThat(firstHarmfulSeed(new Fleet(List.of(ApiBng.Protocol.SYNC), mistake, Set.of())))
                .isPresent();
    }

    @Test
    void seed_alwaysGivesTheSameRun() {
        RadiusSimulation.Result once = ApiSimulation.run(setup(4), Fleet.mixed(4));

        assertThat(ApiSimulation.run(setup(4), Fleet.mixed(4))).isEqualTo(once);
    }

    /** Returns the first seed that leaves a session without its claim. */
    static Optional<Long> firstHarmfulSeed(Fleet fleet) {
        return LongStream.rangeClosed(1, SEARCH_SEEDS)
                .filter(seed -> ApiSimulation.run(setup(seed), fleet).counts().containsKey(Kind.LEASE_ENDED_IN_USE))
                .boxed()
                .findFirst();
    }

    private static Tally requirePass(String population, SeedRange seeds, LongFunction<Fleet> fleet) {
        Tally tally = Tally.of(
                population,
                seeds,
                SyncSimulationProperties::setup,
                setup -> ApiSimulation.run(setup, fleet.apply(setup.seed())));
        System.out.println(tally.summary(FeatureLevel.HIGHEST));
        tally.requirePass();
        tally.requireWithin(ExemptionCeilings.read(), FeatureLevel.HIGHEST);
        return tally;
    }

    private static Setup setup(long seed) {
        return ApiSimulation.setup(seed, FeatureLevel.HIGHEST, PoolSize.SMALL);
    }
}
