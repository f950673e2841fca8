package io.nexus.statemachine.allocator.state;

import io.nexus.crdt.CausalLength;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Stage;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.CutoffsRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.FormerRow.Kind;
import io.nexus.statemachine.rows.Suspicion;
import io.nexus.statemachine.rows.UnitRow;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Computes what remains of an allocation when it ends: the {@link FormerRow} that keeps the unit
 * on hold for its last holder, or in quarantine, according to the pool's {@link PoolTerms}. All methods are pure
 * functions.
 */
public final class ReleasePolicy {
    private static final long MILLIS_PER_SECOND = 1_000;

    private ReleasePolicy() {}

    /**
     * The change set and time at which an allocation ended.
     *
     * @param atMillis the time by the state machine's clock
     */
    private record End(int incarnation, long seq, long atMillis) {
        static End of(BatchTransaction transaction, long atMillis) {
            return new End(transaction.incarnation(), transaction.seq(), atMillis);
        }
    }

    /**
     * Returns the former row for a released or expired allocation, or null if the unit is free at once. A reserved unit
     * needs no hold. An unconfirmed offer leaves no row, unless it was made to the unit's last holder, whose right to
     * return then starts again.
     *
     * @param endedAtMillis now, or the earlier time of the BNG release that ended the allocation
     */
    public static @Nullable FormerRow released(UnitState unitState, long endedAtMillis, BatchTransaction transaction) {
        boolean isReserved = unitState.pool().reservations().claimantOf(unitState.unit()) != null;
        FormerRow former = isReserved
                ? null
                : released(unitState.pool().terms(), unitState.row(), End.of(transaction, endedAtMillis));
        FormerRow collided = isStrictQuarantine(former) ? null : collided(unitState, unitState.row(), transaction);
        former = collided == null ? former : collided;
        Suspicion suspicion = transaction.suspects().outlasting(unitState);
        return suspicion == null || isStrictQuarantine(former) ? former : suspect(unitState, suspicion, transaction);
    }

    /** Returns a day of quarantine if the unit has a collision, because the subscriber of the lost allocation may still use it. */
    public static @Nullable FormerRow collided(UnitState unit, UnitRow last, BatchTransaction transaction) {
        PoolState pool = unit.pool();
        if (!pool.hasCollision(unit.unit())
                || pool.isSealed()
                || pool.reservations().isConfigured(unit.unit())) {
            return null;
        }
        return new FormerRow(
                StrictQuarantine.AFTER_COLLISION,
                last.holder(),
                CausalLength.afterRemove(last.generation()),
                transaction.incarnation(),
                transaction.seq(),
                transaction.clockMillis(),
                0,
                Math.max(TimeUnit.DAYS.toMillis(1), pool.terms().quarantineSeconds() * MILLIS_PER_SECOND));
    }

    /** True for a quarantine that keeps the address from everybody, so that it need not be suspect. */
    public static boolean isStrictQuarantine(@Nullable FormerRow former) {
        return former != null && former.kind().isStrictQuarantine();
    }

    /** Returns the former row for an allocation that a pending BNG release covers, or null if the unit is free. */
    public static @Nullable FormerRow released(
            PoolTerms terms, AllocationRow row, boolean isReserved, CutoffsRow.Cutoff cutoff) {
        End end = new End(cutoff.incarnation(), cutoff.seq(), cutoff.clockMillis());
        return isReserved ? null : released(terms, row, end);
    }

    private static @Nullable FormerRow released(PoolTerms terms, AllocationRow row, End end) {
        long foreignMillis = row.usage().foreignUseUntilMillis() - end.atMillis;
        if (foreignMillis > 0) { // another line reports this address, so no other subscriber may get it
            long quarantineMillis = Math.max(foreignMillis, terms.quarantineSeconds() * MILLIS_PER_SECOND);
            return new FormerRow(
                    StrictQuarantine.AFTER_CONFLICT,
                    row.holder(),
                    CausalLength.afterRemove(row.generation()),
                    end.incarnation,
                    end.seq,
                    end.atMillis,
                    0,
                    quarantineMillis);
        }
        boolean needsFormerRow =
                terms.holdSeconds() > 0 || terms.quarantineSeconds() > 0 || terms.policy() == AllocPolicy.LRU;
        if (!needsFormerRow || row.stage() == Stage.OFFERED) {
            return null;
        }
        return former(
                isKept(terms, row) ? Kind.KEPT : Kind.YIELDING,
                row,
                end,
                terms.holdSeconds(),
                terms.quarantineSeconds());
    }

    /** True if no other subscriber may get the address during its hold. */
    public static boolean isKept(PoolTerms terms, AllocationRow row) {
        return row.type() == AllocType.STICKY
                || row.stage() == Stage.OFFERED_KEPT
                || terms.holdPolicy() == HoldPolicy.STRICT;
    }

    public static FormerRow suspect(UnitState lease, Suspicion suspicion, BatchTransaction transaction) {
        PoolTerms terms = lease.pool().terms();
        End now = End.of(transaction, transaction.clockMillis());
        boolean needsHold = lease.pool().reservations().claimantOf(lease.unit()) == null;
        return former(
                        Kind.YIELDING,
                        lease.row(),
                        now,
                        needsHold ? terms.holdSeconds() : 0,
                        needsHold ? terms.quarantineSeconds() : 0)
                .withSuspicion(suspicion);
    }

    /** Returns the quarantine row for a declined address. In a pool without that quarantine, only a collision or suspicion leaves a row. */
    public static @Nullable FormerRow declined(UnitState lease, BatchTransaction transaction) {
        long seconds = lease.pool().terms().declineSeconds();
        if (seconds > 0) {
            return former(
                            StrictQuarantine.AFTER_DECLINE,
                            lease.row(),
                            End.of(transaction, transaction.clockMillis()),
                            0,
                            seconds)
                    .withQuarantine(
                            seconds * MILLIS_PER_SECOND, transaction.rules().tracksClaims());
        }
        FormerRow collided = collided(lease, lease.row(), transaction);
        Suspicion suspicion = transaction.suspects().outlasting(lease);
        return collided != null || suspicion == null ? collided : suspect(lease, suspicion, transaction);
    }

    private static FormerRow former(Kind kind, AllocationRow row, End end, long heldSeconds, long quarantineSeconds) {
        return new FormerRow(
                kind,
                row.holder(),
                CausalLength.afterRemove(row.generation()),
                end.incarnation,
                end.seq,
                end.atMillis,
                heldSeconds * MILLIS_PER_SECOND,
                quarantineSeconds * MILLIS_PER_SECOND);
    }

    /** Returns a quarantine row that nothing can override, for a unit that is reserved while it is quarantined. */
    static FormerRow strictQuarantine(FormerRow quarantined, BatchTransaction transaction) {
        return new FormerRow(
                StrictQuarantine.BEFORE_RESERVATION,
                quarantined.holder(),
                quarantined.generation(),
                transaction.incarnation(),
                transaction.seq(),
                quarantined.endedAtMillis(),
                0,
                quarantined.restMillis());
    }

    /** Returns the row for a unit whose last holder has lost its right to return, or null if the quarantine is over. */
    static @Nullable FormerRow withoutRightToReturn(FormerRow former, BatchTransaction transaction) {
        return former.restedAtMillis() <= transaction.clockMillis() ? null : quarantineOnly(former, transaction);
    }

    /** Returns a row with the same quarantine and no right to return. */
    public static FormerRow quarantineOnly(FormerRow former, BatchTransaction transaction) {
        return new FormerRow(
                Kind.RESTING,
                former.holder(),
                former.generation(),
                transaction.incarnation(),
                transaction.seq(),
                former.endedAtMillis(),
                0,
                former.restMillis());
    }

    /** Removes the right to return if the unit is reserved or the holder has another unit. The quarantine stays. */
    public static @Nullable FormerRow restricted(UnitState unit, FormerRow former, BatchTransaction transaction) {
        PoolState pool = unit.pool();
        if (!isStrictQuarantine(former) && pool.reservations().claimantOf(unit.unit()) != null) {
            return underReservation(former, transaction);
        }
        boolean isSecond = former.kind().isForItsOwner()
                && transaction.subscribers().findIncludingHold(pool, former.holder()) != null;
        return isSecond ? withoutRightToReturn(former, transaction) : former;
    }

    /** A reservation ends a hold, but neither a quarantine nor a suspicion, which matters again when it is removed. */
    public static @Nullable FormerRow underReservation(FormerRow former, BatchTransaction transaction) {
        if (former.suspicion() != null) {
            return former.withSuspicion(former.suspicion().withoutStrictHold());
        }
        FormerRow quarantined = withoutRightToReturn(former, transaction);
        return quarantined == null ? null : strictQuarantine(quarantined, transaction);
    }
}
