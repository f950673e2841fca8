package io.nexus.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.nexus.server.radius.transport.codec.Attribute;
import io.nexus.server.radius.transport.codec.AttributeDictionary;
import io.nexus.server.radius.transport.codec.PacketSigner;
import io.nexus.server.radius.transport.codec.PacketSigner.Verdict;
import io.nexus.server.radius.transport.codec.RadiusMessage;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

/** RADIUS datagrams: an accepted packet encodes to the same octets, can be signed, and has readable attributes. */
final class RadiusCodecFuzzer {
    private final PacketSigner signer = new PacketSigner(new byte[] {1, 2, 3});

    static Stream<byte[]> seeds() {
        List<Attribute> attributes = Stream.of(
                        "User-Name=jane@example.net",
                        "NAS-IP-Address=192.0.2.1",
                        "NAS-IPv6-Address=2001:db8::1",
                        "Acct-Status-Type=Start",
                        "Event-Timestamp=1767323045",
                        "Delegated-IPv6-Prefix=2001:db8::/56",
                        "Tunnel-Type:1=L2TP",
                        "Tunnel-Client-Endpoint:2=192.0.2.2",
                        "ADSL-Agent-Circuit-Id=0x6c31",
                        "Cisco-AVPair=circuit-id-tag=c1")
                .map(pair -> pair.split("=", 2))
                .map(pair -> AttributeDictionary.encode(pair[0], pair[1]))
                .toList();
        PacketSigner other = new PacketSigner(new byte[] {4});
        return Stream.of(RadiusMessage.ACCESS_REQUEST, RadiusMessage.ACCOUNTING_REQUEST)
                .map(code -> other.signRequest(new RadiusMessage(code, 1, attributes)));
    }

    @MethodSource("seeds")
    @FuzzTest
    void fuzz(byte[] input) throws ProtocolException {
        check(input);
        if (input.length >= 4) { // A correct Length field lets insertions and deletions reach the attributes.
            check(ByteBuffer.wrap(input.clone())
                    .putShort(2, (short) input.length)
                    .array());
        }
    }

    private void check(byte[] datagram) throws ProtocolException {
        RadiusMessage packet;
        try {
            packet = parse(datagram);
        } catch (ProtocolException refused) {
            return;
        }
        assertThat(packet.encode()).isEqualTo(Arrays.copyOf(datagram, packet.size()));
        checkSignatures(packet);
        checkDictionary(packet.attributes());
    }

    private void checkSignatures(RadiusMessage packet) throws ProtocolException {
        byte[] authenticator = packet.authenticator();
        // This secret depends on the input, so the fuzzer cannot copy a valid signature from a comparison.
        PacketSigner stranger = new PacketSigner(packet.encode());
        assertThat(stranger.verifyRequest(packet)).isNotEqualTo(Verdict.SIGNED);
        assertThat(stranger.verifyResponse(packet, authenticator)).isEqualTo(Verdict.WRONG);
        if (PacketSigner.signedSize(packet) <= RadiusMessage.BYTES_MAX) {
            assertThat(signer.verifyRequest(parse(signer.signRequest(packet)))).isEqualTo(Verdict.SIGNED);
            assertThat(signer.verifyResponse(parse(signer.signResponse(packet, authenticator)), authenticator))
                    .isEqualTo(Verdict.SIGNED);
        }
    }

    /** Removing one name leaves the values of the others, even of those in the same Vendor-Specific attribute. */
    private static void checkDictionary(List<Attribute> attributes) {
        assertThat(AttributeDictionary.without(attributes, (name, value) -> false))
                .isEqualTo(attributes);
        Map<String, List<String>> values = AttributeDictionary.decode(attributes);
        List<Attribute> rest = attributes;
        for (String removed : List.copyOf(values.keySet())) {
            rest = AttributeDictionary.without(rest, (name, value) -> name.equals(removed));
            values.remove(removed);
            assertThat(AttributeDictionary.decode(rest)).isEqualTo(values);
        }
    }

    private static RadiusMessage parse(byte[] datagram) throws ProtocolException {
        return RadiusMessage.parse(datagram, datagram.length);
    }
}
