package io.nexus.cli.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.cli.system.lab.Lab;
import io.nexus.cli.system.lab.LabNode;
import io.nexus.cli.system.lab.Operator;
import io.nexus.server.radius.transport.codec.PacketSigner;
import io.nexus.server.radius.transport.codec.RadiusMessage;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Tests what depends on the master of a virtual address, with keepalived, FreeRADIUS and three nodes. */
@Tag("release")
class VirtualAddressSystemTest {
    private static final String AAA_AND_BNG = Lab.addressOnLink(0);

    private Lab lab;
    private Operator operator;

    @Test
    void addressAvoidsNodesThatTheAaaServerIgnores_andEveryNodeCanDisconnect(
            @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path dir) throws IOException {
        try (NasLab isp = new NasLab()) {
            lab = isp.prepare(dir, false);
            LabNode neverAnswered = lab.node(2);
            operator = Operator.inThisJvm(Map.of("NEXUS_SERVER", lab.node(1).grpcAddress()));
            sendFromUnknownAddress(neverAnswered);
            isp.startCluster();

            await().pollInterval(Duration.ofSeconds(1))
                    .atMost(NasLab.TIMEOUT)
                    .untilAsserted(() -> assertThat(alerts())
                            .contains("No AAA server answers node n3 for bngs", "although another node does"));
            assertThat(operator.type("doctor").text()).containsPattern("Reported by n3: [Tt]he RADIUS upstream");

            LabNode first = awaitMasterBesides(isp, List.of(neverAnswered));
            sendFromUnknownAddress(first);
            LabNode second = awaitMasterBesides(isp, List.of(neverAnswered, first));
            isp.bng().connect("ann");

            for (LabNode node : List.of(neverAnswered, first)) {
                lab.runOn(node, "ip route delete " + AAA_AND_BNG);
            }
            await().pollInterval(Duration.ofSeconds(1))
                    .atMost(NasLab.TIMEOUT)
                    .untilAsserted(() -> assertThat(alerts()).doesNotContain("AAA server"));
            assertThat(isp.keepalived().awaitMaster()).isSameAs(second);

            for (LabNode node : lab.nodes()) {
                assertThat(sourceOfDisconnectRequest(node)).isEqualTo(Lab.addressOnLink(100));
            }
        }
    }

    /** To the AAA server, this is the same as a missing {@code client} entry. */
    private void sendFromUnknownAddress(LabNode node) {
        lab.runOn(
                node,
                "ip address add %1$s dev %2$s; ip route add %3$s dev %2$s src %1$s"
                        .formatted(Lab.addressOnLink(200 + node.number()), lab.deviceOf(node), AAA_AND_BNG));
    }

    private static LabNode awaitMasterBesides(NasLab isp, List<LabNode> ignored) {
        return await().pollInterval(Duration.ofSeconds(1))
                .atMost(NasLab.TIMEOUT)
                .until(isp.keepalived()::awaitMaster, node -> !ignored.contains(node));
    }

    private String alerts() {
        String json = operator.type("alerts", "-o", "json").text();
        assertThat(json).startsWith("{");
        return json;
    }

    /** Runs {@code nexus disconnect} at the node, and acknowledges the request as the BNG. */
    private String sourceOfDisconnectRequest(LabNode node) throws IOException {
        try (DatagramSocket bng = new DatagramSocket(new InetSocketAddress(AAA_AND_BNG, 3799))) {
            bng.setSoTimeout((int) Daemon.TIMEOUT.toMillis());
            CompletableFuture<String> output = CompletableFuture.supplyAsync(
                    () -> operator.succeed("disconnect", "ann", "--server", node.grpcAddress()));
            DatagramPacket packet = new DatagramPacket(new byte[RadiusMessage.BYTES_MAX], RadiusMessage.BYTES_MAX);
            bng.receive(packet);
            RadiusMessage request = RadiusMessage.parse(packet.getData(), packet.getLength());
            RadiusMessage ack = new RadiusMessage(RadiusMessage.DISCONNECT_ACK, request.identifier(), List.of());
            packet.setData(
                    new PacketSigner(AaaServer.SECRET.getBytes(UTF_8)).signResponse(ack, request.authenticator()));
            bng.send(packet);
            assertThat(output.join()).contains(": ACK");
            return packet.getAddress().getHostAddress();
        }
    }
}
