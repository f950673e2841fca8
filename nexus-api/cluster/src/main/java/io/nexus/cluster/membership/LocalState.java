package io.nexus.cluster.membership;

import io.nexus.cluster.raft.RaftGroupView;
import io.nexus.cluster.raft.RaftGroupView.Condition;
import io.nexus.cluster.raft.RaftGroupView.GroupState;
import io.nexus.crdt.Position;
import io.nexus.statemachine.storage.NodeStore;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives access to the local state that this node reports to its peers. Thread-safe and non-blocking.
 *
 * @param groups must return each Raft group's term as of the moment of the call, because leadership confirmation
 *     depends on it
 * @param nanos {@link System#nanoTime}
 */
public record LocalState(
        String selfId, RaftGroupView groups, NodeStore store, ReplicaIntegrity integrity, LongSupplier nanos) {
    public @Nullable Position position(int segment) {
        return store.segment(segment).position();
    }

    /**
     * Returns whether the local replica is usable: it is intact and is not installing a snapshot. A new Raft replica is
     * not usable until the leader has added it to the configuration.
     */
    public boolean isUsable(GroupState group) {
        return group.condition() != Condition.INSTALLING
                && (!group.hosted() || group.members().contains(selfId))
                && integrity.isIntact(group.segment());
    }
}
