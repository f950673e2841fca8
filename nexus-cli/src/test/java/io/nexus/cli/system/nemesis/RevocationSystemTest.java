package io.nexus.cli.system.nemesis;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.nexus.api.client.ClientSettings;
import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusClientException;
import io.nexus.api.v1.AllocationServiceGrpc;
import io.nexus.api.v1.ClusterServiceGrpc;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.CredentialServiceGrpc;
import io.nexus.api.v1.DrainNodeRequest;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.RevokeCredentialRequest;
import io.nexus.api.v1.SegmentStatus;
import io.nexus.cli.local.LocalCluster;
import io.nexus.cli.system.lab.Lab;
import io.nexus.cli.system.lab.LabNode;
import io.nexus.cli.system.lab.Port;
import io.nexus.cli.system.lab.Shape;
import io.nexus.cli.system.nemesis.WriteKind.Target;
import io.nexus.cluster.common.ApiKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests "Expire and revoke" of docs/reference/access-control.md on one cluster of three processes. The <em>victim</em> is a node
 * that does not lead the meta group. If possible, it leads a replicated segment.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RevocationSystemTest {
    private static final Duration WINDOW = Patience.ofSeconds(9);
    private static final Duration LIMIT = Patience.ofSeconds(90);
    private static final Duration CALL = Patience.ofSeconds(2);
    private static final int SEGMENTS = 3;
    private static final String OK = "OK";

    private final List<Target> replicated = new ArrayList<>();
    private final Map<LabNode, Target> singleReplica = new LinkedHashMap<>();
    /** The names of the writes that must have no effect. */
    private final Set<String> refusedNames = new HashSet<>();

    private Lab lab;
    private NexusClient admin;
    private LabNode victim;
    private String keyName;
    private String key;
    private int numbers;

    @BeforeAll
    void startCluster(@TempDir Path dir) throws IOException {
        // A node gives up on a held request after the request timeout, and a revocation can take over five seconds.
        Map<String, String> configuration = Map.of(
                "NEXUS_SEGMENTS",
                "" + SEGMENTS,
                "NEXUS_REVOCATION_WINDOW",
                WINDOW.toSeconds() + "s",
                "NEXUS_REQUEST_TIMEOUT",
                "60s");
        lab = new Lab(dir, new Lab.Setup(3, 0, Path.of(System.getProperty("nexus.launcher")), 1, configuration, true));
        lab.cluster().start();
        lab.cluster().awaitReady(LIMIT, text -> {});
        admin = lab.adminClient(lab.servers(), LIMIT);
        for (int i = 0; i < SEGMENTS; i++) {
            replicated.add(createPool(""));
        }
        spreadLeaders();
    }

    /** The first node to start may lead every Raft group, and balancing begins only after 30 seconds. A drain acts at once. */
    private void spreadLeaders() {
        if (lab.nodes().stream().noneMatch(this::leadsAPoolButNotTheMetaGroup)) {
            LabNode leader = lab.nodes().stream()
                    .filter(node -> leads(node, META_SEGMENT))
                    .findFirst()
                    .orElseThrow();
            DrainNodeRequest.Builder drain = DrainNodeRequest.newBuilder().setNode(leader.name());
            admin.ask(ClusterServiceGrpc.getDrainNodeMethod(), drain.build()).join();
            assertThat(Scene.await(
                            LIMIT,
                            () -> IntStream.rangeClosed(0, SEGMENTS).noneMatch(segment -> leads(leader, segment))))
                    .isTrue();
            admin.ask(
                            ClusterServiceGrpc.getDrainNodeMethod(),
                            drain.setUndo(true).build())
                    .join();
        }
        assertThat(Scene.await(LIMIT, () -> lab.nodes().stream().anyMatch(this::leadsAPoolButNotTheMetaGroup)))
                .isTrue();
    }

    @BeforeEach
    void chooseVictimAndCreateKey() {
        victim = lab.nodes().stream()
                .filter(node -> !leads(node, META_SEGMENT))
                .max(Comparator.comparing(this::leadsAPoolButNotTheMetaGroup))
                .orElseThrow();
        singleReplica.computeIfAbsent(victim, node -> createPool(node.name()));
        keyName = "fired-" + numbers++;
        key = ApiKeys.generate();
        admin.ask(CredentialServiceGrpc.getCreateCredentialMethod(), WriteKind.adminKey(keyName, key))
                .join();
        assertThat(lab.cluster().awaitConvergence(LIMIT)).isTrue();
        try (NexusClient client = client(victim, LIMIT)) {
            List<CompletableFuture<String>> outcomes = new ArrayList<>();
            for (WriteKind kind : WriteKind.values()) {
                outcomes.add(outcome(kind.send(client, localPool(), numbers++)));
            }
            assertThat(outcomes)
                    .as("writes with a valid key")
                    .extracting(CompletableFuture::join)
                    .containsOnly(OK);
        }
    }

    @AfterEach
    void refusedWritesHaveNoEffect() {
        lab.healNetwork();
        assertThat(lab.cluster().awaitConvergence(LIMIT)).isTrue();
        Set<String> stored = new HashSet<>();
        try (NexusClient client = lab.adminClient(List.of(victim.grpcAddress()), LIMIT)) {
            pools().forEach(pool -> stored.addAll(WriteKind.storedNames(client, pool)));
        }
        assertThat(stored).contains(keyName).noneMatch(refusedNames::contains);
    }

    @AfterAll
    void stopCluster() {
        if (admin != null) {
            admin.close();
        }
        if (lab != null) {
            lab.close();
        }
    }

    @Test
    @Order(1) // The other faults make the victim lose its leaderships.
    void nodeThatAcceptsNoPeerConnections_writesNothingForARevokedKey_notEvenAsALeader() throws Exception {
        // Balancing may have moved the victim's leadership during the setup.
        for (int attempt = 0; attempt < 3 && !leadsAPoolButNotTheMetaGroup(victim); attempt++) {
            spreadLeaders();
            chooseVictimAndCreateKey();
        }
        Target led = replicated.stream()
                .filter(pool -> leads(victim, admin.getPool(pool.pool()).join().getSegment()))
                .findFirst()
                .orElseThrow();
        try (HeldRequests held = new HeldRequests(victim, lab.adminSecurity(), key)) {
            List<Callable<Status.Code>> calls = holdGrpcWrites(held);
            for (LabNode other : others()) {
                lab.dropPackets(other, victim, Port.PEER);
                lab.dropPackets(other, victim, Port.RAFT);
            }
            // The victim would hand over to a node whose links to the others are intact. The meta group does not use
            // this route.
            LabNode metaLeader = others().stream()
                    .filter(node -> leads(node, META_SEGMENT))
                    .findFirst()
                    .orElseThrow();
            others().stream()
                    .filter(node -> node != metaLeader)
                    .forEach(node -> lab.dropPackets(node, metaLeader, Port.RAFT));

            assertThat(revoke()).containsExactly(victim.name());

            assertThat(leads(victim, admin.getPool(led.pool()).join().getSegment()))
                    .as("the victim still leads")
                    .isTrue();
            assertEveryWriteIsUnauthenticated();
            assertUnauthenticated(calls);
        }
    }

    @Test
    void nodeWithoutRaftTraffic_writesNothingForARevokedKey() throws Exception {
        try (HeldRequests held = new HeldRequests(victim, lab.adminSecurity(), key)) {
            List<Callable<Status.Code>> calls = holdGrpcWrites(held);
            for (LabNode other : others()) {
                lab.dropPackets(other, victim, Port.RAFT);
                lab.dropPackets(victim, other, Port.RAFT);
            }

            assertThat(revoke()).containsExactly(victim.name());

            assertEveryWriteIsUnauthenticated();
            assertUnauthenticated(calls);
        }
    }

    @Test
    void requestWhoseBodyArrivesAfterTheRevocation_isRefused() throws Exception {
        try (HeldRequests held = new HeldRequests(victim, lab.adminSecurity(), key)) {
            List<Callable<String>> requests = new ArrayList<>();
            requests.add(held.http("PUT", "/api/v1/subscribers/" + refusedName(), "{}"));
            requests.add(held.http("PUT", "/api/v1/subscribers/" + refusedName() + "/session", "{}"));
            for (Target pool : pools()) {
                String body = "{\"pool_id\": \"" + pool.pool() + "\", \"subscriber_id\": \"" + refusedName() + "\"}";
                requests.add(held.http("POST", "/api/v1/allocations", body));
            }
            List<Callable<Status.Code>> calls = holdGrpcWrites(held);

            revoke();

            assertUnauthenticated(calls);
            for (Callable<String> request : requests) {
                assertThat(request.call()).startsWith("HTTP/1.1 401");
            }
        }
    }

    @Test
    void isolatedNode_allocatesOnlyWithinTheWindow_administersNothing_andServesLookups() {
        try (NexusClient client = client(victim, CALL)) {
            lab.shape(Shape.halves(lab.size(), Set.of(victim.number())));
            long isolated = System.nanoTime();

            assertThat(revoke()).containsExactly(victim.name());

            int acceptedNumber = numbers++;
            CompletableFuture<String> allocation =
                    outcome(WriteKind.ALLOCATION.send(client, localPool(), acceptedNumber));
            CompletableFuture<String> session = outcome(WriteKind.SESSION_RECORD.send(client, localPool(), numbers++));
            List<CompletableFuture<String>> administrative = List.of(
                    sendRefused(WriteKind.RESERVATION, client, localPool()),
                    sendRefused(WriteKind.SUBSCRIBER_RECORD, client, localPool()),
                    sendRefused(WriteKind.ADMIN_KEY, client, localPool()));
            assertThat(List.of(allocation.join(), session.join()))
                    .as("writes within the window")
                    .containsOnly(OK);
            assertThat(administrative).extracting(CompletableFuture::join).doesNotContain(OK);
            assertThat(administrative.subList(0, 2))
                    .extracting(CompletableFuture::join)
                    .containsOnly("NO_LEADER");

            assertThat(Scene.await(LIMIT, () -> System.nanoTime() - isolated > WINDOW.toNanos()))
                    .isTrue();
            assertThat(List.of(
                            sendRefused(WriteKind.ALLOCATION, client, localPool()),
                            sendRefused(WriteKind.SESSION_RECORD, client, localPool())))
                    .as("writes after the window")
                    .extracting(CompletableFuture::join)
                    .containsOnly("NO_LEADER");
            LookupRequest lookup = LookupRequest.newBuilder()
                    .setPoolId(localPool().pool())
                    .setSubscriberId(WriteKind.name(acceptedNumber))
                    .build();
            assertThat(client.lookupBySubscriber(lookup).join().getAllocationsList())
                    .hasSize(1);
        }
    }

    /** The victim admits these calls while the key is valid, so only the check before the write can refuse them. */
    private List<Callable<Status.Code>> holdGrpcWrites(HeldRequests held) {
        List<Callable<Status.Code>> calls = new ArrayList<>();
        calls.add(held.grpc(
                CredentialServiceGrpc.getCreateCredentialMethod(),
                WriteKind.adminKey(refusedName(), ApiKeys.generate())));
        for (Target pool : pools()) {
            calls.add(held.grpc(AllocationServiceGrpc.getAllocateMethod(), WriteKind.allocation(pool, refusedName())));
        }
        return calls;
    }

    private static void assertUnauthenticated(List<Callable<Status.Code>> heldCalls) throws Exception {
        List<Status.Code> codes = new ArrayList<>();
        for (Callable<Status.Code> call : heldCalls) {
            codes.add(call.call());
        }
        assertThat(codes).as("held calls").containsOnly(Status.Code.UNAUTHENTICATED);
    }

    private void assertEveryWriteIsUnauthenticated() {
        Map<String, String> outcomes = new LinkedHashMap<>();
        for (LabNode node : lab.nodes()) {
            try (NexusClient client = client(node, Patience.ofSeconds(10))) {
                for (WriteKind kind : WriteKind.values()) {
                    boolean usesPool = kind == WriteKind.ALLOCATION || kind == WriteKind.RESERVATION;
                    for (Target pool : usesPool ? pools() : List.of(localPool())) {
                        String write = kind + (usesPool ? " in " + pool.pool() : "") + " at " + node.name();
                        outcomes.put(write, sendRefused(kind, client, pool).join());
                    }
                }
            }
        }
        outcomes.values().removeIf("UNAUTHENTICATED"::equals);
        assertThat(outcomes)
                .as("other outcomes; the victim is %s", victim.name())
                .isEmpty();
    }

    /** Revokes the key at another node than the victim. Returns the nodes that have not confirmed the revocation. */
    private List<String> revoke() {
        try (NexusClient client = lab.adminClient(List.of(others().get(0).grpcAddress()), LIMIT)) {
            return client.ask(
                            CredentialServiceGrpc.getRevokeCredentialMethod(),
                            RevokeCredentialRequest.newBuilder()
                                    .setName(keyName)
                                    .build())
                    .join()
                    .getUnconfirmedNodesList();
        }
    }

    /** Sends a write that must have no effect. */
    private CompletableFuture<String> sendRefused(WriteKind kind, NexusClient client, Target pool) {
        refusedNames.add(WriteKind.name(numbers));
        return outcome(kind.send(client, pool, numbers++));
    }

    private String refusedName() {
        String name = WriteKind.name(numbers++);
        refusedNames.add(name);
        return name;
    }

    /** Returns {@link #OK}, or the reason of the error. */
    private static CompletableFuture<String> outcome(CompletableFuture<?> call) {
        return call.thenApply(response -> OK)
                .exceptionally(thrown -> thrown.getCause() instanceof NexusClientException refusal
                        ? refusal.reason()
                        : thrown.toString());
    }

    /** Creates a single-replica pool on the named node, or a replicated pool if the name is empty. */
    private Target createPool(String node) {
        int number = replicated.size() + singleReplica.size();
        Target target = new Target((node.isEmpty() ? "replicated-" : "single-") + number, 60 + number);
        PoolSpec.Builder spec = PoolSpec.newBuilder()
                .setId(target.pool())
                .setCidr(target.cidr())
                .setReplicas(node.isEmpty() ? 0 : 1);
        admin.createPool(CreatePoolRequest.newBuilder()
                        .setSpec(spec)
                        .setNode(node)
                        .build())
                .join();
        return target;
    }

    private boolean leadsAPoolButNotTheMetaGroup(LabNode node) {
        return !leads(node, META_SEGMENT)
                && replicated.stream()
                        .anyMatch(pool ->
                                leads(node, admin.getPool(pool.pool()).join().getSegment()));
    }

    private static boolean leads(LabNode node, int segment) {
        return segment(node, segment).getOwner().equals(node.nodeId());
    }

    private static SegmentStatus segment(LabNode node, int segment) {
        return LocalCluster.status(node.process()).getSegmentsList().stream()
                .filter(status -> status.getSegment() == segment)
                .findFirst()
                .orElseThrow();
    }

    /** Returns the victim's single-replica pool. */
    private Target localPool() {
        return Objects.requireNonNull(singleReplica.get(victim));
    }

    private List<Target> pools() {
        List<Target> pools = new ArrayList<>(replicated);
        pools.add(localPool());
        return pools;
    }

    private List<LabNode> others() {
        return lab.nodes().stream().filter(node -> !node.equals(victim)).toList();
    }

    private NexusClient client(LabNode node, Duration timeout) {
        return new NexusClient(ClientSettings.only(List.of(node.grpcAddress()), timeout)
                .withSecurity(lab.adminSecurity().withApiKey(key)));
    }
}
