package io.nexus.api.cluster.heartbeat;

import io.nexus.api.cluster.HeartbeatTransport;
import io.nexus.api.peer.v1.HeartbeatReply;
import io.nexus.api.peer.v1.HeartbeatRequest;
import java.util.concurrent.CompletableFuture;

/** Says in each heartbeat who sends it. */
public record SenderIdTransport(HeartbeatTransport wire, String clusterId, String selfId)
        implements HeartbeatTransport {
    @Override
    public CompletableFuture<HeartbeatReply> send(String nodeId, HeartbeatRequest request) {
        return wire.send(
                nodeId,
                request.toBuilder().setClusterId(clusterId).setFrom(selfId).build());
    }
}
