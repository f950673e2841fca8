package io.nexus.statemachine.storage;

import io.nexus.crdt.Digest;
import io.nexus.crdt.Position;
import java.nio.ByteBuffer;

/**
 * A value of the positions column family: a segment's position and the current generation of its rows. Part
 * of the durable format.
 *
 * @param generation 1 to 65535
 */
record StoredPosition(int generation, Position position) {
    private static final int BYTES = 2 + 2 + 4 + 8 * 8;

    byte[] encode() {
        return ByteBuffer.allocate(BYTES)
                .putShort((short) generation)
                .putShort((short) position.stream())
                .putInt(position.incarnation())
                .putLong(position.nonce())
                .putLong(position.seq())
                .putLong(position.term())
                .putLong(position.index())
                .putLong(position.clockMillis())
                .putLong(position.digest().hi())
                .putLong(position.digest().lo())
                .putLong(position.live())
                .array();
    }

    static StoredPosition decode(byte[] bytes) {
        if (bytes.length != BYTES) {
            throw new StorageFailureException("a stored position has the wrong length: " + bytes.length + " bytes");
        }
        ByteBuffer in = ByteBuffer.wrap(bytes);
        int generation = in.getShort() & 0xffff;
        int stream = in.getShort() & 0xffff;
        int incarnation = in.getInt();
        long nonce = in.getLong();
        long seq = in.getLong();
        long term = in.getLong();
        long index = in.getLong();
        long clockMillis = in.getLong();
        Digest digest = new Digest(in.getLong(), in.getLong());
        return new StoredPosition(
                generation,
                new Position(stream, incarnation, nonce, seq, term, index, clockMillis, digest, in.getLong()));
    }

    /** Returns the generation for the next install. It is never 0, so that no key prefix of segment 0 is all zeros. */
    static int generationAfter(int generation) {
        return generation % 0xffff + 1;
    }
}
