package io.nexus.api.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.simulation.Violation.Kind;
import io.nexus.statemachine.model.FeatureLevel;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs the {@link RadiusSimulation} at the released feature levels, where a cluster stays until its upgrade is finalized. The seeds
 * are fixed, because the rules of these levels cannot change. Their known faults also show that the checkers work.
 */
@Tag("release")
class ClosedLevelsTest {
    /** Level 0 fails without a lost packet or a lagging node. */
    @ParameterizedTest
    @EnumSource(names = {"ADDRESS_ON_TWO_LINES", "LEASE_ENDED_IN_USE"})
    void levelZero_failsInTheBasicModel(Kind kind) {
        assertFinds(kind, setups(0, random -> Model.BASIC, random -> Faults.NONE));
    }

    @Test
    void levelOne_holdsInTheBasicModel() {
        assertHolds(17, setups(FeatureLevel.LEVEL_1, random -> Model.BASIC, Faults::random));
    }

    /** Each of these hazards defeats level 1 without other faults. */
    @ParameterizedTest
    @EnumSource(names = {"OUTAGES", "POOR_IDENTITIES", "OWN_INTERVALS"})
    void levelOne_putsTwoLinesOnOneAddress(Hazard hazard) {
        assertFinds(
                Kind.ADDRESS_ON_TWO_LINES,
                setups(FeatureLevel.LEVEL_1, random -> Model.extended(hazard), random -> Faults.NONE));
    }

    @Test
    void levelTwo_holdsInTheExtendedModel() {
        assertHolds(11, setups(FeatureLevel.LEVEL_2, Model::random, Faults::random));
    }

    @ParameterizedTest
    @EnumSource(names = {"RUNNING_SESSION_UNANSWERED", "LEASE_ENDED_IN_USE", "ADDRESS_ON_TWO_LINES"})
    void levelTwo_failsInTheImpatientModel(Kind kind) {
        assertFinds(kind, setups(FeatureLevel.LEVEL_2, Model::impatient, Faults::random));
    }

    @ParameterizedTest
    @EnumSource(names = {"ADDRESS_ON_TWO_LINES", "HISTORY_WRONG"})
    void levelTwo_failsInTheDisasterModel(Kind kind) {
        assertFinds(kind, setups(FeatureLevel.LEVEL_2, Model::withDisasters, Faults::random));
    }

    @Test
    void levelThree_holdsWithoutTheHazardsOfLevelFour() {
        assertHolds(
                Setup.COMBINATIONS,
                seed -> Setup.withoutLevel4Hazards(seed, FeatureLevel.LEVEL_3, Population.AMBIGUOUS));
    }

    /** Each of these hazards defeats level 3 with well-configured BNGs and without a random fault. Level 4 passes the same run. */
    @ParameterizedTest
    @EnumSource(names = {"SR_OS_ACCOUNTING", "UNUSED_PREFIXES"})
    void levelThree_distrustsOrdinaryStops(Hazard hazard) {
        long seed = assertFinds(Kind.NEEDLESS_WARNING, identified(FeatureLevel.LEVEL_3, hazard));

        assertThat(RadiusSimulation.run(identified(FeatureLevel.LEVEL_4, hazard).apply(seed))
                        .failures())
                .isEmpty();
    }

    @Test
    void levelFour_holdsWithItsOwnHazards() {
        assertHolds(Setup.COMBINATIONS, seed -> Setup.of(seed, FeatureLevel.LEVEL_4, Population.AMBIGUOUS));
    }

    private static LongFunction<Setup> identified(int level, Hazard hazard) {

        return seed -> new Setup(
                seed,
                level,
                Population.IDENTIFIED,
                PoolSize.SMALL,
                random -> Model.extended(hazard),
                random -> Faults.NONE);
    }

    private static LongFunction<Setup> setups(
            int level, Function<RandomStream, Model> model, Function<RandomStream, Faults> faults) {
        return seed -> new Setup(seed, level, Population.AMBIGUOUS, PoolSize.SMALL, model, faults);
    }

    private static void assertHolds(int seeds, LongFunction<Setup> setups) {
        for (long seed = 1; seed <= seeds; seed++) {
            assertThat(RadiusSimulation.run(setups.apply(seed)).failures())
                    .as("seed %d", seed)
                    .isEmpty();
        }
    }

    /** Returns the seed of the first run that has such a violation. */
    private static long assertFinds(Kind kind, LongFunction<Setup> setups) {
        return LongStream.rangeClosed(1, 50)
                .filter(seed ->
                        RadiusSimulation.run(setups.apply(seed)).counts().containsKey(kind))
                .findFirst()
                .orElseThrow(() -> new AssertionError("No run has " + kind));
    }
}
