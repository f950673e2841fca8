package io.nexus.server.radius.transport.codec;

import io.nexus.crdt.BaseSeed;
import java.net.ProtocolException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Generates the inputs of the codec's property tests. {@code -Dseed=N} repeats a run. */
final class RandomPackets {
    private final long seed = Long.getLong("seed", BaseSeed.get());
    private final Random random = new Random(seed);

    /** A property of one generated case. */
    interface Property {
        void check() throws Exception;
    }

    /** Checks a property repeatedly, and names the seed if it fails. */
    void repeat(int cases, Property property) {
        try {
            for (int i = 0; i < cases; i++) {
                property.check();
            }
        } catch (Exception | AssertionError e) {
            throw new AssertionError("The property fails with -Dseed=" + seed, e);
        }
    }

    int below(int bound) {
        return random.nextInt(bound);
    }

    byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    /** Returns a secret that may be longer than a block of HMAC-MD5, which has 64 octets. */
    byte[] secret() {
        return bytes(1 + below(100));
    }

    byte[] authenticator() {
        return bytes(RadiusMessage.AUTHENTICATOR_BYTES);
    }

    /** Returns a packet without Message-Authenticator. Empty and full values are frequent. */
    RadiusMessage packet(int code, int attributesMax) {
        List<Attribute> attributes = new ArrayList<>();
        for (int count = below(attributesMax + 1); attributes.size() < count; ) {
            int type = below(256);
            int length = switch (below(8)) {
                case 0 -> 0;
                case 1 -> Attribute.VALUE_BYTES_MAX;
                default -> below(24);
            };
            if (type != Attribute.MESSAGE_AUTHENTICATOR) {
                attributes.add(new Attribute(type, bytes(length)));
            }
        }
        return new RadiusMessage(code, below(256), authenticator(), attributes);
    }

    static RadiusMessage parse(byte[] datagram) throws ProtocolException {
        return RadiusMessage.parse(datagram, datagram.length);
    }
}
