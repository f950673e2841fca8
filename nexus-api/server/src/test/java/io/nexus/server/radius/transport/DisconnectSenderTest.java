package io.nexus.server.radius.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.server.config.SharedSecret;
import io.nexus.server.radius.disconnect.DisconnectPlan;
import io.nexus.server.radius.disconnect.DisconnectService.Result;
import io.nexus.server.radius.disconnect.DisconnectService.Status;
import io.nexus.server.radius.transport.codec.Attribute;
import io.nexus.server.radius.transport.codec.PacketSigner;
import io.nexus.server.radius.transport.codec.RadiusMessage;
import io.nexus.statemachine.model.Bng;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Runs the sender against a socket on loopback, on which the test plays the BNG. */
final class DisconnectSenderTest {
    private static final byte[] SECRET = {1, 2, 3};
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final Duration SHORT = Duration.ofMillis(5);

    private final DatagramSocket bng = new DatagramSocket(0, LOOPBACK);
    private final DatagramPacket received = new DatagramPacket(new byte[4_096], 4_096);
    private final DisconnectSender patient = sender(SHORT, Duration.ofSeconds(30));
    private final DisconnectSender impatient = sender(SHORT, SHORT, SHORT);

    DisconnectSenderTest() throws IOException {
        bng.setSoTimeout(30_000);
    }

    @AfterEach
    void close() {
        patient.close();
        impatient.close();
        bng.close();
    }

    @Test
    void request_identifiesTheSession_andIsRetransmittedUnchanged() throws IOException {
        long before = Instant.now().getEpochSecond();
        CompletableFuture<Result> result = send(patient, 60);
        RadiusMessage request = receive();
        assertThat(receive().encode()).isEqualTo(request.encode());
        respond(request, RadiusMessage.DISCONNECT_ACK, SECRET);

        assertThat(result.join()).isEqualTo(new Result(Status.ACK, "", 0));
        assertThat(request.code()).isEqualTo(RadiusMessage.DISCONNECT_REQUEST);
        assertThat(new PacketSigner(SECRET).verifyRequest(request)).isEqualTo(PacketSigner.Verdict.SIGNED);
        assertThat(request.attributes())
                .hasSize(6)
                .contains(
                        Attribute.text(Attribute.ACCT_SESSION_ID, "s1"),
                        Attribute.text(Attribute.USER_NAME, "jane"),
                        new Attribute(Attribute.FRAMED_IP_ADDRESS, new byte[] {10, 0, 0, 7}),
                        new Attribute(Attribute.NAS_IP_ADDRESS, new byte[] {127, 0, 0, 1}));
        byte[] timestamp =
                Objects.requireNonNull(request.first(Attribute.EVENT_TIMESTAMP)).value();
        assertThat(Integer.toUnsignedLong(ByteBuffer.wrap(timestamp).getInt()))
                .isBetween(before, Instant.now().getEpochSecond());
    }

    @Test
    void invalidResponses_areIgnored_andANakNamesItsCause() throws IOException {
        CompletableFuture<Result> result = send(patient, 60);
        RadiusMessage request = receive();
        respond(request, RadiusMessage.DISCONNECT_ACK, new byte[] {9});
        respond(request.withIdentifier(request.identifier() + 1), RadiusMessage.DISCONNECT_ACK, SECRET);
        respond(request, RadiusMessage.ACCESS_ACCEPT, SECRET);
        bng.send(new DatagramPacket(new byte[3], 3, received.getSocketAddress()));
        respond(request, RadiusMessage.DISCONNECT_NAK, SECRET, Attribute.integer(Attribute.ERROR_CAUSE, 503));

        assertThat(result.join()).isEqualTo(new Result(Status.NAK, "Session-Context-Not-Found", 503));
    }

    @Test
    void silentBng_getsOneTransmissionPerWait_andNoneAfterTheDeadline() throws IOException {
        assertThat(send(impatient, 60).join().status()).isEqualTo(Status.NO_RESPONSE);
        assertThat(send(impatient, -1).join().status()).isEqualTo(Status.NOT_SENT);

        byte[] marker = new RadiusMessage(RadiusMessage.STATUS_SERVER, 0, List.of()).encode();
        bng.send(new DatagramPacket(marker, marker.length, bng.getLocalSocketAddress()));
        int transmissions = 0;
        while (receive().code() == RadiusMessage.DISCONNECT_REQUEST) {
            transmissions++;
        }
        assertThat(transmissions).isEqualTo(3);
    }

    @Test
    void requestsBeyondTheRate_areRefused() {
        for (int i = 0; i < DisconnectSender.REQUESTS_PER_SECOND_MAX; i++) {
            send(impatient, -1).exceptionally(allThreadsBusy -> null).join();
        }
        assertThatThrownBy(() -> send(impatient, 60).join()).hasMessageContaining("50 Disconnect-Requests per second");
    }

    /** The rate limit's clock stands still. */
    private static DisconnectSender sender(Duration... waits) {
        return new DisconnectSender(LOOPBACK, List.of(waits), () -> 0);
    }

    private CompletableFuture<Result> send(DisconnectSender sender, long timeoutSeconds) {
        return sender.send(
                new DisconnectPlan.Request(
                        (InetSocketAddress) bng.getLocalSocketAddress(),
                        new SharedSecret(SECRET),
                        "s1",
                        "jane",
                        "10.0.0.7",
                        new Bng("", "127.0.0.1", "", "")),
                System.nanoTime() + TimeUnit.SECONDS.toNanos(timeoutSeconds));
    }

    private RadiusMessage receive() throws IOException {
        bng.receive(received);
        return RadiusMessage.parse(received.getData(), received.getLength());
    }

    private void respond(RadiusMessage request, int code, byte[] secret, Attribute... attributes) throws IOException {
        byte[] response = new PacketSigner(secret)
                .signResponse(
                        new RadiusMessage(code, request.identifier(), List.of(attributes)), request.authenticator());
        bng.send(new DatagramPacket(response, response.length, received.getSocketAddress()));
    }
}
