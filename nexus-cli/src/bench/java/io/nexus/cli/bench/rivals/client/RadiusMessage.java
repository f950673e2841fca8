package io.nexus.cli.bench.rivals.client;

import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** A RADIUS packet as a client builds or receives it (RFC 2865 and RFC 2866). Not thread-safe. */
public final class RadiusMessage {
    public static final int ACCESS_REQUEST = 1;
    public static final int ACCESS_ACCEPT = 2;
    public static final int ACCOUNTING_REQUEST = 4;
    public static final int ACCOUNTING_RESPONSE = 5;

    public static final int USER_NAME = 1;
    public static final int USER_PASSWORD = 2;
    public static final int NAS_IP_ADDRESS = 4;
    public static final int NAS_PORT = 5;
    public static final int FRAMED_IP_ADDRESS = 8;
    public static final int CLASS = 25;
    public static final int CALLED_STATION_ID = 30;
    public static final int CALLING_STATION_ID = 31;
    public static final int NAS_IDENTIFIER = 32;
    public static final int ACCT_STATUS_TYPE = 40;
    public static final int ACCT_SESSION_ID = 44;
    public static final int EVENT_TIMESTAMP = 55;
    public static final int NAS_PORT_ID = 87;

    private static final int MESSAGE_AUTHENTICATOR = 80;
    private static final int AUTHENTICATOR_OFFSET = 4;
    private static final int DIGEST_BYTES = 16;
    private static final int HEADER_BYTES = 20;
    private static final int VALUE_BYTES_MAX = 253;

    private byte[] bytes;
    private int length;

    private RadiusMessage(byte[] bytes, int length) {
        this.bytes = bytes;
        this.length = length;
    }

    /** Starts a request without attributes. Only the low eight bits of the identifier count. */
    public static RadiusMessage request(int code, int identifier) {
        byte[] bytes = new byte[256];
        bytes[0] = (byte) code;
        bytes[1] = (byte) identifier;
        return new RadiusMessage(bytes, HEADER_BYTES);
    }

    /** Checks the structure and the Response Authenticator of the response to {@code request}. */
    public static RadiusMessage parseResponse(byte[] datagram, int size, byte[] request, byte[] secret)
            throws ProtocolException {
        int length = size < HEADER_BYTES
                ? 0
                : Short.toUnsignedInt(ByteBuffer.wrap(datagram).getShort(2));
        if (length < HEADER_BYTES || length > size || datagram[1] != request[1]) {
            throw new ProtocolException("The response is truncated or belongs to another request.");
        }
        int at = HEADER_BYTES;
        while (at + 1 < length && Byte.toUnsignedInt(datagram[at + 1]) >= 2) {
            at += Byte.toUnsignedInt(datagram[at + 1]);
        }
        if (at != length) {
            throw new ProtocolException("An attribute has a wrong length.");
        }
        byte[] signed = Arrays.copyOf(datagram, length);
        System.arraycopy(request, AUTHENTICATOR_OFFSET, signed, AUTHENTICATOR_OFFSET, DIGEST_BYTES);
        if (!Arrays.equals(md5(signed, secret), 0, DIGEST_BYTES, datagram, AUTHENTICATOR_OFFSET, HEADER_BYTES)) {
            throw new ProtocolException("The Response Authenticator is wrong.");
        }
        return new RadiusMessage(signed, length);
    }

    public int code() {
        return Byte.toUnsignedInt(bytes[0]);
    }

    /** Returns the values of all attributes of a type. */
    public List<byte[]> values(int type) {
        List<byte[]> values = new ArrayList<>();
        for (int at = HEADER_BYTES; at < length; at += Byte.toUnsignedInt(bytes[at + 1])) {
            if (Byte.toUnsignedInt(bytes[at]) == type) {
                values.add(Arrays.copyOfRange(bytes, at + 2, at + Byte.toUnsignedInt(bytes[at + 1])));
            }
        }
        return values;
    }

    public RadiusMessage add(int type, String text) {
        return add(type, text.getBytes(StandardCharsets.UTF_8));
    }

    public RadiusMessage add(int type, int number) {
        return add(type, ByteBuffer.allocate(Integer.BYTES).putInt(number).array());
    }

    public RadiusMessage add(int type, byte[] value) {
        if (value.length > VALUE_BYTES_MAX) {
            throw new IllegalArgumentException("Attribute " + type + " is longer than " + VALUE_BYTES_MAX + " octets.");
        }
        if (length + 2 + value.length > bytes.length) {
            bytes = Arrays.copyOf(bytes, 2 * bytes.length);
        }
        bytes[length++] = (byte) type;
        bytes[length++] = (byte) (value.length + 2);
        System.arraycopy(value, 0, bytes, length, value.length);
        length += value.length;
        return this;
    }

    /**
     * Adds the hidden User-Password and a Message-Authenticator (RFC 3579), and returns the datagram.
     *
     * @param password at most 16 octets
     * @param authenticator 16 random octets
     */
    public byte[] encodeAccessRequest(byte[] password, byte[] authenticator, byte[] secret) {
        System.arraycopy(authenticator, 0, bytes, AUTHENTICATOR_OFFSET, DIGEST_BYTES);
        byte[] hidden = md5(secret, authenticator);
        for (int i = 0; i < password.length; i++) {
            hidden[i] ^= password[i];
        }
        byte[] datagram = add(USER_PASSWORD, hidden)
                .add(MESSAGE_AUTHENTICATOR, new byte[DIGEST_BYTES])
                .datagram();
        System.arraycopy(hmacMd5(secret, datagram), 0, datagram, length - DIGEST_BYTES, DIGEST_BYTES);
        return datagram;
    }

    /** Returns the datagram with the Request Authenticator of an Accounting-Request. */
    public byte[] encodeAccountingRequest(byte[] secret) {
        byte[] datagram = datagram();
        System.arraycopy(md5(datagram, secret), 0, datagram, AUTHENTICATOR_OFFSET, DIGEST_BYTES);
        return datagram;
    }

    private byte[] datagram() {
        return ByteBuffer.wrap(Arrays.copyOf(bytes, length))
                .putShort(2, (short) length)
                .array();
    }

    private static byte[] md5(byte[] first, byte[] second) {
        try {
            MessageDigest digest = MessageDigest.getInstance("MD5");
            digest.update(first);
            return digest.digest(second);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("RADIUS needs MD5.", e);
        }
    }

    private static byte[] hmacMd5(byte[] key, byte[] message) {
        try {
            Mac mac = Mac.getInstance("HmacMD5");
            mac.init(new SecretKeySpec(key, "HmacMD5"));
            return mac.doFinal(message);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("RADIUS needs HMAC-MD5.", e);
        }
    }
}
