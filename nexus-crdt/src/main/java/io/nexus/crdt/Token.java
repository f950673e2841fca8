package io.nexus.crdt;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Optional;

/**
 * A consistency token. Every write returns one, and a lookup that passes it sees at least that write.
 *
 * @param stream the segment number, 0 to 65535
 * @param incarnation the stream's epoch, not negative
 * @param seq the sequence number in the stream, not negative
 * @param issuer a checksum of 15 bits over the other fields and the tag of the cluster that has acknowledged the write; 0 if unknown
 */
public record Token(int stream, int incarnation, long seq, int issuer) {
    private static final int BYTES = 2 + 4 + 8;
    private static final int ISSUER_MAX = 0x7fff;

    /** The largest prime of 15 bits. Because it is a prime, one wrong character in the sequence number always changes the checksum. */
    private static final int CHECKSUM_MODULUS = 32_749;

    /** In the text, the issuer and a set sign bit take the upper half of the incarnation. */
    private static final int ISSUED_INCARNATION_MAX = 0xffff;

    public Token {
        if (stream < 0 || stream > 0xffff || incarnation < 0 || seq < 0) {
            throw new IllegalArgumentException("token out of range: " + stream + "/" + incarnation + "/" + seq);
        }
        if (issuer < 0 || issuer > ISSUER_MAX || (issuer != 0 && incarnation > ISSUED_INCARNATION_MAX)) {
            throw new IllegalArgumentException("token has an invalid issuer: " + issuer);
        }
    }

    public Token(int stream, int incarnation, long seq) {
        this(stream, incarnation, seq, 0);
    }

    /** Returns the token as the cluster with this tag issues it. The tag 0 identifies no cluster. */
    public Token issuedBy(int clusterTag) {
        boolean isKnown = clusterTag != 0 && incarnation <= ISSUED_INCARNATION_MAX;
        long sum = clusterTag + 8_191L * stream + 257L * incarnation + seq % CHECKSUM_MODULUS;
        return new Token(stream, incarnation, seq, isKnown ? 1 + Math.floorMod(sum, CHECKSUM_MODULUS) : 0);
    }

    /** Returns false for a token of another cluster, and for one that was damaged or mistyped. */
    public boolean isIssuedBy(int clusterTag) {
        return issuer != 0 && equals(issuedBy(clusterTag));
    }

    /** Returns the token's opaque text form: 19 characters of base64url without padding. */
    public String encode() {
        ByteBuffer buffer = ByteBuffer.allocate(BYTES);
        buffer.putShort((short) stream)
                .putInt(issuer == 0 ? incarnation : Integer.MIN_VALUE | issuer << Short.SIZE | incarnation)
                .putLong(seq);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(buffer.array());
    }

    /** Parses the result of {@link #encode}. Returns empty if the text is not a valid token. */
    public static Optional<Token> decode(String text) {
        try {
            ByteBuffer buffer = ByteBuffer.wrap(Base64.getUrlDecoder().decode(text));
            if (buffer.remaining() != BYTES) {
                return Optional.empty();
            }
            int stream = buffer.getShort() & 0xffff;
            int word = buffer.getInt();
            int issuer = word < 0 ? (word >>> Short.SIZE) & ISSUER_MAX : 0;
            return Optional.of(
                    new Token(stream, issuer == 0 ? word : word & ISSUED_INCARNATION_MAX, buffer.getLong(), issuer));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
