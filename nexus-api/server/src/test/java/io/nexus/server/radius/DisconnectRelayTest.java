package io.nexus.server.radius;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.Problems;
import io.nexus.cluster.peer.v1.DisconnectRelayServiceGrpc;
import io.nexus.cluster.peer.v1.HoldsAddressRequest;
import io.nexus.server.config.ClientsFiles;
import io.nexus.server.config.RadiusClients;
import io.nexus.server.radius.disconnect.DisconnectPlan;
import io.nexus.server.radius.disconnect.DisconnectRelay;
import io.nexus.server.radius.disconnect.DisconnectService;
import io.nexus.server.radius.disconnect.DisconnectService.Result;
import io.nexus.server.radius.disconnect.DisconnectService.Status;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Reason;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Connects the relays of three nodes on loopback. Their senders only record the requests. */
final class DisconnectRelayTest {
    private static final InetSocketAddress BNG = new InetSocketAddress("192.0.2.1", 3799);
    private static final InetAddress VIRTUAL = new InetSocketAddress("192.0.2.10", 0).getAddress();
    private static final Result NAK = new Result(Status.NAK, "Session-Context-Not-Found", 503);

    private final Map<String, Channel> peers = new HashMap<>();
    private final List<Runnable> cleanups = new ArrayList<>();
    private final List<Map.Entry<String, DisconnectPlan.Request>> sent = new CopyOnWriteArrayList<>();
    private volatile String master = "n3";
    private volatile CompletableFuture<Result> outcome = CompletableFuture.completedFuture(NAK);
    private volatile RadiusClients clients;
    private DisconnectPlan.Request request;

    @BeforeEach
    void start(@TempDir Path dir) throws IOException {
        clients = clients(dir, ", disconnect_port: 3799");
        request = new DisconnectPlan.Request(
                BNG,
                clients.all().get(0).secret(),
                "\0ÿ",
                "ann",
                "10.0.0.2",
                new Bng("bng-1", "192.0.2.1", "2001:db8::1", ""));
        for (String node : List.of("n2", "n3")) {
            Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .addService(relay(node))
                    .build()
                    .start();
            ManagedChannel channel = ManagedChannelBuilder.forAddress("127.0.0.1", server.getPort())
                    .usePlaintext()
                    .build();
            cleanups.addAll(List.of(channel::shutdownNow, server::shutdownNow));
            // The first call connects, which must not count against the time limit of a search.
            var unused = DisconnectRelayServiceGrpc.newBlockingStub(channel)
                    .holdsAddress(HoldsAddressRequest.getDefaultInstance());
            peers.put(node, channel);
        }
    }

    @AfterEach
    void stop() {
        cleanups.forEach(Runnable::run);
    }

    @Test
    void onlyTheMaster_sendsTheRequest() {
        for (String node : List.of("n1", "n2", "n3")) {
            master = node;
            sent.clear();
            assertThat(send()).isEqualTo(NAK);
            assertThat(sent).containsExactly(Map.entry(node, request));
        }
    }

    @Test
    void rateLimitOfTheMaster_reachesTheCaller() {
        outcome = CompletableFuture.failedFuture(
                Problem.of(Reason.RATE_LIMITED, "Too many.").exception());
        assertThat(Problems.of(catchThrowable(this::send)).reason()).isEqualTo(Reason.RATE_LIMITED);
    }

    @Test
    void master_obeysItsOwnClientsFile(@TempDir Path dir) throws IOException {
        clients = clients(dir, "");
        assertThat(send().status()).isEqualTo(Status.NOT_SENT);
        assertThat(sent).isEmpty();
    }

    @Test
    void unreachableMaster_isNamedAsTheCause() {
        stop();
        outcome = CompletableFuture.completedFuture(new Result(Status.NOT_SENT, "Network is unreachable", 0));
        assertThat(send().detail()).startsWith("No reachable node has the virtual address.");
        assertThat(sent).containsExactly(Map.entry("n1", request));
    }

    private Result send() {
        return relay("n1")
                .send(request, System.nanoTime() + TimeUnit.SECONDS.toNanos(30))
                .join();
    }

    private DisconnectRelay relay(String node) {
        DisconnectService.Sender sender = (planned, deadline) -> {
            sent.add(Map.entry(node, planned));
            return outcome;
        };
        return new DisconnectRelay(sender, VIRTUAL, address -> master.equals(node), () -> clients, () -> peers);
    }

    private static RadiusClients clients(Path dir, String keys) throws IOException {
        return ClientsFiles.oneEntry(
                dir, "networks: 192.0.2.0/24, mode: shadow" + keys, Map.of("secret_file", "a secret"));
    }
}
