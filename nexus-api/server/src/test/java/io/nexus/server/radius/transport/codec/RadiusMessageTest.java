package io.nexus.server.radius.transport.codec;

import static io.nexus.server.radius.transport.codec.RandomPackets.parse;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Covers the framing of packets and attributes (RFC 2865, sections 3 and 5). */
final class RadiusMessageTest {
    private final RandomPackets random = new RandomPackets();

    @Test
    void encodedPacket_isParsedAgain_withAnyPadding() {
        random.repeat(300, () -> {
            RadiusMessage packet = random.packet(random.below(256), 15);
            byte[] padding = random.bytes(random.below(8));
            RadiusMessage parsed = parse(ByteBuffer.allocate(packet.size() + padding.length)
                    .put(packet.encode())
                    .put(padding)
                    .array());

            assertThat(parsed.code()).isEqualTo(packet.code());
            assertThat(parsed.identifier()).isEqualTo(packet.identifier());
            assertThat(parsed.authenticator()).isEqualTo(packet.authenticator());
            assertThat(parsed.attributes()).isEqualTo(packet.attributes());
        });
    }

    @Test
    void truncatedPacket_isRefused_althoughTheBufferHoldsTheRest() {
        random.repeat(300, () -> {
            byte[] buffer = random.packet(1, 15).encode();
            assertThatThrownBy(() -> RadiusMessage.parse(buffer, random.below(buffer.length)))
                    .isInstanceOf(ProtocolException.class);
        });
    }

    @Test
    void damagedPacket_isRefused_orEncodesToTheSameOctets() {
        random.repeat(2_000, () -> {
            byte[] datagram = random.packet(1, 6).encode();
            datagram[random.below(datagram.length)] = (byte) random.below(40);
            RadiusMessage parsed;
            try {
                parsed = parse(datagram);
            } catch (ProtocolException refused) {
                return;
            }
            assertThat(parsed.encode()).isEqualTo(Arrays.copyOf(datagram, parsed.size()));
        });
    }

    @Test
    void attributeWithAWrongLength_isRefusedByType() {
        for (String attribute : List.of("07", "0700", "0701", "070461")) {
            byte[] datagram = HexFormat.of()
                    .parseHex("010000%02x%s%sffff".formatted(20 + attribute.length() / 2, "00".repeat(16), attribute));
            assertThatThrownBy(() -> parse(datagram)).hasMessage("attribute 7 has a wrong length");
        }
    }

    @Test
    void limitsAre4096OctetsPerPacket_and253PerValue() throws ProtocolException {
        assertThat(parse(packetOf(4_096)).size()).isEqualTo(4_096);
        assertThatThrownBy(() -> parse(packetOf(4_097))).isInstanceOf(ProtocolException.class);
        assertThatThrownBy(() -> new Attribute(1, new byte[254])).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void parsedPacket_isIndependentOfTheReceiveBuffer() throws ProtocolException {
        byte[] datagram = new RadiusMessage(1, 2, List.of(Attribute.text(1, "ann"))).encode();
        byte[] buffer = datagram.clone();
        RadiusMessage parsed = parse(buffer);
        Arrays.fill(buffer, (byte) -1);
        assertThat(parsed.encode()).isEqualTo(datagram);
    }

    private static byte[] packetOf(int size) {
        List<Attribute> attributes = new ArrayList<>(Collections.nCopies(15, new Attribute(1, new byte[253])));
        attributes.add(new Attribute(1, new byte[size - 20 - 15 * 255 - 2]));
        return new RadiusMessage(1, 0, attributes).encode();
    }
}
