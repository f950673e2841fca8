package io.nexus.server.radius.transport.codec;

import static io.nexus.server.radius.transport.codec.Attribute.MESSAGE_AUTHENTICATOR;
import static io.nexus.server.radius.transport.codec.RadiusMessage.ACCESS_ACCEPT;
import static io.nexus.server.radius.transport.codec.RadiusMessage.ACCESS_REQUEST;
import static io.nexus.server.radius.transport.codec.RadiusMessage.ACCOUNTING_REQUEST;
import static io.nexus.server.radius.transport.codec.RadiusMessage.ACCOUNTING_RESPONSE;
import static io.nexus.server.radius.transport.codec.RadiusMessage.DISCONNECT_ACK;
import static io.nexus.server.radius.transport.codec.RadiusMessage.DISCONNECT_REQUEST;
import static io.nexus.server.radius.transport.codec.RadiusMessage.STATUS_SERVER;
import static io.nexus.server.radius.transport.codec.RandomPackets.parse;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.radius.transport.codec.PacketSigner.Verdict;
import java.net.ProtocolException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Checks that a signature covers the whole packet, the secret and, in a response, the request. */
final class PacketSignerTest {
    private final RandomPackets random = new RandomPackets();

    @Test
    void signedRequest_isAuthentic_untilABitOrTheSecretChanges() {
        for (int code : List.of(ACCESS_REQUEST, ACCOUNTING_REQUEST, STATUS_SERVER, DISCONNECT_REQUEST)) {
            random.repeat(100, () -> {
                PacketSigner signer = new PacketSigner(random.secret());
                RadiusMessage request = random.packet(code, 6);
                byte[] datagram = signer.signRequest(request);

                assertThat(datagram).hasSize(PacketSigner.signedSize(request));
                assertThat(new PacketSigner(random.bytes(16)).verifyRequest(parse(datagram)))
                        .isEqualTo(Verdict.WRONG);
                assertOnlyTheOriginalIsSigned(datagram, signer::verifyRequest);
            });
        }
    }

    @Test
    void signedResponse_isAuthentic_untilABitOrTheRequestChanges() {
        for (int code : List.of(ACCESS_ACCEPT, ACCOUNTING_RESPONSE, DISCONNECT_ACK)) {
            random.repeat(100, () -> {
                PacketSigner signer = new PacketSigner(random.secret());
                byte[] request = random.authenticator();
                byte[] datagram = signer.signResponse(random.packet(code, 6), request);

                assertThat(signer.verifyResponse(parse(datagram), random.authenticator()))
                        .isEqualTo(Verdict.WRONG);
                assertOnlyTheOriginalIsSigned(datagram, response -> signer.verifyResponse(response, request));
            });
        }
    }

    private void assertOnlyTheOriginalIsSigned(byte[] datagram, Function<RadiusMessage, Verdict> verify)
            throws ProtocolException {
        assertThat(verify.apply(parse(datagram))).isEqualTo(Verdict.SIGNED);
        datagram[random.below(datagram.length)] ^= (byte) (1 << random.below(8));
        RadiusMessage damaged;
        try {
            damaged = parse(datagram);
        } catch (ProtocolException refused) {
            return;
        }
        assertThat(verify.apply(damaged)).isNotEqualTo(Verdict.SIGNED);
    }

    @Test
    void signing_replacesEveryMessageAuthenticator_byOneInFront_exceptInAccounting() {
        random.repeat(50, () -> {
            PacketSigner signer = new PacketSigner(random.secret());
            RadiusMessage plain = random.packet(ACCESS_REQUEST, 6);
            List<Attribute> stale = new ArrayList<>(plain.attributes());
            for (int i = 0; i < 2; i++) {
                stale.add(random.below(stale.size() + 1), new Attribute(MESSAGE_AUTHENTICATOR, random.bytes(16)));
            }
            RadiusMessage login = parse(signer.signRequest(plain.with(stale)));
            RadiusMessage report = parse(signer.signRequest(new RadiusMessage(ACCOUNTING_REQUEST, 1, stale)));

            assertThat(login.authenticator()).isEqualTo(plain.authenticator());
            assertThat(login.attributes().get(0).type()).isEqualTo(MESSAGE_AUTHENTICATOR);
            assertThat(login.attributes().subList(1, login.attributes().size())).isEqualTo(plain.attributes());
            assertThat(report.attributes()).isEqualTo(plain.attributes());
        });
    }

    @Test
    void missingMessageAuthenticator_isUnsigned_andARepeatedOrShortOneIsWrong() throws ProtocolException {
        PacketSigner signer = new PacketSigner(new byte[] {1});
        RadiusMessage signed = parse(signer.signRequest(new RadiusMessage(ACCESS_REQUEST, 1, List.of())));
        Attribute valid = signed.attributes().get(0);

        assertThat(signer.verifyRequest(signed.with(List.of()))).isEqualTo(Verdict.UNSIGNED);
        assertThat(signer.verifyRequest(signed.with(List.of(valid, valid)))).isEqualTo(Verdict.WRONG);
        assertThat(signer.verifyRequest(signed.with(List.of(new Attribute(MESSAGE_AUTHENTICATOR, new byte[0])))))
                .isEqualTo(Verdict.WRONG);
    }

    /** The packet was computed from the formulas of RFC 5176 with Python's hashlib. */
    @Test
    void disconnectRequest_hasBothAuthenticators() {
        assertThat(new PacketSigner("secret".getBytes(US_ASCII))
                        .signRequest(new RadiusMessage(
                                DISCONNECT_REQUEST, 7, List.of(Attribute.text(Attribute.USER_NAME, "ann")))))
                .isEqualTo(
                        HexFormat.of()
                                .parseHex(
                                        "2807002b794c40b672e7324036377adaeb8e44515012c6de4466bb69db6ce24b4594fdbd35a80105616e6e"));
    }
}
