package io.nexus.server.radius.transport.codec;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * One attribute of a RADIUS packet, with an uninterpreted value (RFC 2865, section 5).
 *
 * @param value at most {@link #VALUE_BYTES_MAX} octets, which nobody may modify
 */
@SuppressWarnings("ArrayRecordComponent") // equals, hashCode and toString are overridden
public record Attribute(int type, byte[] value) {
    public static final int USER_NAME = 1;
    public static final int USER_PASSWORD = 2;
    public static final int CHAP_PASSWORD = 3;
    public static final int NAS_IP_ADDRESS = 4;
    public static final int NAS_PORT = 5;
    public static final int FRAMED_IP_ADDRESS = 8;
    public static final int REPLY_MESSAGE = 18;
    public static final int STATE = 24;
    public static final int CLASS = 25;
    public static final int VENDOR_SPECIFIC = 26;
    public static final int CALLED_STATION_ID = 30;
    public static final int CALLING_STATION_ID = 31;
    public static final int NAS_IDENTIFIER = 32;
    public static final int PROXY_STATE = 33;
    public static final int ACCT_STATUS_TYPE = 40;
    public static final int ACCT_DELAY_TIME = 41;
    public static final int ACCT_SESSION_ID = 44;
    public static final int EVENT_TIMESTAMP = 55;
    public static final int CHAP_CHALLENGE = 60;
    public static final int EAP_MESSAGE = 79;
    public static final int MESSAGE_AUTHENTICATOR = 80;
    public static final int NAS_PORT_ID = 87;
    public static final int NAS_IPV6_ADDRESS = 95;
    public static final int ERROR_CAUSE = 101;

    public static final int VALUE_BYTES_MAX = 253;
    static final int HEADER_BYTES = 2;

    public Attribute {
        if (value.length > VALUE_BYTES_MAX) {
            throw new IllegalArgumentException("Attribute " + type + " is longer than " + VALUE_BYTES_MAX + " octets.");
        }
    }

    public static Attribute text(int type, String text) {
        return new Attribute(type, text.getBytes(StandardCharsets.UTF_8));
    }

    public static Attribute integer(int type, int number) {
        return new Attribute(
                type, ByteBuffer.allocate(Integer.BYTES).putInt(number).array());
    }

    /** Returns the number of octets that the attribute takes in a packet. */
    public int size() {
        return HEADER_BYTES + value.length;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Attribute that && type == that.type && Arrays.equals(value, that.value);
    }

    @Override
    public int hashCode() {
        return 31 * type + Arrays.hashCode(value);
    }

    /** Omits the value, which may be a hidden password. */
    @Override
    public String toString() {
        return "Attribute " + type + " of " + value.length + " octets";
    }
}
