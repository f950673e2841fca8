package io.nexus.cluster.membership.ring;

import java.nio.charset.StandardCharsets;

/**
 * The hash function of the ring: 64-bit FNV-1a over the seed (eight bytes, big-endian), the text in UTF-8 and a number
 * (eight bytes, big-endian). MurmurHash3's 64-bit finalizer then spreads similar inputs around the ring. Placement in
 * existing clusters depends on this function, so the test vectors in {@code HashRingTest} must never change.
 */
final class RingHash {
    private static final long OFFSET_BASIS = 0xcbf29ce484222325L;
    private static final long PRIME = 0x100000001b3L;

    private RingHash() {}

    static long of(long seed, String text, long number) {
        long h = absorb(OFFSET_BASIS, seed);
        for (byte b : text.getBytes(StandardCharsets.UTF_8)) {
            h = (h ^ (b & 0xff)) * PRIME;
        }
        return finish(absorb(h, number));
    }

    private static long absorb(long state, long word) {
        long h = state;
        for (int shift = Long.SIZE - Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
            h = (h ^ ((word >>> shift) & 0xff)) * PRIME;
        }
        return h;
    }

    private static long finish(long h) {
        long x = h;
        x = (x ^ (x >>> 33)) * 0xff51afd7ed558ccdL;
        x = (x ^ (x >>> 33)) * 0xc4ceb9fe1a85ec53L;
        return x ^ (x >>> 33);
    }
}
