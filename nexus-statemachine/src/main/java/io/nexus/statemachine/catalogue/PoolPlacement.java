package io.nexus.statemachine.catalogue;

import java.nio.charset.StandardCharsets;

/**
 * Chooses the segment of a new pool by hashing its id. The catalogue records the result, so a change would affect only
 * new pools. But all replicas must agree, so the test vectors in {@code PoolPlacementTest} must never change.
 */
public final class PoolPlacement {
    private static final long FNV_OFFSET_BASIS = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    private PoolPlacement() {}

    /**
     * Divides the hash ring into equal arcs and returns the one, from 1 to segmentCount, that holds the id's unsigned
     * hash.
     */
    public static int segment(long hashSeed, String poolId, int segmentCount) {
        long position = hash(hashSeed, poolId);
        // The upper half of the unsigned product. JDK 17 has only the signed multiplyHigh.
        long arc = Math.multiplyHigh(position, segmentCount) + (position < 0 ? segmentCount : 0);
        return 1 + (int) arc;
    }

    /**
     * Computes 64-bit FNV-1a over the seed (eight bytes, big-endian) and the text in UTF-8. MurmurHash3's 64-bit
     * finalizer follows, so that a difference in the last character affects all bits.
     */
    static long hash(long seed, String text) {
        long h = FNV_OFFSET_BASIS;
        for (int shift = 56; shift >= 0; shift -= 8) {
            h = (h ^ (seed >>> shift & 0xff)) * FNV_PRIME;
        }
        for (byte b : text.getBytes(StandardCharsets.UTF_8)) {
            h = (h ^ (b & 0xff)) * FNV_PRIME;
        }
        h = (h ^ (h >>> 33)) * 0xff51afd7ed558ccdL;
        h = (h ^ (h >>> 33)) * 0xc4ceb9fe1a85ec53L;
        return h ^ (h >>> 33);
    }
}
