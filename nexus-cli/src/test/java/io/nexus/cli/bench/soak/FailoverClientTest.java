package io.nexus.cli.bench.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cli.bench.rivals.login.RadiusPorts;
import io.nexus.cli.local.LoopbackRadiusClient;
import io.nexus.server.radius.transport.codec.RadiusMessage;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class FailoverClientTest {
    private static final RadiusMessage REPORT = new RadiusMessage(RadiusMessage.ACCOUNTING_REQUEST, 0, List.of());

    @Test
    void triesTheNextNodeAndThenSkipsTheSilentOnes() throws IOException {
        RequestStatistics statistics = new RequestStatistics(false, () -> 1);
        try (DatagramSocket first = silentNode();
                DatagramSocket second = silentNode();
                DatagramSocket third = silentNode();
                LoopbackRadiusClient radius = new LoopbackRadiusClient("secret", Duration.ofMillis(10))) {
            List<RadiusPorts> ports = Stream.of(first, second, third)
                    .map(node -> new RadiusPorts(node.getLocalPort(), node.getLocalPort()))
                    .toList();
            FailoverClient client = new FailoverClient(radius, ports, statistics);
            assertThat(client.send(0, REPORT).join()).isEmpty();
            assertRetransmitted(first);
            assertRetransmitted(second);
            assertThat(client.send(0, REPORT).join()).isEmpty();
            assertRetransmitted(third);
        }
        assertThat(statistics.failures()).isEqualTo(Map.of("accounting packet unanswered", 2L));
    }

    private static DatagramSocket silentNode() throws IOException {
        DatagramSocket node = new DatagramSocket(0, InetAddress.getLoopbackAddress());
        node.setSoTimeout(30_000);
        return node;
    }

    private static void assertRetransmitted(DatagramSocket node) throws IOException {
        byte[][] copies = new byte[2][RadiusMessage.BYTES_MAX];
        for (byte[] copy : copies) {
            node.receive(new DatagramPacket(copy, copy.length));
        }
        assertThat(copies[1]).isEqualTo(copies[0]);
    }
}
