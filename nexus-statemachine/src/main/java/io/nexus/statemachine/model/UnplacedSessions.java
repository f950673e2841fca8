package io.nexus.statemachine.model;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The sessions of a table that no pool has taken, for example because a restore has undone the growth of their pool. Their
 * addresses are in use, so a pool that later gains one of them has to wait for that BNG's table. Needs feature level 5.
 *
 * <p>A BNG's row keeps the prefixes of its last two tables, so that one wrong table erases none.
 *
 * @param count the number of sessions
 * @param served how many of them have an address that Nexus has given out or has had in a pool. The others may simply come
 *     from a local pool of the BNG.
 * @param ranges these contain the addresses. Up to {@link #RANGES_MAX} are listed exactly, and more are merged into wider prefixes.
 */
public record UnplacedSessions(long count, long served, List<Range> ranges) {
    public static final int RANGES_MAX = 32;
    public static final UnplacedSessions NONE = new UnplacedSessions(0, 0, List.of());

    /** A prefix of an address space. */
    public record Range(String space, Prefix prefix) {
        private static final Comparator<Range> ORDER =
                Comparator.comparing(Range::space).thenComparing(Range::prefix);

        /** Returns the length of the longest prefix that contains both; -1 if they are of different spaces or families. */
        private int commonLength(Range other) {
            return space.equals(other.space) && prefix.family() == other.prefix.family()
                    ? prefix.commonPrefix(other.prefix).length()
                    : -1;
        }
    }

    public UnplacedSessions {
        ranges = merged(ranges);
    }

    public UnplacedSessions plus(UnplacedSessions more) {
        return new UnplacedSessions(
                count + more.count,
                served + more.served,
                Stream.concat(ranges.stream(), more.ranges.stream()).toList());
    }

    /** Returns the prefixes that share an address with the pool. */
    public List<Prefix> overlapping(PoolSpec pool) {
        return ranges.stream()
                .filter(range ->
                        range.space.equals(pool.space()) && pool.addresses().overlaps(range.prefix))
                .map(Range::prefix)
                .toList();
    }

    /** Merges the closest neighbours until few enough ranges remain. Only more than {@link #RANGES_MAX} spaces can lose a range. */
    private static List<Range> merged(List<Range> ranges) {
        List<Range> sorted = ranges.stream().distinct().sorted(Range.ORDER).toList();
        if (sorted.size() <= RANGES_MAX) {
            return sorted;
        }
        int[] common = IntStream.range(1, sorted.size())
                .map(i -> sorted.get(i - 1).commonLength(sorted.get(i)))
                .toArray();
        int threshold = Math.max(0, IntStream.of(common).sorted().toArray()[RANGES_MAX - 1]);
        List<Range> result = new ArrayList<>(sorted.subList(0, 1));
        for (int i = 1; i < sorted.size(); i++) {
            Range next = sorted.get(i);
            if (common[i - 1] >= threshold) {
                next = new Range(
                        next.space, result.remove(result.size() - 1).prefix.commonPrefix(next.prefix));
            }
            result.add(next);
        }
        return result.stream().distinct().sorted(Range.ORDER).limit(RANGES_MAX).toList();
    }
}
