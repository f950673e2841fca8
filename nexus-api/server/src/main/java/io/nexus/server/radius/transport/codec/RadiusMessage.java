package io.nexus.server.radius.transport.codec;

import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A RADIUS packet (RFC 2865, section 3). {@link PacketSigner} authenticates it. Immutable.
 *
 * <p>No library replaces this codec. tinyradius-netty 3.3.0 is under the LGPL. aaa4j 0.4.0 does not compute the Request
 * Authenticator of a Disconnect-Request (RFC 5176), and does not know the encrypted MPPE keys (RFC 2548) that a proxy must encrypt
 * again. Both reject a packet with padding, which RFC 2865 tells a server to ignore.
 */
public final class RadiusMessage {
    public static final int ACCESS_REQUEST = 1;
    public static final int ACCESS_ACCEPT = 2;
    public static final int ACCESS_REJECT = 3;
    public static final int ACCOUNTING_REQUEST = 4;
    public static final int ACCOUNTING_RESPONSE = 5;
    public static final int ACCESS_CHALLENGE = 11;
    public static final int STATUS_SERVER = 12;
    public static final int DISCONNECT_REQUEST = 40;
    public static final int DISCONNECT_ACK = 41;
    public static final int DISCONNECT_NAK = 42;

    public static final int BYTES_MAX = 4_096;
    public static final int AUTHENTICATOR_BYTES = 16;
    static final int AUTHENTICATOR_OFFSET = 4;
    static final int HEADER_BYTES = 20;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final int code;
    private final int identifier;
    private final byte[] authenticator;
    private final List<Attribute> attributes;

    /**
     * Creates a packet.
     *
     * @param identifier only the low eight bits count
     * @param authenticator 16 octets, which nobody may modify
     */
    public RadiusMessage(int code, int identifier, byte[] authenticator, List<Attribute> attributes) {
        this.code = code;
        this.identifier = identifier & 0xff;
        this.authenticator = authenticator;
        this.attributes = List.copyOf(attributes);
    }

    /** Creates a packet whose authenticator {@link PacketSigner} will compute. */
    public RadiusMessage(int code, int identifier, List<Attribute> attributes) {
        this(code, identifier, new byte[AUTHENTICATOR_BYTES], attributes);
    }

    /** Parses the first {@code size} octets of a datagram. Octets beyond the packet's Length field are padding. */
    public static RadiusMessage parse(byte[] datagram, int size) throws ProtocolException {
        if (size < HEADER_BYTES) {
            throw new ProtocolException("it has " + size + " octets, which is less than a header");
        }
        int length = Short.toUnsignedInt(ByteBuffer.wrap(datagram).getShort(2));
        if (length < HEADER_BYTES || length > Math.min(size, BYTES_MAX)) {
            throw new ProtocolException("its Length field is " + length + ", but it has " + size + " octets");
        }
        List<Attribute> attributes = new ArrayList<>();
        int at = HEADER_BYTES;
        while (at < length) {
            int type = Byte.toUnsignedInt(datagram[at]);
            int end = at + (at + 1 < length ? Byte.toUnsignedInt(datagram[at + 1]) : 0);
            if (end < at + Attribute.HEADER_BYTES || end > length) {
                throw new ProtocolException("attribute " + type + " has a wrong length");
            }
            attributes.add(new Attribute(type, Arrays.copyOfRange(datagram, at + Attribute.HEADER_BYTES, end)));
            at = end;
        }
        return new RadiusMessage(
                Byte.toUnsignedInt(datagram[0]),
                datagram[1],
                Arrays.copyOfRange(datagram, AUTHENTICATOR_OFFSET, HEADER_BYTES),
                attributes);
    }

    public int code() {
        return code;
    }

    public int identifier() {
        return identifier;
    }

    /** Returns the 16 octets, which the caller must not modify. */
    public byte[] authenticator() {
        return authenticator;
    }

    public List<Attribute> attributes() {
        return attributes;
    }

    /** Returns the attributes of one type, in their order. */
    public List<Attribute> all(int type) {
        List<Attribute> found = new ArrayList<>(attributes);
        found.removeIf(attribute -> attribute.type() != type);
        return found;
    }

    public @Nullable Attribute first(int type) {
        for (Attribute attribute : attributes) {
            if (attribute.type() == type) {
                return attribute;
            }
        }
        return null;
    }

    public boolean has(int type) {
        return first(type) != null;
    }

    /** Returns a packet with this one's header and other attributes. */
    public RadiusMessage with(List<Attribute> otherAttributes) {
        return new RadiusMessage(code, identifier, authenticator, otherAttributes);
    }

    public RadiusMessage withIdentifier(int otherIdentifier) {
        return new RadiusMessage(code, otherIdentifier, authenticator, attributes);
    }

    /** Returns this packet with a new, unpredictable Request Authenticator (RFC 2865, section 3). */
    public RadiusMessage withRandomAuthenticator() {
        byte[] random = new byte[AUTHENTICATOR_BYTES];
        RANDOM.nextBytes(random);
        return new RadiusMessage(code, identifier, random, attributes);
    }

    /** Returns the encoded length, which may exceed {@link #BYTES_MAX}. */
    public int size() {
        int size = HEADER_BYTES;
        for (Attribute attribute : attributes) {
            size += attribute.size();
        }
        return size;
    }

    /** Encodes the packet as it is, without signing it. */
    public byte[] encode() {
        int size = size();
        ByteBuffer bytes = ByteBuffer.allocate(size)
                .put((byte) code)
                .put((byte) identifier)
                .putShort((short) size)
                .put(authenticator);
        for (Attribute attribute : attributes) {
            bytes.put((byte) attribute.type()).put((byte) attribute.size()).put(attribute.value());
        }
        return bytes.array();
    }
}
