package io.nexus.statemachine.allocator.select;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.model.FeatureLevel;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the host routes of a {@link BlockPopulation} at feature levels 2 and 3. */
final class BlockAggregationTest {
    private static final long SEED = 1;

    @Test
    void churnWithinTheHoldTime_needsNoHostRoutes_fromLevel3() {
        assertThat(percentAfterBurst(FeatureLevel.LEVEL_2)).isGreaterThan(60);
        assertThat(percentAfterBurst(FeatureLevel.LEVEL_3)).isZero();
    }

    private static double percentAfterBurst(int featureLevel) {
        BlockPopulation population = new BlockPopulation(SEED, featureLevel, 22, 600);
        population.churnBurst();
        return population.hostRoutePercent();
    }

    @ParameterizedTest
    @CsvSource({"60, 2", "90, 5"})
    void hostRoutes_stayUnderTheirBound_fromLevel3(int utilization, double percentMax) {
        assertThat(worstPercent(FeatureLevel.LEVEL_2, utilization)).isGreaterThan(percentMax);
        assertThat(worstPercent(FeatureLevel.LEVEL_3, utilization)).isLessThan(percentMax);
    }

    private static double worstPercent(int featureLevel, int utilization) {
        return new BlockPopulation(SEED, featureLevel, 22, 1_024 * utilization / 100).worstPercentOf(1, 4);
    }
}
