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
 * Releases everything that was given through a gateway, as one decision however many they are. A batch changes a bounded
 * number of rows for it, so that no step of the feed is large and nobody waits long behind it; what is left is over all
 * the same from then on: {@link #settle} ends what a later command touches before that command sees it. Lives for one
 * batch.
 */
final class GatewayReleases {
    /** Rows changed in one batch, about half a megabyte of a step; looked at are twice as many at most. */
    static final int ROWS_PER_BATCH = 4_096;

    private static final byte[] NOTHING = new byte[0];

    private final BatchTransaction draft;
    private final CommandDeduplicator replays;
    private int ended;
    private int spared; // looked at, and left alone
    private final int rowsMax;
    private final Set<Integer> cutOff;

    /**
     * @param rowsMax changed in one batch
     * @param cutOff instances with releases that are not carried out; kept up to date here
     */
    GatewayReleases(BatchTransaction draft, CommandDeduplicator replays, int rowsMax, Set<Integer> cutOff) {
        this.cutOff = cutOff;
        this.draft = draft;
        this.replays = replays;
        this.rowsMax = rowsMax;
    }

    /* --------------- deciding --------------- */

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
            return Refusals.invalid("gateway_id", "must have 1 to " + Attachment.GATEWAY_BYTES_MAX + " bytes");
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
                    Reason.OVERLOADED, "%d gateways are being released in this pool: try again", sessions.cutoffs());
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
     * Looks at the next units of the gateway, as many as the batch has room for, but at one at least. It is not remembered:
     * a repetition, too, ends only what was not used since that time.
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

    /** As older logs have it: reads all rows of the gateway until the batch has no room, but ends one at least. */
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

    /** What this batch gave itself is ended at once: a cut-off tells what was given before by the step. */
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

    /** Fingerprint of the command, part of the durable format. */
    private static int body(ReleaseGateway command) {
        ByteWriter bytes =
                new ByteWriter(80).u32(command.instance() & 0xffff_ffffL).string(command.gateway());
        if (!command.isOfEverything()) {
            bytes.vint(command.idleSinceMillis());
        }
        return (int) Digest.of(bytes.toByteArray(), NOTHING).lo();
    }

    /* --------------- carrying out --------------- */

    void forgetCarriedOut(Map<Integer, PoolState> pools) {
        cutOff.removeIf(instance -> {
            PoolState pool = pools.get(instance);
            return pool == null || !pool.sessions().isCutOff();
        });
    }

    Outcome finish(FinishRelease command, @Nullable PoolState pool) {
        return pool != null && goOn(pool) ? Accepted.CHANGED : Accepted.UNCHANGED;
    }

    /** Changes rows of the oldest cut-offs, as many as the batch has room for. False if there was nothing to do. */
    boolean goOn(PoolState pool) {
        GatewaySessions sessions = pool.sessions();
        boolean changed = false;
        int looked = 0;
        while (sessions.isCutOff() && ended < rowsMax && looked < 2 * rowsMax) {
            Cutoff cutoff = sessions.first();
            List<Long> units = sessions.from(cutoff.gateway(), cutoff.nextUnit(), rowsMax - ended);
            Invariant.check(!units.isEmpty(), "%d of a gateway are left in pool %d", cutoff.left(), pool.instance());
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

    /** True if the unit was over already, and its row says so now. */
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

    /** Ends what is over of all that a command is about, so that it sees the pool as it is. */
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
