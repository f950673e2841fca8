package io.nexus.server.service.search;

import java.util.Arrays;

/**
 * A Bloom filter of 64-bit hashes. It reports 0.03 percent false positives when it is built, and 0.17 percent when it is
 * full, which takes a third more hashes. Not thread-safe.
 */
final class BloomFilter {
    private static final int PROBES = 8;
    private static final int BITS_PER_HASH = 18;
    private static final int WORDS_MIN = 16;
    private static final int FULL_PERCENT = 45;

    private final long[] words;
    private int bitsSet;

    /** Builds a filter for these hashes, which may repeat. Sorts the array. */
    BloomFilter(long[] hashes) {
        Arrays.sort(hashes);
        int distinct = 0;
        for (int i = 0; i < hashes.length; i++) {
            if (i == 0 || hashes[i] != hashes[i - 1]) {
                hashes[distinct++] = hashes[i];
            }
        }
        words = new long[Math.max(WORDS_MIN, distinct * BITS_PER_HASH / Long.SIZE)];
        for (int i = 0; i < distinct; i++) {
            add(hashes[i]);
        }
    }

    void add(long hash) {
        for (int probe = 0; probe < PROBES; probe++) {
            int bit = bit(hash, probe);
            long word = words[bit / Long.SIZE];
            bitsSet += (int) (~word >>> bit & 1);
            words[bit / Long.SIZE] = word | 1L << bit;
        }
    }

    boolean mayContainAll(long[] hashes) {
        for (long hash : hashes) {
            for (int probe = 0; probe < PROBES; probe++) {
                int bit = bit(hash, probe);
                if ((words[bit / Long.SIZE] >>> bit & 1) == 0) {
                    return false;
                }
            }
        }
        return true;
    }

    boolean isFull() {
        return 100L * bitsSet > (long) FULL_PERCENT * Long.SIZE * words.length;
    }

    long bytes() {
        return (long) Long.BYTES * words.length;
    }

    /** Derives the probes from the two halves of the hash (double hashing). */
    private int bit(long hash, int probe) {
        long position = Integer.toUnsignedLong((int) hash + probe * (int) (hash >>> Integer.SIZE));
        return (int) ((position * words.length * Long.SIZE) >>> Integer.SIZE);
    }
}
