package io.nexus.cluster.membership.address;

import io.nexus.statemachine.model.NodeEntry;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The addresses that other nodes have announced and that this node's topology does not contain yet. They override the
 * topology, because the meta group may need the moved node for its quorum, and this node may need it to learn the new
 * topology.
 *
 * <p>The entries live in memory only: a node announces again whenever a heartbeat reply shows that a peer dials it
 * elsewhere. Thread-safe, never blocks.
 */
public final class AnnouncedAddresses {
    private final Map<String, Announcement> byNodeId = new ConcurrentHashMap<>();
    private volatile Runnable listener = () -> {};

    /**
     * @param replaced the topology's entry at the time; the announcement ends when that entry changes
     */
    private record Announcement(NodeEntry replaced, NodeEntry announced) {}

    /** Sets the one listener, which runs after each accepted announcement. */
    void onChange(Runnable newListener) {
        listener = newListener;
    }

    void accept(NodeEntry recorded, NodeEntry announced) {
        byNodeId.put(recorded.nodeId(), new Announcement(recorded, announced));
        listener.run();
    }

    /** Returns the entry to dial for a node of the topology. */
    public NodeEntry resolve(NodeEntry recorded) {
        Announcement announcement = byNodeId.get(recorded.nodeId());
        return announcement != null && announcement.replaced.equals(recorded) ? announcement.announced : recorded;
    }

    /** Drops an announcement that the topology has superseded, so that it cannot apply again after a move back. */
    void expire(NodeEntry recorded) {
        byNodeId.computeIfPresent(
                recorded.nodeId(),
                (nodeId, announcement) -> announcement.replaced.equals(recorded) ? announcement : null);
    }
}
