package io.nexus.statemachine.allocator.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.ClaimSegment;
import io.nexus.statemachine.allocator.TestBng;
import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.SegmentState;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.roaringbitmap.RoaringBitmap;

/** Tests that a routine call of a BNG skips the pools in which nothing can happen, and only those. */
final class SyncPoolIndexTest {
    private static final int POOLS = 50;

    private final ClaimSegment pool = new ClaimSegment();
    private final TestBng bng = pool.bng("bng-1");

    SyncPoolIndexTest() {
        for (int instance = 2; instance <= POOLS; instance++) {
            pool.segment.with(instance, "10.9." + instance + ".0/24", 32);
        }
    }

    @Test
    void onlyThePoolsThatTheBngUses_areRelevant() {
        bng.list();
        bng.allocate("ann");

        assertThat(relevantTo("bng-1")).containsExactly(ClaimSegment.POOL);
        assertThat(relevantTo("bng-2")).isEmpty();
    }

    @Test
    void poolThatLearns_isRelevantToEveryBng() {
        pool.beginLearning();

        assertThat(relevantTo("bng-2")).contains(ClaimSegment.POOL);
    }

    @Test
    void firstClaimAfterRoutineCalls_isAskedAbout() {
        bng.list();
        bng.call();
        var ann = bng.allocate("ann");
        pool.releaseByOperator(ann);

        assertThat(bng.call().asked()).containsExactly(ann.prefix());
    }

    @Test
    void lossAfterRoutineCalls_makesATableDue_althoughTheBngHasNothing() {
        bng.list();
        assertThat(bng.call().wantsTable()).isFalse();

        pool.loseWrites();

        assertThat(bng.call().wantsTable()).isTrue();
    }

    private List<Integer> relevantTo(String gateway) {
        SegmentState state = new SegmentState(TestSegment.SEGMENT);
        state.load(pool.segment.rows);
        return state.syncPools.relevantTo(gateway, RoaringBitmap.bitmapOfRange(1, POOLS + 1)).stream()
                .map(PoolState::instance)
                .toList();
    }
}
