package io.nexus.server.radius.packet;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Turns attribute values, as rlm_rest sends them, into text. A string attribute arrives with one character for each octet,
 * and an octet attribute as {@code 0x} and hex digits.
 */
public final class AttributeText {
    private static final int DIGEST_BYTES = 12;
    private static final Pattern ABBREVIATED = Pattern.compile("~[0-9a-f]{" + 2 * DIGEST_BYTES + "}$");

    private AttributeText() {}

    /**
     * Drops trailing NULs and decodes UTF-8. Other octets are read as ISO 8859-1, or written in hex where that would yield
     * control characters.
     */
    public static String decode(String value) {
        int end = value.length();
        while (end > 0 && value.charAt(end - 1) == 0) {
            end--;
        }
        String text = value.substring(0, end);
        if (isAscii(text) || text.chars().anyMatch(c -> c > 0xff)) {
            return text;
        }
        byte[] octets = text.getBytes(StandardCharsets.ISO_8859_1);
        String utf8 = utf8(octets);
        if (utf8 != null) {
            return utf8;
        }
        return hasControl(text) ? hex(value.getBytes(StandardCharsets.ISO_8859_1)) : text;
    }

    /**
     * Reads an opaque identifier of either attribute type: as text if it is UTF-8 without control characters, otherwise as
     * {@code 0x} and lower-case hex digits.
     */
    public static String identifier(String value) {
        if (isHex(value)) {
            byte[] octets = HexFormat.of().parseHex(value, 2, value.length());
            int end = octets.length;
            while (end > 0 && octets[end - 1] == 0) {
                end--;
            }
            String text = utf8(Arrays.copyOf(octets, end));
            return text == null || hasControl(text) ? hex(octets) : text;
        }
        String text = decode(value);
        if (!hasControl(text)) {
            return text;
        }
        boolean isOctets = value.chars().allMatch(c -> c <= 0xff);
        return hex(value.getBytes(isOctets ? StandardCharsets.ISO_8859_1 : StandardCharsets.UTF_8));
    }

    /** Shortens text to a limit in UTF-8 bytes. A digest replaces the end, so different texts stay different. */
    public static String abbreviate(String text, int bytesMax) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (bytes.length <= bytesMax) {
            return text;
        }
        String suffix = "~" + HexFormat.of().formatHex(sha256(bytes), 0, DIGEST_BYTES);
        int end = bytesMax - suffix.length();
        while ((bytes[end] & 0xc0) == 0x80) { // a UTF-8 continuation byte
            end--;
        }
        return new String(bytes, 0, end, StandardCharsets.UTF_8) + suffix;
    }

    /** Returns false if stored text may be the hex form or the abbreviation of the value that a packet carried. */
    public static boolean isVerbatim(String stored) {
        return !isHex(stored)
                && (stored.indexOf('~') < 0 || !ABBREVIATED.matcher(stored).find());
    }

    /** Whether {@link #identifier} or {@link #decode} had to write the value in hex. */
    static boolean isHex(String text) {
        boolean isHex = text.startsWith("0x") && text.length() > 2 && text.length() % 2 == 0;
        for (int i = 2; isHex && i < text.length(); i++) {
            isHex = HexFormat.isHexDigit(text.charAt(i));
        }
        return isHex;
    }

    private static boolean hasControl(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isISOControl(text.charAt(i))) {
                return true;
            }
        }
        return false;
    }

    private static boolean isAscii(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) >= 0x80) {
                return false;
            }
        }
        return true;
    }

    private static String hex(byte[] octets) {
        return "0x" + HexFormat.of().formatHex(octets);
    }

    private static @Nullable String utf8(byte[] octets) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(octets))
                    .toString();
        } catch (CharacterCodingException e) {
            return null;
        }
    }

    private static byte[] sha256(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(bytes);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JVM provides SHA-256", e);
        }
    }
}
