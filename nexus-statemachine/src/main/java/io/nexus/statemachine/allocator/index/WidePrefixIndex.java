package io.nexus.statemachine.allocator.index;

import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AccountingSession.State;
import io.nexus.statemachine.model.UnitRange;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.UnitRow;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The units of one pool that lie in a <em>wide prefix</em>: a prefix that a session reports and that spans several units, such
 * as a /40 in a pool of /56 prefixes. Such a prefix may have too many units to lease each. The session leases the first ones,
 * and its entries in those leases keep the whole prefix from other lines. Derived from the rows; single-threaded.
 */
public final class WidePrefixIndex {
    /** By the bits that a prefix spans, widest first, and then by its units shifted right: the number of its leases. */
    private final Map<Integer, Map<Long, Integer>> leases = new TreeMap<>(Comparator.reverseOrder());

    private final Consumer<UnitRange> onEnd;

    /** @param onEnd receives the units of a prefix that has lost its last lease */
    public WidePrefixIndex(Consumer<UnitRange> onEnd) {
        this.onEnd = onEnd;
    }

    public void changed(long unit, @Nullable UnitRow before, @Nullable UnitRow after) {
        int was = spannedBits(before);
        int is = spannedBits(after);
        if (was != is) {
            count(unit, was, -1);
            count(unit, is, 1);
        }
    }

    public boolean covers(long unit) {
        return lastCovered(unit) != UnitBitmap.NONE;
    }

    /** Returns the first free unit at or after {@code from} that no prefix covers, wrapping around, or {@link UnitBitmap#NONE}. */
    public long nextFree(UnitBitmap units, long from) {
        long passed = 0;
        for (long start = from; passed < units.units(); start = (from + passed) % units.units()) {
            long free = units.nextFree(start);
            long last = free == UnitBitmap.NONE ? UnitBitmap.NONE : lastCovered(free);
            if (last == UnitBitmap.NONE) {
                return free;
            }
            passed += Math.floorMod(free - start, units.units()) + last - free + 1;
        }
        return UnitBitmap.NONE;
    }

    /** Like {@link #nextFree}, for the last such unit below {@code end}. */
    public long previousFree(UnitBitmap units, long end) {
        long free = units.lastFree(end);
        while (free != UnitBitmap.NONE && covers(free)) {
            free = units.lastFree(free & -(1L << coveringBits(free)));
        }
        return free != UnitBitmap.NONE || end == units.units() ? free : previousFree(units, units.units());
    }

    /** Like {@link UnitBitmap#firstFree}, for the units that no prefix covers. */
    public long firstFree(UnitBitmap units, long from, long end) {
        long free = units.firstFree(from, end);
        while (free != UnitBitmap.NONE && covers(free)) {
            free = units.firstFree(lastCovered(free) + 1, end);
        }
        return free;
    }

    /** Returns the last unit of the widest prefix that covers the unit, or {@link UnitBitmap#NONE}. */
    long lastCovered(long unit) {
        int bits = coveringBits(unit);
        return bits == 0 ? UnitBitmap.NONE : unit | ((1L << bits) - 1);
    }

    private int coveringBits(long unit) {
        for (Map.Entry<Integer, Map<Long, Integer>> ofWidth : leases.entrySet()) {
            if (ofWidth.getValue().containsKey(unit >>> ofWidth.getKey())) {
                return ofWidth.getKey();
            }
        }
        return 0;
    }

    private void count(long unit, int bits, int change) {
        if (bits != 0) {
            Map<Long, Integer> ofWidth = leases.computeIfAbsent(bits, key -> new HashMap<>());
            if (ofWidth.merge(unit >>> bits, change, (a, b) -> a + b == 0 ? null : a + b) == null) {
                leases.values().removeIf(Map::isEmpty);
                long mask = (1L << bits) - 1;
                onEnd.accept(new UnitRange(unit & ~mask, unit | mask));
            }
        }
    }

    private static int spannedBits(@Nullable UnitRow row) {
        int bits = 0;
        if (row instanceof AllocationRow lease) {
            for (AccountingSession session : lease.usage().sessions()) {
                bits = Math.max(
                        bits,
                        session.state() == State.STOPPED ? 0 : session.timing().spannedBits());
            }
        }
        return bits;
    }
}
