package io.nexus.statemachine.allocator;

import static io.nexus.statemachine.allocator.session.Loops.all;
import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.statemachine.codec.MalformedBytes;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Command.AdoptOrphans;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.command.SeatCommand.KeepSeat;
import io.nexus.statemachine.command.SeatCommand.TakeSeat;
import io.nexus.statemachine.command.ShrinkPool;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.BlockLayout;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.model.Orphan;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.CollisionRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.RecoveryRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.RowUpdate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Applies the commands of disaster recovery in a segment. It adopts orphans: allocations that the lost Raft group
 * committed and that the rebuilt segment lacks. Until adoption is complete, it rejects commands that could conflict
 * with an orphan.
 *
 * <p>Adoption never takes an address from its current holder and never gives a subscriber two units of a pool. If an
 * orphan's holder has another address by now, the orphan's address is quarantined for as long as that holder may still
 * use it.
 *
 * <p>An instance lives as long as the engine and is single-threaded.
 */
final class RecoveryHandler {
    /** The longest quarantine, which applies to allocations without a deadline: one year. */
    static final long QUARANTINE_MILLIS_MAX = 365L * 24 * 3600 * 1000;

    /**
     * Commands that are rejected during recovery, because an orphan adopted later may lie in the units that they
     * affect.
     */
    private static final Set<Class<? extends Command>> BLOCKED_COMMANDS =
            Set.of(Command.Reserve.class, ShrinkPool.class, Command.SealPool.class, Command.ReleaseGateway.class);

    /** Commands that are rejected during recovery if the segment has no row for their subscriber. */
    private static final Set<Class<? extends Command>> SUBSCRIBER_COMMANDS = Set.of(
            Command.Allocate.class,
            Command.Offer.class,
            Command.Release.class,
            Command.Decline.class,
            Command.Renew.class,
            Command.Confirm.class,
            KeepSeat.class);

    private final RestoreProgress restoreProgress = new RestoreProgress();
    private @Nullable RecoveryRow stored;
    private @Nullable RecoveryRow row;

    /** Returns the progress of backup restores, whose rows {@link RestoreHandler} applies. */
    RestoreProgress restoreProgress() {
        return restoreProgress;
    }

    void clear() {
        restoreProgress.clear();
        stored = null;
        row = null;
    }

    void load(byte[] value) {
        stored = RecoveryRow.decode(value);
        row = stored;
    }

    /* --------------- blocking commands during recovery --------------- */

    /** Starts an incarnation. A duplicate changes nothing: the command may be proposed again before it is applied. */
    Outcome begin(Incarnation incarnation) {
        if (row != null && row.incarnation() >= incarnation.number()) {
            return Accepted.UNCHANGED;
        }
        row = new RecoveryRow(incarnation.number(), !incarnation.holding(), 0, 0, 0);
        return Accepted.CHANGED;
    }

    /**
     * Pauses the blocks of a pool if the segment was rebuilt, because a BNG may still announce a binding that was lost. The
     * hour begins with the first call after the recovery, so it also covers a pool that reaches the segment later.
     */
    void pauseBlocks(PoolState pool, BatchTransaction transaction) {
        RecoveryRow now = row;
        if (now == null || pool.blocks().index() == null) {
            return;
        }
        long since =
                now.blocksPausedAtMillis() == 0 ? Math.max(1, transaction.clockMillis()) : now.blocksPausedAtMillis();
        row = new RecoveryRow(
                now.incarnation(), now.settled(), now.adopted(), now.quarantined(), now.collided(), since);
        pool.blocks().pauseUntil(since + BlockLayout.REST_MILLIS);
        transaction.pools().touch(pool);
    }

    /** True if {@link #pauseBlocks} has yet to be called for one of the pools. */
    boolean needsBlockPause(Collection<PoolState> pools) {
        return row != null
                && row.blocksPausedAtMillis() == 0
                && pools.stream().anyMatch(pool -> pool.blocks().index() != null);
    }

    /** Returns the rejection for a command that must wait until recovery or a restore is complete, or null. */
    @Nullable
    Rejected rejection(Command command, BatchTransaction transaction, Map<Integer, PoolState> pools) {
        RecoveryRow now = row;
        if (now == null || now.settled()) {
            return restoreProgress.rejection(command, transaction, pools);
        }
        boolean mustWait = BLOCKED_COMMANDS.contains(command.getClass())
                || (SUBSCRIBER_COMMANDS.contains(command.getClass())
                        && hasNoAllocation(
                                transaction, pools, CommandScope.allOf(command).get(0)))
                || (command instanceof TakeSeat take && hasNoAllocation(transaction, pools, take));
        return mustWait ? recovering() : restoreProgress.rejection(command, transaction, pools);
    }

    /** Why a command that needs all of the pool's leases has to wait; null if it need not. */
    @Nullable
    Rejected rejectionForPool(int instance) {
        RecoveryRow now = row;
        return now == null || now.settled() ? restoreProgress.rejectionForPool(instance) : recovering();
    }

    private static Rejected recovering() {
        return Rejected.because(
                Reason.SEGMENT_RECOVERING,
                "The segment was rebuilt and is still recovering its allocations. Try again shortly.");
    }

    private static boolean hasNoAllocation(BatchTransaction transaction, Map<Integer, PoolState> pools, TakeSeat take) {
        for (int instance : take.group().locals()) {
            PoolState pool = pools.get(instance);
            if (pool != null && transaction.subscribers().find(pool, take.holder()) != null) {
                return false;
            }
        }
        return true;
    }

    private static boolean hasNoAllocation(
            BatchTransaction transaction, Map<Integer, PoolState> pools, CommandScope scope) {
        PoolState pool = pools.get(scope.instance());
        return pool != null
                && scope.holder() != null
                && transaction.subscribers().find(pool, scope.holder()) == null;
    }

    /* --------------- adopting orphans --------------- */

    /**
     * Adopts the orphans of a command. For each orphan the outcome lists the current allocation of its unit or, if the
     * unit is quarantined, the allocation that its holder has instead. The outcome omits an orphan that fits no pool of
     * this segment, whose unit is reserved for another subscriber, that has expired, or that its holder has released
     * since.
     */
    Outcome adopt(
            AdoptOrphans command,
            BatchTransaction transaction,
            Map<Integer, PoolState> pools,
            CollisionUpdates collisions) {
        RecoveryRow now = row;
        boolean ofRecovery = command.incarnation() != 0;
        if (ofRecovery && (now == null || now.incarnation() != command.incarnation() || now.settled())) {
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
        if (ofRecovery && now != null) {
            row = new RecoveryRow(
                    now.incarnation(),
                    command.last(),
                    now.adopted() + count.adopted,
                    now.quarantined() + count.quarantined,
                    now.collided() + count.collided,
                    now.blocksPausedAtMillis());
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
        AllocationRow imported = pool == null || pool.isSealed() ? null : decode(orphan.row());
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
            if (!same && transaction.guard().tracksEvidence() && isAccountedFor(imported, unitState, transaction)) {
                return null;
            }
            count.collided += same ? 0 : 1;
            if (!same && transaction.guard().tracksEvidence()) {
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
            }
            return unitState;
        }
        UnitState ofHolder = transaction.subscribers().findIncludingHold(pool, imported.holder());
        UnitState otherAllocation = ofHolder != null && ofHolder.isAllocated() ? ofHolder : null;
        boolean isExpired = imported.endedBy(transaction.clockMillis())
                && !transaction.guard().keeps(pool, imported);
        if (isExpired || transaction.history().isReleasedSince(pool, orphan.unit(), imported)) {
            new UnitRestorer(transaction, restoreProgress).addToHistory(pool, orphan.unit(), imported);
            return isExpired || unitState.former() == null ? null : otherAllocation;
        }
        FormerRow before = unitState.former();
        if (before != null && isQuarantinedLongEnough(before, imported)) {
            return otherAllocation; // another replica reported the same orphan
        }
        Claimant claimant = pool.reservations().claimantOf(orphan.unit());
        boolean isReserved = claimant != null && !claimant.is(imported.holder(), imported.mac());
        if (ofHolder != null && otherAllocation == null && !isReserved && ofHolder.unit() != orphan.unit()) {
            transaction.dropRightToReturn(ofHolder); // one allocation or right to return per subscriber and pool
        }
        int generation = Math.max(imported.generation(), pool.nextCausalLength());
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
                        .isReleasedSince(lease.pool(), lease.unit(), orphan.holder(), orphan.renewedAtMillis());
    }

    private static boolean isQuarantinedLongEnough(FormerRow former, AllocationRow imported) {
        boolean isSameHolder =
                former.kind() == FormerRow.Kind.DECLINED && former.holder().equals(imported.holder());
        long end = imported.type() == AllocType.PERMANENT ? Long.MAX_VALUE : imported.expiresAtMillis();
        return isSameHolder && former.restedAtMillis() >= Math.min(end, former.endedAtMillis() + QUARANTINE_MILLIS_MAX);
    }

    /**
     * Returns true if the unit may have a holder. A holder keeps a unit in the part that a shrinking pool gives up
     * until the shrink is complete.
     */
    static boolean mayHaveHolder(AddressPlan plan, long unit) {
        return plan.stays(unit) ? !plan.isWithheld(unit) : !plan.isGivenUp(unit);
    }

    /** Returns null if the value is not an allocation row or is malformed. */
    static @Nullable AllocationRow decode(byte[] value) {
        try {
            return UnitRow.decode(value) instanceof AllocationRow allocation ? allocation : null;
        } catch (MalformedBytes | IllegalArgumentException e) {
            return null;
        }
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

    /** From feature level 3 on, another MAC address counts as another attachment, because lines may share a user name. */
    private static boolean isOtherDevice(AllocationRow local, AllocationRow imported, BatchTransaction transaction) {
        return transaction.guard().tracksEvidence() && !Arrays.equals(local.mac(), imported.mac());
    }

    private static AllocationRow toLocalRow(
            AllocationRow imported,
            int generation,
            long allocatedAtMillis,
            long attachedAtMillis,
            BatchTransaction transaction) {
        long renewedAtMillis =
                Math.max(Math.min(imported.renewedAtMillis(), transaction.clockMillis()), allocatedAtMillis);
        return new AllocationRow(
                imported.type(),
                generation,
                transaction.incarnation(),
                transaction.seq(),
                imported.commandId(),
                imported.holder(),
                imported.mac(),
                allocatedAtMillis,
                renewedAtMillis,
                imported.type() == AllocType.PERMANENT ? 0 : Math.max(imported.expiresAtMillis(), renewedAtMillis),
                imported.stage(),
                imported.attachment(),
                attachedAtMillis,
                imported.leaseMillis(),
                imported.usage());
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
        if (transaction.guard().row() != null && !allocated.usage().sessions().isEmpty()) {
            inUseMillis = Math.max(inUseMillis, allocated.leaseMillis()); // an overdue session needs time to report
        }
        long quarantineMillis = before == null ? inUseMillis : Math.max(inUseMillis, before.restedAtMillis() - now);
        return new FormerRow(
                FormerRow.Kind.DECLINED,
                allocated.holder(),
                allocated.generation() + 1,
                transaction.incarnation(),
                transaction.seq(),
                now,
                0,
                Math.min(Math.max(quarantineMillis, 0), QUARANTINE_MILLIS_MAX));
    }

    /** Appends this batch's changes to the recovery and restoration rows. */
    void write(List<RowUpdate> to) {
        restoreProgress.write(to);
        RecoveryRow now = row;
        if (now != null && !now.equals(stored)) {
            to.add(new RowUpdate(RowKeys.recovery(), stored == null ? null : stored.encode(), now.encode()));
            stored = now;
        }
    }
}
