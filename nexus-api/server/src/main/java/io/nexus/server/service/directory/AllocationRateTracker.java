package io.nexus.server.service.directory;

import io.nexus.cluster.metrics.Timeline;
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
    private static final double NANOS_PER_SECOND = 1e9;
    /** The time constant of the exponential decay, so that a rate covers about the last minute. */
    private static final double DECAY_SECONDS = 60;
    /** Pools with less than one allocation in five minutes are not reported. */
    private static final double REPORTED_PER_SECOND_MIN = 1 / 300.0;

    private final LongSupplier nanoClock;
    private final Map<Integer, DecayingCounter> counters = new ConcurrentHashMap<>();
    private final Timeline total;

    /**
     * Creates a tracker.
     *
     * @param nanoClock normally {@link System#nanoTime}
     */
    public AllocationRateTracker(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.total = new Timeline(nanoClock);
    }

    /** The allocation rate of one pool instance. */
    public record PoolRate(int instance, double perSecond) {}

    private static final class DecayingCounter {
        private long lastNanos;
        private long allocated;
        private double weightedCount;

        DecayingCounter(long nowNanos, long allocated) {
            this.lastNanos = nowNanos;
            this.allocated = allocated;
        }

        synchronized void add(long nowNanos, long count) {
            weightedCount = decayed(nowNanos) + count;
            lastNanos = nowNanos;
        }

        /** Records the pool's allocated count and returns its growth. */
        synchronized long update(long nowNanos, long newCount) {
            long growth = newCount - allocated;
            allocated = newCount;
            add(nowNanos, growth);
            return growth;
        }

        synchronized void setBaseline(long newCount) {
            allocated = newCount;
        }

        synchronized double perSecond(long nowNanos) {
            return decayed(nowNanos) / DECAY_SECONDS;
        }

        private double decayed(long nowNanos) {
            return weightedCount * Math.exp(-Math.max(0, nowNanos - lastNanos) / NANOS_PER_SECOND / DECAY_SECONDS);
        }
    }

    /** Starts to track a new pool from a count of zero. Does nothing if the pool is already tracked. */
    void onPoolOpened(int instance) {
        counters.computeIfAbsent(instance, i -> new DecayingCounter(nanoClock.getAsLong(), 0));
    }

    /** Records the pool's allocated count. The first count of an untracked pool only sets the baseline. */
    void onAllocatedCount(int instance, long newCount) {
        long nanos = nanoClock.getAsLong();
        DecayingCounter counter = counters.computeIfAbsent(instance, i -> new DecayingCounter(nanos, newCount));
        long growth = counter.update(nanos, newCount);
        if (growth != 0) {
            total.add(growth);
        }
    }

    /** Sets the baseline without counting the change as new allocations. */
    void setBaseline(int instance, long newCount) {
        long nanos = nanoClock.getAsLong();
        counters.computeIfAbsent(instance, i -> new DecayingCounter(nanos, newCount))
                .setBaseline(newCount);
    }

    /** Counts the allocations that the change set ends. Moves and restored history rows do not count. */
    void countEnds(Step changeSet) {
        Set<Integer> restored = restoredPools(changeSet);
        for (RowChange change : changeSet.changes()) {
            int instance = RowKeys.kind(change.key()) == RowKeys.HISTORY ? RowKeys.instance(change.key()) : -1;
            if (instance >= 0 && isEnd(change) && !restored.contains(instance)) {
                onAllocationEnded(instance);
            }
        }
    }

    /**
     * Returns the pools that receive backup rows in this change set, which also updates their restore progress. Such a
     * pool may already be in use.
     */
    private static Set<Integer> restoredPools(Step changeSet) {
        return changeSet.changes().stream()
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
    void onAllocationEnded(int instance) {
        DecayingCounter counter = counters.get(instance);
        if (counter != null) {
            counter.add(nanoClock.getAsLong(), 1);
            total.add(1);
        }
    }

    void forget(int instance) {
        counters.remove(instance);
    }

    /** Returns the allocations per second of all pools together, for each slot of the {@link Timeline}. */
    public double[] perSecond() {
        return total.perSecond();
    }

    /** Returns the pools with the highest rates, in descending order. */
    public List<PoolRate> busiest(int max) {
        long now = nanoClock.getAsLong();
        return counters.entrySet().stream()
                .map(entry -> new PoolRate(entry.getKey(), entry.getValue().perSecond(now)))
                .filter(rate -> rate.perSecond() >= REPORTED_PER_SECOND_MIN)
                .sorted(Comparator.comparingDouble(PoolRate::perSecond)
                        .reversed()
                        .thenComparingInt(PoolRate::instance))
                .limit(max)
                .toList();
    }
}
