package io.nexus.api.service.radius.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.crdt.BaseSeed;
import io.nexus.statemachine.model.FeatureLevel;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the {@link RadiusSimulation}, the {@link ImpatientSimulation} and the {@link DisasterSimulation}.
 * {@code -Dseed=N} repeats one run; {@code -Dnexus.seeds=N} sets the number of runs, which then use all cores.
 * With both, the runs begin at that seed, and otherwise at the {@link BaseSeed}.
 */
class RadiusSimulationProperties {
    /** About the fewest runs from seed 1 that reach every {@link Scenario}. */
    private static final int BASIC_SEEDS = 17;

    private static final int EXTENDED_SEEDS = 11;
    private static final int IMPATIENT_SEEDS = 15;
    private static final int DISASTER_SEEDS = 12;
    private static final int QUEUE_SEEDS = 6;
    private static final int FAILOVER_SEEDS = 6;

    @Test
    void basicModel_holdsAtLevelOne() {
        check(
                seed -> RadiusSimulation.run(seed, FeatureLevel.LEVEL_1, loop -> Model.BASIC, Faults::random),
                Scenario.of(false),
                BASIC_SEEDS);
    }

    @ParameterizedTest
    @ValueSource(longs = {920093, 920773, 921598, 921980})
    void basicModel_holdsInRareRuns(long seed) {
        assertThat(RadiusSimulation.run(seed, FeatureLevel.LEVEL_1, loop -> Model.BASIC, Faults::random)
                        .violations())
                .isEmpty();
    }

    @Test
    void extendedModel_holdsAtTheHighestLevel() {
        check(
                seed -> RadiusSimulation.run(seed, FeatureLevel.HIGHEST, Model::random, Faults::random),
                Scenario.of(true),
                EXTENDED_SEEDS);
    }

    @Test
    void impatientModel_holdsAtTheHighestLevel() {
        check(
                seed -> ImpatientSimulation.run(seed, FeatureLevel.HIGHEST),
                Scenario.ofImpatientModel(),
                IMPATIENT_SEEDS);
    }

    @ParameterizedTest
    @CsvSource({"4, RUNNING_SESSION_UNANSWERED", "20, LEASE_ENDED_IN_USE", "25, ADDRESS_ON_TWO_LINES"})
    void impatientModel_failsAtLevelTwo(long seed, Violation.Kind kind) {
        assertThat(ImpatientSimulation.run(seed, FeatureLevel.LEVEL_2).violations())
                .extracting(Violation::kind)
                .contains(kind);
    }

    @ParameterizedTest
    @ValueSource(
            longs = {
                590370, 590584, 590674, 601926, 610369, 740071, 750365, 750484, 840594, 841110, 851310, 851725, 860170,
                860493, 860730, 870261, 900040, 900054, 971462
            })
    void impatientModel_holdsInRareRuns(long seed) {
        assertThat(ImpatientSimulation.run(seed, FeatureLevel.HIGHEST).violations())
                .isEmpty();
    }

    @Test
    void disasterModel_holdsAtTheHighestLevel() {
        check(seed -> DisasterSimulation.run(seed, FeatureLevel.HIGHEST), Scenario.ofDisasterModel(), DISASTER_SEEDS);
    }

    @ParameterizedTest
    @ValueSource(longs = {5, 19})
    void disasterModel_duplicatesAnAddressAndFalsifiesTheHistoryAtLevelTwo(long seed) {
        assertThat(DisasterSimulation.run(seed, FeatureLevel.LEVEL_2).violations())
                .extracting(Violation::kind)
                .contains(Violation.Kind.ADDRESS_ON_TWO_LINES, Violation.Kind.HISTORY_WRONG);
    }

    @ParameterizedTest
    @ValueSource(
            longs = {
                101, 1128, 1163, 1167, 1256, 2154, 2161, 3135, 710022, 710197, 710358, 710366, 730248, 810014, 810094,
                810132, 810166, 900835, 920177, 920346, 920377, 920396, 920519, 920733, 920778, 920784, 921476, 921884,
                960044, 971362, 971432, 971621
            })
    void disasterModel_holdsInRareRuns(long seed) {
        assertThat(DisasterSimulation.run(seed, FeatureLevel.HIGHEST).violations())
                .isEmpty();
    }

    /** A cluster stays at level 2 until its upgrade is finalized. The seeds are fixed, because level 3 corrects rare faults. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 13483, 20653, 21460})
    void extendedModel_holdsAtLevelTwo(long seed) {
        assertThat(RadiusSimulation.run(seed, FeatureLevel.LEVEL_2, Model::random, Faults::random)
                        .violations())
                .isEmpty();
    }

    /** These runs reach orders of packets that fewer than one run in a hundred reaches. */
    @ParameterizedTest
    @ValueSource(
            longs = {
                41, 313, 10059, 10293, 10361, 10412, 10507, 10590, 10598, 10634, 10888, 10970, 11040, 11097, 11125,
                11493, 11654, 11803, 12039, 12184, 12573, 12708, 13192, 13346, 13483, 20429, 20446, 20653, 20681, 20799,
                20841, 21133, 21221, 21460, 590249, 620138, 830245, 830365, 830487, 830492, 900035, 900079, 920297,
                920465, 920580, 920709, 921704, 921781, 921869, 921953, 930328, 930423, 940318, 940376, 950092, 971022,
                971486, 971532, 971990
            })
    void extendedModel_holdsInRareRuns(long seed) {
        assertThat(RadiusSimulation.run(seed, FeatureLevel.HIGHEST, Model::random, Faults::random)
                        .violations())
                .isEmpty();
    }

    @Test
    void extendedModel_holdsWithQueuedRestarts() {
        check(RadiusSimulationProperties::runWithQueuedRestarts, Set.of(Scenario.RESTART_QUEUED), QUEUE_SEEDS);
    }

    @ParameterizedTest
    @ValueSource(
            longs = {
                10059, 10412, 10507, 830365, 830487, 830492, 900060, 900069, 900079, 900299, 900682, 900796, 921878,
                950016, 950092, 971239
            })
    void extendedModel_holdsWithQueuedRestartsInRareRuns(long seed) {
        assertThat(runWithQueuedRestarts(seed).violations()).isEmpty();
    }

    private static RadiusSimulation.Result runWithQueuedRestarts(long seed) {
        return RadiusSimulation.run(
                seed, FeatureLevel.HIGHEST, loop -> Model.random(loop).withQueuedRestarts(), Faults::random);
    }

    @Test
    void impatientModel_holdsWithQueuedRestarts() {
        check(
                seed -> ImpatientSimulation.run(
                        seed,
                        FeatureLevel.HIGHEST,
                        loop -> Model.impatient(loop).withQueuedRestarts()),
                Set.of(Scenario.RESTART_QUEUED),
                QUEUE_SEEDS);
    }

    /** In run 27, a clone logs in again after the silent BNG of the first line has resumed its reports. */
    @ParameterizedTest
    @ValueSource(longs = {27, 900040, 900580})
    void impatientModel_holdsWithQueuedRestartsInRareRuns(long seed) {
        assertThat(ImpatientSimulation.run(
                                seed,
                                FeatureLevel.HIGHEST,
                                loop -> Model.impatient(loop).withQueuedRestarts())
                        .violations())
                .isEmpty();
    }

    @Test
    void impatientModel_holdsWithFailovers() {
        check(RadiusSimulationProperties::runWithFailovers, Set.of(Scenario.MISSED_START_LEFT_SUSPECT), FAILOVER_SEEDS);
    }

    /**
     * In runs 4 and 28, the Start of an IPv6 session reaches no lease, and the line's IPv4 session then stops. In run 950021,
     * a line without a prefix reports while its clone at another BNG has one. In runs 970870 and 971742, a login whose Start was missed looks abandoned.
     */
    @ParameterizedTest
    @ValueSource(longs = {4, 28, 950021, 970579, 970870, 971034, 971742})
    void impatientModel_holdsWithFailoversInRareRuns(long seed) {
        assertThat(runWithFailovers(seed).violations()).isEmpty();
    }

    private static RadiusSimulation.Result runWithFailovers(long seed) {
        return ImpatientSimulation.run(
                seed, FeatureLevel.HIGHEST, loop -> Model.impatient(loop).withFailovers());
    }

    @Test
    void disasterModel_holdsWithQueuedRestarts() {
        check(
                seed -> DisasterSimulation.run(
                        seed,
                        FeatureLevel.HIGHEST,
                        loop -> Model.withDisasters(loop).withQueuedRestarts()),
                Set.of(Scenario.RESTART_QUEUED),
                DISASTER_SEEDS);
    }

    @ParameterizedTest
    @ValueSource(longs = {900763, 910082, 920350, 921315, 971362, 971621})
    void disasterModel_holdsWithQueuedRestartsInRareRuns(long seed) {
        assertThat(DisasterSimulation.run(
                                seed,
                                FeatureLevel.HIGHEST,
                                loop -> Model.withDisasters(loop).withQueuedRestarts())
                        .violations())
                .isEmpty();
    }

    @Test
    void seed_givesTheSameRunEveryTime() {
        assertThat(DisasterSimulation.run(BaseSeed.get(), FeatureLevel.HIGHEST))
                .isEqualTo(DisasterSimulation.run(BaseSeed.get(), FeatureLevel.HIGHEST));
        assertThat(ImpatientSimulation.run(BaseSeed.get(), FeatureLevel.HIGHEST))
                .isEqualTo(ImpatientSimulation.run(BaseSeed.get(), FeatureLevel.HIGHEST));
        assertThat(RadiusSimulation.run(BaseSeed.get(), FeatureLevel.HIGHEST, Model::random, Faults::random))
                .isEqualTo(RadiusSimulation.run(BaseSeed.get(), FeatureLevel.HIGHEST, Model::random, Faults::random));
    }

    private static void check(LongFunction<RadiusSimulation.Result> simulation, Set<Scenario> expected, int seeds) {
        Long given = Long.getLong("seed");
        long first = given == null ? BaseSeed.get() : given;
        int runs = Integer.getInteger("nexus.seeds", given == null ? seeds : 1);
        Set<Scenario> missed = Collections.synchronizedSet(EnumSet.copyOf(expected));
        Map<Long, String> failures = new ConcurrentSkipListMap<>();
        AtomicReference<Throwable> anyCrash = new AtomicReference<>();
        LongStream all = LongStream.range(first, first + runs);
        (runs > seeds ? all.parallel() : all).forEach(seed -> {
            try {
                RadiusSimulation.Result result = simulation.apply(seed);
                if (!result.violations().isEmpty()) {
                    failures.put(seed, result.violations().get(0).description() + "\n" + result.setup());
                }
                missed.removeAll(result.scenarios());
            } catch (AssertionError crash) {
                failures.put(seed, crash + ", caused by " + crash.getCause());
                anyCrash.compareAndSet(null, crash);
            }
            if (failures.containsKey(seed)) { // a long run takes over an hour to report
                System.out.println("Failing seed " + seed + ": "
                        + failures.get(seed).lines().findFirst().orElse(""));
            }
        });
        if (!failures.isEmpty()) {
            throw new AssertionError(describe(failures), anyCrash.get());
        }
        if (first == 1 && runs >= seeds) {
            assertThat(missed).as("scenarios that no run reached").isEmpty();
        }
    }

    /** Lists every failing seed with its violation, and then the trace of the first. */
    private static String describe(Map<Long, String> failures) {
        StringBuilder text = new StringBuilder("Failing seeds: " + failures.keySet() + "\n");
        failures.forEach((seed, failure) ->
                text.append("-Dseed=" + seed + " " + failure.lines().findFirst().orElse("") + "\n"));
        return text + "\n" + failures.values().iterator().next();
    }

    /** Feature level 1 keeps the session logic of release 1d9f2702. Each of these hazards defeats it without other faults. */
    @ParameterizedTest
    @EnumSource(names = {"OUTAGES", "POOR_IDENTITIES", "OWN_INTERVALS"})
    void levelOne_putsTwoLinesOnOneAddress(Hazard hazard) {
        assertThat(LongStream.rangeClosed(5, 50)
                        .anyMatch(seed -> RadiusSimulation.run(
                                        seed, FeatureLevel.LEVEL_1, loop -> Model.extended(hazard), loop -> Faults.NONE)
                                .violations()
                                .stream()
                                .anyMatch(violation -> violation.kind() == Violation.Kind.ADDRESS_ON_TWO_LINES)))
                .isTrue();
    }

    /** Feature level 0 keeps the session logic of the first release. It fails without a lost packet or a lagging node. */
    @Test
    void levelZero_putsTwoLinesOnOneAddress() {
        Set<Violation.Kind> found = EnumSet.noneOf(Violation.Kind.class);
        for (long seed = 1; seed <= 4; seed++) {
            RadiusSimulation.run(seed, 0, loop -> Model.BASIC, loop -> Faults.NONE)
                    .violations()
                    .forEach(violation -> found.add(violation.kind()));
        }
        assertThat(found).contains(Violation.Kind.ADDRESS_ON_TWO_LINES, Violation.Kind.LEASE_ENDED_IN_USE);
    }
}
