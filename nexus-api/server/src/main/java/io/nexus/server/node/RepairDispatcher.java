package io.nexus.server.node;

import io.nexus.cluster.membership.ReplicaIntegrity;
import io.nexus.cluster.replication.CorruptionListener;
import io.nexus.cluster.replication.FeedListener;
import io.nexus.cluster.replication.FeedMetrics;
import io.nexus.cluster.replication.sink.FeedClient;
import io.nexus.cluster.replication.source.FeedHub;
import io.nexus.crdt.Step;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/**
 * Starts the repair of a corrupt replica in the component that writes it. The feed repairs a read replica, and a voting
 * replica fetches the whole segment again. It tells readers which replicas to avoid until then.
 * Thread-safe and non-blocking.
 */
final class RepairDispatcher implements CorruptionListener, ReplicaIntegrity, FeedListener {
    private final Dependencies dependencies;
    private final Set<Integer> corruptVotingReplicas = ConcurrentHashMap.newKeySet();

    /**
     * The components that the dispatcher calls.
     *
     * @param hasOtherReplica returns whether another node seems to have an equally recent replica of the segment. If
     *     none does, the corrupt replica stays in use, because it is better than none
     */
    record Dependencies(
            Supplier<RaftSubsystem> raft,
            Supplier<FeedClient> feed,
            FeedHub hub,
            FeedMetrics metrics,
            IntPredicate hasOtherReplica) {}

    RepairDispatcher(Dependencies dependencies) {
        this.dependencies = dependencies;
    }

    @Override
    public void onCorruption(int segment) {
        corruptVotingReplicas.add(segment); // add it first, because the end of the fetch removes it
        if (dependencies.raft.get().refetch(segment)) {
            dependencies.metrics.diverged();
        } else {
            corruptVotingReplicas.remove(segment);
            dependencies.feed.get().onCorruption(segment);
        }
    }

    /**
     * Restarts a pending repair after the segment's writer has changed, since the new writer is unaware of the
     * corruption.
     */
    void writerChanged(int segment) {
        if (corruptVotingReplicas.remove(segment) || !dependencies.hub.trusts(segment)) {
            onCorruption(segment);
        }
    }

    @Override
    public void onInstalled(int segment) {
        corruptVotingReplicas.remove(segment);
    }

    @Override
    public void onStep(Step step) {
        // A further change set does not repair earlier corruption.
    }

    /** Returns whether the replica may serve reads: it is not known to be corrupt, or there is no alternative. */
    @Override
    public boolean isIntact(int segment) {
        boolean corrupt = corruptVotingReplicas.contains(segment) && dependencies.hasOtherReplica.test(segment);
        return !corrupt && dependencies.feed.get().intact(segment);
    }
}
