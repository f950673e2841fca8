package io.nexus.crdt.repair;

import java.util.Arrays;

/**
 * A half-open range of keys in unsigned byte order.
 *
 * @param from the inclusive lower bound
 * @param to the exclusive upper bound, or empty for no upper bound
 */
@SuppressWarnings("ArrayRecordComponent") // raw stored keys
public record KeyRange(byte[] from, byte[] to) {
    private static final byte[] UNBOUNDED = {};

    /** The range that contains all keys. */
    public static final KeyRange ALL = new KeyRange(UNBOUNDED, UNBOUNDED);

    public boolean contains(byte[] key) {
        return Arrays.compareUnsigned(from, key) <= 0 && (to.length == 0 || Arrays.compareUnsigned(key, to) < 0);
    }
}
