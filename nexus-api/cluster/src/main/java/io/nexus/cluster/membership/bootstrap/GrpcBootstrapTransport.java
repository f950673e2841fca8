package io.nexus.cluster.membership.bootstrap;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.nexus.api.v1.ClusterServiceGrpc;
import io.nexus.api.v1.JoinRequest;
import io.nexus.api.v1.JoinResponse;
import io.nexus.cluster.peer.PeerChannel;
import io.nexus.cluster.peer.PeerDialer;
import io.nexus.cluster.peer.UnaryCall;
import io.nexus.cluster.peer.v1.ClusterPeerServiceGrpc;
import io.nexus.cluster.peer.v1.ClusterPeerServiceGrpc.ClusterPeerServiceStub;
import io.nexus.cluster.peer.v1.FoundReply;
import io.nexus.cluster.peer.v1.FoundRequest;
import io.nexus.cluster.peer.v1.HelloReply;
import io.nexus.cluster.peer.v1.HelloRequest;
import io.nexus.cluster.peer.v1.ReplaceReply;
import io.nexus.cluster.peer.v1.ReplaceRequest;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Makes bootstrap calls over gRPC. It keeps one channel per called address until it is closed. */
final class GrpcBootstrapTransport implements BootstrapTransport, AutoCloseable {
    private static final Duration HELLO_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration POD_HELLO_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration PROPOSE_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration REPLACE_TIMEOUT = Duration.ofSeconds(10);

    private final PeerDialer dialer;
    private final String namespace;
    private final Map<String, PeerChannel> channels = new ConcurrentHashMap<>();

    GrpcBootstrapTransport(PeerDialer dialer, String namespace) {
        this.namespace = namespace;
        this.dialer = dialer;
    }

    @Override
    public CompletableFuture<HelloReply> hello(String address, HelloRequest request) {
        return UnaryCall.of(observer -> stub(address, HELLO_TIMEOUT).hello(request, observer));
    }

    @Override
    public CompletableFuture<FoundReply> propose(String address, FoundRequest request) {
        return UnaryCall.of(observer -> stub(address, PROPOSE_TIMEOUT).found(request, observer));
    }

    @Override
    public CompletableFuture<ReplaceReply> replace(String address, ReplaceRequest request) {
        return UnaryCall.of(observer -> stub(address, REPLACE_TIMEOUT).replace(request, observer));
    }

    /**
     * Sends an anonymous Hello to an IP address. Pods change their addresses, so each call has its own channel.
     *
     * @param certified the address for whose host the server's certificate must be valid
     */
    CompletableFuture<HelloReply> helloPod(String address, String certified) {
        PeerChannel channel = dialer.dialByIp(address, certified);
        return UnaryCall.<HelloReply>of(observer -> ClusterPeerServiceGrpc.newStub(channel.channel())
                        .withDeadlineAfter(POD_HELLO_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                        .hello(HelloRequest.getDefaultInstance(), observer))
                .whenComplete((reply, failure) -> channel.close());
    }

    /** Sends a join request to a node's gRPC port or, with TLS, its peer port. */
    CompletableFuture<JoinResponse> join(String grpcAddress, JoinRequest request) {
        Metadata headers = new Metadata();
        headers.put(NamespaceCheck.HEADER, namespace);
        return UnaryCall.of(observer -> ClusterServiceGrpc.newStub(channel(grpcAddress, dialer::dialForJoin))
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .withDeadlineAfter(JOIN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .join(request, observer));
    }

    @Override
    public void close() {
        channels.values().forEach(PeerChannel::close);
    }

    private ClusterPeerServiceStub stub(String address, Duration timeout) {
        return ClusterPeerServiceGrpc.newStub(channel(address, dialer::dial))
                .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    private ManagedChannel channel(String address, Function<String, PeerChannel> dial) {
        PeerChannel known = channels.get(address);
        if (known != null && known.isOutdated() && channels.remove(address, known)) {
            known.close();
        }
        ManagedChannel channel = channels.computeIfAbsent(address, dial).channel();
        if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            channel.resetConnectBackoff();
        }
        return channel;
    }
}
