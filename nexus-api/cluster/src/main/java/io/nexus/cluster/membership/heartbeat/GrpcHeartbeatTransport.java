package io.nexus.cluster.membership.heartbeat;

import io.grpc.Channel;
import io.nexus.cluster.membership.HeartbeatTransport;
import io.nexus.cluster.membership.address.PeerChannels;
import io.nexus.cluster.peer.UnaryCall;
import io.nexus.cluster.peer.v1.ClusterPeerServiceGrpc;
import io.nexus.cluster.peer.v1.HeartbeatReply;
import io.nexus.cluster.peer.v1.HeartbeatRequest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Sends heartbeats over the peers' low-latency channels, adding the cluster id and the sender's node id. After a
 * failure it reconnects without backoff.
 */
public final class GrpcHeartbeatTransport implements HeartbeatTransport {
    private final PeerChannels channels;
    private final String clusterId;
    private final Duration timeout;

    public GrpcHeartbeatTransport(PeerChannels channels, String clusterId, Duration timeout) {
        this.channels = channels;
        this.clusterId = clusterId;
        this.timeout = timeout;
    }

    @Override
    public CompletableFuture<HeartbeatReply> send(String nodeId, HeartbeatRequest request) {
        Channel channel = channels.live(nodeId);
        if (channel == null) {
            return CompletableFuture.failedFuture(new IllegalStateException("the node is not a cluster member"));
        }
        HeartbeatRequest identified = request.toBuilder()
                .setClusterId(clusterId)
                .setFrom(channels.selfId())
                .build();
        CompletableFuture<HeartbeatReply> reply = UnaryCall.of(observer -> ClusterPeerServiceGrpc.newStub(channel)
                .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .heartbeat(identified, observer));
        return reply.whenComplete((response, failure) -> {
            if (failure != null) {
                channels.resetBackoff(nodeId);
            }
        });
    }
}
