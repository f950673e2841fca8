package io.nexus.statemachine.allocator;

import io.nexus.statemachine.codec.MalformedBytes;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Command.AdoptOrphans;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.command.SeatCommand.KeepSeat;
import io.nexus.statemachine.command.SeatCommand.TakeSeat;
import io.nexus.statemachine.command.ShrinkPool;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.model.Orphan;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.RecoveryRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.RowUpdate;
import java.util.ArrayList;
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
final class Adoption {
    /** The longest quarantine, which applies to allocations without a deadline: one year. */
    static final long REST_MILLIS_MAX = 365L * 24 * 3600 * 1000;

    /**
     * Commands that are rejected during recovery, because an orphan adopted later may lie in the units that they
     * affect.
     */
    private static final Set<Class<? extends Command>> UNSAFE =
            Set.of(Command.Reserve.class, ShrinkPool.class, Command.SealPool.class, Command.ReleaseGateway.class);

    /** Commands that are rejected during recovery if the segment has no row for their subscriber. */
    private static final Set<Class<? extends Command>> PERSONAL = Set.of(
            Command.Allocate.class,
            Command.Offer.class,
            Command.Release.class,
            Command.Decline.class,
            Command.Renew.class,
            Command.Confirm.class,
            KeepSeat.class);

    private final RestoredPools restored = new RestoredPools();
    private @Nullable RecoveryRow stored;
    private @Nullable RecoveryRow row;

    /** Returns the progress of backup restores, whose rows {@link RestoredRows} applies. */
    RestoredPools restored() {
        return restored;
    }

    void clear() {
        restored.clear();
        stored = null;
        row = null;
    }

    void found(byte[] value) {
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

    /** Returns the rejection for a command that must wait until recovery or a restore is complete, or null. */
    @Nullable
    Rejected refusal(Command command, BatchTransaction draft, Map<Integer, PoolState> pools) {
        RecoveryRow now = row;
        if (now == null || now.settled()) {
            return restored.refusal(command, draft, pools);
        }
        boolean waits = UNSAFE.contains(command.getClass())
                || (PERSONAL.contains(command.getClass())
                        && hasNothing(draft, pools, CommandScope.allOf(command).get(0)))
                || (command instanceof TakeSeat take && hasNothing(draft, pools, take));
        return waits ? unsettled() : restored.refusal(command, draft, pools);
    }

    /** Why a command that needs all of the pool's leases has to wait; null if it need not. */
    @Nullable
    Rejected refusalOfPool(int instance) {
        RecoveryRow now = row;
        return now == null || now.settled() ? restored.refusalOfPool(instance) : unsettled();
    }

    private static Rejected unsettled() {
        return Rejected.because(
                Reason.SEGMENT_RECOVERING,
                "The segment was rebuilt and is still recovering its allocations. Try again shortly.");
    }

    private static boolean hasNothing(BatchTransaction draft, Map<Integer, PoolState> pools, TakeSeat take) {
        for (int instance : take.group().locals()) {
            PoolState pool = pools.get(instance);
            if (pool != null && draft.find(pool, take.owner()) != null) {
                return false;
            }
        }
        return true;
    }

    private static boolean hasNothing(BatchTransaction draft, Map<Integer, PoolState> pools, CommandScope subject) {
        PoolState pool = pools.get(subject.instance());
        return pool != null && subject.owner() != null && draft.find(pool, subject.owner()) == null;
    }

    /* --------------- adopting orphans --------------- */

    /**
     * Adopts the orphans of a command. For each orphan the outcome lists the current allocation of its unit or, if the
     * unit is quarantined, the allocation that its holder has instead. The outcome omits an orphan that fits no pool of
     * this segment, whose unit is reserved for another subscriber, that has expired, or that its holder has released
     * since.
     */
    Outcome adopt(AdoptOrphans command, BatchTransaction draft, Map<Integer, PoolState> pools) {
        RecoveryRow now = row;
        boolean ofRecovery = command.incarnation() != 0;
        if (ofRecovery && (now == null || now.incarnation() != command.incarnation() || now.settled())) {
            return Accepted.UNCHANGED;
        }
        Count count = new Count();
        List<Allocation> answers = new ArrayList<>();
        for (Orphan orphan : command.orphans()) {
            UnitChange held = adopt(orphan, draft, pools.get(orphan.instance()), count);
            if (held != null) {
                answers.add(held.allocation());
            }
        }
        if (ofRecovery && now != null) {
            row = new RecoveryRow(
                    now.incarnation(),
                    command.last(),
                    now.adopted() + count.adopted,
                    now.quarantined() + count.quarantined,
                    now.collided() + count.collided);
        }
        return new Accepted(true, answers, null);
    }

    private static final class Count {
        private long adopted;
        private long quarantined;
        private long collided;
    }

    private @Nullable UnitChange adopt(Orphan orphan, BatchTransaction draft, @Nullable PoolState pool, Count count) {
        AllocationRow theirs = pool == null || pool.isSealed() ? null : decode(orphan.row());
        if (theirs == null || pool == null || !pool.isInside(orphan.unit()) || !mayBeHis(pool.plan(), orphan.unit())) {
            return null;
        }
        pool.hearOf(theirs.causalLength());
        draft.pools().touch(pool);
        UnitChange held = draft.at(pool, orphan.unit());
        if (held.isAllocated()) {
            AllocationRow ours = held.row();
            boolean same = ours.owner().equals(theirs.owner());
            count.collided += same ? 0 : 1;
            if (same && theirs.outlasts(ours)) {
                draft.replace(held, extended(ours, theirs, draft));
            }
            return held;
        }
        UnitChange known = draft.ofOwner(pool, theirs.owner());
        UnitChange instead = known != null && known.isAllocated() ? known : null;
        boolean isOver = theirs.endedBy(draft.clockMillis());
        if (isOver || draft.history().isGivenBackSince(pool, orphan.unit(), theirs)) {
            new RestoredUnits(draft, restored).remember(pool, orphan.unit(), theirs);
            return isOver || held.former() == null ? null : instead;
        }
        FormerRow before = held.former();
        if (before != null && restsLongEnough(before, theirs)) {
            return instead; // another replica reported the same orphan
        }
        Claimant claimant = pool.reservations().at(orphan.unit());
        boolean isReserved = claimant != null && !claimant.is(theirs.owner(), theirs.mac());
        if (known != null && instead == null && !isReserved && known.unit() != orphan.unit()) {
            draft.abandon(known); // one allocation or right to return per subscriber and pool
        }
        int generation = Math.max(theirs.causalLength(), pool.nextCausalLength());
        long earliest = draft.history().lastEnd(pool, orphan.unit());
        UnitChange given = draft.give(pool, orphan.unit(), entered(theirs, generation, earliest, draft), false);
        if (instead == null && !isReserved) {
            count.adopted++;
            return given;
        }
        count.quarantined++;
        draft.end(given, rest(given.row(), before, draft), EndReason.SUPERSEDED);
        return instead;
    }

    private static boolean restsLongEnough(FormerRow left, AllocationRow theirs) {
        boolean isHis = left.kind() == FormerRow.Kind.DECLINED && left.owner().equals(theirs.owner());
        long end = theirs.type() == AllocType.PERMANENT ? Long.MAX_VALUE : theirs.expiresAtMillis();
        return isHis && left.restedAtMillis() >= Math.min(end, left.endedAtMillis() + REST_MILLIS_MAX);
    }

    /**
     * Returns true if the unit may have a holder. A holder keeps a unit in the part that a shrinking pool gives up
     * until the shrink is complete.
     */
    static boolean mayBeHis(AddressPlan plan, long unit) {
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
     * because the holder knows it.
     *
     * @param earliestMillis the end of the unit's last history entry; the entries of one unit must never overlap
     */
    static AllocationRow entered(AllocationRow theirs, int generation, long earliestMillis, BatchTransaction draft) {
        long now = draft.clockMillis();
        long allocatedAt = Math.max(Math.min(theirs.allocatedAtMillis(), now), earliestMillis);
        long attachedAt = Math.max(Math.min(theirs.attachedAtMillis(), now), earliestMillis);
        return entered(theirs, generation, allocatedAt, attachedAt, draft);
    }

    /**
     * Extends a local allocation with an imported row of the same holder. The allocation time stays. A different
     * attachment applies only from now on, so the history keeps the local attachment until now.
     */
    private static AllocationRow extended(AllocationRow ours, AllocationRow theirs, BatchTransaction draft) {
        boolean isThere = theirs.attachment().equals(ours.attachment());
        long attachedAt = isThere ? ours.attachedAtMillis() : Math.max(draft.clockMillis(), ours.allocatedAtMillis());
        int generation = Math.max(ours.causalLength(), theirs.causalLength());
        return entered(theirs, generation, ours.allocatedAtMillis(), attachedAt, draft);
    }

    private static AllocationRow entered(
            AllocationRow theirs,
            int generation,
            long allocatedAtMillis,
            long attachedAtMillis,
            BatchTransaction draft) {
        return new AllocationRow(
                theirs.type(),
                generation,
                draft.incarnation(),
                draft.seq(),
                theirs.commandId(),
                theirs.owner(),
                theirs.mac(),
                allocatedAtMillis,
                Math.max(Math.min(theirs.renewedAtMillis(), draft.clockMillis()), allocatedAtMillis),
                theirs.expiresAtMillis(),
                theirs.stage(),
                theirs.attachment(),
                attachedAtMillis,
                theirs.leaseMillis(),
                theirs.usage());
    }

    /**
     * Returns the quarantine row for an allocation that is superseded while its holder may still use the address.
     *
     * @param before the unit's previous former row; the new quarantine lasts at least as long as that row's
     */
    static FormerRow rest(AllocationRow given, @Nullable FormerRow before, BatchTransaction draft) {
        long now = draft.clockMillis();
        long his = given.type() == AllocType.PERMANENT ? REST_MILLIS_MAX : given.expiresAtMillis() - now;
        long left = before == null ? his : Math.max(his, before.restedAtMillis() - now);
        return new FormerRow(
                FormerRow.Kind.DECLINED,
                given.owner(),
                given.causalLength() + 1,
                draft.incarnation(),
                draft.seq(),
                now,
                0,
                Math.min(Math.max(left, 0), REST_MILLIS_MAX));
    }

    /** Appends this batch's changes to the recovery and restoration rows. */
    void write(List<RowUpdate> to) {
        restored.write(to);
        RecoveryRow now = row;
        if (now != null && !now.equals(stored)) {
            to.add(new RowUpdate(RowKeys.recovery(), stored == null ? null : stored.encode(), now.encode()));
            stored = now;
        }
    }
}
