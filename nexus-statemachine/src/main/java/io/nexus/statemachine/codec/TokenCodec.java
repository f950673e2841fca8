package io.nexus.statemachine.codec;

import io.nexus.statemachine.model.JoinToken;
import java.nio.ByteBuffer;
import java.util.List;

/** Encodes the list of join tokens as one row of the meta group. */
public final class TokenCodec {
    private static final int VERSION = 1;
    private static final int TOKEN_BYTES_MIN = 3;

    private TokenCodec() {}

    public static byte[] encode(List<JoinToken> tokens) {
        return Framed.encode(VERSION, tokens, (writer, list) -> ListCodec.write(writer, list, TokenCodec::write));
    }

    /** Decodes the row, or throws {@link MalformedBytesException}. */
    public static List<JoinToken> decode(ByteBuffer buffer) {
        return Framed.decode(
                buffer, VERSION, "the join tokens", in -> ListCodec.read(in, TOKEN_BYTES_MIN, TokenCodec::read));
    }

    private static void write(ByteWriter writer, JoinToken token) {
        writer.string(token.hash()).vint(token.expiresMillis()).string(token.usedBy());
    }

    private static JoinToken read(ByteReader reader) {
        return new JoinToken(reader.string(), reader.vint(), reader.string());
    }
}
