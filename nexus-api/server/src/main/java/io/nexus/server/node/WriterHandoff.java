package io.nexus.server.node;

import io.nexus.cluster.raft.RaftGroupControl;
import io.nexus.cluster.raft.group.RatisGroups;
import io.nexus.cluster.replication.sink.FeedClient;
import io.nexus.server.admin.recovery.IncarnationReconciler;
import io.nexus.server.admin.recovery.IncarnationReconciler.NewReplica;
import io.nexus.statemachine.model.NodeEntry;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Ensures that each segment has exactly one writer on this node: its Raft group or the feed. It stops following the
 * feed before a voting replica starts, and resumes after the replica is removed.
 *
 * <p>Both the replica placement and the recovery create and remove replicas, each on its own thread. Those changes
 * therefore run one at a time for each segment, and each decides what to do when it starts. Thread-safe.
 */
final class WriterHandoff implements RaftGroupControl {
    private final RatisGroups groups;
    private final Supplier<FeedClient> feed;
    private final Supplier<IncarnationReconciler> reconciler;
    private final RepairDispatcher repairs;
    /** For each segment, completes when the last requested change has ended, whether or not it failed. */
    private final Map<Integer, CompletableFuture<Void>> lastChanges = new ConcurrentHashMap<>();

    /**
     * @param reconciler knows the Raft groups that this node must bootstrap, alone or with others, instead of waiting to be
     *     added by a leader
     */
    WriterHandoff(
            RatisGroups groups,
            Supplier<FeedClient> feed,
            Supplier<IncarnationReconciler> reconciler,
            RepairDispatcher repairs) {
        this.groups = groups;
        this.feed = feed;
        this.reconciler = reconciler;
        this.repairs = repairs;
    }

    @Override
    public CompletableFuture<Void> createGroup(int segment, List<NodeEntry> members) {
        return changeWriter(segment, () -> create(segment, new NewReplica(1, members)));
    }

    @Override
    public CompletableFuture<Void> createEmpty(int segment) {
        return changeWriter(segment, () -> create(segment, reconciler.get().newReplica(segment)));
    }

    /**
     * Does nothing if the incarnation is obsolete, or while a replica of another one runs. The reconciler removes an
     * obsolete replica, and then creates the current one.
     */
    private CompletableFuture<Void> create(int segment, NewReplica replica) {
        int incarnation = replica.incarnation();
        List<NodeEntry> members = replica.initialMembers();
        if (runsOtherThan(segment, incarnation)
                || incarnation < reconciler.get().newestIncarnation(segment)) {
            return CompletableFuture.completedFuture(null);
        }
        return feed.get()
                .unfollow(segment)
                .thenCompose(unfollowed -> members == null
                        ? groups.createEmpty(segment, incarnation)
                        : reconciler
                                .get()
                                .beforeGroupIsCreated(segment, incarnation)
                                .thenCompose(prepared -> groups.createGroup(segment, incarnation, members)))
                .thenCompose(created -> reconciler.get().afterGroupIsCreated(segment, incarnation))
                .exceptionallyCompose(failure -> followAfter(failure, segment));
    }

    /** Returns the segment to the feed, because the node may lose its assignment before a retry succeeds. */
    private CompletableFuture<Void> followAfter(Throwable failure, int segment) {
        CompletableFuture<Void> failed = CompletableFuture.failedFuture(failure);
        return groups.runningIncarnation(segment) != 0
                ? failed
                : feed.get().follow(segment).thenCompose(followed -> failed);
    }

    @Override
    public CompletableFuture<Void> replaceMember(int segment, String oldNodeId, NodeEntry replacement) {
        return groups.replaceMember(segment, oldNodeId, replacement);
    }

    @Override
    public CompletableFuture<Void> addMember(int segment, NodeEntry node) {
        return groups.addMember(segment, node);
    }

    @Override
    public CompletableFuture<Void> removeMember(int segment, String nodeId) {
        return groups.removeMember(segment, nodeId);
    }

    @Override
    public CompletableFuture<Void> transferLeadership(int segment, String nodeId) {
        return groups.transferLeadership(segment, nodeId);
    }

    @Override
    public CompletableFuture<Void> removeGroup(int segment, int incarnation) {
        return changeWriter(
                segment,
                () -> runsOtherThan(segment, incarnation)
                        ? CompletableFuture.completedFuture(null)
                        : reconciler
                                .get()
                                .removeKeepingLog(segment, () -> groups.removeGroup(segment))
                                .thenCompose(removed -> feed.get().follow(segment)));
    }

    private boolean runsOtherThan(int segment, int incarnation) {
        int running = groups.runningIncarnation(segment);
        return running != 0 && running != incarnation;
    }

    private CompletableFuture<Void> changeWriter(int segment, Supplier<CompletableFuture<Void>> change) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        CompletableFuture<Void> previous = lastChanges.put(segment, ended);
        CompletableFuture<Void> changed = (previous == null ? CompletableFuture.<Void>completedFuture(null) : previous)
                .thenCompose(ready -> change.get())
                .thenRun(() -> repairs.writerChanged(segment));
        var unused = changed.whenComplete((done, failure) -> ended.complete(null));
        // A caller's timeout completes the returned future, but must not let the next change start.
        return changed.copy();
    }
}
