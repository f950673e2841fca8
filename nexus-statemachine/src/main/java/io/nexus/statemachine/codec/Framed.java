package io.nexus.statemachine.codec;

import java.nio.ByteBuffer;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Frames a standalone record as a format version byte followed by the body. Trailing bytes are rejected. */
final class Framed {
    private Framed() {}

    static <T> byte[] encode(int version, T value, BiConsumer<ByteWriter, T> body) {
        ByteWriter writer = new ByteWriter().u8(version);
        body.accept(writer, value);
        return writer.toByteArray();
    }

    /**
     * Decodes a record, or throws {@link MalformedBytesException}.
     *
     * @param recordName the record's name for error messages, with its article
     */
    static <T> T decode(ByteBuffer buffer, int version, String recordName, Function<ByteReader, T> body) {
        ByteReader reader = new ByteReader(buffer);
        int actualVersion = reader.u8();
        if (actualVersion != version) {
            throw reader.malformed("Format version " + actualVersion + " of " + recordName
                    + " is not supported; expected version " + version);
        }
        T value;
        try {
            value = body.apply(reader);
        } catch (IllegalArgumentException e) { // a constructor rejected the decoded values
            throw new MalformedBytesException(
                    "Cannot decode " + recordName + ", before offset " + reader.offset() + ": " + e.getMessage(), e);
        }
        reader.end();
        return value;
    }
}
