package io.nexus.crdt;

/**
 * A homomorphic digest of a set of rows: the sum of every row's {@link Hash128} modulo 2^128. Equal sets have equal
 * digests regardless of the order of changes. The digest uses addition rather than XOR so that duplicate rows do not
 * cancel out. It detects accidental corruption, not tampering.
 */
public record Digest(long hi, long lo) {
    public static final Digest ZERO = new Digest(0, 0);

    public Digest plus(Digest other) {
        long sum = lo + other.lo;
        long carry = Long.compareUnsigned(sum, lo) < 0 ? 1 : 0;
        return new Digest(hi + other.hi + carry, sum);
    }

    public Digest minus(Digest other) {
        long difference = lo - other.lo;
        long borrow = Long.compareUnsigned(lo, other.lo) < 0 ? 1 : 0;
        return new Digest(hi - other.hi - borrow, difference);
    }

    /** Returns the digest of the set that contains only this row. */
    public static Digest of(byte[] key, byte[] value) {
        return Hash128.of(key, value);
    }

    public String hex() {
        return String.format("%016x%016x", hi, lo);
    }
}
