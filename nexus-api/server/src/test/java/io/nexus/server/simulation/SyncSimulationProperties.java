package io.nexus.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the {@link ApiSimulation} with BNGs that synchronize, in small pools. See docs/development/simulations.md. */
class SyncSimulationProperties {
    private static final int FIXED_SEEDS = 80;

    private final SeedRange range = SeedRange.fromProperties(FIXED_SEEDS);

    @Test
    void bngsThatAllSynchronize_haveTheGuarantee() {
        Tally tally = requirePass("synchronizing", range, SyncSimulationProperties::synchronizing);

        assertThat(tally.exemptions())
                .isSubsetOf(
                        Exemption.OPERATOR_ORDER,
                        Exemption.LONG_SILENCE,
                        Exemption.UNKNOWN_CUT_OFF_BNG,
                        Exemption.RESTART_BEFORE_STANDBY_TABLE,
                        Exemption.CUT_OFF_NAMESAKE);
        if (range.isFixed()) {
            assertThat(tally.scenarios())
                    .containsAll(EnumSet.complementOf(
                            EnumSet.of(SyncScenario.RENEWING_NAMESAKE, SyncScenario.RESUMED_WITHIN_A_MINUTE)))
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
        Tally tally = requirePass("mixed", range.firstQuarter(), SyncSimulationProperties::mixed);

        if (range.isFixed()) {
            assertThat(tally.scenarios()).contains(SyncScenario.RENEWING_NAMESAKE);
        }
    }

    /** Few seeds lose writes while the network and all BNGs are sound, and none of the fixed ones does. */
    @ParameterizedTest
    @ValueSource(longs = {180, 384})
    void restoredPool_resumesWithinAMinute_despiteAWrongTable(long seed) {
        RadiusSimulation.Result result = ApiSimulation.run(setup(seed), synchronizing(seed));

        assertThat(result.scenarios()).contains(SyncScenario.RESUMED_WITHIN_A_MINUTE);
        assertThat(result.failures()).isEmpty();
    }

    @Test
    void lostMoveFromRadius_endsNoSession() {
        replay(507_580_860, Fleet.mixed(507_580_860));
    }

    @Test
    void restoredClaimWithoutDeadline_blocksNoAddressThatItsHolderHasLeft() {
        replay(732, Fleet.of(ApiBng.Protocol.RENEWAL, ApiBng.Protocol.RADIUS, ApiBng.Protocol.SYNC));
    }

    @Test
    void poolThatReturnsToTheScopeOfAStandby_keepsTheAddressesThatItHasTakenOver() {
        replay(301_898_825, synchronizing(301_898_825));
    }

    private static void replay(long seed, Fleet fleet) {
        Tally.of(
                        "pinned",
                        SeedRange.pinned(seed),
                        SyncSimulationProperties::setup,
                        setup -> ApiSimulation.run(setup, fleet))
                .requirePass();
    }

    /** In each of these runs, a session is harmed unless the pool has the rules for its variation. */
    @ParameterizedTest
    @CsvSource({"POOL_CHANGES, 48", "NAMESAKE, 6", "NAMED_ADDRESSES, 20", "WRONG_TABLE, 6"})
    void variation_harmsNoSession(Variation variation, long seed) {
        replay(seed, Fleet.SYNCHRONIZING.with(Set.of(variation)));
    }

    @Test
    void seed_alwaysGivesTheSameRun() {
        for (Fleet fleet : List.of(Fleet.mixed(4), Fleet.SYNCHRONIZING.with(EnumSet.allOf(Variation.class)))) {
            RadiusSimulation.Result once = ApiSimulation.run(setup(4), fleet);

            assertThat(ApiSimulation.run(setup(4), fleet)).isEqualTo(once);
        }
    }

    private static Tally requirePass(String population, SeedRange seeds, LongFunction<Fleet> fleet) {
        Tally tally = Tally.of(
                population,
                seeds,
                SyncSimulationProperties::setup,
                setup -> ApiSimulation.run(setup, fleet.apply(setup.seed())));
        System.out.println(tally.summary());
        tally.requirePass();
        tally.requireWithin(ExemptionCeilings.read());
        return tally;
    }

    private static Fleet synchronizing(long seed) {
        return Fleet.SYNCHRONIZING.with(Variation.random(seed, Variation.values()));
    }

    /** The other variations harm BNGs that do not synchronize in ways that the manual lists. */
    private static Fleet mixed(long seed) {
        return Fleet.mixed(seed).with(Variation.random(seed, Variation.NAMESAKE, Variation.WRONG_TABLE));
    }

    private static Setup setup(long seed) {
        return ApiSimulation.setup(seed, PoolSize.SMALL);
    }
}
