package io.nexus.crdt;

import java.nio.ByteBuffer;

/** Encodes a position in {@value #BYTES} bytes: all fields in declaration order, big-endian. Stateless. */
public final class PositionCodec {
    public static final int BYTES = 2 + 4 + 8 * 8;

    private PositionCodec() {}

    public static byte[] encode(Position position) {
        ByteBuffer out = ByteBuffer.allocate(BYTES);
        put(out, position);
        return out.array();
    }

    /** Decodes a position, or throws {@link CorruptBytesException} if the length is wrong. */
    public static Position decode(byte[] bytes) {
        if (bytes.length != BYTES) {
            throw new CorruptBytesException("encoded position has the wrong length: " + bytes.length + " bytes");
        }
        return read(ByteBuffer.wrap(bytes));
    }

    static void put(ByteBuffer out, Position position) {
        out.putShort((short) position.stream())
                .putInt(position.incarnation())
                .putLong(position.nonce())
                .putLong(position.seq())
                .putLong(position.term())
                .putLong(position.index())
                .putLong(position.clockMillis())
                .putLong(position.digest().hi())
                .putLong(position.digest().lo())
                .putLong(position.live());
    }

    static Position read(ByteBuffer in) {
        return new Position(
                in.getShort() & 0xffff,
                in.getInt(),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                new Digest(in.getLong(), in.getLong()),
                in.getLong());
    }
}
