package io.nexus.api.service.directory;

import io.nexus.api.metrics.Timeline;
import io.nexus.crdt.RowChange;
import io.nexus.crdt.Step;
import io.nexus.statemachine.rows.HistoryRow;
import io.nexus.statemachine.rows.RowKeys;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * How many allocations begin in the whole cluster, as this node hears of it from the streams: what the pools have more
 * than before, and as many as ended. A pool without history does not tell its ends, so there it is the net number.
 * Thread-safe; 48 bytes a pool.
 */
public final class AllocationRateTracker {
    private static final double NANOS = 1e9;
    /** Seconds by which what was is weighted: a rate of about the last minute. */
    private static final double MEMORY = 60;
    /** Less than one in five minutes is not told. */
    private static final double PER_SECOND_MIN = 1 / 300.0;

    private final LongSupplier nanoClock;
    private final Map<Integer, Pace> paces = new ConcurrentHashMap<>();
    private final Timeline all;

    /** @param nanoClock {@link System#nanoTime} */
    public AllocationRateTracker(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.all = new Timeline(nanoClock);
    }

    /** A pool instance in which allocations begin. */
    public record Busy(int instance, double perSecond) {}

    private static final class Pace {
        private long lastNanos;
        private long allocated;
        private double begun;

        Pace(long nowNanos, long allocated) {
            this.lastNanos = nowNanos;
            this.allocated = allocated;
        }

        synchronized void add(long nowNanos, long count) {
            begun = decayed(nowNanos) + count;
            lastNanos = nowNanos;
        }

        /** Returns how many more there are than before. */
        synchronized long have(long nowNanos, long now) {
            long more = now - allocated;
            allocated = now;
            add(nowNanos, more);
            return more;
        }

        synchronized void level(long now) {
            allocated = now;
        }

        synchronized double perSecond(long nowNanos) {
            return decayed(nowNanos) / MEMORY;
        }

        private double decayed(long nowNanos) {
            return begun * Math.exp(-Math.max(0, nowNanos - lastNanos) / NANOS / MEMORY);
        }
    }

    /** The pool is new: whatever it has from now on begins. Nothing happens if it is known. */
    void opened(int instance) {
        paces.computeIfAbsent(instance, i -> new Pace(nanoClock.getAsLong(), 0));
    }

    /** So many are allocated in the pool now; the first time it is only what to count from. */
    void allocated(int instance, long now) {
        long nanos = nanoClock.getAsLong();
        Pace pace = paces.computeIfAbsent(instance, i -> new Pace(nanos, now));
        long more = pace.have(nanos, now);
        if (more != 0) {
            all.add(more);
        }
    }

    /** So many are allocated by now, and none of them has begun since: it is what to count from. */
    void level(int instance, long now) {
        long nanos = nanoClock.getAsLong();
        paces.computeIfAbsent(instance, i -> new Pace(nanos, now)).level(now);
    }

    /** Counts the allocations that ended by a step: not moves, and not what came with it out of a backup. */
    void countEnds(Step step) {
        Set<Integer> restored = restored(step);
        for (RowChange change : step.changes()) {
            int instance = RowKeys.kind(change.key()) == RowKeys.HISTORY ? RowKeys.instance(change.key()) : -1;
            if (instance >= 0 && isEnd(change) && !restored.contains(instance)) {
                ended(instance);
            }
        }
    }

    /** Pools that get rows of a backup by this step, which says how far they have come. They may be in use by then. */
    private static Set<Integer> restored(Step step) {
        return step.changes().stream()
                .filter(change -> RowKeys.kind(change.key()) == RowKeys.RESTORATION)
                .map(change -> RowKeys.instance(change.key()))
                .collect(Collectors.toSet());
    }

    /** It may have been decided long before, with many others of its gateway. */
    private static boolean isEnd(RowChange change) {
        byte[] value = change.value();
        return value != null && !HistoryRow.isOfMove(value);
    }

    /** One allocation ended; of a pool that is not known yet nothing is counted. */
    void ended(int instance) {
        Pace pace = paces.get(instance);
        if (pace != null) {
            pace.add(nanoClock.getAsLong(), 1);
            all.add(1);
        }
    }

    void forget(int instance) {
        paces.remove(instance);
    }

    /** A second, of all pools together, in each slot of the {@link Timeline}. */
    public double[] perSecond() {
        return all.perSecond();
    }

    /** The busiest first. */
    public List<Busy> busiest(int max) {
        long now = nanoClock.getAsLong();
        return paces.entrySet().stream()
                .map(entry -> new Busy(entry.getKey(), entry.getValue().perSecond(now)))
                .filter(busy -> busy.perSecond() >= PER_SECOND_MIN)
                .sorted(Comparator.comparingDouble(Busy::perSecond).reversed().thenComparingInt(Busy::instance))
                .limit(max)
                .toList();
    }
}
