package io.nexus.api.service.radius.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.service.radius.simulation.Violation.Kind;
import io.nexus.statemachine.model.FeatureLevel;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs the {@link RadiusSimulation} at the released feature levels, where a cluster stays until its upgrade is finalized. The seeds
 * are fixed, because the rules of these levels cannot change. Their known faults also show that the checkers work.
 */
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
    void levelThree_holdsInEachModel() {
        assertHolds(Setup.COMBINATIONS, seed -> Setup.of(seed, FeatureLevel.LEVEL_3, Population.AMBIGUOUS));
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

    /** Stops at the first run that has such a violation. */
    private static void assertFinds(Kind kind, LongFunction<Setup> setups) {
        assertThat(LongStream.rangeClosed(1, 50)
                        .mapToObj(setups)
                        .anyMatch(setup -> RadiusSimulation.run(setup).counts().containsKey(kind)))
                .as("a run with %s", kind)
                .isTrue();
    }
}
