package io.nexus.statemachine.audit;

import io.nexus.statemachine.audit.Violation.Kind;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.HistoryRow;
import io.nexus.statemachine.rows.ReservationRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a unit's history entries overlap neither each other nor its current allocation, and likewise for its
 * reservations. Not thread-safe.
 */
final class HistoryAudit {
    private final UnitCursor units;
    private final Findings findings;
    private byte[] previousKey = {};
    private long rows;

    HistoryAudit(UnitCursor units, Findings findings) {
        this.units = units;
        this.findings = findings;
    }

    long rows() {
        return rows;
    }

    /** Checks a history row. Calls must come in key order: by unit, then by time. */
    void row(@Nullable AuditedPool pool, byte[] key, byte[] value) {
        rows++;
        HistoryRow row = HistoryRow.decode(value);
        if (pool == null) {
            return;
        }
        long ended = RowKeys.endedAtMillis(key);
        long began = ended - row.heldMillis();
        String unitName = pool.describe(RowKeys.unit(key));
        long before = previousEndMillis(key);
        findings.check(
                began >= before,
                Kind.HISTORY,
                "%s was held by %s from %d, but by the previous holder until %d",
                unitName,
                row.holder().subscriber(),
                began,
                before);
        checkAgainstCurrentRow(unitName, units.at(RowKeys.allocation(RowKeys.instance(key), RowKeys.unit(key))), ended);
    }

    /**
     * Checks a past reservation. Calls must come in key order.
     *
     * @param current the unit's current reservation, if any
     */
    void reservation(@Nullable AuditedPool pool, byte[] key, ReservationRow row, @Nullable ReservationRow current) {
        rows++;
        if (pool == null) {
            return;
        }
        long ended = RowKeys.endedAtMillis(key);
        long before = previousEndMillis(key);
        findings.check(
                row.sinceMillis() >= before && row.sinceMillis() < ended,
                Kind.HISTORY,
                "%s was reserved for %s from %d to %d, but the previous reservation ended at %d",
                pool.describe(RowKeys.unit(key)),
                row.claimant(),
                row.sinceMillis(),
                ended,
                before);
        findings.check(
                current == null || current.sinceMillis() >= ended,
                Kind.HISTORY,
                "%s has been reserved since %d, but a past reservation for %s ends at %d",
                pool.describe(RowKeys.unit(key)),
                current == null ? 0 : current.sinceMillis(),
                row.claimant(),
                ended);
    }

    /** Returns the end of the unit's previous entry of this kind, or 0 if there is none. */
    private long previousEndMillis(byte[] key) {
        long before = RowKeys.isOfOneUnit(previousKey, key) ? RowKeys.endedAtMillis(previousKey) : 0;
        previousKey = key.clone();
        return before;
    }

    /** Only the last entry can overlap the current row, but checking every entry costs nothing extra. */
    private void checkAgainstCurrentRow(String unitName, byte @Nullable [] current, long ended) {
        if (current == null) {
            return;
        }
        UnitRow row = UnitRow.decode(current);
        if (row instanceof AllocationRow allocation) {
            findings.check(
                    allocation.attachedAtMillis() >= ended,
                    Kind.HISTORY,
                    "%s has been held by %s since %d, but a history entry ends at %d",
                    unitName,
                    allocation.holder().subscriber(),
                    allocation.attachedAtMillis(),
                    ended);
        } else if (row instanceof FormerRow former) {
            findings.check(
                    former.endedAtMillis() >= ended,
                    Kind.HISTORY,
                    "%s was released by %s at %d, but a history entry ends at %d",
                    unitName,
                    former.holder().subscriber(),
                    former.endedAtMillis(),
                    ended);
        }
    }
}
