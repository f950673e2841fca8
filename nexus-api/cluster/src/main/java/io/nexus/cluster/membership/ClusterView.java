package io.nexus.cluster.membership;

import io.nexus.statemachine.model.ClusterChanges;
import io.nexus.statemachine.model.ClusterPlan;
import java.time.Duration;
import java.util.List;

/**
 * This node's current view of the cluster: topology, liveness of the nodes and staleness of the local replicas.
 * Thread-safe and non-blocking; all results are immutable snapshots.
 */
public interface ClusterView {
    String selfId();

    /**
     * Returns the current topology: the meta group's once this node has received it, and until then the one in
     * {@code node.json}.
     */
    ClusterPlan plan();

    /** Returns the membership changes and replica moves in progress, or none if they are not known yet. */
    default ClusterChanges changes() {
        return ClusterChanges.NONE;
    }

    /** Returns whether this node learned within the given time that a member has left, or was removed or replaced. */
    default boolean lostMemberWithin(Duration time) {
        return false;
    }

    Liveness liveness(String nodeId);

    /** Returns the links between running nodes that have been broken for a few seconds, including those between two others. */
    default List<BrokenLink> brokenLinks() {
        return List.of();
    }

    /** Returns whether the node is running, although its link to this node is broken. */
    default boolean hasBrokenLinkTo(String nodeId) {
        return !nodeId.equals(selfId())
                && brokenLinks().stream().anyMatch(link -> link.ends().containsAll(List.of(selfId(), nodeId)));
    }

    /**
     * Returns an upper bound on the staleness of the local replica of a segment, in milliseconds. The bound does not
     * depend on synchronized clocks. It is 0 if this node has just confirmed that it leads the segment. It is -1 if the
     * replica has not caught up with a leader since this node started, is suspected to be corrupt, or is being
     * replaced.
     */
    long stalenessMillis(int segment);

    /**
     * The failure detector's assessment of a node.
     *
     * @param lastSeenMillis time since the node's last heartbeat reply; -1 if it has never replied; 0 for this node
     */
    record Liveness(State state, long lastSeenMillis) {}

    /** A node's state as observed locally. A change of state alone never changes a Raft leader. */
    enum State {
        UP,
        SUSPECT,
        DOWN
    }
}
