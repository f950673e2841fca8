package io.nexus.server.radius.transport.codec;

import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.Prefix;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** The data type of an attribute (RFC 8044, section 3), with its text form. A tag (RFC 2868, section 3) is not shown. */
enum ValueType {
    /** Decoded with one character for each octet, and encoded as UTF-8. */
    TEXT,
    TAGGED_TEXT,
    /** Written as {@code 0x} and hex digits. Any other text is encoded as UTF-8. */
    OCTETS,
    INTEGER,
    TAGGED_INTEGER,
    IPV4,
    IPV6,
    IPV6_PREFIX;

    private static final int TAG_MAX = 0x1f;
    private static final int TAGGED_INTEGER_BITS = 24;
    private static final int IPV6_BYTES = 16;
    /** A reserved octet and the length precede a prefix (RFC 3162, section 2.3). */
    private static final int PREFIX_HEADER_BYTES = 2;

    /** Returns the text of a value, or null if the value is invalid. */
    @Nullable
    String decode(byte[] value) {
        if (value.length == 0) {
            return null;
        }
        ByteBuffer bytes = ByteBuffer.wrap(value);
        long number = value.length == Integer.BYTES ? Integer.toUnsignedLong(bytes.getInt()) : -1;
        return switch (this) {
            case TEXT -> new String(value, StandardCharsets.ISO_8859_1);
            case TAGGED_TEXT ->
                TEXT.decode(
                        Byte.toUnsignedInt(value[0]) > TAG_MAX ? value : Arrays.copyOfRange(value, 1, value.length));
            case OCTETS -> "0x" + HexFormat.of().formatHex(value);
            case INTEGER -> number < 0 ? null : Long.toString(number);
            case TAGGED_INTEGER -> number < 0 ? null : Long.toString(number % (1 << TAGGED_INTEGER_BITS));
            case IPV4 -> number < 0 ? null : new Prefix(Family.IPV4, 0, number, Family.IPV4.bits()).address();
            case IPV6 ->
                value.length == IPV6_BYTES
                        ? new Prefix(Family.IPV6, bytes.getLong(), bytes.getLong(), Family.IPV6.bits()).address()
                        : null;
            case IPV6_PREFIX -> decodePrefix(value);
        };
    }

    private static @Nullable String decodePrefix(byte[] value) {
        int addressBytes = value.length - PREFIX_HEADER_BYTES;
        if (addressBytes < 0 || addressBytes > IPV6_BYTES || Byte.toUnsignedInt(value[1]) > addressBytes * Byte.SIZE) {
            return null;
        }
        ByteBuffer address =
                ByteBuffer.wrap(Arrays.copyOfRange(value, PREFIX_HEADER_BYTES, PREFIX_HEADER_BYTES + IPV6_BYTES));
        Prefix prefix = Prefix.masked(Family.IPV6, address.getLong(), address.getLong(), Byte.toUnsignedInt(value[1]));
        return prefix.address() + "/" + prefix.length();
    }

    /** Throws {@link IllegalArgumentException} if the text is not a value of this type. A tag of 0 means none. */
    byte[] encode(String text, int tag) {
        require(!text.isEmpty() && (tag == 0 || this == TAGGED_TEXT || this == TAGGED_INTEGER));
        return switch (this) {
            case TEXT -> text.getBytes(StandardCharsets.UTF_8);
            case TAGGED_TEXT -> TEXT.encode(tag == 0 ? text : (char) tag + text, 0);
            case OCTETS ->
                text.startsWith("0x") ? HexFormat.of().parseHex(text, 2, text.length()) : TEXT.encode(text, 0);
            case INTEGER -> octets(Integer.parseUnsignedInt(text));
            case TAGGED_INTEGER -> {
                int number = Integer.parseUnsignedInt(text);
                require(number >>> TAGGED_INTEGER_BITS == 0);
                yield octets(tag << TAGGED_INTEGER_BITS | number);
            }
            case IPV4 ->
                octets((int) parse(AddressText.parseAddress(text), Family.IPV4).lo());
            case IPV6 -> {
                Prefix address = parse(AddressText.parseAddress(text), Family.IPV6);
                yield ByteBuffer.allocate(IPV6_BYTES)
                        .putLong(address.hi())
                        .putLong(address.lo())
                        .array();
            }
            case IPV6_PREFIX -> {
                Prefix prefix = parse(AddressText.parseAddressOrPrefix(text), Family.IPV6);
                yield ByteBuffer.allocate(PREFIX_HEADER_BYTES + IPV6_BYTES)
                        .putShort((short) prefix.length())
                        .putLong(prefix.hi())
                        .putLong(prefix.lo())
                        .array();
            }
        };
    }

    private static byte[] octets(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    private static Prefix parse(Parsed<Prefix> parsed, Family family) {
        require(parsed.isOk() && parsed.get().family() == family);
        return parsed.get();
    }

    private static void require(boolean isValid) {
        if (!isValid) {
            throw new IllegalArgumentException("The value or the tag does not fit the attribute's type.");
        }
    }
}
