package io.nexus.statemachine.allocator;

import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.LeftOut.Why;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.HistoryRow;
import io.nexus.statemachine.rows.RowKeys;
import org.jspecify.annotations.Nullable;

/**
 * Restores the allocation and former rows of a backup. A row is restored unless the segment has newer information about
 * its unit or holder. An allocation that cannot be restored becomes a history entry. An instance lives for one batch.
 */
final class RestoredUnits {
    private final BatchTransaction draft;
    private final RestoredPools restored;

    RestoredUnits(BatchTransaction draft, RestoredPools restored) {
        this.draft = draft;
        this.restored = restored;
    }

    /**
     * The reason why a row was not restored.
     *
     * @param by the address's current holder, or what the row's holder has instead; may be empty
     */
    record Refusal(Why why, String by) {}

    /* --------------- allocations --------------- */

    /**
     * Restores an allocation, and returns null if it is in place afterwards.
     *
     * @param exact the pool was empty before the restore, so the allocation keeps its generation
     */
    @Nullable
    Refusal allocation(PoolState pool, long unit, AllocationRow theirs, boolean exact) {
        Refusal refusal = refusal(pool, unit, theirs, exact);
        UnitChange here = draft.at(pool, unit);
        boolean isThere = refusal == null && here.isAllocated();
        if (isThere) {
            return null;
        }
        boolean mayBeInUse = refusal != null && (refusal.why == Why.HAS_OTHER || refusal.why == Why.RESERVED);
        if (refusal != null && !mayBeInUse) {
            remember(pool, unit, theirs);
            return refusal;
        }
        UnitChange known = mayBeInUse ? null : draft.ofOwner(pool, theirs.owner());
        if (known != null && known.unit() != unit) {
            draft.abandon(known); // one allocation or right to return per subscriber and pool
        }
        pool.hearOf(theirs.causalLength());
        int generation = exact ? theirs.causalLength() : Math.max(theirs.causalLength(), pool.nextCausalLength());
        FormerRow before = here.former();
        UnitChange given = draft.give(pool, unit, Adoption.entered(theirs, generation, 0, draft), false);
        if (mayBeInUse) {
            draft.end(given, Adoption.rest(given.row(), before, draft), EndReason.SUPERSEDED);
        }
        return refusal;
    }

    /** Returns why the allocation cannot be restored, or null. This changes nothing. */
    @Nullable
    Refusal refusal(PoolState pool, long unit, AllocationRow theirs, boolean exact) {
        UnitChange here = draft.at(pool, unit);
        if (here.isAllocated()) {
            boolean same = here.row().owner().equals(theirs.owner());
            return same ? null : new Refusal(Why.TAKEN, here.row().owner().subscriber());
        }
        if (pool.isSealed()
                || (!exact && !Adoption.mayBeHis(pool.plan(), unit))
                || Shrinking.isClosed(pool, unit, restored)
                || isUsedSince(here, theirs.attachedAtMillis())) {
            return new Refusal(Why.ENDED, "");
        }
        UnitChange known = draft.ofOwner(pool, theirs.owner());
        if (known != null && known.isAllocated()) {
            return new Refusal(Why.HAS_OTHER, known.allocation().prefix().toString());
        }
        FormerRow left = known == null ? null : known.former();
        if (left != null && left.endedAtMillis() > theirs.renewedAtMillis()) {
            return new Refusal(Why.ENDED, ""); // the holder had another address later
        }
        Claimant claimant = pool.reservations().at(unit);
        if (claimant != null && !claimant.is(theirs.owner(), theirs.mac())) {
            return new Refusal(Why.RESERVED, claimant.toString());
        }
        int limit = exact ? 0 : pool.terms().subscriberLimit();
        boolean isOneTooMany = limit > 0 && draft.count(pool, theirs.owner().subscriber()) >= limit;
        return isOneTooMany ? new Refusal(Why.HAS_OTHER, "as many as the pool allows") : null;
    }

    private boolean isUsedSince(UnitChange here, long millis) {
        FormerRow left = here.former();
        return (left != null && left.endedAtMillis() > millis)
                || draft.history().firstAfter(here.pool(), here.unit(), millis) != null;
    }

    /**
     * Adds a history entry for an allocation that is not restored. Its true end is unknown, so the entry lasts until
     * the next holder's start or the lease's deadline, whichever is earlier.
     */
    void remember(PoolState pool, long unit, AllocationRow theirs) {
        HistoryNotes notes = draft.history();
        HistoryNotes.Past next = notes.firstAfter(pool, unit, theirs.attachedAtMillis());
        long end = next == null ? nowOrNext(draft.at(pool, unit)) : next.beganMillis();
        end = theirs.expiresAtMillis() == 0 ? end : Math.min(end, theirs.expiresAtMillis());
        if (end > theirs.attachedAtMillis() && end <= draft.clockMillis() && !notes.isPast(pool, end)) {
            byte[] key = RowKeys.history(pool.instance(), unit, end);
            byte[] value = HistoryRow.of(theirs, EndReason.SUPERSEDED, end).encode();
            notes.enter(HistoryNotes.Past.of(key, value), true);
        }
    }

    private long nowOrNext(UnitChange here) {
        FormerRow left = here.former();
        return here.isAllocated()
                ? here.row().allocatedAtMillis()
                : left == null ? draft.clockMillis() : left.endedAtMillis();
    }

    /* --------------- holds and quarantines --------------- */

    /** Restores a former row, and returns null if it is in place afterwards or no longer matters. */
    @Nullable
    Refusal former(PoolState pool, long unit, FormerRow theirs, boolean changes) {
        UnitChange here = draft.at(pool, unit);
        boolean isOver = theirs.freeAtMillis() <= draft.clockMillis();
        if (here.isAllocated()) {
            boolean isLost = theirs.kind().isForItsOwner()
                    && !isOver
                    && !here.row().owner().equals(theirs.owner());
            return isLost ? new Refusal(Why.TAKEN, here.row().owner().subscriber()) : null;
        }
        boolean isOrdered = pool.terms().policy() == AllocPolicy.LRU
                && theirs.kind() != FormerRow.Kind.DECLINED
                && !pool.plan().isGivenUp(unit);
        boolean matters = here.now() == null && !pool.isSealed() && (!isOver || isOrdered);
        if (changes && matters && !isUsedSince(here, theirs.endedAtMillis())) {
            FormerRow left = allowed(pool, unit, versioned(theirs));
            if (left != null) {
                pool.hearOf(left.causalLength() + 1);
                draft.remain(here, left);
            }
        }
        return null;
    }

    /** Removes the right to return if the unit is reserved or the holder has another unit. The quarantine stays. */
    private @Nullable FormerRow allowed(PoolState pool, long unit, FormerRow left) {
        if (left.kind() != FormerRow.Kind.DECLINED && pool.reservations().at(unit) != null) {
            FormerRow resting = Remains.abandoned(left, draft);
            return resting == null ? null : Remains.unusable(resting, draft);
        }
        boolean isSecond = left.kind().isForItsOwner() && draft.ofOwner(pool, left.owner()) != null;
        return isSecond ? Remains.abandoned(left, draft) : left;
    }

    private FormerRow versioned(FormerRow theirs) {
        return new FormerRow(
                theirs.kind(),
                theirs.owner(),
                theirs.causalLength(),
                draft.incarnation(),
                draft.seq(),
                theirs.endedAtMillis(),
                theirs.heldMillis(),
                theirs.restMillis());
    }
}
