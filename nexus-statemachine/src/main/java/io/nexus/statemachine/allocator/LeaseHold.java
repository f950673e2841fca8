package io.nexus.statemachine.allocator;

import io.nexus.crdt.CausalLength;
import io.nexus.statemachine.allocator.recovery.RecoveryHandler;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.StrictQuarantine;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.FormerRow.Kind;
import java.util.function.Predicate;

/**
 * A lease that was ended by a log entry whose commit is unknown. Its holder may still use the address, so recovery
 * keeps the address from all other subscribers.
 *
 * <p>The lease of a BNG that synchronizes has no deadline, so no length of a hold would be right. The BNG's own release or denial
 * shows that the session has ended, whether or not the entry was committed. After any other end, its claim keeps the address until the
 * BNG has answered.
 *
 * @param instance pool instance
 * @param lease the row before the entry ended it
 * @param untilMillis the latest time at which the holder may still use the address, unless its BNG synchronizes
 */
public record LeaseHold(int instance, long unit, AllocationRow lease, long untilMillis) {
    /**
     * The hold for a lease that ended at this time. A released lease can run to its deadline. An expired lease may have
     * been renewed by a newer leader, so it can run for one more lease time.
     */
    public static LeaseHold of(int instance, long unit, AllocationRow lease, long endedAtMillis) {
        long until;
        if (isOfSynchronizingBng(lease)) {
            until = endedAtMillis;
        } else if (lease.expiresAtMillis() == 0 || lease.isSynchronized()) {
            until = endedAtMillis + RecoveryHandler.QUARANTINE_MILLIS_MAX;
        } else if (lease.endedBy(endedAtMillis)) {
            until = endedAtMillis + Math.min(lease.leaseMillis(), RecoveryHandler.QUARANTINE_MILLIS_MAX);
        } else {
            until = lease.expiresAtMillis();
        }
        return new LeaseHold(instance, unit, lease, until);
    }

    /** A provisioned lease belongs to billing, which nobody can ask. */
    private static boolean isOfSynchronizingBng(AllocationRow lease) {
        return !lease.claims().isProvisioned()
                && lease.claims()
                        .has(claim -> claim.isSynchronized()
                                && claim.isAt(lease.attachment().gateway()));
    }

    /** Does nothing if the address is allocated again, has left the pool, or can no longer be in use. */
    void apply(BatchTransaction transaction, PoolState pool) {
        if (pool.isSealed() || !pool.isInside(unit) || !RecoveryHandler.mayHaveHolder(pool.plan(), unit)) {
            return;
        }
        UnitState unitState = transaction.unit(pool, unit);
        if (unitState.isAllocated()) {
            return;
        }
        if (untilMillis > transaction.clockMillis()) {
            hold(transaction, unitState);
        } else if (isOfSynchronizingBng(lease) && unitState.suspicion() != null) {
            askAgain(transaction, unitState);
        }
    }

    /** Reopens the claims that have ended without their BNG's word, as after a release of the whole BNG. */
    private void askAgain(BatchTransaction transaction, UnitState suspect) {
        Predicate<Claim> isUnanswered = claim -> !claim.isSynchronized()
                && !claim.isUnlisted()
                && lease.claims()
                        .has(own -> own.isSynchronized() && own.gateway().equals(claim.gateway()));
        transaction
                .claims()
                .rejudge(suspect, transaction.claims().ofAny(suspect).changing(isUnanswered, Claim::inQuestion));
    }

    private void hold(BatchTransaction transaction, UnitState unitState) {
        long now = transaction.clockMillis();
        FormerRow before = unitState.former();
        long millis =
                Math.max(untilMillis, before == null ? 0 : transaction.guard().freeAtMillis(before)) - now;
        int causalLength = before == null ? CausalLength.afterRemove(lease.generation()) : before.generation();
        Identity holder = lease.holder();
        FormerRow after = holderMayReturn(transaction, unitState.pool())
                ? new FormerRow(
                        Kind.KEPT, holder, causalLength, transaction.incarnation(), transaction.seq(), now, millis, 0)
                : new FormerRow(
                        StrictQuarantine.AFTER_COLLISION,
                        holder,
                        causalLength,
                        transaction.incarnation(),
                        transaction.seq(),
                        now,
                        0,
                        millis);
        if (before == null) {
            transaction.addFormer(unitState, after);
        } else {
            transaction.setFormer(unitState, before, after);
        }
    }

    /** A subscriber has at most one address or right to return in a pool, and never a right to a reserved address. */
    private boolean holderMayReturn(BatchTransaction transaction, PoolState pool) {
        UnitState other = transaction.subscribers().findIncludingHold(pool, lease.holder());
        return (other == null || other.unit() == unit) && pool.reservations().claimantOf(unit) == null;
    }
}
