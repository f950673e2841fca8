package io.nexus.cluster.replication;

import org.jspecify.annotations.Nullable;

/** The state of this node's voting replicas and read replicas. Thread-safe and non-blocking. */
public interface ReplicaStates {
    /** Returns the state of a read replica, or null if the Raft log writes the segment or nothing writes it yet. */
    @Nullable
    FollowState state(int segment);

    /**
     * Returns the number of change sets that a peer has reported and this node lacks, or 0 if no peer has reported.
     * Reports may be stale, so this is a lower bound.
     */
    long lag(int segment);
}
