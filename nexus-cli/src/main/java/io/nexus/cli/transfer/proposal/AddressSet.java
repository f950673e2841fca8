package io.nexus.cli.transfer.proposal;

import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.Prefix;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A set of addresses, stored as ranges that neither overlap nor touch. */
public final class AddressSet {
    private final NavigableMap<Prefix, AddressRange> byFirst = new TreeMap<>();

    public void add(AddressRange range) {
        Map.Entry<Prefix, AddressRange> before = byFirst.floorEntry(range.first());
        AddressRange merged = before != null && joins(before.getValue(), range)
                ? before.getValue().span(range)
                : range;
        for (var after = byFirst.ceilingEntry(merged.first());
                after != null && joins(merged, after.getValue());
                after = byFirst.ceilingEntry(merged.first())) {
            merged = merged.span(after.getValue());
            byFirst.remove(after.getKey());
        }
        byFirst.put(merged.first(), merged);
    }

    /** Returns the ranges in ascending order. */
    public Collection<AddressRange> ranges() {
        return byFirst.values();
    }

    boolean overlaps(AddressRange range) {
        Map.Entry<Prefix, AddressRange> before = byFirst.floorEntry(range.last());
        return before != null && before.getValue().overlaps(range);
    }

    /** Returns the parts of a range that are not in this set, in ascending order. */
    List<AddressRange> gapsIn(AddressRange range) {
        List<AddressRange> gaps = new ArrayList<>();
        Prefix start = range.first();
        Prefix from = Objects.requireNonNullElse(byFirst.floorKey(start), start);
        for (AddressRange member :
                byFirst.subMap(from, true, range.last(), true).values()) {
            if (member.overlaps(range)) {
                if (start.compareTo(member.first()) < 0) {
                    gaps.add(new AddressRange(start, previous(member.first())));
                }
                if (member.last().compareTo(range.last()) >= 0) {
                    return gaps;
                }
                start = next(member.last());
            }
        }
        gaps.add(new AddressRange(start, range.last()));
        return gaps;
    }

    /** Returns the smallest range that has all members inside another, or null if there are none. */
    @Nullable
    AddressRange spanIn(AddressRange range) {
        Prefix from = Objects.requireNonNullElse(byFirst.floorKey(range.first()), range.first());
        return byFirst.subMap(from, true, range.last(), true).values().stream()
                .filter(range::overlaps)
                .map(range::intersection)
                .reduce(AddressRange::span)
                .orElse(null);
    }

    AddressSet without(AddressSet other) {
        AddressSet rest = new AddressSet();
        ranges().forEach(range -> other.gapsIn(range).forEach(rest::add));
        return rest;
    }

    /** Returns whether a later range begins at most 2^bits prefixes of a length after the end of another. */
    static boolean areNear(AddressRange lower, AddressRange upper, int length, int bits) {
        Prefix from = lower.last();
        Prefix to = upper.first();
        long high = to.hi() - from.hi() - (Long.compareUnsigned(to.lo(), from.lo()) < 0 ? 1 : 0);
        int distanceBits = high != 0
                ? 2 * Long.SIZE - Long.numberOfLeadingZeros(high)
                : Long.SIZE - Long.numberOfLeadingZeros(to.lo() - from.lo());
        return from.family() == to.family() && distanceBits <= bits + to.length() - length;
    }

    /** Returns the prefixes of a length that lie wholly in this set. */
    AddressSet wholePrefixes(int length) {
        AddressSet whole = new AddressSet();
        ranges().stream()
                .flatMap(range -> Stream.ofNullable(wholePrefixes(range, length)))
                .forEach(whole::add);
        return whole;
    }

    /** Returns the part of a range that consists of whole prefixes of a length, or null if there is none. */
    static @Nullable AddressRange wholePrefixes(AddressRange range, int length) {
        AddressRange head = AddressRange.of(widened(range.first(), length));
        AddressRange tail = AddressRange.of(widened(range.last(), length));
        if (head.equals(tail)) {
            return range.contains(head) ? head : null;
        }
        Prefix first = range.contains(head) ? range.first() : next(head.last());
        Prefix last = range.contains(tail) ? range.last() : previous(tail.first());
        return first.compareTo(last) <= 0 ? new AddressRange(first, last) : null;
    }

    /** Returns the prefix of a length that contains an address. */
    static Prefix widened(Prefix address, int length) {
        return Prefix.masked(address.family(), address.hi(), address.lo(), Math.max(0, length));
    }

    /** Returns whether a range overlaps or touches a later one. */
    static boolean joins(AddressRange lower, AddressRange upper) {
        return lower.overlaps(upper)
                || (lower.last().family() == upper.first().family()
                        && next(lower.last()).equals(upper.first()));
    }

    private static Prefix next(Prefix address) {
        return new Prefix(
                address.family(), address.hi() + (address.lo() == -1 ? 1 : 0), address.lo() + 1, address.length());
    }

    private static Prefix previous(Prefix address) {
        return new Prefix(
                address.family(), address.hi() - (address.lo() == 0 ? 1 : 0), address.lo() - 1, address.length());
    }
}
