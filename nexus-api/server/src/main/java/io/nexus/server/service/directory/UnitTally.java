package io.nexus.server.service.directory;

import io.nexus.server.service.directory.UnitCounts.Wait;
import io.nexus.server.service.directory.UnitStatus.Cause;
import io.nexus.server.service.directory.UnitStatus.State;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Sums up {@link UnitStatus} values. Most waits end without a change of any row, so the tally keeps the number of waits that end in each
 * second. A reading visits only the seconds since the previous reading, however many units wait. Not thread-safe.
 */
final class UnitTally {
    private static final Cause[] CAUSES = Cause.values();

    /** The units that are not withheld, by the ordinal of their cause. */
    private final long[] others = new long[CAUSES.length];

    /** The keys have no end time. */
    private final Map<UnitStatus, Ends> waits = new HashMap<>();

    private long readAtSeconds;

    private static final class Ends {
        /** A wait without a known end has the key {@link Long#MAX_VALUE}. */
        final NavigableMap<Long, Long> unitsBySecond = new TreeMap<>();

        long units;

        /** The units whose wait ends after {@link UnitTally#readAtSeconds}. */
        long waiting;
    }

    /** @param units negative to take back units that were added with the same status */
    void add(UnitStatus status, long units) {
        if (status.state() != State.WITHHELD) {
            others[status.cause().ordinal()] += units;
            return;
        }
        UnitStatus key = status.until(0);
        long end = status.untilSeconds() == 0 ? Long.MAX_VALUE : status.untilSeconds();
        Ends ends = waits.computeIfAbsent(key, first -> new Ends());
        ends.unitsBySecond.merge(end, units, (had, more) -> had + more == 0 ? null : had + more);
        ends.units += units;
        ends.waiting += end > readAtSeconds ? units : 0;
        if (ends.unitsBySecond.isEmpty()) {
            waits.remove(key);
        }
    }

    long withheld(long nowMillis) {
        moveTo(nowMillis / 1_000);
        long withheld = 0;
        for (Ends ends : waits.values()) {
            withheld += ends.waiting;
        }
        return withheld;
    }

    UnitCounts counts(long nowMillis) {
        moveTo(nowMillis / 1_000);
        Map<Cause, Long> byCause = new EnumMap<>(Cause.class);
        for (Cause cause : CAUSES) {
            byCause.put(cause, others[cause.ordinal()]);
        }
        List<Wait> running = new ArrayList<>();
        waits.forEach((key, ends) -> {
            byCause.merge(key.cause(), ends.waiting, Long::sum);
            byCause.merge(Cause.NONE, ends.units - ends.waiting, Long::sum);
            Long first = ends.unitsBySecond.higherKey(readAtSeconds);
            if (first != null) {
                running.add(new Wait(key.until(known(ends.unitsBySecond.lastKey())), known(first), ends.waiting));
            }
        });
        return new UnitCounts(byCause, running);
    }

    private static long known(long end) {
        return end == Long.MAX_VALUE ? 0 : end;
    }

    /** The clock may also have been set back. */
    private void moveTo(long seconds) {
        if (seconds == readAtSeconds) {
            return;
        }
        long from = Math.min(seconds, readAtSeconds);
        long to = Math.max(seconds, readAtSeconds);
        for (Ends ends : waits.values()) {
            for (long units : ends.unitsBySecond.subMap(from, false, to, true).values()) {
                ends.waiting += seconds > readAtSeconds ? -units : units;
            }
        }
        readAtSeconds = seconds;
    }
}
