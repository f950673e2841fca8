package io.nexus.statemachine.allocator.recovery;

import io.nexus.crdt.CausalLength;
import io.nexus.statemachine.allocator.lease.ShrinkHandler;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.HistoryUpdates;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.ReleasePolicy;
import io.nexus.statemachine.allocator.state.RestoreProgress;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.LeftOut.Why;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.HistoryRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.Suspicion;
import org.jspecify.annotations.Nullable;

/**
 * Restores the allocation and former rows of a backup. A row is restored unless the segment has newer information about
 * its unit or holder. An allocation that cannot be restored becomes a history entry. An instance lives for one batch.
 */
final class UnitRestorer {
    private final BatchTransaction transaction;
    private final RestoreProgress restoreProgress;

    UnitRestorer(BatchTransaction transaction, RestoreProgress restoreProgress) {
        this.transaction = transaction;
        this.restoreProgress = restoreProgress;
    }

    /**
     * The reason why a row was not restored.
     *
     * @param by the address's current holder, or what the row's holder has instead; may be empty
     */
    record Conflict(Why why, String by) {}

    /* --------------- allocations --------------- */

    /**
     * Restores an allocation, and returns null if it is in place afterwards.
     *
     * @param exact the pool was empty before the restore, so the allocation keeps its generation
     */
    @Nullable
    Conflict restoreAllocation(PoolState pool, long unit, AllocationRow imported, boolean exact) {
        Conflict conflict = conflict(pool, unit, imported, exact);
        UnitState unitState = transaction.unit(pool, unit);
        boolean isPresent = conflict == null && unitState.isAllocated();
        if (isPresent) {
            return null;
        }
        boolean mayBeInUse = conflict != null && (conflict.why == Why.HAS_OTHER || conflict.why == Why.RESERVED);
        if (conflict != null && !mayBeInUse) {
            addToHistory(pool, unit, imported);
            return conflict;
        }
        UnitState ofHolder = mayBeInUse ? null : transaction.subscribers().findIncludingHold(pool, imported.holder());
        if (ofHolder != null && ofHolder.unit() != unit) {
            transaction.dropRightToReturn(ofHolder); // one allocation or right to return per subscriber and pool
        }
        pool.raiseFloor(imported.generation());
        int generation =
                exact ? imported.generation() : CausalLength.join(imported.generation(), pool.nextCausalLength());
        FormerRow before = unitState.former();
        UnitState allocated = transaction.allocate(
                pool, unit, RecoveryHandler.toLocalRow(imported, generation, 0, transaction), false);
        if (imported.endedBy(transaction.clockMillis())) {
            transaction.guard().startGrace(imported.expiresAtMillis() - 1); // no cluster could renew it
        }
        if (mayBeInUse) {
            transaction.end(
                    allocated, RecoveryHandler.quarantine(allocated.row(), before, transaction), EndReason.SUPERSEDED);
        }
        return conflict;
    }

    /** Returns why the allocation cannot be restored, or null. This changes nothing. */
    @Nullable
    Conflict conflict(PoolState pool, long unit, AllocationRow imported, boolean exact) {
        UnitState unitState = transaction.unit(pool, unit);
        if (unitState.isAllocated()) {
            boolean same = unitState.row().holder().equals(imported.holder());
            return same
                    ? null
                    : new Conflict(Why.TAKEN, unitState.row().holder().subscriber());
        }
        if (pool.isSealed()
                || (!exact && !RecoveryHandler.mayHaveHolder(pool.plan(), unit))
                || ShrinkHandler.isClosed(pool, unit, restoreProgress)
                || isUsedSince(unitState, imported.attachedAtMillis())) {
            return new Conflict(Why.ENDED, "");
        }
        UnitState ofHolder = transaction.subscribers().findIncludingHold(pool, imported.holder());
        if (ofHolder != null && ofHolder.isAllocated()) {
            return new Conflict(Why.HAS_OTHER, ofHolder.allocation().prefix().toString());
        }
        FormerRow former = ofHolder == null ? null : ofHolder.former();
        if (former != null && former.endedAtMillis() > imported.renewedAtMillis()) {
            return new Conflict(Why.ENDED, ""); // the holder had another address later
        }
        Claimant claimant = pool.reservations().claimantOf(unit);
        if (claimant != null && !imported.mayHaveAddressOf(claimant)) {
            return new Conflict(Why.RESERVED, claimant.toString());
        }
        int limit = exact ? 0 : pool.terms().subscriberLimit();
        boolean isOneTooMany = limit > 0
                && transaction.subscribers().count(pool, imported.holder().subscriber()) >= limit;
        return isOneTooMany ? new Conflict(Why.HAS_OTHER, "as many allocations as the pool allows") : null;
    }

    private boolean isUsedSince(UnitState unitState, long millis) {
        FormerRow former = unitState.former();
        return (former != null && former.endedAtMillis() > millis)
                || transaction.history().firstAfter(unitState.pool(), unitState.unit(), millis) != null;
    }

    /**
     * Adds a history entry for an allocation that is not restored. Its true end is unknown, so the entry lasts until
     * the next holder's start or the lease's deadline, whichever is earlier.
     */
    void addToHistory(PoolState pool, long unit, AllocationRow imported) {
        HistoryUpdates history = transaction.history();
        HistoryUpdates.Entry next = history.firstAfter(pool, unit, imported.attachedAtMillis());
        long end = next == null ? currentStateSince(transaction.unit(pool, unit)) : next.beganMillis();
        end = imported.expiresAtMillis() == 0 ? end : Math.min(end, imported.expiresAtMillis());
        if (end > imported.attachedAtMillis()
                && end <= transaction.clockMillis()
                && !history.isBeyondRetention(pool, end)) {
            byte[] key = RowKeys.history(pool.instance(), unit, end);
            byte[] value = HistoryRow.of(imported, EndReason.SUPERSEDED, end).encode();
            history.addImported(HistoryUpdates.Entry.of(key, value), true);
        }
    }

    private long currentStateSince(UnitState unitState) {
        FormerRow former = unitState.former();
        return unitState.isAllocated()
                ? unitState.row().allocatedAtMillis()
                : former == null ? transaction.clockMillis() : former.endedAtMillis();
    }

    /* --------------- holds and quarantines --------------- */

    /** Restores a former row, and returns null if it is in place afterwards or no longer matters. */
    @Nullable
    Conflict restoreFormer(PoolState pool, long unit, FormerRow imported, boolean write) {
        UnitState unitState = transaction.unit(pool, unit);
        boolean isExpired = imported.freeAtMillis() <= transaction.clockMillis();
        if (unitState.isAllocated()) {
            boolean isLost = imported.kind().isForItsOwner()
                    && !isExpired
                    && !unitState.row().holder().equals(imported.holder());
            return isLost ? new Conflict(Why.TAKEN, unitState.row().holder().subscriber()) : null;
        }
        boolean keepsLruOrder =
                (pool.terms().policy() == AllocPolicy.LRU || pool.lostWrites().isAvoiding())
                        && !imported.kind().isStrictQuarantine()
                        && !pool.plan().isGivenUp(unit);
        boolean matters = unitState.currentRow() == null && !pool.isSealed() && (!isExpired || keepsLruOrder);
        if (write && matters && !isUsedSince(unitState, imported.endedAtMillis())) {
            FormerRow former = ReleasePolicy.restricted(unitState, withLocalVersion(imported), transaction);
            if (former != null) {
                pool.raiseFloor(CausalLength.afterAdd(former.generation()));
                transaction.addFormer(unitState, former);
            }
        }
        return null;
    }

    private FormerRow withLocalVersion(FormerRow imported) {
        Suspicion suspicion = imported.suspicion();
        return new FormerRow(
                imported.kind(),
                imported.holder(),
                imported.generation(),
                transaction.incarnation(),
                transaction.seq(),
                imported.endedAtMillis(),
                imported.heldMillis(),
                imported.restMillis(),
                suspicion == null
                        ? null
                        : suspicion.withClaims(imported.claims().restored(transaction.clockMillis()), 0, 0),
                imported.isDecline());
    }
}
