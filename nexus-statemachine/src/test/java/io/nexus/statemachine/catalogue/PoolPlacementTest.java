package io.nexus.statemachine.catalogue;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.FeatureLevel;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PoolPlacementTest {

    /** Computed apart from the code, from its description. */
    @ParameterizedTest
    @CsvSource({
        "0, '', 7bd3144f29c0cc9e",
        "42, residential, 9b19620ed775b62a",
        "-1, p/ü, 7ea39b696e240889",
    })
    void hash_ofTheVectors_neverChanges(long seed, String text, String hash) {
        assertThat(Long.toHexString(PoolPlacement.hash(seed, text))).isEqualTo(hash);
    }

    @Test
    void segment_ofManyPools_isEven() {
        int[] pools = new int[13];
        for (int i = 0; i < 12_000; i++) {
            pools[PoolPlacement.segment(42, "pool-" + i, 12)]++;
        }

        assertThat(pools[0]).isZero();
        for (int segment = 1; segment <= 12; segment++) {
            assertThat(pools[segment]).isBetween(850, 1150);
        }
    }

    @Test
    void newPool_takesTheFirstSegmentFromItsHashOnThatHasTheFewestPools() {
        ClusterPlan old = new ClusterPlan(
                1,
                "c",
                List.of(),
                3,
                42,
                FeatureLevel.formatVersion(FeatureLevel.LEVEL_5),
                150,
                Collections.nCopies(4, List.of("n1")));
        ClusterPlan plan = old.withFeatureLevel(FeatureLevel.LEVEL_6)
                .withSingleReplicaSegment("n1")
                .withRingSegment(List.of("n1"));

        assertThat(PoolPlacement.segment(plan, "residential", segment -> 1)).isEqualTo(3);
        assertThat(PoolPlacement.segment(plan, "residential", segment -> segment == 3 ? 2 : 1))
                .isEqualTo(5);
        assertThat(PoolPlacement.segment(plan, "residential", segment -> segment >= 3 ? 2 : 1))
                .isEqualTo(1);
        assertThat(PoolPlacement.segment(old, "residential", segment -> segment == 2 ? 9 : 0))
                .isEqualTo(2);
    }
}
