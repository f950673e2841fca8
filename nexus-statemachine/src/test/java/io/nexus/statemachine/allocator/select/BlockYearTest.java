package io.nexus.statemachine.allocator.select;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.crdt.BaseSeed;
import io.nexus.statemachine.model.FeatureLevel;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs a {@link BlockPopulation} in a /21 for a year. {@link BlockAggregationTest} has a short run. */
@Tag("release")
final class BlockYearTest {
    @ParameterizedTest
    @CsvSource({"60, 2", "90, 5"})
    void hostRoutes_stayUnderTheirBound(int utilization, double percentMax) {
        BlockPopulation population =
                new BlockPopulation(BaseSeed.get(), FeatureLevel.LEVEL_3, 21, 2_048 * utilization / 100);

        double worst = population.worstPercentOf(12, 31);

        System.out.printf(
                "At %d %% utilization, at most %.2f %% of the leases needed host routes.%n", utilization, worst);
        assertThat(worst).isLessThan(percentMax);
    }
}
