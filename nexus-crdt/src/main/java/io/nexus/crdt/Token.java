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
 */
public record Token(int stream, int incarnation, long seq) {
    private static final int BYTES = 2 + 4 + 8;

    public Token {
        if (stream < 0 || stream > 0xffff || incarnation < 0 || seq < 0) {
            throw new IllegalArgumentException("token out of range: " + stream + "/" + incarnation + "/" + seq);
        }
    }

    /** Returns the token's opaque text form: 19 characters of base64url without padding. */
    public String encode() {
        ByteBuffer buffer = ByteBuffer.allocate(BYTES);
        buffer.putShort((short) stream).putInt(incarnation).putLong(seq);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(buffer.array());
    }

    /** Parses the result of {@link #encode}. Returns empty if the text is not a valid token. */
    public static Optional<Token> decode(String text) {
        try {
            ByteBuffer buffer = ByteBuffer.wrap(Base64.getUrlDecoder().decode(text));
            if (buffer.remaining() != BYTES) {
                return Optional.empty();
            }
            return Optional.of(new Token(buffer.getShort() & 0xffff, buffer.getInt(), buffer.getLong()));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
