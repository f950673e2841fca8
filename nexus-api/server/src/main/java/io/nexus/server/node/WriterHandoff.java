package io.nexus.server.node;

import io.nexus.cluster.raft.RaftGroupControl;
import io.nexus.cluster.raft.group.RatisGroups;
import io.nexus.cluster.replication.sink.FeedClient;
import io.nexus.server.admin.recovery.IncarnationReconciler;
import io.nexus.statemachine.model.NodeEntry;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Ensures that each segment has exactly one writer on this node: its Raft group or the feed. It stops following the
 * feed before a voting replica starts, and resumes after the replica is removed.
 *
 * @param reconciler knows the Raft groups that this node must bootstrap, alone or with others, instead of waiting to be
 *     added by a leader
 */
record WriterHandoff(
        RatisGroups groups,
        Supplier<FeedClient> feed,
        Supplier<IncarnationReconciler> reconciler,
        RepairDispatcher repairs)
        implements RaftGroupControl {
    @Override
    public CompletableFuture<Void> createGroup(int segment, List<NodeEntry> members) {
        return feed.get()
                .unfollow(segment)
                .thenCompose(unfollowed -> reconciler.get().beforeGroupIsCreated(segment))
                .thenCompose(prepared -> groups.createGroup(segment, members))
                .thenRun(() -> repairs.writerChanged(segment));
    }

    @Override
    public CompletableFuture<Void> createEmpty(int segment) {
        List<NodeEntry> initialMembers = reconciler.get().initialMembers(segment);
        return initialMembers != null
                ? createGroup(segment, initialMembers)
                        .thenRun(() -> reconciler.get().recordGroupCreated(segment))
                : feed.get()
                        .unfollow(segment)
                        .thenCompose(unfollowed -> groups.createEmpty(segment))
                        .thenRun(() -> repairs.writerChanged(segment));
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
    public CompletableFuture<Void> removeGroup(int segment) {
        return reconciler
                .get()
                .removeKeepingLog(segment, () -> groups.removeGroup(segment))
                // Saving the log takes time, during which the node may have been assigned a new replica.
                .thenCompose(removed -> groups.group(segment).hosted()
                        ? CompletableFuture.completedFuture(null)
                        : feed.get().follow(segment))
                .thenRun(() -> repairs.writerChanged(segment));
    }
}
