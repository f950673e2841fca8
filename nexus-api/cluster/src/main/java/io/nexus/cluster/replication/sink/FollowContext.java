package io.nexus.cluster.replication.sink;

import io.nexus.cluster.peer.Peers;
import io.nexus.cluster.replication.FeedListener;
import io.nexus.cluster.replication.FeedMetrics;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * The node-wide services that all followed streams share.
 *
 * @param writer the single thread that writes the read replicas
 * @param repairs the single thread for repairs, which blocks on the disk and on peers
 * @param transferPermits the limit on concurrent snapshot transfers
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
        TransferPermits transferPermits) {

    /** Counts the permits for snapshot transfers to this node. Writer thread only. */
    static final class TransferPermits {
        private int available;

        TransferPermits(int permits) {
            this.available = permits;
        }

        boolean tryAcquire() {
            if (available == 0) {
                return false;
            }
            available--;
            return true;
        }

        void release() {
            available++;
        }
    }
}
