package io.nexus.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.StreamObserver;
import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.AllocationServiceGrpc;
import io.nexus.api.v1.ClusterServiceGrpc;
import io.nexus.api.v1.CreateJoinTokenRequest;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.LeaveNodeRequest;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.StatusResponse;
import io.nexus.cluster.membership.identity.JoinInstruction;
import io.nexus.cluster.membership.identity.JoinInstructionFile;
import io.nexus.cluster.membership.placement.ReplicaReconciler;
import io.nexus.cluster.peer.RpcFailureText;
import io.nexus.cluster.peer.v1.ClusterPeerServiceGrpc;
import io.nexus.cluster.peer.v1.FeedServiceGrpc;
import io.nexus.cluster.peer.v1.HeartbeatReply;
import io.nexus.cluster.peer.v1.HeartbeatRequest;
import io.nexus.cluster.peer.v1.OwnerLookupsRequest;
import io.nexus.cluster.peer.v1.OwnerReadServiceGrpc;
import io.nexus.cluster.peer.v1.StreamPosition;
import io.nexus.cluster.peer.v1.TailBatch;
import io.nexus.cluster.peer.v1.TailRequest;
import io.nexus.cluster.peer.v1.TermReport;
import io.nexus.cluster.tls.CertificateAuthority;
import io.nexus.cluster.tls.CertifiedKey;
import io.nexus.cluster.tls.PemWriter;
import io.nexus.cluster.tls.TlsFileException;
import io.nexus.cluster.tls.TlsSettings.KeyFiles;
import io.nexus.crdt.Position;
import io.nexus.server.local.LocalNodes;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** One cluster with mutual TLS between its nodes. The tests change its membership, so they run in order. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PeerTlsIntegrationTest {
    private static final Duration VALIDITY = Duration.ofDays(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final List<String> HOSTS = List.of("127.0.0.1");
    private static final int SIZE = 3;
    private static final int NEWCOMER = 3;

    private final CertificateAuthority ca = CertificateAuthority.create("first", VALIDITY);
    private final CertificateAuthority otherCa = CertificateAuthority.create("second", VALIDITY);
    private final Set<Integer> withoutCertificate = new HashSet<>();
    private Path dir;
    private LocalNodes nodes;
    private String clusterId;

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        dir = temporary;
        for (int node = 0; node < SIZE; node++) {
            install(node, ca, ca);
        }
        nodes = new LocalNodes(SIZE, SIZE + 1, dir, this::environment);
        clusterId = status(0).getClusterId();
        ask(
                0,
                client -> client.createPool(CreatePoolRequest.newBuilder()
                        .setSpec(PoolSpec.newBuilder().setId("homes").setCidr("100.64.0.0/24"))
                        .build()));
    }

    @AfterEach
    void stopNewcomer() {
        if (nodes.node(NEWCOMER) != null) {
            nodes.stop(NEWCOMER);
        }
    }

    @AfterAll
    void stop() {
        nodes.close();
    }

    @Test
    @Order(1)
    void everyNodeAllocates() {
        assertEveryNodeAllocates();
        assertThat(status(0).getWarningsList()).noneMatch(warning -> warning.contains("peer_tls"));
    }

    @Test
    @Order(2)
    void bothPortsRefusePlaintextAndClientCertificates() throws IOException {
        try (NodePortCaller plaintext = caller(null);
                NodePortCaller client = caller(write(ca.issueClient("node-1", VALIDITY), "client"))) {
            assertThat(heartbeatFailure(plaintext.peer(nodes.peerAddress(0), id(1)), id(1)))
                    .contains("requires TLS");
            assertThatThrownBy(() -> plaintext.raft(nodes.raftAddress(0)).preVote(id(1), id(0)))
                    .hasMessageContaining("UNAVAILABLE");
            assertThatThrownBy(() -> heartbeat(client.peer(nodes.peerAddress(0), id(1)), id(1)))
                    .hasMessageContaining("UNAVAILABLE");
            assertThatThrownBy(() -> client.raft(nodes.raftAddress(0)).preVote(id(1), id(0)))
                    .hasMessageContaining("UNAVAILABLE");
        }
        for (String port : List.of("peer", "raft")) {
            await().until(() -> nodes.metric(0, "nexus_tls_handshake_failures_total{port=\"" + port + "\"}") >= 2);
        }
    }

    @Test
    @Order(3)
    void aMemberCannotClaimAnothersId() throws IOException {
        try (NodePortCaller caller = caller(keys(1))) {
            Channel asItself = caller.peer(nodes.peerAddress(0), id(1));
            assertThat(heartbeat(asItself, id(1)).getNodeId()).isEqualTo(id(0));
            assertThat(heartbeatFailure(asItself, id(2))).contains("names another sender");
            OwnerLookupsRequest read = OwnerLookupsRequest.newBuilder()
                    .setClusterId(clusterId)
                    .setSenderTerms(TermReport.newBuilder().setFrom(id(2)))
                    .build();
            assertThatThrownBy(() -> OwnerReadServiceGrpc.newBlockingStub(asItself)
                            .withDeadlineAfter(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                            .ownerLookups(read))
                    .hasMessageContaining("names another sender");
            assertThat(heartbeatFailure(caller.peer(nodes.peerAddress(0), id(2)), id(2)))
                    .contains("is for node node-1, not for node node-2");

            NodePortCaller.RaftConnection raft = caller.raft(nodes.raftAddress(0));
            assertThat(raft.preVote(id(1), id(0)).hasServerReply()).isTrue();
            assertThatThrownBy(() -> raft.preVote(id(2), id(0))).hasMessageContaining("not for node node-2");
        }
        assertThat(nodes.metric(0, "nexus_peer_refusals_total{port=\"raft\"}")).isPositive();
    }

    @Test
    @Order(4)
    void aFailedJoinNamesItsCause() throws IOException {
        String token = token();
        write(ca.issueNode("node-1", HOSTS, VALIDITY), "node-" + NEWCOMER);
        PemWriter.writeCertificates(caFile(NEWCOMER), List.of(ca.certificate()));
        assertThatThrownBy(() -> nodes.start(NEWCOMER))
                .isInstanceOf(TlsFileException.class)
                .hasMessageContaining("is for node node-1, not for node node-3");

        install(NEWCOMER, ca, ca);
        assertJoinFails("wrong", "it is wrong, or it expired and was deleted. Run `nexus join` again");
        install(NEWCOMER, otherCa, otherCa);
        assertJoinFails(token, "has no valid path to a trusted CA");
        install(NEWCOMER, otherCa, ca, otherCa);
        assertJoinFails(token, "rejects this node's certificate");
        withoutCertificate.add(NEWCOMER);
        assertJoinFails(token, "the new node has no certificate");
        withoutCertificate.clear();
    }

    @Test
    @Order(5)
    void aNodeJoinsAndIsRefusedOnOpenConnectionsOnceItHasLeft() throws IOException, InterruptedException {
        install(NEWCOMER, ca, ca);
        new JoinInstructionFile(dir.resolve("node-" + NEWCOMER))
                .write(new JoinInstruction(nodes.peerAddress(0), token()));
        nodes.start(NEWCOMER);
        nodes.awaitReady();
        String id = id(NEWCOMER);
        await().until(() -> status(0).getNodesCount() == SIZE + 1);

        try (NodePortCaller caller = caller(keys(NEWCOMER))) {
            Channel peer = caller.peer(nodes.peerAddress(0), id);
            NodePortCaller.RaftConnection raft = caller.raft(nodes.raftAddress(0));
            CompletableFuture<String> feedEnd = openFeed(peer, id);
            assertThat(heartbeat(peer, id).getNodeId()).isEqualTo(id(0));
            assertThat(String.valueOf(catchThrowable(() -> raft.preVote(id, id(0)))))
                    .doesNotContain("refused");
            assertThat(feedEnd).isNotDone();

            ask(
                    0,
                    client -> client.ask(
                            ClusterServiceGrpc.getLeaveNodeMethod(),
                            LeaveNodeRequest.newBuilder().setNode(id).build()));
            await().until(() -> status(0).getNodesCount() == SIZE);

            assertThat(feedEnd).succeedsWithin(TIMEOUT).asString().contains("it refuses this node");
            assertThat(heartbeatFailure(peer, id)).contains("it refuses this node");
            assertThatThrownBy(() -> raft.preVote(id, id(0))).hasMessageContaining("is not a known member");
        }
        await().ignoreExceptions().untilAsserted(this::assertNewcomerIsOutOfService);
        nodes.stop(NEWCOMER);
        nodes.start(NEWCOMER);
        assertNewcomerIsOutOfService();
    }

    private void assertNewcomerIsOutOfService() throws IOException, InterruptedException {
        ManagedChannel channel = ManagedChannelBuilder.forTarget(nodes.grpcAddress(NEWCOMER))
                .usePlaintext()
                .build();
        try {
            assertThat(HealthGrpc.newBlockingStub(channel)
                            .check(HealthCheckRequest.getDefaultInstance())
                            .getStatus())
                    .isEqualTo(ServingStatus.NOT_SERVING);
            assertThatThrownBy(() -> AllocationServiceGrpc.newBlockingStub(channel)
                            .lookupBySubscriber(LookupRequest.newBuilder()
                                    .setSubscriberId("anyone")
                                    .build()))
                    .hasMessageContainingAll("UNAVAILABLE", ReplicaReconciler.NO_LONGER_A_MEMBER);
        } finally {
            channel.shutdownNow();
        }
        for (String path : List.of("/health", "/ready", "/api/v1/pools", "/api/v1/watch", "/cluster/status")) {
            URI uri = URI.create("http://127.0.0.1:" + (nodes.grpcPort(NEWCOMER) + 1) + path);
            HttpResponse<String> response = HttpClient.newHttpClient()
                    .send(
                            HttpRequest.newBuilder(uri).header("Accept", "*/*").build(),
                            HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as(path).isEqualTo(503);
            assertThat(response.body()).as(path).contains("no longer a");
        }
    }

    @Test
    @Order(6)
    void aWipedNodeReplacesItself() throws IOException {
        String before = id(2);
        nodes.stop(2);
        Files.move(dir.resolve("node-2"), dir.resolve("lost-disk"));
        nodes.start(2);
        nodes.awaitReady();

        assertThat(id(2)).isNotEqualTo(before);
        assertEveryNodeAllocates();
        assertThat(nodes.metric(2, "nexus_tls_handshake_failures_total{port=\"raft\"}"))
                .as("handshakes of nodes that dial the former id")
                .isZero();
    }

    @Test
    @Order(7)
    void certificatesAndTheCaRotateWithoutARestart() throws IOException {
        KeyFiles old = write(ca.issueNode("node-1", HOSTS, VALIDITY), "old");
        try (NodePortCaller caller = caller(old)) {
            Channel peer = caller.peer(nodes.peerAddress(0), id(1));
            assertThat(heartbeat(peer, id(1)).getNodeId()).isEqualTo(id(0));

            for (int node = 0; node < SIZE; node++) {
                PemWriter.writeCertificates(caFile(node), List.of(ca.certificate(), otherCa.certificate()));
                nodes.node(node).reloadTls();
            }
            for (int node = 0; node < SIZE; node++) {
                install(node, otherCa, ca, otherCa);
                nodes.node(node).reloadTls();
            }
            assertEveryNodeAllocates();
            for (int node = 0; node < SIZE; node++) {
                PemWriter.writeCertificates(caFile(node), List.of(otherCa.certificate()));
                nodes.node(node).reloadTls();
            }

            assertThat(heartbeatFailure(peer, id(1))).contains("not a node certificate of a CA in security.tls_ca");
        }
        assertEveryNodeAllocates();
        await().until(nodes::level);
    }

    private void assertJoinFails(String token, String cause) {
        int before = nodes.fatalities().size();
        nodes.join(NEWCOMER, token, 0);
        await().until(() -> nodes.fatalities().size() > before);
        nodes.stop(NEWCOMER);
        assertThat(nodes.fatalities().get(before))
                .contains("JoinRefusedException", cause)
                .doesNotContain("..");
    }

    private void assertEveryNodeAllocates() {
        for (int node = 0; node < SIZE; node++) {
            AllocateRequest request = AllocateRequest.newBuilder()
                    .setPoolId("homes")
                    .setSubscriberId(UUID.randomUUID().toString())
                    .build();
            // A bare stub, because the Java client would send the call straight to the leader.
            ManagedChannel channel = ManagedChannelBuilder.forTarget(nodes.grpcAddress(node))
                    .usePlaintext()
                    .build();
            try {
                await().ignoreExceptions()
                        .until(() -> AllocationServiceGrpc.newBlockingStub(channel)
                                .allocate(request)
                                .getAllocation()
                                .getIp()
                                .startsWith("100.64.0."));
            } finally {
                channel.shutdownNow();
            }
        }
    }

    /** Follows the meta group from its start, and sends nothing afterwards. */
    private CompletableFuture<String> openFeed(Channel channel, String from) {
        CompletableFuture<String> end = new CompletableFuture<>();
        Position start = Genesis.position(clusterId, 0);
        FeedServiceGrpc.newStub(channel)
                .tail(new StreamObserver<TailBatch>() {
                    @Override
                    public void onNext(TailBatch batch) {}

                    @Override
                    public void onError(Throwable failure) {
                        end.complete(RpcFailureText.text(failure));
                    }

                    @Override
                    public void onCompleted() {
                        end.complete("completed");
                    }
                })
                .onNext(TailRequest.newBuilder()
                        .setClusterId(clusterId)
                        .setFrom(from)
                        .addSubscribe(StreamPosition.newBuilder()
                                .setIncarnation(start.incarnation())
                                .setNonce(start.nonce()))
                        .build());
        return end;
    }

    private HeartbeatReply heartbeat(Channel channel, String from) {
        return ClusterPeerServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .heartbeat(HeartbeatRequest.newBuilder()
                        .setClusterId(clusterId)
                        .setFrom(from)
                        .build());
    }

    private String heartbeatFailure(Channel channel, String from) {
        Throwable failure = catchThrowable(() -> heartbeat(channel, from));
        assertThat(failure).isNotNull();
        return RpcFailureText.text(failure);
    }

    private NodePortCaller caller(@Nullable KeyFiles keys) {
        return new NodePortCaller(caFile(0), keys, clusterId);
    }

    private String token() {
        return ask(
                        0,
                        client -> client.ask(
                                ClusterServiceGrpc.getCreateJoinTokenMethod(),
                                CreateJoinTokenRequest.getDefaultInstance()))
                .getToken();
    }

    private String id(int node) {
        return status(node).getNodeId();
    }

    private StatusResponse status(int node) {
        return ask(node, NexusClient::status);
    }

    private <T> T ask(int node, Function<NexusClient, CompletableFuture<T>> call) {
        try (NexusClient client = new NexusClient(List.of(nodes.grpcAddress(node)), TIMEOUT)) {
            return call.apply(client).join();
        }
    }

    private static ConditionFactory await() {
        return Awaitility.await().pollDelay(Duration.ZERO).atMost(TIMEOUT);
    }

    private void install(int node, CertificateAuthority issuer, CertificateAuthority... trusted) throws IOException {
        write(issuer.issueNode("node-" + node, HOSTS, VALIDITY), "node-" + node);
        PemWriter.writeCertificates(
                caFile(node),
                Arrays.stream(trusted).map(CertificateAuthority::certificate).toList());
    }

    private KeyFiles write(CertifiedKey key, String name) throws IOException {
        return key.write(dir.resolve(name + ".crt"), dir.resolve(name + ".key"));
    }

    private KeyFiles keys(int node) {
        return new KeyFiles(dir.resolve("node-" + node + ".crt"), dir.resolve("node-" + node + ".key"));
    }

    private Path caFile(int node) {
        return dir.resolve("ca-" + node + ".crt");
    }

    /** The client ports stay open, because other tests cover them. */
    private Map<String, String> environment(int node) {
        Map<String, String> environment = new HashMap<>(Map.of("NEXUS_SEGMENTS", "1"));
        if (!withoutCertificate.contains(node)) {
            environment.put("NEXUS_TLS_CERT", keys(node).certificate().toString());
            environment.put("NEXUS_TLS_KEY", keys(node).key().toString());
            environment.put("NEXUS_TLS_CA", caFile(node).toString());
            environment.put("NEXUS_CLIENT_TLS", "optional");
            environment.put("NEXUS_AUTH", "off");
        }
        return environment;
    }
}
