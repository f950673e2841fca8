package io.nexus.statemachine.allocator;

import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Stage;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.CutoffsRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.FormerRow.Kind;
import org.jspecify.annotations.Nullable;

/** What stays of an allocation when it ends, by the terms of its pool. Pure. */
public final class Remains {
    private static final long MILLIS_PER_SECOND = 1_000;

    private Remains() {}

    /**
     * When and in which step something ended.
     *
     * @param atMillis by the state's clock
     */
    private record End(int incarnation, long seq, long atMillis) {
        static End of(BatchTransaction draft, long atMillis) {
            return new End(draft.incarnation(), draft.seq(), atMillis);
        }
    }

    /**
     * Of one that is released, or whose time is over. Null: its unit is free at once. A reserved unit is its claimant's
     * without a hold. An offer that was never taken leaves nothing; one that was made to the last owner leaves it its
     * right, from then on.
     *
     * @param endedAtMillis now, or earlier if it was decided then
     */
    static @Nullable FormerRow released(UnitChange held, long endedAtMillis, BatchTransaction draft) {
        boolean isReserved = held.pool().reservations().at(held.unit()) != null;
        return isReserved ? null : released(held.pool().terms(), held.row(), End.of(draft, endedAtMillis));
    }

    /**
     * Of one that a cut-off ended and whose row does not say so yet. Null: its unit is free.
     *
     * @param isReserved its unit, for whomever
     */
    public static @Nullable FormerRow released(
            PoolTerms terms, AllocationRow row, boolean isReserved, CutoffsRow.Cutoff cutoff) {
        End end = new End(cutoff.incarnation(), cutoff.seq(), cutoff.clockMillis());
        return isReserved ? null : released(terms, row, end);
    }

    private static @Nullable FormerRow released(PoolTerms terms, AllocationRow row, End end) {
        long foreignMillis = row.usage().foreignUseUntilMillis() - end.atMillis;
        if (foreignMillis > 0) { // another line reports this address, so nobody else may get it
            long restMillis = Math.max(foreignMillis, terms.quarantineSeconds() * MILLIS_PER_SECOND);
            return new FormerRow(
                    Kind.DECLINED,
                    row.owner(),
                    row.causalLength() + 1,
                    end.incarnation,
                    end.seq,
                    end.atMillis,
                    0,
                    restMillis);
        }
        boolean isRemembered =
                terms.holdSeconds() > 0 || terms.quarantineSeconds() > 0 || terms.policy() == AllocPolicy.LRU;
        if (!isRemembered || row.stage() == Stage.OFFERED) {
            return null;
        }
        boolean isKept = row.type() == AllocType.STICKY
                || row.stage() == Stage.OFFERED_KEPT
                || terms.holdPolicy() == HoldPolicy.STRICT;
        return former(isKept ? Kind.KEPT : Kind.YIELDING, row, end, terms.holdSeconds(), terms.quarantineSeconds());
    }

    /** Of one whose owner found the address in use elsewhere. Null: the pool gives it out again at once. */
    static @Nullable FormerRow declined(PoolTerms terms, AllocationRow row, BatchTransaction draft) {
        End now = End.of(draft, draft.clockMillis());
        return terms.declineSeconds() == 0 ? null : former(Kind.DECLINED, row, now, 0, terms.declineSeconds());
    }

    private static FormerRow former(Kind kind, AllocationRow row, End end, long heldSeconds, long restSeconds) {
        return new FormerRow(
                kind,
                row.owner(),
                row.causalLength() + 1,
                end.incarnation,
                end.seq,
                end.atMillis,
                heldSeconds * MILLIS_PER_SECOND,
                restSeconds * MILLIS_PER_SECOND);
    }

    /** Of what must rest although its unit is reserved: nobody is looked for that could have it earlier. */
    static FormerRow unusable(FormerRow resting, BatchTransaction draft) {
        return new FormerRow(
                Kind.DECLINED,
                resting.owner(),
                resting.causalLength(),
                draft.incarnation(),
                draft.seq(),
                resting.endedAtMillis(),
                0,
                resting.restMillis());
    }

    /** Of what an owner could have come back to, once it has something else in the pool. Null: nothing, it has rested. */
    static @Nullable FormerRow abandoned(FormerRow former, BatchTransaction draft) {
        return former.restedAtMillis() <= draft.clockMillis() ? null : rested(former, draft);
    }

    /** Of what nobody has a right to return to: when it can be given again. */
    static FormerRow rested(FormerRow former, BatchTransaction draft) {
        return new FormerRow(
                Kind.RESTING,
                former.owner(),
                former.causalLength(),
                draft.incarnation(),
                draft.seq(),
                former.endedAtMillis(),
                0,
                former.restMillis());
    }
}
