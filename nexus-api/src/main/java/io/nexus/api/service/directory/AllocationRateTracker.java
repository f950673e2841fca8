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
 * Measures the rate of new allocations in the whole cluster from the change sets that this node applies.
 *
 * <p>The number of new allocations is the growth of a pool's allocated count plus the number of allocations that ended.
 * Ends are counted from history rows, so a pool without history yields only its net growth. Thread-safe; uses 48 bytes
 * per pool.
 */
public final class AllocationRateTracker {
    private static final double NANOS = 1e9;
    /** The time constant of the exponential decay, so that a rate covers about the last minute. */
    private static final double MEMORY = 60;
    /** Pools with less than one allocation in five minutes are not reported. */
    private static final double PER_SECOND_MIN = 1 / 300.0;

    private final LongSupplier nanoClock;
    private final Map<Integer, Pace> paces = new ConcurrentHashMap<>();
    private final Timeline all;

    /**
     * Creates a tracker.
     *
     * @param nanoClock normally {@link System#nanoTime}
     */
    public AllocationRateTracker(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.all = new Timeline(nanoClock);
    }

    /** The allocation rate of one pool instance. */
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

        /** Records the pool's allocated count and returns its growth. */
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

    /** Starts to track a new pool from a count of zero. Does nothing if the pool is already tracked. */
    void opened(int instance) {
        paces.computeIfAbsent(instance, i -> new Pace(nanoClock.getAsLong(), 0));
    }

    /** Records the pool's allocated count. The first count of an untracked pool only sets the baseline. */
    void allocated(int instance, long now) {
        long nanos = nanoClock.getAsLong();
        Pace pace = paces.computeIfAbsent(instance, i -> new Pace(nanos, now));
        long more = pace.have(nanos, now);
        if (more != 0) {
            all.add(more);
        }
    }

    /** Sets the baseline without counting the change as new allocations. */
    void level(int instance, long now) {
        long nanos = nanoClock.getAsLong();
        paces.computeIfAbsent(instance, i -> new Pace(nanos, now)).level(now);
    }

    /** Counts the allocations that the change set ends. Moves and restored history rows do not count. */
    void countEnds(Step step) {
        Set<Integer> restored = restored(step);
        for (RowChange change : step.changes()) {
            int instance = RowKeys.kind(change.key()) == RowKeys.HISTORY ? RowKeys.instance(change.key()) : -1;
            if (instance >= 0 && isEnd(change) && !restored.contains(instance)) {
                ended(instance);
            }
        }
    }

    /**
     * Returns the pools that receive backup rows in this change set, which also updates their restore progress. Such a
     * pool may already be in use.
     */
    private static Set<Integer> restored(Step step) {
        return step.changes().stream()
                .filter(change -> RowKeys.kind(change.key()) == RowKeys.RESTORATION)
                .map(change -> RowKeys.instance(change.key()))
                .collect(Collectors.toSet());
    }

    /**
     * Returns whether a history row records an end. After a bulk release of a BNG, the row can be written much later.
     */
    private static boolean isEnd(RowChange change) {
        byte[] value = change.value();
        return value != null && !HistoryRow.isOfMove(value);
    }

    /** Counts one ended allocation, unless the pool is not tracked yet. */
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

    /** Returns the allocations per second of all pools together, for each slot of the {@link Timeline}. */
    public double[] perSecond() {
        return all.perSecond();
    }

    /** Returns the pools with the highest rates, in descending order. */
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
