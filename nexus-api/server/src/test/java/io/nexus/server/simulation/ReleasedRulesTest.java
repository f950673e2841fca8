package io.nexus.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.simulation.Violation.Kind;
import io.nexus.statemachine.model.FeatureLevel;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Shows that the simulations notice if an address is not withheld: at feature level 5, some of the fixed seeds have a duplicate that no
 * exemption excuses. Each test accepts any of several seeds, because a change to the node also changes the traffic of a run.
 */
class ReleasedRulesTest {
    /** These are the fixed seeds that combine the impatient model with nearly full pools. */
    @Test
    void level5_givesAwayTheAddressOfARadiusSession() {
        assertThat(LongStream.of(1, 4, 13, 22, 25, 34, 43, 46, 55)
                        .mapToObj(seed -> Setup.of(seed, Population.IDENTIFIED).atLevel(FeatureLevel.LEVEL_5))
                        .map(RadiusSimulation::run)
                        .anyMatch(ReleasedRulesTest::hasDuplicate))
                .isTrue();
    }

    @Test
    void level5_givesAwayAReleasedAddressBeforeItsDeadline() {
        assertThat(LongStream.rangeClosed(1, 200)
                        .mapToObj(seed -> ApiSimulation.setup(seed).atLevel(FeatureLevel.LEVEL_5))
                        .map(ApiSimulation::run)
                        .anyMatch(ReleasedRulesTest::hasDuplicate))
                .isTrue();
    }

    private static boolean hasDuplicate(RadiusSimulation.Result result) {
        return result.counts().containsKey(Kind.ADDRESS_ON_TWO_LINES);
    }
}
