package io.nexus.cluster.membership;

import io.nexus.cluster.peer.v1.HeartbeatReply;
import io.nexus.cluster.peer.v1.HeartbeatRequest;
import java.util.concurrent.CompletableFuture;

/**
 * Sends one heartbeat to another node of the cluster. Never blocks. The future may complete on any thread, and fails if
 * no reply arrives within the timeout.
 */
@FunctionalInterface
public interface HeartbeatTransport {
    CompletableFuture<HeartbeatReply> send(String nodeId, HeartbeatRequest request);
}
