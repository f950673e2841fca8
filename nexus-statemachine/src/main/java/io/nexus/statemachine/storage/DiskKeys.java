package io.nexus.statemachine.storage;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Builds the on-disk keys of the segment database. Numbers are big-endian so that keys sort numerically:
 *
 * <pre>
 * rows         [segment u16][generation u16][row key]
 * subscribers  [subscriber hash u64][segment u16][generation u16][row key]
 * positions    [segment u16]
 * </pre>
 *
 * This layout is part of the durable format.
 */
final class DiskKeys {
    static final int HASH_BYTES = 8;
    static final int PREFIX_BYTES = 4;

    private DiskKeys() {}

    /** Packs segment and generation into one number that sorts in key order. */
    static int prefix(int segment, int generation) {
        return segment << 16 | generation;
    }

    static byte[] row(int prefix, byte[] key) {
        return ByteBuffer.allocate(PREFIX_BYTES + key.length)
                .putInt(prefix)
                .put(key)
                .array();
    }

    /**
     * Returns the key of a subscriber index entry.
     *
     * @param rowKey the row's on-disk key, as returned by {@link #row}
     */
    static byte[] subscriber(long hash, byte[] rowKey) {
        return ByteBuffer.allocate(HASH_BYTES + rowKey.length)
                .putLong(hash)
                .put(rowKey)
                .array();
    }

    static byte[] position(int segment) {
        return ByteBuffer.allocate(2).putShort((short) segment).array();
    }

    static int segment(byte[] positionKey) {
        return ByteBuffer.wrap(positionKey).getShort() & 0xffff;
    }

    /** Returns the smallest key that is greater than all keys with this prefix, or an empty array if none exists. */
    static byte[] upperBound(byte[] start) {
        for (int i = start.length - 1; i >= 0; i--) {
            if (start[i] != (byte) 0xff) {
                byte[] end = Arrays.copyOf(start, i + 1);
                end[i]++;
                return end;
            }
        }
        return new byte[0];
    }
}
