package io.nexus.statemachine.allocator.state;

import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.LineKeys;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.IndexRule;
import io.nexus.statemachine.storage.LongTable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Indexes the rows of a segment's crowded names by their {@link LineKeys}, so that a command need not read them all. It
 * is an exact cache: a name enters it when a command has read its rows, and no result depends on whether it has. An
 * instance lives as long as the engine and is single-threaded.
 */
final class CrowdedNames {
    private final Map<Integer, PoolState> pools;
    private final Map<String, Map<Integer, Lines>> names = new HashMap<>(); // never iterated

    CrowdedNames(Map<Integer, PoolState> pools) {
        this.pools = pools;
    }

    void clear() {
        names.clear();
    }

    /** Returns the name's rows in the pool, or null if the name is not indexed. */
    @Nullable
    Lines of(PoolState pool, String name) {
        Map<Integer, Lines> byPool = names.get(name);
        if (byPool == null) {
            return null;
        }
        Lines lines = byPool.get(pool.instance());
        return lines == null ? new Lines() : lines;
    }

    /** Indexes a name, given the pools in which it may have rows and a way to read them. */
    void add(String name, Set<Integer> instances, Function<PoolState, List<UnitState>> rows) {
        Map<Integer, Lines> byPool = new HashMap<>();
        for (int instance : instances) {
            Lines lines = new Lines();
            rows.apply(Invariant.present(pools.get(instance), "a row refers to unknown pool instance %d", instance))
                    .forEach(unit -> lines.change(unit.unit(), Objects.requireNonNull(unit.currentRow()), 1));
            byPool.put(instance, lines);
        }
        names.put(name, byPool);
    }

    void changed(PoolState pool, long unit, @Nullable UnitRow before, @Nullable UnitRow after) {
        if (!names.isEmpty()) {
            change(pool, unit, before, -1);
            change(pool, unit, after, 1);
        }
    }

    private void change(PoolState pool, long unit, @Nullable UnitRow row, int by) {
        if (row != null && SubscriberSearch.isIndexed(row)) {
            names.computeIfPresent(row.holder().subscriber(), (name, byPool) -> {
                byPool.computeIfAbsent(pool.instance(), instance -> new Lines()).change(unit, row, by);
                int rows = byPool.values().stream().mapToInt(Lines::rows).sum();
                return rows < IndexRule.CROWDED_ROWS / 2 ? null : byPool;
            });
        }
    }

    /** The rows of one name in one pool. */
    static final class Lines {
        static final long NONE = -1;
        static final long SEVERAL = -2;

        private static final long UNIT_MASK = 0xffff_ffffL;

        /** For each key, the number of its rows in the upper half, and the exclusive or of their units in the lower. */
        private final LongTable keys = new LongTable();

        private final RoaringBitmap units = new RoaringBitmap();
        private int rows;
        private int allocations;

        private void change(long unit, UnitRow row, int by) {
            for (long key : LineKeys.of(row)) {
                long before = keys.get(key);
                long after = (before ^ unit) + ((long) by << Integer.SIZE);
                if (after == 0) {
                    keys.remove(key, before);
                } else {
                    keys.put(key, after);
                }
            }
            units.flip((int) unit);
            rows += by;
            allocations += row instanceof AllocationRow ? by : 0;
        }

        /** Returns the unit of the only row with this key, {@link #NONE} or {@link #SEVERAL}. */
        long unitOf(long key) {
            long value = keys.get(key);
            if (value == 0) {
                return NONE;
            }
            return value >>> Integer.SIZE == 1 ? value & UNIT_MASK : SEVERAL;
        }

        LongStream units() {
            return units.stream().mapToLong(Integer::toUnsignedLong);
        }

        int rows() {
            return rows;
        }

        int allocations() {
            return allocations;
        }
    }
}
