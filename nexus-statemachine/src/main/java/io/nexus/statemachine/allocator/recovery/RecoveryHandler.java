package io.nexus.statemachine.allocator.recovery;

import static io.nexus.statemachine.allocator.session.Loops.all;
import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.crdt.CausalLength;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.CollisionUpdates;
import io.nexus.statemachine.allocator.state.CommandScope;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.RecoveryProgress;
import io.nexus.statemachine.allocator.state.StrictQuarantine;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.command.Command.AdoptOrphans;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.Orphan;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.CollisionRow;
import io.nexus.statemachine.rows.FormerRow;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Adopts <em>orphans</em>: allocations that a lost Raft group committed and that the rebuilt segment lacks.
 *
 * <p>Adoption never takes an address from its current holder and never gives a subscriber two units of a pool. If an
 * orphan's holder has another address by now, the orphan's address is quarantined for as long as that holder may still
 * use it.
 *
 * <p>The pool's history shows whether an orphan was released later. A pool without history cannot tell, so it adopts the orphan.
 */
public record RecoveryHandler(RecoveryProgress progress) {
    /** The longest quarantine, which applies to allocations without a deadline: one year. */
    public static final long QUARANTINE_MILLIS_MAX = 365L * 24 * 3600 * 1000;

    /**
     * Adopts the orphans of a command. For each orphan the outcome lists the current allocation of its unit or, if the
     * unit is quarantined, the allocation that its holder has instead. The outcome omits an orphan that fits no pool of
     * this segment, that has expired, or that its holder has released since. It also omits one whose unit is reserved
     * for another subscriber, unless the orphan overrides that reservation.
     */
    public Outcome adopt(
            AdoptOrphans command,
            BatchTransaction transaction,
            Map<Integer, PoolState> pools,
            CollisionUpdates collisions) {

        boolean ofRecovery = command.incarnation() != 0;
        if (ofRecovery && !progress.awaitsOrphans(command.incarnation())) {
            return Accepted.UNCHANGED;
        }
        AdoptionCounts count = new AdoptionCounts();
        List<Allocation> allocations = new ArrayList<>();
        for (Orphan orphan : command.orphans()) {
            UnitState unitState = adopt(orphan, transaction, pools.get(orphan.instance()), count, collisions);
            if (unitState != null) {
                allocations.add(unitState.allocation());
            }
        }
        if (ofRecovery) {
            progress.countOrphans(count.adopted, count.quarantined, count.collided, command.last());
        }
        return new Accepted(true, allocations, null);
    }

    private static final class AdoptionCounts {
        private long adopted;
        private long quarantined;
        private long collided;
    }

    private @Nullable UnitState adopt(
            Orphan orphan,
            BatchTransaction transaction,
            @Nullable PoolState pool,
            AdoptionCounts count,
            CollisionUpdates collisions) {
        AllocationRow imported = pool == null || pool.isSealed() ? null : CommandScope.rowOf(orphan);
        if (imported == null
                || pool == null
                || !pool.isInside(orphan.unit())
                || !mayHaveHolder(pool.plan(), orphan.unit())) {
            return null;
        }
        pool.raiseFloor(imported.generation());
        transaction.pools().touch(pool);
        UnitState unitState = transaction.unit(pool, orphan.unit());
        if (unitState.isAllocated()) {
            AllocationRow local = unitState.row();
            boolean same = local.holder().equals(imported.holder());
            if (!same && transaction.rules().recordsCollisions() && isAccountedFor(imported, unitState, transaction)) {
                return null;
            }
            count.collided += same ? 0 : 1;
            if (!same && transaction.rules().recordsCollisions()) {
                transaction.notes().suspectSince(pool, orphan.unit(), imported.attachedAtMillis());
                collisions.add(
                        pool,
                        new CollisionRow(
                                orphan.unit(),
                                imported.holder().subscriber(),
                                local.holder().subscriber(),
                                transaction.clockMillis()));
            }
            if (same && imported.outlasts(local)) {
                if (isOtherDevice(local, imported, transaction)
                        && imported.attachment().equals(local.attachment())) {
                    transaction.history().add(unitState, EndReason.MOVED, transaction.clockMillis());
                }
                transaction.replace(unitState, extended(local, imported, transaction));
                // The lost log may not have had the reservation, and may have given the lease another MAC address.
                transaction.claims().noteOverriddenReservation(unitState);
            }
            return unitState;
        }
        UnitState ofHolder = transaction.subscribers().findIncludingHold(pool, imported.holder());
        UnitState otherAllocation = ofHolder != null && ofHolder.isAllocated() ? ofHolder : null;
        boolean isExpired = imported.endedBy(transaction.clockMillis())
                && !transaction.guard().keeps(pool, imported);
        if (isExpired || transaction.history().isReleasedSince(pool, orphan.unit(), imported)) {
            new UnitRestorer(transaction, progress.restoreProgress()).addToHistory(pool, orphan.unit(), imported);
            return isExpired || unitState.former() == null ? null : otherAllocation;
        }
        FormerRow before = unitState.former();
        if (before != null && isQuarantinedLongEnough(before, imported)) {
            return otherAllocation; // another replica reported the same orphan
        }
        Claimant claimant = pool.reservations().claimantOf(orphan.unit());
        boolean isReserved = claimant != null && !imported.mayHaveAddressOf(claimant);
        if (ofHolder != null && otherAllocation == null && !isReserved && ofHolder.unit() != orphan.unit()) {
            transaction.dropRightToReturn(ofHolder); // one allocation or right to return per subscriber and pool
        }
        int generation = CausalLength.join(imported.generation(), pool.nextCausalLength());
        long earliest = transaction.history().lastEnd(pool, orphan.unit());
        UnitState allocated = transaction.allocate(
                pool, orphan.unit(), toLocalRow(imported, generation, earliest, transaction), false);
        if (otherAllocation == null && !isReserved) {
            count.adopted++;
            return allocated;
        }
        count.quarantined++;
        transaction.end(allocated, quarantine(allocated.row(), before, transaction), EndReason.SUPERSEDED);
        return otherAllocation;
    }

    /**
     * True if the orphan is no second user of the lease's address: its holder has released it, or the lease has its sessions.
     * The lines of a shared user name get other identities if they report in another order than they logged in.
     */
    private static boolean isAccountedFor(AllocationRow orphan, UnitState lease, BatchTransaction transaction) {
        List<AccountingSession> lost = filter(orphan.usage().sessions(), AccountingSession::isUser);
        List<AccountingSession> known = filter(lease.row().usage().sessions(), AccountingSession::isUser);
        boolean isLearned = !lost.isEmpty()
                && orphan.holder().subscriber().equals(lease.row().holder().subscriber())
                && all(
                        lost,
                        session -> !session.id().isEmpty()
                                && any(
                                        known,
                                        other -> other.id().equals(session.id())
                                                && other.bng().equals(session.bng())));
        return isLearned
                || transaction
                        .history()
                        .isReleasedSince(
                                lease.pool(), lease.unit(), orphan.holder(), orphan.renewedAtMillis(), entry -> true);
    }

    private static boolean isQuarantinedLongEnough(FormerRow former, AllocationRow imported) {
        boolean isSameHolder =
                former.kind().isStrictQuarantine() && former.holder().equals(imported.holder());
        long end = imported.type() == AllocType.PERMANENT ? Long.MAX_VALUE : imported.expiresAtMillis();
        return isSameHolder && former.restedAtMillis() >= Math.min(end, former.endedAtMillis() + QUARANTINE_MILLIS_MAX);
    }

    /**
     * Returns true if the unit may have a holder. A holder keeps a unit in the part that a shrinking pool gives up
     * until the shrink is complete.
     */
    public static boolean mayHaveHolder(AddressPlan plan, long unit) {
        return plan.stays(unit) ? !plan.isWithheld(unit) : !plan.isGivenUp(unit);
    }

    /**
     * Converts an imported row for this segment. Its timestamps are clamped between {@code earliestMillis} and the
     * local clock, which may be behind the source's clock, so that no renewal precedes them. The deadline stays,
     * because the holder knows it, unless the lease is so overdue that it would end before it begins.
     *
     * @param earliestMillis the end of the unit's last history entry; the entries of one unit must never overlap
     */
    static AllocationRow toLocalRow(
            AllocationRow imported, int generation, long earliestMillis, BatchTransaction transaction) {
        long now = transaction.clockMillis();
        long allocatedAt = Math.max(Math.min(imported.allocatedAtMillis(), now), earliestMillis);
        long attachedAt = Math.max(Math.min(imported.attachedAtMillis(), now), earliestMillis);
        return toLocalRow(imported, generation, allocatedAt, attachedAt, transaction);
    }

    /**
     * Extends a local allocation with an imported row of the same holder. The allocation time stays. A different
     * attachment applies only from now on, so the history keeps the local attachment until now.
     */
    private static AllocationRow extended(AllocationRow local, AllocationRow imported, BatchTransaction transaction) {
        boolean isSameAttachment =
                imported.attachment().equals(local.attachment()) && !isOtherDevice(local, imported, transaction);
        long attachedAt = isSameAttachment
                ? local.attachedAtMillis()
                : Math.max(transaction.clockMillis(), local.allocatedAtMillis());
        int generation = Math.max(local.generation(), imported.generation());
        return toLocalRow(imported, generation, local.allocatedAtMillis(), attachedAt, transaction);
    }

    /** Another MAC address counts as another attachment, because lines may share a user name. */
    private static boolean isOtherDevice(AllocationRow local, AllocationRow imported, BatchTransaction transaction) {
        return transaction.rules().followsDevice() && !Arrays.equals(local.mac(), imported.mac());
    }

    private static AllocationRow toLocalRow(
            AllocationRow imported,
            int generation,
            long allocatedAtMillis,
            long attachedAtMillis,
            BatchTransaction transaction) {
        long renewedAtMillis =
                Math.max(Math.min(imported.renewedAtMillis(), transaction.clockMillis()), allocatedAtMillis);
        return transaction
                .edit(imported)
                .generation(generation)
                .since(allocatedAtMillis)
                .attachedAt(attachedAtMillis)
                .renewedAt(renewedAtMillis)
                .expiresAt(
                        imported.type() == AllocType.PERMANENT
                                ? 0
                                : Math.max(imported.expiresAtMillis(), renewedAtMillis))
                .usage(imported.usage().withClaims(imported.claims().restored(transaction.clockMillis())))
                .build();
    }

    /**
     * Returns the quarantine row for an allocation that is superseded while its holder may still use the address.
     *
     * @param before the unit's previous former row; the new quarantine lasts at least as long as that row's
     */
    static FormerRow quarantine(AllocationRow allocated, @Nullable FormerRow before, BatchTransaction transaction) {
        long now = transaction.clockMillis();
        long inUseMillis =
                allocated.type() == AllocType.PERMANENT ? QUARANTINE_MILLIS_MAX : allocated.expiresAtMillis() - now;
        inUseMillis = transaction.rules().remainingUseMillis(allocated, inUseMillis);
        long quarantineMillis = before == null ? inUseMillis : Math.max(inUseMillis, before.restedAtMillis() - now);
        return new FormerRow(
                StrictQuarantine.AFTER_COLLISION,
                allocated.holder(),
                CausalLength.afterRemove(allocated.generation()),
                transaction.incarnation(),
                transaction.seq(),
                now,
                0,
                Math.min(Math.max(quarantineMillis, 0), QUARANTINE_MILLIS_MAX));
    }
}
