package io.nexus.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.simulation.Violation.Kind;
import io.nexus.statemachine.model.FeatureLevel;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Shows that the simulations notice if an address is not withheld: at feature level 5, a run has a duplicate that no exemption excuses.
 * Each test stops at the first such seed, because any change to the node can change the traffic of a single pinned one.
 */
class ReleasedRulesTest {
    /** Every seventh seed from 25 on has the impatient model, and the first one has a duplicate. */
    @Test
    void level5_givesAwayTheAddressOfARadiusSession() {
        assertThat(LongStream.iterate(25, seed -> seed + 7)
                        .limit(200)
                        .mapToObj(seed -> Setup.of(seed, Population.IDENTIFIED))
                        .map(setup -> new Setup(
                                setup.seed(),
                                setup.population(),
                                PoolSize.SMALL,
                                setup.model(),
                                setup.faults(),
                                FeatureLevel.LEVEL_5))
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
