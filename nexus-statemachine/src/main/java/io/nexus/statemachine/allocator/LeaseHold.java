package io.nexus.statemachine.allocator;

import io.nexus.crdt.CausalLength;
import io.nexus.statemachine.allocator.recovery.RecoveryHandler;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.StrictQuarantine;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.FormerRow.Kind;

/**
 * A lease that was ended by a log entry whose commit is unknown. Its holder may still use the address, so recovery
 * keeps the address from all other subscribers.
 *
 * @param instance pool instance
 * @param lease the row before the entry ended it
 * @param untilMillis the latest time at which the holder may still use the address
 */
public record LeaseHold(int instance, long unit, AllocationRow lease, long untilMillis) {
    /**
     * The hold for a lease that ended at this time. A released lease can run to its deadline. An expired lease may have
     * been renewed by a newer leader, so it can run for one more lease time.
     */
    public static LeaseHold of(int instance, long unit, AllocationRow lease, long endedAtMillis) {
        long until;
        if (lease.expiresAtMillis() == 0 || lease.isSynchronized()) {
            until = endedAtMillis + RecoveryHandler.QUARANTINE_MILLIS_MAX;
        } else if (lease.endedBy(endedAtMillis)) {
            until = endedAtMillis + Math.min(lease.leaseMillis(), RecoveryHandler.QUARANTINE_MILLIS_MAX);
        } else {
            until = lease.expiresAtMillis();
        }
        return new LeaseHold(instance, unit, lease, until);
    }

    /** Does nothing if the address is allocated again, has left the pool, or can no longer be in use. */
    void apply(BatchTransaction transaction, PoolState pool) {
        long now = transaction.clockMillis();
        if (untilMillis <= now
                || pool.isSealed()
                || !pool.isInside(unit)
                || !RecoveryHandler.mayHaveHolder(pool.plan(), unit)) {
            return;
        }
        UnitState unitState = transaction.unit(pool, unit);
        if (unitState.isAllocated()) {
            return;
        }
        FormerRow before = unitState.former();
        long millis =
                Math.max(untilMillis, before == null ? 0 : transaction.guard().freeAtMillis(before)) - now;
        int causalLength = before == null ? CausalLength.afterRemove(lease.generation()) : before.generation();
        Identity holder = lease.holder();
        FormerRow after = holderMayReturn(transaction, pool)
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
