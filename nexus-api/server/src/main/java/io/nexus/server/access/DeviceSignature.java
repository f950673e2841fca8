package io.nexus.server.access;

import io.nexus.statemachine.model.Credential;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * The proof that the Go BNG sends in its pre-shared key mode: an HMAC-SHA256 of {@code deviceId:timestamp}. It does not
 * cover the request, so an eavesdropper can reuse it until the timestamp is too old.
 *
 * @param timestamp the sender's time in RFC 3339 format
 * @param signature the HMAC in lower-case hex
 */
record DeviceSignature(String deviceId, String timestamp, String signature) {
    static final Duration SKEW_MAX = Duration.ofMinutes(5);

    /** Bounds the work of trying every signing key, and the memory of the cached device ids. */
    static final int HEADER_CHARS_MAX = 256;

    private static final String ALGORITHM = "HmacSHA256";

    /** Returns null unless the request has all three headers. */
    static @Nullable DeviceSignature of(ClientRequest request) {
        String signature = request.header(CredentialHeader.X_DEVICE_SIGNATURE);
        if (signature == null) {
            return null;
        }
        String deviceId = request.header(CredentialHeader.X_DEVICE_ID);
        String timestamp = request.header(CredentialHeader.X_DEVICE_TIMESTAMP);
        return deviceId == null || timestamp == null ? null : new DeviceSignature(deviceId, timestamp, signature);
    }

    boolean isTooLong() {
        return deviceId.length() > HEADER_CHARS_MAX || timestamp.length() > HEADER_CHARS_MAX;
    }

    /** Verifies the signature with the key's hash, which HMAC treats like the key; see {@code ApiKeys}. */
    boolean isSignedBy(Credential credential) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(
                    HexFormat.of().parseHex(credential.verifiers().get(0)), ALGORITHM));
            byte[] expected = mac.doFinal((deviceId + ":" + timestamp).getBytes(StandardCharsets.UTF_8));
            return MessageDigest.isEqual(
                    HexFormat.of().formatHex(expected).getBytes(StandardCharsets.UTF_8),
                    signature.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("The JDK does not provide " + ALGORITHM + ".", e);
        }
    }

    boolean isRecent(Instant now) {
        try {
            return Duration.between(OffsetDateTime.parse(timestamp).toInstant(), now)
                            .abs()
                            .compareTo(SKEW_MAX)
                    <= 0;
        } catch (DateTimeParseException e) {
            return false;
        }
    }

    @Override
    public String toString() {
        return "DeviceSignature[" + deviceId + "]";
    }
}
