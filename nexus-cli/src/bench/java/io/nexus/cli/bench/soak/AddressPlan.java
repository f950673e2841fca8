package io.nexus.cli.bench.soak;

import io.nexus.cli.bench.verify.PoolLedger;
import java.util.stream.IntStream;

/**
 * Spreads the lines over the BNGs, and each BNG's lines over all pools. A <em>line</em> is a numbered port of a BNG, which
 * has at most one session.
 */
record AddressPlan(int lines, int bngs, int pools) {
    private static final long FIRST_ADDRESS = 10L << 24;
    private static final int POOL_SIZE_MIN = 256;

    int bng(int line) {
        return line % bngs;
    }

    int pool(int line) {
        return (line / bngs + bng(line)) % pools;
    }

    IntStream linesOf(int bng) {
        return IntStream.iterate(bng, line -> line < lines, line -> line + bngs);
    }

    /** Returns the power of two at which a pool is at most 80 % full. */
    int poolSize() {
        int linesPerPool = (lines / bngs / pools + 1) * bngs;
        return Math.max(POOL_SIZE_MIN, Integer.highestOneBit(linesPerPool + linesPerPool / 4) << 1);
    }

    String cidr(int pool) {
        return PoolLedger.formatAddress(firstAddress(pool)) + "/"
                + (Integer.SIZE - Integer.numberOfTrailingZeros(poolSize()));
    }

    /** Returns a distinct address for each line, for sessions that began before Nexus did. */
    long existingAddress(int line) {
        return firstAddress(pool(line)) + (long) (line / bngs / pools) * bngs + bng(line);
    }

    boolean isInPoolOf(int line, long address) {
        return Math.floorDiv(address - FIRST_ADDRESS, poolSize()) == pool(line);
    }

    /** Numbers the addresses of all pools from 0. */
    int index(long address) {
        return (int) (address - FIRST_ADDRESS);
    }

    private long firstAddress(int pool) {
        return FIRST_ADDRESS + (long) pool * poolSize();
    }
}
