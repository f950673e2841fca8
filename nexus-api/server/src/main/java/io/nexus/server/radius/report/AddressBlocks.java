package io.nexus.server.radius.report;

import io.nexus.statemachine.model.Prefix;
import java.math.BigInteger;

/**
 * Numbers addresses and prefixes within aligned blocks of 256, so that one table row can hold a block. For example,
 * 10.0.1.7 has index 7 in the block of 10.0.1.0, and 2001:db8:1:700::/56 has index 7 in that of 2001:db8:1::/56.
 */
final class AddressBlocks {
    private static final int INDEX_BITS = 8;

    private AddressBlocks() {}

    /** Returns the prefix that covers the whole block. */
    static Prefix block(Prefix unit) {
        return Prefix.masked(unit.family(), unit.hi(), unit.lo(), Math.max(0, unit.length() - INDEX_BITS));
    }

    static Prefix firstUnit(Prefix unit) {
        Prefix block = block(unit);
        return new Prefix(unit.family(), block.hi(), block.lo(), unit.length());
    }

    static int index(Prefix unit) {
        int shift = unit.family().bits() - unit.length();
        long bits = shift >= Long.SIZE
                ? unit.hi() >>> (shift - Long.SIZE)
                : (unit.lo() >>> shift) | (shift == 0 ? 0 : unit.hi() << (Long.SIZE - shift));
        return (int) bits & ((1 << INDEX_BITS) - 1);
    }

    static Prefix unit(Prefix firstUnit, int index) {
        BigInteger offset =
                BigInteger.valueOf(index).shiftLeft(firstUnit.family().bits() - firstUnit.length());
        return new Prefix(
                firstUnit.family(),
                firstUnit.hi() | offset.shiftRight(Long.SIZE).longValue(),
                firstUnit.lo() | offset.longValue(),
                firstUnit.length());
    }
}
