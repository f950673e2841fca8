package io.nexus.statemachine.audit;

import io.nexus.statemachine.audit.Violation.Kind;
import io.nexus.statemachine.codec.MalformedBytesException;
import io.nexus.statemachine.engine.MemorySnapshot;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.UnitRange;
import io.nexus.statemachine.rows.CountersRow;
import io.nexus.statemachine.rows.PoolRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.Rows;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import org.roaringbitmap.RoaringBitmap;

/** Compares an allocator's in-memory state with the rows at the same position, a range at a time. Not thread-safe. */
public final class AllocatorAudit {
    private static final int MAX_UNITS_LISTED = 5;

    private final Findings findings = new Findings();
    private long units;

    /** Returns the number of units compared, including free ones. */
    public long units() {
        return units;
    }

    public Map<Kind, Long> counts() {
        return findings.counts();
    }

    /** Returns the first hundred violations. */
    public List<Violation> violations() {
        return findings.first();
    }

    /**
     * Compares one range of units. Blocks on disk.
     *
     * @param rows a snapshot at the position at which the in-memory state was copied
     */
    public void compare(MemorySnapshot memory, Rows rows, IntConsumer throttle) {
        units += memory.end() - memory.first();
        byte[] poolRow = rows.get(RowKeys.pool(memory.instance()));
        byte[] countersRow = rows.get(RowKeys.counters(memory.instance()));
        if (poolRow == null || countersRow == null) {
            findings.add(Kind.ALLOCATOR, "pool instance %d exists in the allocator but has no rows", memory.instance());
            return;
        }
        try {
            compare(memory, PoolRow.decode(poolRow), CountersRow.decode(countersRow), rows, throttle);
        } catch (MalformedBytesException | IllegalArgumentException e) {
            findings.add(
                    Kind.ROW, "rows of pool %d cannot be read: %s", memory.instance(), String.valueOf(e.getMessage()));
        }
    }

    private void compare(MemorySnapshot memory, PoolRow pool, CountersRow counters, Rows rows, IntConsumer throttle) {
        String id = pool.entry().spec().id();
        AddressPlan plan = AddressPlan.of(pool.entry().spec());
        RoaringBitmap allocated = new RoaringBitmap();
        RoaringBitmap released = new RoaringBitmap();
        RoaringBitmap reserved = new RoaringBitmap();
        scan(rows, throttle, RowKeys.allocationsOf(memory.instance()), memory, (unit, value) -> {
            if (UnitRow.isAllocation(value)) {
                allocated.add(unit);
            } else {
                released.add(unit);
            }
        });
        scan(rows, throttle, RowKeys.reservationsOf(memory.instance()), memory, (unit, value) -> reserved.add(unit));
        findings.check(
                memory.revision() == pool.entry().revision()
                        && memory.sealed() == pool.sealed()
                        && memory.counters().equals(counters),
                Kind.ALLOCATOR,
                "the allocator has pool %s at revision %d, sealed %s, %s, but the rows have revision %d,"
                        + " sealed %s, %s",
                id,
                memory.revision(),
                memory.sealed(),
                memory.counters(),
                pool.entry().revision(),
                pool.sealed(),
                counters);
        findings.check(
                memory.searchable(), Kind.ALLOCATOR, "the search summary of pool %s does not match its bitmap", id);
        compareBitmaps("allocated", id, plan, memory.given(), allocated);
        compareBitmaps("on hold or quarantined", id, plan, memory.left(), released);
        compareBitmaps("reserved", id, plan, memory.reserved(), reserved);
        RoaringBitmap taken = RoaringBitmap.or(RoaringBitmap.or(allocated, released), reserved);
        scan(rows, throttle, RowKeys.reuseWaitsOf(memory.instance()), memory, (unit, value) -> taken.add(unit));
        for (UnitRange range : plan.offLimits()) {
            long first = Math.max(range.first(), memory.first());
            long end = Math.min(range.last() + 1, memory.end());
            if (first < end) {
                taken.add(first, end);
            }
        }
        compareBitmaps("unavailable", id, plan, memory.taken(), taken);
    }

    private void compareBitmaps(
            String state, String pool, AddressPlan plan, RoaringBitmap inMemory, RoaringBitmap stored) {
        if (inMemory.equals(stored)) {
            return;
        }
        RoaringBitmap different = RoaringBitmap.xor(inMemory, stored);
        StringBuilder listed = new StringBuilder();
        different.stream()
                .limit(MAX_UNITS_LISTED)
                .forEach(unit -> listed.append(' ')
                        .append(plan.prefix(unit & RowKeys.UNIT_MAX))
                        .append(inMemory.contains(unit) ? " (allocator)" : " (rows)"));
        findings.add(
                Kind.ALLOCATOR,
                "%d units of pool %s are %s in only one of the allocator and the rows:%s",
                different.getLongCardinality(),
                pool,
                state,
                listed);
    }

    @FunctionalInterface
    private interface UnitVisitor {
        void unit(int unit, byte[] value);
    }

    /** Visits the rows of the units that the in-memory state covers. */
    private static void scan(
            Rows rows, IntConsumer throttle, byte[] poolPrefix, MemorySnapshot memory, UnitVisitor visitor) {
        byte[] from = RowKeys.allocation(memory.instance(), memory.first());
        from[0] = poolPrefix[0];
        rows.scan(poolPrefix, from, (key, value) -> {
            boolean within = RowKeys.unit(key) < memory.end();
            if (within) {
                throttle.accept(key.length + value.length);
                visitor.unit((int) RowKeys.unit(key), value);
            }
            return within;
        });
    }
}
