package io.nexus.server.radius.transport.codec;

import static io.nexus.server.radius.transport.codec.RadiusMessage.ACCESS_ACCEPT;
import static io.nexus.server.radius.transport.codec.RadiusMessage.ACCESS_CHALLENGE;
import static io.nexus.server.radius.transport.codec.RadiusMessage.ACCESS_REJECT;
import static io.nexus.server.radius.transport.codec.RadiusMessage.ACCESS_REQUEST;
import static io.nexus.server.radius.transport.codec.RadiusMessage.ACCOUNTING_REQUEST;
import static io.nexus.server.radius.transport.codec.RadiusMessage.ACCOUNTING_RESPONSE;
import static io.nexus.server.radius.transport.codec.RadiusMessage.STATUS_SERVER;
import static io.nexus.server.radius.transport.codec.RandomPackets.parse;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.radius.transport.codec.PacketSigner.Verdict;
import java.util.ArrayList;
import java.util.List;
import org.aaa4j.radius.core.attribute.RawAttribute;
import org.aaa4j.radius.core.attribute.StringData;
import org.aaa4j.radius.core.attribute.attributes.MessageAuthenticator;
import org.aaa4j.radius.core.attribute.attributes.UserPassword;
import org.aaa4j.radius.core.dictionary.dictionaries.StandardDictionary;
import org.aaa4j.radius.core.packet.Packet;
import org.aaa4j.radius.core.packet.PacketCodec;
import org.aaa4j.radius.core.util.SecureRandomProvider;
import org.junit.jupiter.api.Test;

/** Compares the codec with aaa4j, an independent implementation of RADIUS. */
final class CodecInteroperabilityTest {
    private static final StandardDictionary DICTIONARY = new StandardDictionary();
    private static final int CASES = 100;
    private static final int ABSENT = -1;

    private final RandomPackets random = new RandomPackets();

    @Test
    void requests_areEncodedAlike() {
        for (int code : List.of(ACCESS_REQUEST, STATUS_SERVER, ACCOUNTING_REQUEST)) {
            random.repeat(CASES, () -> {
                byte[] secret = random.secret();
                RadiusMessage request = random.packet(code, 15);
                Packet theirs = convert(request, code == ACCOUNTING_REQUEST ? ABSENT : 0);
                assertThat(new PacketSigner(secret).signRequest(request))
                        .isEqualTo(aaa4j(request)
                                .encodeRequest(
                                        theirs, secret, request.authenticator().clone()));
            });
        }
    }

    @Test
    void responses_areEncodedAlike() {
        for (int code : List.of(ACCESS_ACCEPT, ACCESS_REJECT, ACCESS_CHALLENGE, ACCOUNTING_RESPONSE)) {
            random.repeat(CASES, () -> {
                byte[] secret = random.secret();
                byte[] request = random.authenticator();
                RadiusMessage response = random.packet(code, 15);
                Packet theirs = convert(response, code == ACCOUNTING_RESPONSE ? ABSENT : 0);
                assertThat(new PacketSigner(secret).signResponse(response, request))
                        .isEqualTo(aaa4j(response).encodeResponse(theirs, secret, response.identifier(), request));
            });
        }
    }

    @Test
    void messageAuthenticator_isVerifiedAtAnyPosition_andMissedIfAbsent() {
        random.repeat(CASES, () -> {
            byte[] secret = random.secret();
            PacketSigner signer = new PacketSigner(secret);
            RadiusMessage request = random.packet(ACCESS_REQUEST, 6);
            RadiusMessage response = new RadiusMessage(ACCESS_ACCEPT, request.identifier(), request.attributes());
            byte[] authenticator = request.authenticator();
            int position = random.below(request.attributes().size() + 2) - 1;
            Verdict expected = position == ABSENT ? Verdict.UNSIGNED : Verdict.SIGNED;
            PacketCodec codec = aaa4j(request);

            byte[] sent = codec.encodeRequest(convert(request, position), secret, authenticator);
            byte[] answered =
                    codec.encodeResponse(convert(response, position), secret, request.identifier(), authenticator);
            assertThat(signer.verifyRequest(parse(sent))).isEqualTo(expected);
            assertThat(signer.verifyResponse(parse(answered), authenticator)).isEqualTo(expected);
        });
    }

    @Test
    void hiddenPassword_survivesForwardingUnderAnotherIdentifier() {
        random.repeat(CASES, () -> {
            byte[] secret = random.secret();
            byte[] password = random.bytes(1 + random.below(128));
            password[password.length - 1] = 'x'; // Trailing zeros would count as padding.
            PacketCodec codec = new PacketCodec(DICTIONARY);
            byte[] sent = codec.encodeRequest(
                    new Packet(
                            ACCESS_REQUEST,
                            List.of(new UserPassword(new StringData(password)), new MessageAuthenticator())),
                    secret,
                    random.authenticator());

            byte[] forwarded = new PacketSigner(secret).signRequest(parse(sent).withIdentifier(random.below(256)));
            assertThat(codec.decodeRequest(forwarded, secret)
                            .getAttribute(UserPassword.class)
                            .orElseThrow()
                            .getData()
                            .getValue())
                    .isEqualTo(password);
        });
    }

    private static PacketCodec aaa4j(RadiusMessage message) {
        return new PacketCodec(DICTIONARY, new SecureRandomProvider(), message::identifier);
    }

    /** Converts a packet, and inserts a Message-Authenticator at a position other than {@link #ABSENT}. */
    private static Packet convert(RadiusMessage message, int position) {
        List<org.aaa4j.radius.core.attribute.Attribute<?>> attributes = new ArrayList<>();
        message.attributes().forEach(ours -> attributes.add(new RawAttribute(ours.type(), ours.value())));
        if (position != ABSENT) {
            attributes.add(position, new MessageAuthenticator());
        }
        return new Packet(message.code(), attributes);
    }
}
