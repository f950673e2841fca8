package io.nexus.api.replication.sink;

import io.nexus.api.peer.Peers;
import io.nexus.api.replication.FeedListener;
import io.nexus.api.replication.FeedMetrics;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * The node-wide services that all followed streams share.
 *
 * @param writer the single thread that writes the read replicas
 * @param repairs the single thread for repairs, which blocks on the disk and on peers
 * @param fetches the limit on concurrent snapshot transfers
 */
record FollowContext(
        Peers peers,
        Supplier<String> clusterId,
        PeerTails tails,
        Upstreams upstreams,
        FeedListener listener,
        FeedMetrics metrics,
        Executor writer,
        Executor repairs,
        FetchLimit fetches) {

    /** Counts the permits for snapshot transfers to this node. Writer thread only. */
    static final class FetchLimit {
        private int free;

        FetchLimit(int atOnce) {
            this.free = atOnce;
        }

        boolean take() {
            if (free == 0) {
                return false;
            }
            free--;
            return true;
        }

        void giveBack() {
            free++;
        }
    }
}
