package io.nexus.server.service.directory;

import io.nexus.server.service.directory.UnitStatus.State;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.UnitRange;
import io.nexus.statemachine.rows.AwaitedTablesRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.PoolRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.PeekableIntIterator;
import org.roaringbitmap.RoaringBitmap;

/**
 * Keeps the {@link UnitCounts} of one pool current as its rows change. The stored counters cannot serve, because they count a unit once for
 * each reason that applies to it, and do not notice the end of a wait. Thread-safe; reads no disk.
 */
final class PoolUnitCounter {
    private static final UnitRange ALL = new UnitRange(0, RowKeys.UNIT_MAX);

    private final RoaringBitmap leased = new RoaringBitmap();
    private final RoaringBitmap reserved = new RoaringBitmap();
    private final RoaringBitmap awaitingTables = new RoaringBitmap();
    private final RoaringBitmap withFormerWait = new RoaringBitmap();
    private final UnitWaitTable formerWaits = new UnitWaitTable();

    private @Nullable PoolSpec spec;
    private AwaitedTablesRow awaited = AwaitedTablesRow.NONE;

    /** Null until the pool's own row has arrived. */
    private @Nullable UnitClassifier classifier;

    private UnitTally tally = new UnitTally();

    static UnitCounts withoutRows(PoolSpec spec, @Nullable UnitRange part) {
        PoolUnitCounter empty = new PoolUnitCounter();
        empty.classifier = new UnitClassifier(spec, AwaitedTablesRow.NONE);
        return empty.recount(part == null ? ALL : part).counts(0);
    }

    /** Applies a row of one of the {@linkplain UnitCountDirectory#ROW_KINDS counted kinds}; a null value deletes it. */
    synchronized void apply(byte[] key, byte @Nullable [] value) {
        switch (RowKeys.kind(key)) {
            case RowKeys.POOL -> {
                spec = value == null ? null : PoolRow.decode(value).entry().spec();
                reclassify();
            }
            case RowKeys.AWAITED_TABLES -> {
                awaited = value == null ? AwaitedTablesRow.NONE : AwaitedTablesRow.decode(value);
                reclassify();
            }
            case RowKeys.RESERVATION -> set(reserved, RowKeys.unit(key), value != null);
            case RowKeys.REUSE_WAIT -> set(awaitingTables, RowKeys.unit(key), value != null);
            default -> applyUnitRow(RowKeys.unit(key), value);
        }
    }

    private void applyUnitRow(long unit, byte @Nullable [] value) {
        boolean isLease = value != null && UnitRow.isAllocation(value);
        UnitStatus wait = value == null || isLease ? null : UnitStatus.of(FormerRow.decode(value));
        if (wait != null && wait.state() == State.WITHHELD) {
            count(tally, unit, -1);
            formerWaits.put(unit, wait);
            withFormerWait.add((int) unit);
            count(tally, unit, 1);
        } else if (withFormerWait.contains((int) unit)) {
            set(withFormerWait, unit, false);
            formerWaits.remove(unit);
        }
        set(leased, unit, isLease);
    }

    private void set(RoaringBitmap units, long unit, boolean isMember) {
        if (units.contains((int) unit) != isMember) { // most rows are renewals, which change nothing
            count(tally, unit, -1);
            units.flip((int) unit);
            count(tally, unit, 1);
        }
    }

    /** Moves the unit from the cause of its range to its own status, or with -1 back. */
    private void count(UnitTally target, long unit, int change) {
        if (classifier != null) {
            int bit = (int) unit;
            UnitStatus status = classifier.classify(
                    unit,
                    leased.contains(bit),
                    reserved.contains(bit),
                    awaitingTables.contains(bit),
                    withFormerWait.contains(bit) ? formerWaits.get(unit) : null);
            target.add(UnitStatus.of(classifier.ofRange(unit)), -change);
            target.add(status, change);
        }
    }

    /** Visits every unit that has a row, but only if the pool's ranges have changed. */
    private void reclassify() {
        UnitClassifier next = spec == null ? null : new UnitClassifier(spec, awaited);
        if (next == null || classifier == null || !next.agreesWith(classifier)) {
            classifier = next;
            tally = recount(ALL);
        }
    }

    private UnitTally recount(UnitRange part) {
        UnitTally counted = new UnitTally();
        if (classifier != null) {
            classifier.countRanges(part, (cause, units) -> counted.add(UnitStatus.of(cause), units));
            PeekableIntIterator withRows = RoaringBitmap.or(
                            within(leased, part),
                            within(reserved, part),
                            within(awaitingTables, part),
                            within(withFormerWait, part))
                    .getIntIterator();
            while (withRows.hasNext()) {
                count(counted, Integer.toUnsignedLong(withRows.next()), 1);
            }
        }
        return counted;
    }

    private static RoaringBitmap within(RoaringBitmap units, UnitRange part) {
        return units.selectRange(part.first(), part.last() + 1);
    }

    /** Returns null until the pool's own row has arrived. Counting a part visits its units that have rows. */
    synchronized @Nullable UnitCounts counts(@Nullable UnitRange part, long nowMillis) {
        return classifier == null ? null : (part == null ? tally : recount(part)).counts(nowMillis);
    }

    synchronized long withheld(long nowMillis) {
        return tally.withheld(nowMillis);
    }
}
