package io.nexus.cli.transfer.validation;

import io.nexus.cli.transfer.source.NetworkFact.Kind;
import io.nexus.cli.transfer.source.PrefixUse;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.Prefix;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Joins the members of pools into ranges. A member is an address or prefix that has a row in a pool's table. Members may
 * come in any order, and 64 neighbours share one bitmap word.
 */
final class PoolMembers {
    private static final int WORD_INDEX_BITS = 6;

    private record Pool(String space, String name, Family family, int unitLength, PrefixUse use) {}

    /** For each pool, the bitmap words by the prefix that their members share. */
    private final Map<Pool, Map<Prefix, Long>> bitmaps = new LinkedHashMap<>();

    private final Set<Pool> complete = new LinkedHashSet<>();

    /**
     * Adds a member, unless it is an IPv4 subnet or an IPv6 prefix of unknown length, which no range can describe.
     *
     * @param isListComplete whether the file lists every member of this pool
     */
    void add(String space, String name, StatedAddress address, PrefixUse use, boolean isListComplete) {
        Prefix first = address.first();
        int length = address.length() == 0 ? first.length() : address.length();
        boolean fitsRange =
                first.family() == Family.IPV4 ? length == first.length() : address.length() > 0 || first.lo() != 0;
        if (!fitsRange || length < WORD_INDEX_BITS) {
            return;
        }
        Pool pool = new Pool(space, name, first.family(), length, use);
        int shift = first.length() - length;
        long number = shifted(first.hi(), Long.SIZE - shift) | shifted(first.lo(), -shift);
        Prefix shared = Prefix.masked(first.family(), first.hi(), first.lo(), length - WORD_INDEX_BITS);
        bitmaps.computeIfAbsent(pool, unused -> new HashMap<>())
                .merge(shared, 1L << (number & (Long.SIZE - 1)), (a, b) -> a | b);
        if (isListComplete) {
            complete.add(pool);
        }
    }

    /** Returns the file's names of the pools whose list is complete. */
    List<String> names() {
        return complete.stream().map(Pool::name).toList();
    }

    /** Returns the longest possible ranges of each pool whose list is complete, in ascending order. */
    List<StatedNetwork> ranges() {
        List<StatedNetwork> ranges = new ArrayList<>();
        bitmaps.forEach((pool, words) -> {
            if (complete.contains(pool)) {
                String id = ForeignNames.toId(pool.name);
                for (AddressRange run : runs(words, pool.unitLength)) {
                    ranges.add(new StatedNetwork(Kind.RANGE, pool.space, id, run, pool.unitLength, pool.use));
                }
            }
        });
        return ranges;
    }

    private static List<AddressRange> runs(Map<Prefix, Long> words, int unitLength) {
        List<AddressRange> runs = new ArrayList<>();
        new TreeMap<>(words).forEach((shared, word) -> {
            int shift = shared.family().bits() - unitLength;
            for (long rest = word; rest != 0; rest &= rest - 1) {
                long index = Long.numberOfTrailingZeros(rest);
                AddressRange member = AddressRange.of(new Prefix(
                        shared.family(),
                        shared.hi() | shifted(index, shift - Long.SIZE),
                        shared.lo() | shifted(index, shift),
                        unitLength));
                int last = runs.size() - 1;
                if (last >= 0 && isNext(runs.get(last).last(), member.first())) {
                    runs.set(last, runs.get(last).span(member));
                } else {
                    runs.add(member);
                }
            }
        });
        return runs;
    }

    private static boolean isNext(Prefix address, Prefix next) {
        return next.lo() == address.lo() + 1 && next.hi() == address.hi() + (next.lo() == 0 ? 1 : 0);
    }

    /** Shifts left, or right for a negative distance. Unlike Java's operators, a distance of 64 or more gives 0. */
    private static long shifted(long value, int distance) {
        if (Math.abs(distance) >= Long.SIZE) {
            return 0;
        }
        return distance >= 0 ? value << distance : value >>> -distance;
    }
}
