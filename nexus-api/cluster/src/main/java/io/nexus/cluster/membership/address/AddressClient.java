package io.nexus.cluster.membership.address;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.nexus.cluster.membership.TopologyMapper;
import io.nexus.cluster.membership.identity.DiskMarks;
import io.nexus.cluster.membership.identity.NodeIdentity;
import io.nexus.cluster.peer.PeerDialer;
import io.nexus.cluster.peer.UnaryCall;
import io.nexus.cluster.peer.tls.PeerTls;
import io.nexus.cluster.peer.v1.AddressServiceGrpc;
import io.nexus.cluster.peer.v1.AnnounceReply;
import io.nexus.cluster.peer.v1.AnnounceRequest;
import io.nexus.cluster.peer.v1.ClusterPeerServiceGrpc;
import io.nexus.cluster.peer.v1.HelloReply;
import io.nexus.cluster.peer.v1.HelloRequest;
import io.nexus.statemachine.model.NodeEntry;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes the calls of an address change. Each call has its own channel, because the calls are rare and many go to
 * addresses that no longer exist. Thread-safe, never blocks.
 *
 * @param self this node with its configured addresses
 * @param tls null if this node has no certificate
 */
public record AddressClient(
        NodeIdentity identity,
        NodeEntry self,
        DiskMarks marks,
        @Nullable PeerTls tls) {
    private static final long HELLO_TIMEOUT_SECONDS = 2;
    /** Includes the receiver's Hello to the announced address. */
    private static final long ANNOUNCE_TIMEOUT_SECONDS = 5;

    /** Asks which node listens at a peer address. */
    CompletableFuture<HelloReply> hello(String address) {
        HelloRequest request = HelloRequest.newBuilder()
                .setFrom(TopologyMapper.toWire(self))
                .setClusterId(identity.requirePlan().clusterId())
                .build();
        return call(
                address,
                (channel, observer) -> ClusterPeerServiceGrpc.newStub(channel)
                        .withDeadlineAfter(HELLO_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                        .hello(request, observer));
    }

    /** Announces this node's configured addresses to the node at a peer address. */
    CompletableFuture<AnnounceReply> announce(String address) {
        AnnounceRequest request = AnnounceRequest.newBuilder()
                .setNode(TopologyMapper.toWire(self))
                .addAllRuns(marks.runs())
                .build();
        return call(
                address,
                (channel, observer) -> AddressServiceGrpc.newStub(channel)
                        .withDeadlineAfter(ANNOUNCE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                        .announce(request, observer));
    }

    private <T> CompletableFuture<T> call(String address, BiConsumer<Channel, StreamObserver<T>> start) {
        ManagedChannel channel = new PeerDialer(identity.requirePlan().clusterId(), self.nodeId(), tls)
                .dial(address)
                .channel();
        return UnaryCall.<T>of(observer -> start.accept(channel, observer))
                .whenComplete((reply, failure) -> channel.shutdownNow());
    }
}
