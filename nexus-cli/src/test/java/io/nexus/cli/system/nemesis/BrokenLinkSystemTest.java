package io.nexus.cli.system.nemesis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.api.v1.SegmentStatus;
import io.nexus.cli.local.LocalCluster;
import io.nexus.cli.system.HttpLookups;
import io.nexus.cli.system.lab.Lab;
import io.nexus.cli.system.lab.LabNode;
import io.nexus.cli.system.lab.Operator;
import io.nexus.cli.system.lab.Port;
import io.nexus.cli.system.lab.Shape;
import io.nexus.server.radius.transport.codec.Attribute;
import io.nexus.server.radius.transport.codec.RadiusMessage;
import io.nexus.statemachine.model.ClusterPlan;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Tests "A broken link" of docs/operations/sites.md on three processes. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BrokenLinkSystemTest {
    private static final Duration LIMIT = Patience.ofSeconds(90);
    private static final String RADIUS_POOL = "logins";

    private Lab lab;
    private MockAaaServer aaa;
    private InetAddress ownAddress;
    private ServiceProbe service;
    private int logins;

    @BeforeAll
    void startCluster(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path dir) throws IOException {
        Path clients = dir.resolve("radius.yaml");
        Map<String, String> configuration =
                Map.of("NEXUS_SEGMENTS", "6", "NEXUS_RADIUS_CLIENTS_FILE", clients.toString());
        lab = new Lab(dir, new Lab.Setup(3, 0, Path.of(System.getProperty("nexus.launcher")), 1, configuration));
        ownAddress = ProxyLoad.ownAddress(lab.node(0));
        aaa = new MockAaaServer(ownAddress, 1);
        aaa.writeClientsFile(clients, RADIUS_POOL);
        new Thread(aaa::serve, "aaa").start();
        lab.cluster().start();
        lab.cluster().awaitReady(LIMIT, text -> {});
        operator(lab.node(0)).succeed("pool", "create", RADIUS_POOL, "--cidr", "10.29.0.0/24");
        service = new ServiceProbe(lab);
    }

    @AfterEach
    void heal() {
        lab.healNetwork();
        await().atMost(LIMIT)
                .until(() ->
                        lab.nodes().stream().allMatch(node -> linkWarnings(node).isEmpty()));
    }

    @AfterAll
    void stopCluster() {
        if (aaa != null) {
            aaa.close();
        }
        if (lab != null) {
            lab.close();
        }
    }

    @Test
    void twoNodesLoseTheirLink_allServe_andTheToolsNameBothEnds() throws IOException {
        LabNode leader = metaLeader();
        LabNode cutOff = others(leader).get(0);
        LabNode bridge = others(leader).get(1);
        String ends = Stream.of(leader.name(), cutOff.name()).sorted().collect(Collectors.joining(" and "));

        lab.shape(Shape.bridge(3, bridge.number()));

        assertThat(service.awaitService()).isEmpty();
        assertThat(metaLeader()).isSameAs(bridge);
        for (LabNode node : lab.nodes()) {
            assertThat(logIn(node).first(Attribute.FRAMED_IP_ADDRESS))
                    .as("a login at %s", node.name())
                    .isNotNull();
            assertThat(nexus(node, "status")).contains("the link between nodes " + ends + " is broken");
            assertThat(nexus(node, "alerts")).contains("The link between nodes " + ends + " is broken");
        }
        operator(leader).succeed("subscriber", "set", "jane", "--plan", "gold");
        await().atMost(LIMIT)
                .until(() -> nexus(cutOff, "subscriber", "get", "jane").contains("gold"));
        assertThat(nexus(leader, "status")).doesNotContain("does not answer");
        assertThat(new HttpLookups(lab.adminSecurity(), LIMIT)
                        .getPath(bridge.process().httpAddress(), "/metrics")
                        .body())
                .contains("nexus_link_broken{from=\"" + leader.name() + "\",to=\"" + cutOff.name()
                        + "\",port=\"raft\"} 1");
        assertThat(nexus(cutOff, "doctor"))
                .contains(leader.name() + " cannot reach the Raft port of " + cutOff.name())
                .contains(cutOff.name() + " cannot reach the peer port of " + leader.name())
                .doesNotContain("The cluster survives");

        assertThat(nexus(bridge, "drain", bridge.name(), "--wait=1"))
                .contains("could not all serve", "the link between nodes " + ends + " is broken");
        assertThat(nexus(leader, "remove", "--dead", cutOff.name())).contains("is still running");
        assertThat(service.awaitService()).isEmpty();
    }

    @Test
    void nodeCannotForwardToTheLeader_allServe() {
        LabNode leader = metaLeader();
        LabNode other = others(leader).get(0);

        lab.dropPackets(other, leader, Port.PEER);

        assertThat(service.awaitService()).isEmpty();
        assertThat(linkWarnings(leader))
                .singleElement()
                .asString()
                .contains("running: " + other.name() + " cannot reach the peer port of " + leader.name() + ". Repair");
    }

    @Test
    void leaderCannotReplicateToANode_allServe_andNoElectionFollowsWhenTheLinkFlaps() {
        LabNode leader = metaLeader();
        LabNode other = others(leader).get(0);
        LabNode bridge = others(leader).get(1);

        lab.dropPackets(leader, other, Port.RAFT);

        assertThat(service.awaitService()).isEmpty();
        await().atMost(LIMIT)
                .until(() ->
                        replicas(bridge).allMatch(replica -> replica.getRole().equals("owner")));
        List<Long> terms = replicas(bridge).map(SegmentStatus::getTerm).toList();
        heal();
        lab.shape(Shape.bridge(3, bridge.number()));
        await().atMost(LIMIT).until(() -> !linkWarnings(bridge).isEmpty());
        assertThat(service.awaitService()).isEmpty();
        assertThat(replicas(bridge).map(SegmentStatus::getTerm)).isEqualTo(terms);
    }

    /** Raft keeps this leader, although it gets no heartbeat reply and so learns nothing about the other nodes' links. */
    @Test
    void leaderHasOnlyItsRaftPort_theOthersServe() {
        LabNode leader = metaLeader();

        for (LabNode other : others(leader)) {
            lab.dropPackets(leader, other, Port.PEER);
            lab.dropPackets(other, leader, Port.PEER);
        }

        assertThat(service.awaitService()).isEmpty();
    }

    private RadiusMessage logIn(LabNode node) throws IOException {
        FailoverRadiusClient.Server server =
                new FailoverRadiusClient.Server(node.radiusAuthAddress(), node.radiusAcctAddress(), () -> true);
        try (FailoverRadiusClient client =
                new FailoverRadiusClient(List.of(server), ownAddress, new Random(1), event -> {})) {
            List<Attribute> attributes = List.of(
                    Attribute.text(Attribute.USER_NAME, "user-" + logins),
                    Attribute.text(Attribute.ACCT_SESSION_ID, "session-" + logins++),
                    Attribute.text(Attribute.NAS_IDENTIFIER, "bng"));
            return Objects.requireNonNull(client.exchange(RadiusMessage.ACCESS_REQUEST, attributes));
        }
    }

    private static String nexus(LabNode node, String... words) {
        return operator(node).type(words).text();
    }

    private static Operator operator(LabNode node) {
        return Operator.inThisJvm(Map.of("NEXUS_SERVER", node.grpcAddress()));
    }

    private static List<String> linkWarnings(LabNode node) {
        return LocalCluster.status(node.process()).getWarningDetailsList().stream()
                .filter(warning -> warning.getKind().equals("LINK_BROKEN"))
                .map(warning -> warning.getMessage())
                .toList();
    }

    private static Stream<SegmentStatus> replicas(LabNode node) {
        return LocalCluster.status(node.process()).getSegmentsList().stream();
    }

    private LabNode metaLeader() {
        return await().atMost(LIMIT)
                .until(
                        () -> lab.nodes().stream()
                                .filter(node -> replicas(node)
                                        .anyMatch(replica -> replica.getSegment() == ClusterPlan.META_SEGMENT
                                                && replica.getRole().equals("owner")))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private List<LabNode> others(LabNode node) {
        return lab.nodes().stream().filter(other -> other != node).toList();
    }
}
