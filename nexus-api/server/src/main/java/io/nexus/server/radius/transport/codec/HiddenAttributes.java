package io.nexus.server.radius.transport.codec;

import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/**
 * Converts the hidden (encrypted) attributes of an Access packet from one hop to another. The salts and the
 * lengths stay.
 */
public final class HiddenAttributes {
    private static final int BLOCK_BYTES = 16;
    private static final int SALT_BYTES = 2;
    private static final int TAG_AND_SALT_BYTES = 3;
    private static final int TUNNEL_PASSWORD = 69;
    private static final String MS_CHAP_MPPE_KEYS = "311.12";
    /** Microsoft's MPPE keys (RFC 2548, section 2.4.2), and attributes of Juniper and Nokia in the same form. */
    private static final Set<String> SALTED = Set.of(
            "311.16",
            "311.17",
            "4874.58",
            "4874.59",
            "4874.60",
            "4874.61",
            "6527.122",
            "6527.123",
            "6527.124",
            "6527.125",
            "6527.138",
            "6527.139",
            "6527.142");

    private final Hop from;
    private final Hop to;
    private final List<String> alsoSalted;

    /** The secret and the Request Authenticator of one exchange, which together determine its key stream. */
    public static final class Hop {
        private final PacketSigner signer;
        private final byte[] requestAuthenticator;

        public Hop(PacketSigner signer, byte[] requestAuthenticator) {
            this.signer = signer;
            this.requestAuthenticator = requestAuthenticator;
        }

        private boolean hasKeyStreamOf(Hop other) {
            return signer.hasSecretOf(other.signer) && Arrays.equals(requestAuthenticator, other.requestAuthenticator);
        }

        private byte[] seed(byte[] salt) {
            return ByteBuffer.allocate(requestAuthenticator.length + salt.length)
                    .put(requestAuthenticator)
                    .put(salt)
                    .array();
        }
    }

    /** @param alsoSalted further attributes with a salt and an optional tag, as {@code VENDOR.NUMBER} */
    public HiddenAttributes(Hop from, Hop to, List<String> alsoSalted) {
        this.from = from;
        this.to = to;
        this.alsoSalted = alsoSalted;
    }

    /**
     * Returns the packet for the other hop. It leaves accounting as it is, and every packet if the key streams are equal.
     *
     * @throws ProtocolException if a hidden attribute has an impossible length
     */
    public RadiusMessage convert(RadiusMessage message) throws ProtocolException {
        if (PacketSigner.isAccounting(message) || from.hasKeyStreamOf(to)) {
            return message;
        }
        List<Attribute> converted = new ArrayList<>();
        for (Attribute attribute : message.attributes()) {
            converted.add(
                    switch (attribute.type()) {
                        case Attribute.USER_PASSWORD -> convertBlocks(attribute, 0);
                        case TUNNEL_PASSWORD -> convertBlocks(attribute, TAG_AND_SALT_BYTES);
                        case Attribute.VENDOR_SPECIFIC -> convertVendorSpecific(attribute);
                        default -> attribute;
                    });
        }
        return message.with(converted);
    }

    private Attribute convertVendorSpecific(Attribute attribute) throws ProtocolException {
        int vendor = AttributeDictionary.vendorOf(attribute);
        List<Attribute> parts = AttributeDictionary.partsOf(attribute, vendor);
        List<Attribute> converted = new ArrayList<>();
        for (Attribute part : parts) {
            String id = vendor + "." + part.type();
            if (id.equals(MS_CHAP_MPPE_KEYS)) {
                converted.add(convertBlocks(part, 0));
            } else if (SALTED.contains(id) || alsoSalted.contains(id)) {
                boolean hasTag = !SALTED.contains(id) && part.value().length % BLOCK_BYTES == TAG_AND_SALT_BYTES;
                converted.add(convertBlocks(part, hasTag ? TAG_AND_SALT_BYTES : SALT_BYTES));
            } else {
                converted.add(part);
            }
        }
        return converted.equals(parts) ? attribute : AttributeDictionary.vendorSpecific(vendor, converted);
    }

    /**
     * Exchanges the key stream of RFC 2865, section 5.2, and RFC 2868, section 3.5. A value without blocks passes, because a
     * BNG may send an empty password that way.
     *
     * @param start the offset of the first block; unless it is 0, the salt precedes the block
     */
    private Attribute convertBlocks(Attribute attribute, int start) throws ProtocolException {
        byte[] value = attribute.value().clone();
        if (value.length % BLOCK_BYTES != start) {
            // The log must not name the attribute, which may reveal a lawful interception.
            throw new ProtocolException("a hidden attribute has an impossible length");
        }
        byte[] salt = Arrays.copyOfRange(value, Math.max(0, start - SALT_BYTES), start);
        byte[] oldSeed = from.seed(salt);
        byte[] newSeed = to.seed(salt);
        for (int at = start; at < value.length; at += BLOCK_BYTES) {
            byte[] oldKey = from.signer.keyBlock(oldSeed);
            byte[] newKey = to.signer.keyBlock(newSeed);
            oldSeed = Arrays.copyOfRange(value, at, at + BLOCK_BYTES);
            for (int i = 0; i < BLOCK_BYTES; i++) {
                value[at + i] ^= (byte) (oldKey[i] ^ newKey[i]);
            }
            newSeed = Arrays.copyOfRange(value, at, at + BLOCK_BYTES);
        }
        return new Attribute(attribute.type(), value);
    }
}
