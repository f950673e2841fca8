package io.nexus.statemachine.model;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The membership changes and replica moves that are in progress in a cluster. It complements the {@link ClusterPlan}.
 *
 * @param version starts at 0 and increases with each change
 * @param standings the membership state by node id; a node without an entry is {@link MembershipState#ACTIVE}
 * @param moves the replica moves in the order in which they began, at most one per segment
 * @param nextMove the id that the next move gets
 */
public record ClusterChanges(
        long version, SortedMap<String, MembershipState> standings, List<ReplicaMove> moves, long nextMove) {
    /** The maximum number of concurrent replica moves in the cluster. */
    public static final int MOVES_MAX = 2;

    public static final ClusterChanges NONE = new ClusterChanges(0, new TreeMap<>(), List.of(), 1);

    public ClusterChanges {
        standings = Collections.unmodifiableSortedMap(new TreeMap<>(standings));
        moves = List.copyOf(moves);
    }

    /** Returns the node's membership state. */
    public MembershipState membershipState(String nodeId) {
        return standings.getOrDefault(nodeId, MembershipState.ACTIVE);
    }

    /** Returns the segment's replica move, or null if none is in progress. */
    public @Nullable ReplicaMove moveOf(int segment) {
        return moves.stream()
                .filter(move -> move.segment() == segment)
                .findFirst()
                .orElse(null);
    }

    public @Nullable ReplicaMove move(long id) {
        return moves.stream().filter(move -> move.id() == id).findFirst().orElse(null);
    }

    /** Sets the node's membership state. */
    public ClusterChanges with(String nodeId, MembershipState standing) {
        SortedMap<String, MembershipState> next = new TreeMap<>(standings);
        if (standing == MembershipState.ACTIVE) {
            next.remove(nodeId);
        } else {
            next.put(nodeId, standing);
        }
        return new ClusterChanges(version + 1, next, moves, nextMove);
    }

    /** Drops the membership state of a node that has left the cluster. */
    public ClusterChanges without(String nodeId) {
        return with(nodeId, MembershipState.ACTIVE);
    }

    /** Adds a replica move with the next id. */
    public ClusterChanges begin(int segment, String from, String to, ReplicaMove.Phase phase, long nowMillis) {
        List<ReplicaMove> next = new ArrayList<>(moves);
        next.add(new ReplicaMove(nextMove, segment, from, to, phase, nowMillis));
        return new ClusterChanges(version + 1, standings, next, nextMove + 1);
    }

    /** Replaces the move that has the same id. */
    public ClusterChanges advanced(ReplicaMove move) {
        return mapMoves(existing -> existing.id() == move.id() ? move : existing);
    }

    /** Removes a finished or aborted move. */
    public ClusterChanges ended(long moveId) {
        return new ClusterChanges(
                version + 1,
                standings,
                moves.stream().filter(move -> move.id() != moveId).toList(),
                nextMove);
    }

    /** Raises the version to at least {@code newVersion}, so that it exceeds any on a branch lost in a recovery. */
    public ClusterChanges liftedTo(long newVersion) {
        return new ClusterChanges(Math.max(version + 1, newVersion), standings, moves, nextMove);
    }

    /**
     * Substitutes a replacement node for the old one in the moves and membership states. The new node inherits the
     * state, except that {@link MembershipState#REMOVED} becomes {@link MembershipState#ACTIVE}.
     */
    public ClusterChanges renamed(String oldNodeId, String newNodeId) {
        MembershipState standing = membershipState(oldNodeId);
        boolean isAffected =
                standing != MembershipState.ACTIVE || moves.stream().anyMatch(move -> move.concerns(oldNodeId));
        if (!isAffected) {
            return this;
        }
        ClusterChanges moved = mapMoves(move -> move.renamed(oldNodeId, newNodeId));
        return moved.without(oldNodeId)
                .with(newNodeId, standing == MembershipState.REMOVED ? MembershipState.ACTIVE : standing);
    }

    private ClusterChanges mapMoves(UnaryOperator<ReplicaMove> change) {
        return new ClusterChanges(
                version + 1, standings, moves.stream().map(change).toList(), nextMove);
    }
}
