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
 * Holds the tenures of each unit against each other and against who has it now: at one time it was one subscriber's. The same
 * for its reservations: at one time it was reserved for one. For one thread.
 */
final class HistoryAudit {
    private final UnitCursor units;
    private final Findings findings;
    private byte[] previousKey = {}; // key of the row before
    private long rows;

    HistoryAudit(UnitCursor units, Findings findings) {
        this.units = units;
        this.findings = findings;
    }

    long rows() {
        return rows;
    }

    /** In the order of the keys: by unit, then by time. */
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
                "%s was %s's from %d, and somebody's before it until %d",
                unitName,
                row.owner().subscriber(),
                began,
                before);
        checkAgainstCurrentRow(unitName, units.at(RowKeys.allocation(RowKeys.instance(key), RowKeys.unit(key))), ended);
    }

    /**
     * A reservation that is over, in the order of the keys.
     *
     * @param current of the same unit, if it is reserved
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
                "%s was reserved for %s from %d to %d, and for somebody before it until %d",
                pool.describe(RowKeys.unit(key)),
                row.claimant(),
                row.sinceMillis(),
                ended,
                before);
        findings.check(
                current == null || current.sinceMillis() >= ended,
                Kind.HISTORY,
                "%s is reserved since %d, and was for %s until %d",
                pool.describe(RowKeys.unit(key)),
                current == null ? 0 : current.sinceMillis(),
                row.claimant(),
                ended);
    }

    /** 0: it is the first of its kind and unit. */
    private long previousEndMillis(byte[] key) {
        long before = RowKeys.isOfOneUnit(previousKey, key) ? RowKeys.endedAtMillis(previousKey) : 0;
        previousKey = key.clone();
        return before;
    }

    /** Of a unit's tenures the last one is the one that could reach into the present; the others are checked for free. */
    private void checkAgainstCurrentRow(String unitName, byte @Nullable [] current, long ended) {
        if (current == null) {
            return;
        }
        UnitRow row = UnitRow.decode(current);
        if (row instanceof AllocationRow allocation) {
            findings.check(
                    allocation.attachedAtMillis() >= ended,
                    Kind.HISTORY,
                    "%s is %s's there since %d, and was somebody's until %d",
                    unitName,
                    allocation.owner().subscriber(),
                    allocation.attachedAtMillis(),
                    ended);
        } else if (row instanceof FormerRow former) {
            findings.check(
                    former.endedAtMillis() >= ended,
                    Kind.HISTORY,
                    "%s is left by %s since %d, and was somebody's until %d",
                    unitName,
                    former.owner().subscriber(),
                    former.endedAtMillis(),
                    ended);
        }
    }
}
