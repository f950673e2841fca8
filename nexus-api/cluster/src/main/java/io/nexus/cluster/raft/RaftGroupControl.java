package io.nexus.cluster.raft;

import io.nexus.statemachine.model.NodeEntry;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Creates and removes this node's replicas, and changes the configuration of Raft groups. No method blocks. A future
 * may fail even though the change took effect, so every operation is idempotent and can be retried.
 */
public interface RaftGroupControl {
    /** Bootstraps the segment's first Raft group with its initial voting replicas. Each of those nodes makes the same call. */
    CompletableFuture<Void> createGroup(int segment, List<NodeEntry> members);

    /**
     * Starts an empty replica that waits for the leader to add it. Until then it cannot vote or start an election. An
     * initial member of an added or recovered segment bootstraps that segment's Raft group instead.
     */
    CompletableFuture<Void> createEmpty(int segment);

    /** Replaces a voting replica with one on another node, which must have called {@link #createEmpty}. Leader only. */
    CompletableFuture<Void> replaceMember(int segment, String oldNodeId, NodeEntry replacement);

    /** Adds a voting replica on a node that has called {@link #createEmpty}. Leader only. */
    CompletableFuture<Void> addMember(int segment, NodeEntry node);

    /** Removes a voting replica, but never the leader or the last replica. Leader only. */
    CompletableFuture<Void> removeMember(int segment, String nodeId);

    /** Transfers leadership to another voting replica. Writes wait during the transfer. Leader only. */
    CompletableFuture<Void> transferLeadership(int segment, String nodeId);

    /**
     * Stops this node's replica and deletes its Raft log. The segment's rows stay in the store. The caller names the
     * incarnation that it has found obsolete, because a replica of the next one may start at any time, and must stay.
     */
    CompletableFuture<Void> removeGroup(int segment, int incarnation);
}
