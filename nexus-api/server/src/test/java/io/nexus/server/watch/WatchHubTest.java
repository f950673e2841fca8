package io.nexus.server.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.replication.FeedListener;
import io.nexus.crdt.Position;
import io.nexus.crdt.Step;
import io.nexus.server.service.TestLog;
import java.util.List;
import org.junit.jupiter.api.Test;

final class WatchHubTest {
    private static final int ADDED = WatchNode.SEGMENTS + 1;

    @Test
    void dispatchBetweenTheFirstCommitOfAnAddedSegmentAndItsChangeSet_findsNoGap() {
        try (WatchNode node = new WatchNode(100, 10, List.of())) {
            DispatchCursor cursor = new DispatchCursor(ADDED, node.hub.ring(ADDED));
            cursor.detectGap(cursor.ring.view());
            node.store.segment(ADDED).commit(Position.start(ADDED, 1, WatchNode.NONCE), List.of());
            FeedListener afterDispatch = new FeedListener() {
                @Override
                public void onStep(Step step) {
                    assertThat(cursor.detectGap(node.hub.ring(ADDED).view())).isNull();
                    node.hub.onStep(step);
                }

                @Override
                public void onInstalled(int segment) {}
            };

            new TestLog(ADDED, node.store, afterDispatch).open(TestLog.pool("homes", "10.1.0.0/24", 1, ADDED));

            assertThat(cursor.detectGap(node.hub.ring(ADDED).view())).isNull();
            assertThat(cursor.ring.get(1)).isNotNull();
        }
    }
}
