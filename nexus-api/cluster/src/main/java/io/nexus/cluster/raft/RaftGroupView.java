package io.nexus.cluster.raft;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A read-only view of the Raft groups on this node. Calls are cheap and return immutable values. */
public interface RaftGroupView {
    /** Returns the state of this node's replica. Never null: without a replica, {@code hosted()} is false. */
    GroupState group(int segment);

    /** Returns the node id of the segment's leader according to the local replica or to heartbeats; null if unknown. */
    @Nullable
    String leader(int segment);

    /** Returns whether a sync on this node's disk is overdue, in which case the node gives up its leaderships. */
    default boolean diskStalled() {
        return false;
    }

    /**
     * The state of one Raft group on this node.
     *
     * @param leaderReady whether this node leads and has applied everything that earlier leaders committed
     * @param term the replica's term, which also increases across incarnations of the segment. It is read at the time
     *     of the call and never cached, because leadership checks depend on it
     * @param members the node ids in the Raft configuration; during a change, both the old and the new ones
     * @param condition the life-cycle state of the replica
     */
    record GroupState(
            int segment,
            boolean hosted,
            boolean leaderReady,
            long term,
            @Nullable String leaderId,
            List<String> members,
            Condition condition) {
        private static final long RAFT_TERM_MASK = 0xffff_ffffL;

        /** Returns the plain Raft term, without the incarnation of the segment. */
        public long raftTerm() {
            return term & RAFT_TERM_MASK;
        }

        /** Returns the incarnation of a hosted replica, which is a part of its term. */
        public int incarnation() {
            return (int) (term >>> Integer.SIZE) + 1;
        }

        /** Returns whether the replica's term may confirm a leader. A missing or stopped replica confirms none. */
        public boolean mayConfirmTerm() {
            return hosted && condition != Condition.STOPPED;
        }
    }

    /** The life-cycle state of a replica. An INSTALLING replica is fetching a snapshot of the segment. */
    enum Condition {
        UNHOSTED,
        STARTING,
        LIVE,
        INSTALLING,
        STOPPED
    }
}
