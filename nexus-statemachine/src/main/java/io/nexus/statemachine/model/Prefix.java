package io.nexus.statemachine.model;

/**
 * An IP prefix. An address is a prefix of full length. The constructor requires the bits beyond {@code length} to be
 * zero.
 *
 * @param hi the upper 64 bits of an IPv6 address; 0 for IPv4
 * @param lo the lower 64 bits of an IPv6 address, or the 32 bits of an IPv4 address
 * @param length 0 to 32 for IPv4, 0 to 128 for IPv6
 */
public record Prefix(Family family, long hi, long lo, int length) implements Comparable<Prefix> {
    public Prefix {
        if (length < 0 || length > family.bits()) {
            throw new IllegalArgumentException("Prefix length " + length + " is not between 0 and " + family.bits());
        }
        if (family == Family.IPV4 && (hi != 0 || (lo >>> 32) != 0)) {
            throw new IllegalArgumentException("An IPv4 address cannot have more than 32 bits");
        }
        if ((hi & ~maskHi(family, length)) != 0 || (lo & ~maskLo(family, length)) != 0) {
            throw new IllegalArgumentException("The prefix has host bits set beyond /" + length);
        }
    }

    /** Returns the prefix of the given length that contains the address, by clearing the host bits. */
    public static Prefix masked(Family family, long hi, long lo, int length) {
        return new Prefix(family, hi & maskHi(family, length), lo & maskLo(family, length), length);
    }

    private static long maskHi(Family family, int length) {
        if (family == Family.IPV4) {
            return 0;
        }
        return length >= 64 ? -1L : length == 0 ? 0 : -1L << (64 - length);
    }

    private static long maskLo(Family family, int length) {
        if (family == Family.IPV4) {
            return length == 0 ? 0 : (-1L << (32 - length)) & 0xffffffffL;
        }
        return length <= 64 ? 0 : length == 128 ? -1L : -1L << (128 - length);
    }

    /** True if every address of the other prefix is in this one. */
    public boolean contains(Prefix other) {
        return family == other.family
                && length <= other.length
                && hi == (other.hi & maskHi(family, length))
                && lo == (other.lo & maskLo(family, length));
    }

    public boolean overlaps(Prefix other) {
        return contains(other) || other.contains(this);
    }

    /** Returns the longest prefix that contains this prefix and another of the same family. */
    public Prefix commonPrefix(Prefix other) {
        int paddingBits = 128 - family.bits(); // an IPv4 address is the low half of lo
        int commonBits = hi != other.hi
                ? Long.numberOfLeadingZeros(hi ^ other.hi)
                : 64 + Long.numberOfLeadingZeros(lo ^ other.lo);
        return masked(family, hi, lo, Math.min(commonBits - paddingBits, Math.min(length, other.length)));
    }

    public Prefix firstAddress() {
        return new Prefix(family, hi, lo, family.bits());
    }

    public Prefix lastAddress() {
        long hostLo = family == Family.IPV4 ? ~maskLo(family, length) & 0xffff_ffffL : ~maskLo(family, length);
        long hostHi = family == Family.IPV4 ? 0 : ~maskHi(family, length);
        return new Prefix(family, hi | hostHi, lo | hostLo, family.bits());
    }

    /** Returns whether the first and last addresses are the network and broadcast addresses: IPv4, /30 or wider. */
    public boolean hasNetworkAddress() {
        return family == Family.IPV4 && length <= 30;
    }

    /**
     * Returns whether the first address is the Subnet-Router anycast address (RFC 4291, section 2.6.1): IPv6, /126 or
     * wider (RFC 6164).
     */
    public boolean hasRouterAddress() {
        return family == Family.IPV6 && length <= 126;
    }

    public boolean isAddress() {
        return length == family.bits();
    }

    /** Orders by family, then by unsigned address, then with shorter prefixes first. */
    @Override
    public int compareTo(Prefix other) {
        int byFamily = family.compareTo(other.family);
        int byHi = byFamily != 0 ? byFamily : Long.compareUnsigned(hi, other.hi);
        int byLo = byHi != 0 ? byHi : Long.compareUnsigned(lo, other.lo);
        return byLo != 0 ? byLo : Integer.compare(length, other.length);
    }

    /** Returns the base address in canonical form (RFC 5952 for IPv6), without the length. */
    public String address() {
        return AddressText.format(this);
    }

    /**
     * Returns the canonical CIDR notation, such as {@code 100.64.0.0/16}.
     * Stored rejections contain this text, so it never changes; the command log fixtures hold it.
     */
    @Override
    public String toString() {
        return address() + "/" + length;
    }
}
