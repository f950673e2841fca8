package io.nexus.server.radius.disconnect;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.Problems;
import io.nexus.cluster.peer.UnaryCall;
import io.nexus.cluster.peer.v1.DisconnectRelayServiceGrpc;
import io.nexus.cluster.peer.v1.HoldsAddressReply;
import io.nexus.cluster.peer.v1.HoldsAddressRequest;
import io.nexus.cluster.peer.v1.RelayDisconnectReply;
import io.nexus.cluster.peer.v1.RelayDisconnectRequest;
import io.nexus.server.config.RadiusClient;
import io.nexus.server.config.RadiusClients;
import io.nexus.server.config.SharedSecret;
import io.nexus.server.radius.disconnect.DisconnectService.Result;
import io.nexus.server.radius.disconnect.DisconnectService.Status;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Reason;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends each Disconnect-Request from the <em>master</em>: the node whose host has this node's RADIUS address. With a virtual
 * address (VRRP), that may be a peer. No secret travels between the nodes. Thread-safe; never blocks.
 */
public final class DisconnectRelay extends DisconnectRelayServiceGrpc.DisconnectRelayServiceImplBase
        implements DisconnectService.Sender {
    private static final long SEARCH_TIMEOUT_SECONDS = 2;
    /** The master's reply may take this much longer than its exchange with the BNG. */
    private static final long REPLY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final DisconnectService.Sender local;
    private final @Nullable InetAddress ownAddress;
    private final Predicate<InetAddress> isOnHost;
    private final Supplier<RadiusClients> clients;
    private final Supplier<Map<String, Channel>> peers;

    /**
     * Creates the relay.
     *
     * @param ownAddress the address by which the BNGs know this node; null if it serves no RADIUS
     * @param isOnHost usually {@link #isOnThisHost}
     * @param peers supplies the channels to the other members, by node id
     */
    public DisconnectRelay(
            DisconnectService.Sender local,
            @Nullable InetAddress ownAddress,
            Predicate<InetAddress> isOnHost,
            Supplier<RadiusClients> clients,
            Supplier<Map<String, Channel>> peers) {
        this.local = local;
        this.ownAddress = ownAddress;
        this.isOnHost = isOnHost;
        this.clients = clients;
        this.peers = peers;
    }

    /** Reads the interfaces, because with {@code ip_nonlocal_bind} a socket can bind any address. */
    public static boolean isOnThisHost(InetAddress address) {
        try {
            return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException e) {
            return false;
        }
    }

    /** Without a master, this node tries itself, because a local route can give a host an address that no interface has. */
    @Override
    public CompletableFuture<Result> send(DisconnectPlan.Request request, long deadlineNanos) {
        if (ownAddress == null || isOnHost.test(ownAddress)) {
            return local.send(request, deadlineNanos);
        }
        return findMaster(ownAddress)
                .thenCompose(master -> master.isPresent()
                        ? relay(master.get(), request, deadlineNanos)
                        : local.send(request, deadlineNanos).thenApply(DisconnectRelay::withoutMaster));
    }

    private static Result withoutMaster(Result result) {
        return result.status() == Status.NOT_SENT
                ? new Result(Status.NOT_SENT, "No reachable node has the virtual address. " + result.detail(), 0)
                : result;
    }

    /** Asks all peers at once, so that one that has hung delays nothing. */
    private CompletableFuture<Optional<Channel>> findMaster(InetAddress address) {
        HoldsAddressRequest question =
                HoldsAddressRequest.newBuilder().setAddress(octets(address)).build();
        CompletableFuture<Optional<Channel>> master = new CompletableFuture<>();
        CompletableFuture<?>[] replies = peers.get().values().stream()
                .map(peer -> ask(peer, question).thenAccept(reply -> {
                    if (reply.getHolds()) {
                        master.complete(Optional.of(peer));
                    }
                }))
                .toArray(CompletableFuture<?>[]::new);
        var unused = CompletableFuture.allOf(replies).whenComplete((done, thrown) -> master.complete(Optional.empty()));
        return master;
    }

    private static CompletableFuture<HoldsAddressReply> ask(Channel peer, HoldsAddressRequest question) {
        return UnaryCall.detached(observer -> DisconnectRelayServiceGrpc.newStub(peer)
                .withDeadlineAfter(SEARCH_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .holdsAddress(question, observer));
    }

    private static CompletableFuture<Result> relay(Channel master, DisconnectPlan.Request request, long deadlineNanos) {
        RelayDisconnectRequest message = RelayDisconnectRequest.newBuilder()
                .setDestination(octets(request.destination().getAddress()))
                .setSessionId(request.sessionId())
                .setUserName(request.userName())
                .setFramedIpAddress(request.framedIpAddress())
                .setNasIdentifier(request.nas().name())
                .setNasIpv4(request.nas().ipv4())
                .setNasIpv6(request.nas().ipv6())
                .setTimeoutNanos(deadlineNanos - System.nanoTime() - REPLY_NANOS)
                .build();
        return UnaryCall.<RelayDisconnectReply>detached(observer -> DisconnectRelayServiceGrpc.newStub(master)
                        .withDeadlineAfter(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)
                        .relayDisconnect(message, observer))
                .handle((reply, thrown) -> thrown == null
                        ? result(reply)
                        : new Result(Status.NO_RESPONSE, "The node with the virtual address did not reply.", 0));
    }

    private static Result result(RelayDisconnectReply reply) {
        if (!reply.getRefusal().isEmpty()) {
            throw Problem.of(Reason.valueOf(reply.getRefusal()), "%s", reply.getDetail())
                    .exception();
        }
        return new Result(Status.valueOf(reply.getStatus()), reply.getDetail(), reply.getErrorCause());
    }

    private static ByteString octets(InetAddress address) {
        return ByteString.copyFrom(address.getAddress());
    }

    @Override
    public void holdsAddress(HoldsAddressRequest request, StreamObserver<HoldsAddressReply> observer) {
        boolean holds =
                ownAddress != null && octets(ownAddress).equals(request.getAddress()) && isOnHost.test(ownAddress);
        observer.onNext(HoldsAddressReply.newBuilder().setHolds(holds).build());
        observer.onCompleted();
    }

    @Override
    public void relayDisconnect(RelayDisconnectRequest request, StreamObserver<RelayDisconnectReply> observer) {
        var unused = Futures.guarded(() -> sendForPeer(request)).whenComplete((result, thrown) -> {
            RelayDisconnectReply.Builder reply = RelayDisconnectReply.newBuilder();
            if (thrown == null) {
                reply.setStatus(result.status().name())
                        .setDetail(result.detail())
                        .setErrorCause(result.errorCause());
            } else {
                Problem problem = Problems.of(thrown);
                reply.setRefusal(problem.reason().name()).setDetail(problem.message());
            }
            observer.onNext(reply.build());
            observer.onCompleted();
        });
    }

    private CompletableFuture<Result> sendForPeer(RelayDisconnectRequest request) {
        InetAddress bng;
        try {
            bng = InetAddress.getByAddress(request.getDestination().toByteArray());
        } catch (UnknownHostException e) {
            throw Problem.field("destination", "The destination is no IP address.")
                    .exception();
        }
        RadiusClient client = clients.get().find(bng);
        SharedSecret secret = client == null ? null : client.disconnectSecretOf(bng);
        if (client == null || secret == null || client.disconnectPort() == 0) {
            return CompletableFuture.completedFuture(new Result(
                    Status.NOT_SENT,
                    "The node with the virtual address has no disconnect_port or secret for the BNG in its clients file.",
                    0));
        }
        return local.send(
                new DisconnectPlan.Request(
                        new InetSocketAddress(bng, client.disconnectPort()),
                        secret,
                        request.getSessionId(),
                        request.getUserName(),
                        request.getFramedIpAddress(),
                        new Bng(request.getNasIdentifier(), request.getNasIpv4(), request.getNasIpv6(), "")),
                System.nanoTime() + request.getTimeoutNanos());
    }
}
