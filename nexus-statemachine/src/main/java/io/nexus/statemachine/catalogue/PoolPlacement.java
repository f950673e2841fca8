package io.nexus.statemachine.catalogue;

import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.FeatureLevel;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.IntUnaryOperator;

/**
 * Chooses the segment of a new pool by consistent hashing with bounded load. The catalogue records the result, so a change would affect only
 * new pools. But all replicas must agree, so the test vectors in {@code PoolPlacementTest} must never change.
 */
public final class PoolPlacement {
    private static final long FNV_OFFSET_BASIS = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    private PoolPlacement() {}

    /** Returns the first ring segment from the id's hash on that has the fewest pools. Before feature level 6, the hash alone decides. */
    static int segment(ClusterPlan plan, String poolId, IntUnaryOperator poolCount) {
        List<Integer> ring = plan.ringSegments();
        int hashed = segment(plan.hashSeed(), poolId, ring.size()) - 1;
        int chosen = ring.get(hashed);
        for (int step = 1; step < ring.size() && plan.featureLevel() >= FeatureLevel.LEVEL_6; step++) {
            int next = ring.get((hashed + step) % ring.size());
            chosen = poolCount.applyAsInt(next) < poolCount.applyAsInt(chosen) ? next : chosen;
        }
        return chosen;
    }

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
