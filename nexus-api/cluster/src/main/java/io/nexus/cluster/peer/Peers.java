package io.nexus.cluster.peer;

import io.grpc.Channel;
import io.nexus.statemachine.model.NodeEntry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Provides the channels to the peer ports of the other nodes. The cluster package owns and closes them. Thread-safe and
 * non-blocking.
 */
public interface Peers {
    String selfId();

    /** Returns the other nodes with their current addresses, which may be newer than those in the topology. */
    List<NodeEntry> others();

    /** Returns the channel for small, urgent messages, or null if the node is not a member. Calls need a deadline. */
    @Nullable
    Channel live(String nodeId);

    /** Returns the separate channel for bulk transfers, or null if the node is not a member. */
    @Nullable
    Channel bulk(String nodeId);
}
