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
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A lease that was ended by a log entry whose commit is unknown. Its holder may still use the address, so recovery
 * keeps the address from all other subscribers.
 *
 * <p>The lease of a BNG that synchronizes has no deadline up to which its address could be held. A release or a denial from that BNG
 * shows that the session has ended, whether or not the entry was committed. After any other end, the BNG's claim keeps the address until the
 * BNG has denied the session.
 *
 * @param instance pool instance
 * @param lease the row before the entry ended it
 * @param untilMillis the latest time at which the address may still be in use, except at a BNG that synchronizes
 * @param synchronizing the gateway ids of the BNGs that had a claim without a deadline
 */
public record LeaseHold(int instance, long unit, AllocationRow lease, long untilMillis, List<String> synchronizing) {
    /**
     * The hold for a lease that ended at this time. A released lease can run to its deadline. An expired lease may have
     * been renewed by a newer leader, so it can run for one more lease time. A lease that billing has provisioned outlives its
     * session, so it needs a hold even if its BNG synchronizes.
     */
    public static LeaseHold of(int instance, long unit, AllocationRow lease, long endedAtMillis) {
        boolean ownerSynchronizes = lease.claims()
                .has(claim ->
                        claim.isSynchronized() && claim.isAt(lease.attachment().gateway()));
        long until;
        if (ownerSynchronizes && !lease.claims().isProvisioned()) {
            until = endedAtMillis;
        } else if (lease.expiresAtMillis() == 0) {
            until = endedAtMillis + RecoveryHandler.QUARANTINE_MILLIS_MAX;
        } else if (lease.endedBy(endedAtMillis) || lease.isSynchronized()) {
            until = endedAtMillis + Math.min(lease.leaseMillis(), RecoveryHandler.QUARANTINE_MILLIS_MAX);
        } else {
            until = lease.expiresAtMillis();
        }
        return new LeaseHold(
                instance,
                unit,
                lease,
                until,
                lease.claims().all().stream()
                        .filter(Claim::isSynchronized)
                        .map(Claim::gateway)
                        .toList());
    }

    /** Returns one hold for this lease and a later one of the same address. It has the lease that can run longer, and the BNGs of both. */
    public LeaseHold followedBy(LeaseHold later) {
        LeaseHold longer = untilMillis > later.untilMillis ? this : later;
        List<String> both = Stream.concat(synchronizing.stream(), later.synchronizing.stream())
                .distinct()
                .toList();
        return new LeaseHold(instance, unit, longer.lease, longer.untilMillis, both);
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
        if (!synchronizing.isEmpty() && unitState.suspicion() != null) {
            reopenClaims(transaction, unitState);
        }
        if (untilMillis > transaction.clockMillis()) {
            hold(transaction, transaction.unit(pool, unit));
        }
    }

    /** Reopens the claims that have ended without a release or denial from their BNG, as after a release of the whole BNG. */
    private void reopenClaims(BatchTransaction transaction, UnitState suspect) {
        Predicate<Claim> isUnanswered =
                claim -> !claim.isSynchronized() && !claim.isUnlisted() && synchronizing.contains(claim.gateway());
        transaction
                .claims()
                .rejudge(suspect, transaction.claims().ofAny(suspect).changing(isUnanswered, Claim::inQuestion));
    }

    private void hold(BatchTransaction transaction, UnitState unitState) {
        long now = transaction.clockMillis();
        FormerRow before = unitState.former();
        if (before != null && before.claims().has(Claim::isSynchronized)) {
            // A new row would lose these claims, which may have to outlast the hold.
            long restMillis = Math.max(before.restMillis(), untilMillis - before.endedAtMillis());
            transaction.setFormer(unitState, before, before.withQuarantine(restMillis, false));
            return;
        }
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
