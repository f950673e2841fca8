package io.nexus.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.radius.transport.codec.Attribute;
import io.nexus.server.radius.transport.codec.PacketSigner;
import io.nexus.server.radius.transport.codec.RadiusMessage;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

final class LoopbackRadiusClientTest {
    private static final RadiusMessage REPORT = new RadiusMessage(RadiusMessage.ACCOUNTING_REQUEST, 0, List.of());

    @Test
    void repeatsTheSameDatagram_andThenGivesUp() throws IOException {
        try (DatagramSocket server = server();
                LoopbackRadiusClient client = new LoopbackRadiusClient("secret", Duration.ofMillis(10))) {
            CompletableFuture<RadiusMessage> response = client.send(server.getLocalPort(), REPORT);
            byte[] first = receive(server).getData();
            for (int i = 0; i < 3; i++) {
                assertThat(receive(server).getData()).isEqualTo(first);
            }
            assertThat(response.handle((message, thrown) -> thrown).join()).isInstanceOf(TimeoutException.class);
        }
    }

    @Test
    void ignoresAResponseWithAnotherSecret() throws IOException {
        try (DatagramSocket server = server();
                LoopbackRadiusClient client = new LoopbackRadiusClient("secret")) {
            CompletableFuture<RadiusMessage> response = client.send(server.getLocalPort(), REPORT);
            DatagramPacket received = receive(server);
            RadiusMessage request = RadiusMessage.parse(received.getData(), received.getLength());
            for (String secret : List.of("wrong", "secret")) {
                RadiusMessage message = new RadiusMessage(
                        RadiusMessage.ACCOUNTING_RESPONSE,
                        request.identifier(),
                        List.of(Attribute.text(Attribute.REPLY_MESSAGE, secret)));
                received.setData(new PacketSigner(secret.getBytes(StandardCharsets.UTF_8))
                        .signResponse(message, request.authenticator()));
                server.send(received);
            }
            assertThat(response.join().first(Attribute.REPLY_MESSAGE).value())
                    .asString()
                    .isEqualTo("secret");
        }
    }

    private static DatagramSocket server() throws IOException {
        DatagramSocket server = new DatagramSocket(0, InetAddress.getLoopbackAddress());
        server.setSoTimeout(30_000);
        return server;
    }

    private static DatagramPacket receive(DatagramSocket server) throws IOException {
        DatagramPacket packet = new DatagramPacket(new byte[RadiusMessage.BYTES_MAX], RadiusMessage.BYTES_MAX);
        server.receive(packet);
        return packet;
    }
}
