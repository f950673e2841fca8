package io.nexus.statemachine.allocator;

import io.nexus.crdt.Digest;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.command.Command.Decline;
import io.nexus.statemachine.command.Command.Expire;
import io.nexus.statemachine.command.Command.Release;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.SeatCommand;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.RecentRow;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies Release, Decline and Expire. The id of every release is recorded, even if it found no allocation, so that a
 * late duplicate cannot free an address that the subscriber got afterwards. An instance lives for one batch.
 */
final class ReleaseHandler {
    private static final byte[] NOTHING = new byte[0];
    /** Fingerprint suffixes for a command that was rejected for its generation, and for a decline. */
    private static final int CHANGED = 1;

    private static final int DECLINES = 2;
    /** The fingerprint tag that precedes a gateway id. */
    private static final int AT = 3;

    private final BatchTransaction draft;
    private final CommandDeduplicator replays;

    ReleaseHandler(BatchTransaction draft, CommandDeduplicator replays) {
        this.draft = draft;
        this.replays = replays;
    }

    /* --------------- release and decline --------------- */

    Outcome release(long commandId, Release command, @Nullable PoolState pool) {
        return end(commandId, call(command), pool);
    }

    Outcome decline(long commandId, Decline command, @Nullable PoolState pool) {
        return end(commandId, call(command), pool);
    }

    private static Call call(Release command) {
        return new Call(
                command.instance(), command.owner(), command.prefix(), command.generation(), command.gateway(), false);
    }

    private static Call call(Decline command) {
        return new Call(
                command.instance(), command.owner(), command.prefix(), command.generation(), command.gateway(), true);
    }

    /** The common fields of a Release or Decline command. */
    private record Call(
            int instance, Identity owner, @Nullable Prefix prefix, int generation, String gateway, boolean declines) {
        boolean names(Allocation allocation) {
            boolean isThis = prefix == null || prefix.equals(allocation.prefix());
            return isThis && allocation.attachment().mayBeAt(gateway);
        }

        Outcome nothingHeld(PoolState pool) {
            return gateway.isEmpty()
                    ? Refusals.nothingHeld(pool, owner, prefix)
                    : Refusals.nothingHeldAt(pool, owner, gateway);
        }

        int body() {
            return digest(bytes());
        }

        int changedBody() {
            return digest(bytes().u8(CHANGED));
        }

        private static int digest(ByteWriter bytes) {
            return (int) Digest.of(bytes.toByteArray(), NOTHING).lo();
        }

        private ByteWriter bytes() {
            ByteWriter bytes = new ByteWriter(128);
            bytes.u32(instance & 0xffff_ffffL)
                    .string(owner.subscriber())
                    .bytes(owner.duid())
                    .u32(owner.iaid() & 0xffff_ffffL);
            if (prefix != null) {
                bytes.u64(prefix.hi()).u64(prefix.lo()).u8(prefix.length());
            }
            if (generation != 0) {
                bytes.u32(generation);
            }
            if (!gateway.isEmpty()) {
                bytes.u8(AT).string(gateway);
            }
            return declines ? bytes.u8(DECLINES) : bytes;
        }
    }

    private Outcome end(long commandId, Call call, @Nullable PoolState pool) {
        if (pool == null) {
            return Refusals.unknownPool(call.instance);
        }
        RecentRow.Entry known = replays.find(commandId);
        if (known != null) {
            return again(commandId, known, call, pool);
        }
        if (pool.isSealed()) {
            return Refusals.sealed(pool);
        }
        if (call.prefix != null && pool.plan().unit(call.prefix).isEmpty()) {
            return Refusals.notOfPool(pool, call.prefix);
        }
        UnitChange held = draft.find(pool, call.owner);
        if (held == null || !call.names(held.allocation())) {
            replays.remember(new RecentRow.Refused(commandId, call.body()));
            return call.nothingHeld(pool);
        }
        if (held.row().commandId() == commandId) {
            return Refusals.idReused("the allocation");
        }
        if (!held.isOf(call.generation)) {
            replays.remember(new RecentRow.Refused(commandId, call.changedBody()));
            return Refusals.generationChanged(pool, call.owner, call.generation);
        }
        Allocation allocation = held.allocation();
        replays.remember(new RecentRow.Released(commandId, call.body(), held.ended()));
        if (call.declines) {
            draft.end(held, Remains.declined(pool.terms(), held.row(), draft), EndReason.DECLINED);
        } else {
            draft.end(held, Remains.released(held, draft.clockMillis(), draft), EndReason.RELEASED);
        }
        return Accepted.of(true, allocation);
    }

    private static Outcome again(long commandId, RecentRow.Entry known, Call call, PoolState pool) {
        if (known instanceof RecentRow.Released released
                && released.commandId() == commandId
                && released.body() == call.body()
                && released.ended().instance() == call.instance) {
            RecentRow.Ended ended = released.ended();
            return Accepted.of(true, ended.row().toAllocation(pool.entry(), ended.unit()));
        }
        if (known instanceof RecentRow.Refused refused && refused.body() == call.body()) {
            return call.nothingHeld(pool);
        }
        if (known instanceof RecentRow.Refused refused && refused.body() == call.changedBody()) {
            return Refusals.generationChanged(pool, call.owner, call.generation);
        }
        return Refusals.idReused("another request");
    }

    /** Returns the fingerprint of a release. It is part of the stored format, so its test vectors must never change. */
    static int body(Release command) {
        return call(command).body();
    }

    /** Ends an offer early, with the same effect as its expiry. Any other allocation stays. */
    Outcome withdraw(SeatCommand.LeaveSeat command, @Nullable PoolState pool) {
        UnitChange held = pool == null || pool.isSealed() ? null : draft.find(pool, command.owner());
        if (held == null || !held.row().stage().isOffer() || held.row().causalLength() != command.generation()) {
            return Accepted.UNCHANGED;
        }
        Allocation allocation = held.allocation();
        replays.rememberEnd(held, draft.clockMillis());
        draft.end(held, Remains.released(held, draft.clockMillis(), draft), EndReason.UNCONFIRMED);
        return Accepted.of(true, allocation);
    }

    /* --------------- expire --------------- */

    /** Checks each unit again, because it may have been renewed, released or reallocated since the proposal. */
    Outcome expire(Expire command, @Nullable PoolState pool) {
        if (pool == null) {
            return Accepted.UNCHANGED;
        }
        List<Allocation> ended = new ArrayList<>();
        boolean changed = false;
        for (long unit : command.units()) {
            UnitChange held = draft.at(pool, unit);
            FormerRow left = held.former();
            if (left != null) {
                changed |= reclaim(held, left);
            } else if (held.isAllocated() && held.row().endedBy(draft.clockMillis())) {
                ended.add(held.allocation());
                expire(held);
                changed = true;
            }
        }
        return changed ? new Accepted(true, ended, null) : Accepted.UNCHANGED;
    }

    /** Ends an expired lease or offer. */
    void expire(UnitChange held) {
        replays.rememberEnd(held, draft.clockMillis());
        EndReason reason = held.row().stage().isOffer() ? EndReason.UNCONFIRMED : EndReason.EXPIRED;
        draft.end(held, Remains.released(held, draft.clockMillis(), draft), reason);
    }

    /**
     * Frees a unit whose hold and quarantine are over, and returns true if its row changes. A pool with policy LRU
     * keeps the row, which gives the order of reuse.
     */
    private boolean reclaim(UnitChange held, FormerRow left) {
        PoolState pool = held.pool();
        if (!pool.isSealed() && left.freeAtMillis() > draft.clockMillis()) {
            return false;
        }
        boolean isOrdered = pool.terms().policy() == AllocPolicy.LRU
                && pool.reservations().at(held.unit()) == null
                && !pool.plan().isGivenUp(held.unit());
        if (!isOrdered || pool.isSealed()) {
            draft.become(held, left, null);
            return true;
        }
        boolean isDeclined = left.kind() == FormerRow.Kind.DECLINED;
        FormerRow last = isDeclined ? Remains.rested(left, draft) : left;
        if (isDeclined) {
            draft.become(held, left, last);
        }
        draft.leave(held, last); // the row records the last use
        return isDeclined;
    }
}
