package io.nexus.statemachine.allocator;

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
        if (lease.expiresAtMillis() == 0) {
            until = endedAtMillis + Adoption.REST_MILLIS_MAX;
        } else if (lease.endedBy(endedAtMillis)) {
            until = endedAtMillis + Math.min(lease.leaseMillis(), Adoption.REST_MILLIS_MAX);
        } else {
            until = lease.expiresAtMillis();
        }
        return new LeaseHold(instance, unit, lease, until);
    }

    /** Does nothing if the address is allocated again, has left the pool, or can no longer be in use. */
    void apply(BatchTransaction draft, PoolState pool) {
        long now = draft.clockMillis();
        if (untilMillis <= now || pool.isSealed() || !pool.isInside(unit) || !Adoption.mayBeHis(pool.plan(), unit)) {
            return;
        }
        UnitChange held = draft.at(pool, unit);
        if (held.isAllocated()) {
            return;
        }
        FormerRow before = held.former();
        long millis = Math.max(untilMillis, before == null ? 0 : before.freeAtMillis()) - now;
        int causalLength = before == null ? lease.causalLength() + 1 : before.causalLength();
        Identity holder = lease.owner();
        FormerRow after = holderMayReturn(draft, pool)
                ? new FormerRow(Kind.KEPT, holder, causalLength, draft.incarnation(), draft.seq(), now, millis, 0)
                : new FormerRow(Kind.DECLINED, holder, causalLength, draft.incarnation(), draft.seq(), now, 0, millis);
        if (before == null) {
            draft.remain(held, after);
        } else {
            draft.become(held, before, after);
        }
    }

    /** A subscriber has at most one address or right to return in a pool, and never a right to a reserved address. */
    private boolean holderMayReturn(BatchTransaction draft, PoolState pool) {
        UnitChange other = draft.ofOwner(pool, lease.owner());
        return (other == null || other.unit() == unit) && pool.reservations().at(unit) == null;
    }
}
