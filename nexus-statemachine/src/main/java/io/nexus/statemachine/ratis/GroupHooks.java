package io.nexus.statemachine.ratis;

import io.nexus.crdt.Step;
import org.jspecify.annotations.Nullable;

/**
 * Callbacks from a Raft group's state machine to the node. They run on Ratis threads, some under the group's lock, and
 * must not block, throw or call into Ratis.
 */
public interface GroupHooks extends StepListener {
    @Override
    void onStep(Step step);

    /**
     * Reports that the group's leader changed.
     *
     * @param leaderId the leader's node id, or null if the leader is unknown
     */
    void leaderChanged(int segment, @Nullable String leaderId);

    /** Reports that this node is the leader and has applied all entries that earlier leaders committed. */
    void leaderReady(int segment, long term);

    void notLeader(int segment);

    /** Reports that the log or the store failed. The node must stop serving and exit. */
    void fatal(int segment, Throwable cause);

    /**
     * Reports that this group stopped on this node, because an invariant is broken or the node was removed from the
     * group. The other groups keep running.
     */
    void groupStopped(int segment, Throwable cause);
}
