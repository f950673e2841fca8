package io.nexus.cluster.common;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * Generates and hashes API keys. A key is {@code nxk_} and 256 random bits in hex, so a fast hash protects it.
 *
 * <p>A key is longer than the 64-byte block of SHA-256. HMAC-SHA256 replaces such a key with its hash (RFC 2104,
 * section 2), so a node can verify the signature of a signing key from the stored hash.
 */
public final class ApiKeys {
    private static final String PREFIX = "nxk_";
    private static final int RANDOM_BYTES = 32;
    private static final Pattern KEY = Pattern.compile(PREFIX + "[0-9a-f]{8,}");

    private static final ThreadLocal<MessageDigest> SHA_256 = ThreadLocal.withInitial(ApiKeys::newDigest);

    private ApiKeys() {}

    public static String generate() {
        byte[] bytes = new byte[RANDOM_BYTES];
        new SecureRandom().nextBytes(bytes);
        return PREFIX + HexFormat.of().formatHex(bytes);
    }

    /** Returns whether the text is meant to be an API key, valid or not. */
    public static boolean hasKeyPrefix(String text) {
        return text.startsWith(PREFIX);
    }

    /** Returns the SHA-256 hash of the key's UTF-8 bytes, in lower-case hex. */
    public static String hash(String key) {
        return HexFormat.of().formatHex(SHA_256.get().digest(key.getBytes(StandardCharsets.UTF_8)));
    }

    private static MessageDigest newDigest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("The JDK does not provide SHA-256.", e);
        }
    }

    /** Hides every key in a text that is about to be logged or shown, in case a user put one in the wrong field. */
    public static String redact(String text) {
        return text.contains(PREFIX) ? KEY.matcher(text).replaceAll(PREFIX + "REDACTED") : text;
    }
}
