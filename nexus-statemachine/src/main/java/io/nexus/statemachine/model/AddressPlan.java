package io.nexus.statemachine.model;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Maps between the units of a pool and their prefixes, and computes which units are withheld from allocation. A unit is
 * the index of one allocatable address or prefix. The plan depends only on the {@link PoolSpec}, and every replica must
 * compute the same one.
 *
 * <p>A pool withholds:
 *
 * <ul>
 *   <li>the network and broadcast addresses, if it is IPv4 and /30 or wider;
 *   <li>the Subnet-Router anycast address, if it allocates single IPv6 addresses;
 *   <li>its default gateway ({@link PoolSpec#assumedGateway});
 *   <li>its exclusions.
 * </ul>
 *
 * <p>A pool that is not a {@linkplain PoolSpec#isSubnet subnet} withholds only an explicit gateway and the exclusions.
 * A range pool also withholds the rest of its covering prefix.
 *
 * <p>The number of a unit is the XOR of its prefix with the CIDR that the pool was created with. A pool that grows
 * therefore keeps the unit numbers in its rows, whichever half of the wider CIDR it occupied. A pool that is shrinking
 * or has shrunk keeps the numbering of its widest CIDR and withholds everything outside the retained part.
 */
public final class AddressPlan {
    /** The maximum number of units in a pool, 2^32. */
    public static final long UNITS_MAX = 1L << 32;

    private static final int UNIT_BITS_MAX = 32;

    private final Prefix cidr;
    private final Prefix widest;
    private final Prefix origin;
    private final int unitLength;
    private final long unitCount;
    private final PoolSpec spec;
    private final List<UnitRange> own;
    private final List<UnitRange> staying;
    private final List<UnitRange> withheld;
    private final List<UnitRange> offLimits;
    private final long allocatable;

    private AddressPlan(PoolSpec spec) {
        this.spec = spec;
        cidr = spec.cidr();
        widest = spec.extent().widest();
        origin = spec.origin();
        unitLength = spec.unitLength();
        Prefix retained = spec.staying();
        int unitBits = unitLength - widest.length();
        if (unitBits < 0
                || unitBits > UNIT_BITS_MAX
                || unitLength > cidr.family().bits()) {
            throw new IllegalArgumentException(
                    "CIDR " + widest + " cannot be divided into /" + unitLength + " prefixes.");
        }
        if (!widest.contains(origin) || origin.length() > unitLength || !widest.contains(cidr)) {
            throw new IllegalArgumentException("CIDR " + cidr + " is inconsistent with the pool's original CIDR "
                    + origin + " and its widest CIDR " + widest + ".");
        }
        if (!cidr.contains(retained) || retained.length() > unitLength) {
            throw new IllegalArgumentException("CIDR " + cidr + " cannot shrink to " + retained + ".");
        }
        this.unitCount = 1L << unitBits;
        this.withheld = List.of();
        this.offLimits = List.of();
        this.allocatable = unitCount;
        this.own = List.of();
        this.staying = List.of();
    }

    private AddressPlan(AddressPlan base, List<UnitRange> own, List<UnitRange> staying, List<UnitRange> withheld) {
        this.spec = base.spec;
        this.cidr = base.cidr;
        this.widest = base.widest;
        this.own = List.copyOf(own);
        this.staying = List.copyOf(staying);
        this.origin = base.origin;
        this.unitLength = base.unitLength;
        this.unitCount = base.unitCount;
        this.withheld = List.copyOf(withheld);
        this.offLimits = base.computeOffLimits(this.withheld);
        this.allocatable =
                unitCount - withheld.stream().mapToLong(UnitRange::count).sum();
    }

    /**
     * Computes the plan of a pool.
     *
     * @throws IllegalArgumentException if the CIDR, unit length, gateway or exclusions are invalid; {@link PoolRules}
     *     reports the same problems without throwing
     */
    public static AddressPlan of(PoolSpec spec) {
        AddressPlan base = new AddressPlan(spec);
        List<UnitRange> own = merged(new ArrayList<>(base.units(spec.addresses())));
        List<UnitRange> staying = merged(new ArrayList<>(base.units(spec.stayingAddresses())));
        return new AddressPlan(base, own, staying, merged(base.computeWithheld(staying)));
    }

    /**
     * Returns the number of units in the pool's widest CIDR, including withheld ones: a power of two from 1 to 2^32.
     */
    public long unitCount() {
        return unitCount;
    }

    /** Like {@link #unitCount()}, but does not compute the withheld units. */
    public static long unitCount(PoolSpec spec) {
        return new AddressPlan(spec).unitCount;
    }

    /** The bounds of {@link #stayingUnits}. A range pool that has grown can have gaps in them: see {@link #stays}. */
    public UnitRange staying() {
        return bounds(staying);
    }

    /** The bounds of {@link #ownUnits}. A range pool that has grown can have gaps in them: see {@link #isGivenUp}. */
    public UnitRange own() {
        return bounds(own);
    }

    /** The units that the pool keeps, ascending: all that it owns, or the part that it shrinks to. */
    public List<UnitRange> stayingUnits() {
        return staying;
    }

    /** All other units, ascending. They are withheld. */
    public List<UnitRange> unitsNotStaying() {
        return complement(staying);
    }

    /** The units that the pool owns, ascending, including those that it is giving up. */
    public List<UnitRange> ownUnits() {
        return own;
    }

    /** True if the unit is one of {@link #stayingUnits}. */
    public boolean stays(long unit) {
        return contains(staying, unit);
    }

    /** True if the pool does not own the unit: it gave the unit up, or the unit is outside of its range. */
    public boolean isGivenUp(long unit) {
        return !contains(own, unit);
    }

    /** Maps any number evenly to one of {@link #stayingUnits}. */
    public long stayingUnitAt(long number) {
        long count = 0;
        for (UnitRange range : staying) {
            count += range.count();
        }
        long offset = Long.remainderUnsigned(number, count);
        int index = 0;
        while (offset >= staying.get(index).count()) {
            offset -= staying.get(index++).count();
        }
        return staying.get(index).at(offset);
    }

    /** Returns the number of units that can be allocated, which is all units minus the withheld ones. */
    public long allocatable() {
        return allocatable;
    }

    /** Returns the units that are never allocated, as ascending ranges that neither overlap nor touch. */
    public List<UnitRange> withheld() {
        return withheld;
    }

    public boolean isWithheld(long unit) {
        return contains(withheld, unit);
    }

    /**
     * Returns the units that this plan can allocate and an earlier one of the same pool could not, ascending.
     *
     * @param earlier null for a new pool
     */
    public List<UnitRange> gainedSince(@Nullable AddressPlan earlier) {
        List<UnitRange> others = new ArrayList<>(withheld);
        if (earlier != null) {
            others.addAll(earlier.complement(earlier.withheld));
        }
        return complement(merged(others));
    }

    /** Returns the units that the pool never chooses, ascending: the withheld ones, those on request, and those of another allocator. */
    public List<UnitRange> offLimits() {
        return offLimits;
    }

    private List<UnitRange> computeOffLimits(List<UnitRange> withheldUnits) {
        PoolOptions options = spec.options();
        if (options.sharedRange() == null && options.onRequest().isEmpty()) {
            return withheldUnits;
        }
        List<UnitRange> ranges = new ArrayList<>(withheldUnits);
        Stream.concat(Stream.ofNullable(options.sharedRange()), options.onRequest().stream())
                .filter(range -> range.overlaps(cidr))
                .forEach(range -> ranges.addAll(units(range.within(cidr))));
        return List.copyOf(merged(ranges));
    }

    /** True if the unit is one of {@link #offLimits}. */
    public boolean isOffLimits(long unit) {
        return contains(offLimits, unit);
    }

    private static UnitRange bounds(List<UnitRange> ascending) {
        return new UnitRange(
                ascending.get(0).first(), ascending.get(ascending.size() - 1).last());
    }

    private static boolean contains(List<UnitRange> ascending, long unit) {
        int low = 0;
        int high = ascending.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            UnitRange range = ascending.get(middle);
            if (unit > range.last()) {
                low = middle + 1;
            } else if (unit < range.first()) {
                high = middle - 1;
            } else {
                return true;
            }
        }
        return false;
    }

    /* Conversion between units and prefixes */

    /** Returns the prefix of one unit without computing the withheld units, which is cheaper for a single row. */
    public static Prefix prefix(PoolSpec spec, long unit) {
        return new AddressPlan(spec).prefix(unit);
    }

    /** Like {@link #unitContaining(Prefix)}, but does not compute the withheld units. */
    public static OptionalLong unitContaining(PoolSpec spec, Prefix prefix) {
        return new AddressPlan(spec).unitContaining(prefix);
    }

    /** Returns whether any request can get the address from the pool. */
    public static boolean mayAllocate(PoolSpec spec, Prefix address) {
        return unitContaining(spec, address).stream().anyMatch(unit -> !of(spec).isWithheld(unit));
    }

    /** Returns the prefix of a unit from 0 to {@code unitCount() - 1}. */
    public Prefix prefix(long unit) {
        if (unit < 0 || unit >= unitCount) {
            throw new IllegalArgumentException("Unit " + unit + " is outside " + widest + ".");
        }
        int shift = cidr.family().bits() - unitLength;
        long lo = shift < 64 ? unit << shift : 0;
        long hi = shift == 0 ? 0 : shift < 64 ? unit >>> (64 - shift) : unit << (shift - 64);
        return new Prefix(cidr.family(), origin.hi() ^ hi, origin.lo() ^ lo, unitLength);
    }

    /** Returns the unit that equals the prefix, or empty if the prefix is outside the pool or has another length. */
    public OptionalLong unit(Prefix prefix) {
        return prefix.length() == unitLength ? unitContaining(prefix) : OptionalLong.empty();
    }

    /**
     * Returns the unit that contains the address or prefix, or empty if it is outside the pool or spans several units.
     */
    public OptionalLong unitContaining(Prefix prefix) {
        return prefix.length() >= unitLength && spec.contains(prefix)
                ? OptionalLong.of(unitNumber(prefix))
                : OptionalLong.empty();
    }

    /** Like {@link #unitContaining(Prefix)}, but also covers addresses that the pool has given up by shrinking. */
    public OptionalLong unitOnceContaining(Prefix prefix) {
        return prefix.length() >= unitLength && spec.everOwned().contains(AddressRange.of(prefix))
                ? OptionalLong.of(unitNumber(prefix))
                : OptionalLong.empty();
    }

    /**
     * Returns all units that share at least one address with the range, which must lie inside the pool. The result is a
     * single range unless the pool has grown; then it has at most two ranges per bit of the unit number.
     */
    public List<UnitRange> units(AddressRange range) {
        if (!range.isInside(cidr)) {
            throw new IllegalArgumentException(range + " is not inside " + cidr + ".");
        }
        long numberingMask =
                unitNumber(widest.firstAddress()); // XOR of a unit's number and its position in address order
        long position = unitNumber(range.first()) ^ numberingMask;
        long last = unitNumber(range.last()) ^ numberingMask;
        if (numberingMask == 0) {
            return List.of(new UnitRange(position, last));
        }
        List<UnitRange> ranges = new ArrayList<>();
        while (position <= last) {
            // The XOR maps a block that is aligned to its size onto one block, so take the largest that starts here.
            long aligned = position == 0 ? unitCount : Long.lowestOneBit(position);
            long size = Math.min(aligned, Long.highestOneBit(last - position + 1));
            long first = (position ^ numberingMask) & -size;
            ranges.add(new UnitRange(first, first + size - 1));
            position += size;
        }
        return ranges;
    }

    /** Returns up to {@code max} of the range's {@link #units} that are not withheld. */
    public long[] allocatableUnits(AddressRange range, int max) {
        List<UnitRange> allocatableRanges = complement(withheld);
        LongStream.Builder found = LongStream.builder();
        int count = 0;
        for (UnitRange covered : units(range)) {
            for (UnitRange open : allocatableRanges) {
                long last = Math.min(covered.last(), open.last());
                for (long unit = Math.max(covered.first(), open.first()); unit <= last && count < max; unit++) {
                    found.add(unit);
                    count++;
                }
            }
        }
        return found.build().toArray();
    }

    private long unitNumber(Prefix inside) {
        int shift = cidr.family().bits() - unitLength;
        long hi = inside.hi() ^ origin.hi();
        long lo = inside.lo() ^ origin.lo();
        if (shift >= 64) {
            return shift == 128 ? 0 : hi >>> (shift - 64);
        }
        return shift == 0 ? lo : lo >>> shift | hi << (64 - shift);
    }

    /* Withheld units */

    private List<UnitRange> complement(List<UnitRange> ascending) {
        List<UnitRange> gaps = new ArrayList<>();
        long next = 0;
        for (UnitRange range : ascending) {
            if (range.first() > next) {
                gaps.add(new UnitRange(next, range.first() - 1));
            }
            next = range.last() + 1;
        }
        if (next < unitCount) {
            gaps.add(new UnitRange(next, unitCount - 1));
        }
        return gaps;
    }

    private List<UnitRange> computeWithheld(List<UnitRange> stayingUnits) {
        List<UnitRange> ranges = complement(stayingUnits);
        Prefix retained = spec.staying();
        if (spec.isSubnet() && retained.hasNetworkAddress()) {
            ranges.add(single(unitNumber(retained.firstAddress())));
            ranges.add(single(unitNumber(retained.lastAddress())));
        }
        if (spec.isSubnet()
                && retained.hasRouterAddress()
                && unitLength == retained.family().bits()) {
            ranges.add(single(unitNumber(retained.firstAddress())));
        }
        Prefix gateway = spec.assumedGateway();
        if (gateway != null && (spec.isSubnet() || spec.contains(gateway))) {
            ranges.addAll(units(new AddressRange(gateway, gateway)));
        }
        spec.exclusions().forEach(exclusion -> ranges.addAll(units(exclusion)));
        return ranges;
    }

    private static UnitRange single(long unit) {
        return new UnitRange(unit, unit);
    }

    /** Sorts the ranges, and returns them without any that overlap or touch. */
    public static List<UnitRange> merged(List<UnitRange> ranges) {
        ranges.sort(Comparator.comparingLong(UnitRange::first));
        List<UnitRange> merged = new ArrayList<>();
        for (UnitRange next : ranges) {
            UnitRange previous = merged.isEmpty() ? null : merged.get(merged.size() - 1);
            if (previous == null || next.first() > previous.last() + 1) {
                merged.add(next);
            } else if (next.last() > previous.last()) {
                merged.set(merged.size() - 1, new UnitRange(previous.first(), next.last()));
            }
        }
        return merged;
    }
}
