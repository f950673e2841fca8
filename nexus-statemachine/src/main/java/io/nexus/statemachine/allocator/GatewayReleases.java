package io.nexus.statemachine.allocator;

import io.nexus.crdt.Digest;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.command.Command.FinishRelease;
import io.nexus.statemachine.command.Command.ReleaseGateway;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.CutoffsRow.Cutoff;
import io.nexus.statemachine.rows.RecentRow;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Applies ReleaseGateway and FinishRelease, which release the allocations of one BNG (one gateway id) in a pool.
 *
 * <p>A release of all allocations is atomic, however many there are. A batch updates only a bounded number of rows, so
 * that change sets stay small and other requests do not wait long. For the remaining rows the pool stores a cutoff,
 * which marks them as ended. {@link #settle} updates any such row before a later command reads it. An instance lives
 * for one batch.
 */
final class GatewayReleases {
    /** The most rows that a batch changes, about half a megabyte of change set. It examines at most twice as many. */
    static final int ROWS_PER_BATCH = 4_096;

    private static final byte[] NOTHING = new byte[0];

    private final BatchTransaction draft;
    private final CommandDeduplicator replays;
    private int ended;
    private int spared; // examined and not ended
    private final int rowsMax;
    private final Set<Integer> cutOff;

    /**
     * Creates the handler for one batch.
     *
     * @param rowsMax the most rows that the batch may change
     * @param cutOff the pool instances with pending cutoffs; this class keeps the set up to date
     */
    GatewayReleases(BatchTransaction draft, CommandDeduplicator replays, int rowsMax, Set<Integer> cutOff) {
        this.cutOff = cutOff;
        this.draft = draft;
        this.replays = replays;
        this.rowsMax = rowsMax;
    }

    /* --------------- starting a release --------------- */

    Outcome release(long commandId, ReleaseGateway command, @Nullable PoolState pool) {
        if (pool == null) {
            return Refusals.unknownPool(command.instance());
        }
        RecentRow.Entry known = replays.find(commandId);
        if (known != null) {
            return known instanceof RecentRow.Counted counted && counted.body() == body(command)
                    ? Accepted.counted(counted.count())
                    : Refusals.idReused("another request");
        }
        if (pool.isSealed()) {
            return Refusals.sealed(pool);
        }
        String gateway = command.gateway();
        if (gateway.isEmpty() || gateway.getBytes(StandardCharsets.UTF_8).length > Attachment.GATEWAY_BYTES_MAX) {
            return Refusals.invalid("gateway_id", "must be 1 to " + Attachment.GATEWAY_BYTES_MAX + " bytes long");
        }
        if (command.isPart()) {
            return endPart(pool, command);
        }
        if (!command.isOfEverything()) {
            long idle = endIdle(pool, command);
            replays.remember(new RecentRow.Counted(commandId, body(command), idle));
            return Accepted.counted(idle);
        }
        GatewaySessions sessions = pool.sessions();
        long count = sessions.count(gateway) - sessions.left(gateway);
        boolean isMuch = sessions.count(gateway) > rowsMax - ended;
        if (isMuch && sessions.cutoffs() == GatewaySessions.CUTOFFS_MAX) {
            return Rejected.because(
                    Reason.OVERLOADED,
                    "The pool is already releasing the allocations of %d BNGs. Try again shortly.",
                    sessions.cutoffs());
        }
        if (isMuch) {
            cutOff(pool, gateway, count);
        } else {
            sessions.from(gateway, 0, rowsMax).forEach(unit -> end(pool, unit));
        }
        replays.remember(new RecentRow.Counted(commandId, body(command), count));
        return Accepted.counted(count);
    }

    /**
     * Examines the BNG's next units: as many as the batch has room for, and at least one. The command id is not
     * recorded, because a duplicate also ends only leases that have been idle since the given time.
     */
    private Outcome endPart(PoolState pool, ReleaseGateway command) {
        int room = Math.max(1, rowsMax - ended - spared);
        List<Long> units = pool.sessions().from(command.gateway(), command.fromUnit(), room);
        int count = 0;
        for (long unit : units) {
            count += endIfIdle(pool, unit, command) ? 1 : 0;
        }
        spared += units.size() - count;
        return new Outcome.ReleasedPart(count, units.size() < room ? 0 : units.get(room - 1) + 1);
    }

    /**
     * Applies the undivided form that older logs contain. It scans the BNG's rows until the batch is full, and has room
     * to end at least one lease.
     */
    private long endIdle(PoolState pool, ReleaseGateway command) {
        GatewaySessions sessions = pool.sessions();
        int room = Math.max(1, rowsMax - ended);
        int count = 0;
        List<Long> next = sessions.from(command.gateway(), 0, room);
        while (!next.isEmpty()) {
            for (long unit : next) {
                count += endIfIdle(pool, unit, command) ? 1 : 0;
            }
            next = sessions.from(command.gateway(), next.get(next.size() - 1) + 1, room - count);
        }
        return count;
    }

    private boolean endIfIdle(PoolState pool, long unit, ReleaseGateway command) {
        AllocationRow row = draft.at(pool, unit).row();
        boolean isIdle = row.renewedAtMillis() < command.idleSinceMillis() && row.type() != AllocType.PERMANENT;
        boolean ends = isIdle && pool.sessions().of(row) == null;
        if (ends) {
            end(pool, unit);
        }
        return ends;
    }

    /**
     * Adds a cutoff. A cutoff covers only rows of earlier change sets, so this batch's own allocations end directly.
     */
    private void cutOff(PoolState pool, String gateway, long count) {
        List<Long> given = draft.givenThrough(pool, gateway);
        given.forEach(unit -> end(pool, unit));
        if (count > given.size()) {
            long left = count - given.size();
            Cutoff cutoff = new Cutoff(gateway, draft.incarnation(), draft.seq(), draft.clockMillis(), left, 0);
            pool.sessions().add(cutoff);
            cutOff.add(pool.instance());
            draft.pools().touch(pool);
        }
    }

    private void end(PoolState pool, long unit) {
        UnitChange held = draft.at(pool, unit);
        if (!settle(held)) {
            ended++;
            replays.rememberEnd(held, draft.clockMillis());
            draft.end(held, Remains.released(held, draft.clockMillis(), draft), EndReason.GATEWAY_RELEASED);
        }
    }

    /** Returns the command's fingerprint, which is part of the stored format. */
    private static int body(ReleaseGateway command) {
        ByteWriter bytes =
                new ByteWriter(80).u32(command.instance() & 0xffff_ffffL).string(command.gateway());
        if (!command.isOfEverything()) {
            bytes.vint(command.idleSinceMillis());
        }
        return (int) Digest.of(bytes.toByteArray(), NOTHING).lo();
    }

    /* --------------- applying cutoffs to rows --------------- */

    void forgetCarriedOut(Map<Integer, PoolState> pools) {
        cutOff.removeIf(instance -> {
            PoolState pool = pools.get(instance);
            return pool == null || !pool.sessions().isCutOff();
        });
    }

    Outcome finish(FinishRelease command, @Nullable PoolState pool) {
        return pool != null && goOn(pool) ? Accepted.CHANGED : Accepted.UNCHANGED;
    }

    /** Updates rows of the oldest cutoffs, as many as the batch has room for. Returns false if it updated none. */
    boolean goOn(PoolState pool) {
        GatewaySessions sessions = pool.sessions();
        boolean changed = false;
        int looked = 0;
        while (sessions.isCutOff() && ended < rowsMax && looked < 2 * rowsMax) {
            Cutoff cutoff = sessions.first();
            List<Long> units = sessions.from(cutoff.gateway(), cutoff.nextUnit(), rowsMax - ended);
            Invariant.check(
                    !units.isEmpty(),
                    "a cutoff has %d units pending in pool %d, but its BNG has none",
                    cutoff.left(),
                    pool.instance());
            looked += units.size();
            units.forEach(unit -> settle(draft.at(pool, unit)));
            sessions.advance(cutoff.seq(), cutoff.gateway(), units.get(units.size() - 1) + 1);
            changed = true;
        }
        if (changed) {
            draft.pools().touch(pool);
        }
        return changed;
    }

    /** Updates the unit's row if a cutoff has ended its allocation, and returns true in that case. */
    boolean settle(UnitChange held) {
        Cutoff cutoff = held.isAllocated() ? held.pool().sessions().of(held.row()) : null;
        if (cutoff == null) {
            return false;
        }
        ended++;
        replays.rememberEnd(held, draft.clockMillis());
        held.pool().sessions().carriedOut(cutoff);
        long then = cutoff.clockMillis();
        draft.end(held, Remains.released(held, then, draft), EndReason.GATEWAY_RELEASED, then);
        return true;
    }

    /** Applies pending cutoffs to every unit in a command's scope, so that the command sees the current state. */
    void settle(CommandScope subject, @Nullable PoolState pool) {
        if (pool == null || !pool.sessions().isCutOff()) {
            return;
        }
        if (subject.owner() != null) {
            draft.unitsOf(pool, subject.owner().subscriber()).forEach(unit -> settle(draft.at(pool, unit)));
            settleUnit(pool, pool.reservedFor(subject.owner(), subject.mac()));
        }
        if (subject.prefix() != null) {
            settleUnit(pool, pool.plan().unit(subject.prefix()).orElse(UnitBitmap.NONE));
        }
        for (long unit : subject.units()) {
            settleUnit(pool, unit);
        }
    }

    private void settleUnit(PoolState pool, long unit) {
        if (pool.isAllocated(unit)) {
            settle(draft.at(pool, unit));
        }
    }
}
