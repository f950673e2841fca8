package io.nexus.statemachine.model;

import org.jspecify.annotations.Nullable;

/**
 * The addresses of a pool that is defined by a first and a last address. The pool's {@link PoolSpec#cidr} is then the
 * covering prefix of the range. That prefix only numbers the units: other pools may own the rest of it.
 *
 * @param addresses what the pool owns, in whole units
 * @param subnet the CIDR that the API reports, from which a BNG derives the mask; it contains the addresses
 * @param widest contains every address that the pool ever owned
 * @param shrinksTo the part that remains once the rest is unused; null unless the pool is shrinking
 */
public record PoolRange(
        AddressRange addresses,
        Prefix subnet,
        AddressRange widest,
        @Nullable AddressRange shrinksTo) {
    /** A gateway that is further from an IPv4 range than this prefix length allows is taken to be off-link. */
    private static final int GATEWAY_SUBNET_LENGTH_MIN = 16;

    public PoolRange {
        if (!addresses.isInside(subnet)
                || !widest.contains(addresses)
                || (shrinksTo != null && !addresses.contains(shrinksTo))) {
            throw new IllegalArgumentException("The subnet, widest range and shrink target of range "
                    + addresses.firstToLast() + " are not nested");
        }
    }

    /** The range of a new pool. */
    public static PoolRange of(AddressRange addresses, Prefix subnet) {
        return new PoolRange(addresses, subnet, addresses, null);
    }

    /** True if the value of a {@code cidr} field is a range, in any spelling that {@link TypedAddresses} reads. */
    public static boolean isRange(String text) {
        return TypedAddresses.normalize(text).indexOf('-') >= 0;
    }

    /**
     * Parses a range of whole units. In a range of IPv6 prefixes, the last prefix may be given by its first or by its last
     * address.
     *
     * @param prefixLength as in {@link #unitLength}
     */
    public static Parsed<AddressRange> parse(String text, int prefixLength) {
        Parsed<AddressRange> parsed = TypedAddresses.range(text);
        if (!parsed.isOk()) {
            return parsed;
        }
        Prefix first = parsed.get().first();
        Prefix last = parsed.get().last();
        int length = unitLength(first.family(), prefixLength);
        if (length < 0 || length > first.family().bits()) {
            return Parsed.bad("cannot be divided into /%d prefixes", length);
        }
        Prefix firstUnit = Prefix.masked(first.family(), first.hi(), first.lo(), length);
        Prefix lastUnit = Prefix.masked(last.family(), last.hi(), last.lo(), length);
        if (!first.equals(firstUnit.firstAddress())) {
            return Parsed.bad("%s is not the first address of a /%d", first.address(), length);
        }
        if (!last.equals(lastUnit.firstAddress()) && !last.equals(lastUnit.lastAddress())) {
            return Parsed.bad("%s is neither the first nor the last address of a /%d", last.address(), length);
        }
        return Parsed.ok(new AddressRange(first, lastUnit.lastAddress()));
    }

    /** The length that a range hands out: single addresses, unless an IPv6 pool names a prefix length other than 0. */
    public static int unitLength(Family family, int prefixLength) {
        return family == Family.IPV4 || prefixLength == 0 ? family.bits() : prefixLength;
    }

    /** The subnet of a range for which the operator names none: its covering prefix, widened to a nearby IPv4 gateway. */
    public static Prefix defaultSubnet(AddressRange addresses, @Nullable Prefix gateway) {
        Prefix covering = addresses.coveringPrefix();
        if (gateway == null || gateway.family() != Family.IPV4 || covering.family() != Family.IPV4) {
            return covering;
        }
        Prefix withGateway = covering.commonPrefix(gateway);
        return withGateway.length() >= GATEWAY_SUBNET_LENGTH_MIN ? withGateway : covering;
    }

    /** The addresses that the pool keeps: all of them, or the part that it shrinks to. */
    public AddressRange staying() {
        return shrinksTo == null ? addresses : shrinksTo;
    }
}
