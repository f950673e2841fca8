package io.nexus.statemachine.rows;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.LossCause;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Value of a LEARNING row: how far a pool has recovered from a <em>loss</em> of writes. Needs feature level 3. The fields
 * are stored in their order, after a version.
 *
 * @param untilMillis the earliest end of the phase, which gives unknown BNGs and sessions time to show themselves. LEARNING also
 *     lasts until the listed BNGs are done. {@link Long#MAX_VALUE} if it has no end.
 * @param bngs the BNGs with sessions in the pool, newcomers, and those that synchronize; empty after LEARNING
 */
public record LearningRow(Loss loss, Phase phase, long untilMillis, List<BngWait> bngs) {
    /** The most BNGs that synchronize in one scope, or are opted in at one pool. Below feature level 6, the row follows no more. */
    public static final int BNGS_MAX = 1_024;

    /** The most BNGs that the row follows. A pool that reaches the limit may have missed one, so it does not resume by itself. */
    public static final int FOLLOWED_MAX = 4_096;

    private static final long GROWTH_DELAYED_MILLIS = TimeUnit.DAYS.toMillis(7);

    private static final int VERSION = 1;

    /** Also stores {@link Loss#leasesEndMillis}. Needs feature level 5. */
    private static final int VERSION_WITH_LEASES_END = 2;

    /** Also stores {@link Loss#cause}. Needs feature level 6. */
    private static final int VERSION_WITH_CAUSE = 3;

    /** The phases, in the order in which a pool passes them. The order is part of the durable format. */
    public enum Phase {
        /** Nothing shows that RADIUS uses the pool, so it serves the API. A RADIUS packet begins LEARNING. */
        WATCHING,
        /** The pool gives out no address that the lost writes may have assigned. */
        LEARNING,
        /** The pool serves everybody. As in the earlier phases, the likely choices of the lost writes go last. */
        AVOIDING,
        /** The pool behaves as usual. */
        OVER
    }

    /**
     * The loss. The rows up to the change set {@code incarnation} and {@code seq} may be outdated.
     *
     * @param endedMillis when the restore or recovery ended
     * @param waitMillis how long all callers wait after that
     * @param earlier the number of earlier losses whose choices the pool was still avoiding
     * @param beganMillis the time up to which the rows are right
     * @param leasesEndMillis when the lost leases of the BNGs that the pool no longer awaits have expired; 0 if there is no such BNG,
     *     and below feature level 5
     */
    public record Loss(
            long id,
            int incarnation,
            long seq,
            long endedMillis,
            long waitMillis,
            int earlier,
            long beganMillis,
            long leasesEndMillis,
            LossCause cause) {

        /** Returns this loss with lost leases that last at least until the given time. */
        public Loss withLeasesUntil(long millis) {
            return new Loss(
                    id,
                    incarnation,
                    seq,
                    endedMillis,
                    waitMillis,
                    earlier,
                    beganMillis,
                    Math.max(leasesEndMillis, millis),
                    cause);
        }
    }

    public LearningRow {
        bngs = List.copyOf(bngs);
    }

    /** True while a WATCHING pool gives BNGs no address: for three call intervals from the first call, and until each caller's table. */
    public boolean awaitsFirstTables(long nowMillis) {
        return phase == Phase.WATCHING
                && !bngs.isEmpty()
                && (bngs.stream().allMatch(each -> nowMillis - each.lastCallMillis() < SyncCommand.OUTAGE_MILLIS)
                        || bngs.stream().anyMatch(each -> !each.isDone() && !each.isSilent(nowMillis)));
    }

    /** Returns the waits on which LEARNING depends. A newcomer counts only if a listing or a waiver has cut another RADIUS BNG's wait short. */
    public List<BngWait> decidingBngs(long nowMillis) {
        boolean isCutShort = bngs.stream()
                .anyMatch(each -> each instanceof BngWait.Done && !each.bng().isOnApi());
        return bngs.stream()
                .filter(each -> !(each instanceof BngWait.Newcomer newcomer)
                        || (isCutShort && nowMillis < newcomer.untilMillis()))
                .toList();
    }

    /** Returns the end of LEARNING if all BNGs report from now on. A silent RADIUS BNG needs two intervals, or at most that at level 3. */
    public long expectedEndMillis(long nowMillis) {
        long end = Math.max(nowMillis, untilMillis);
        for (BngWait each : decidingBngs(nowMillis)) {
            if (each instanceof BngWait.Reports reports) {
                boolean needsTwoIntervals =
                        reports.isSilent(nowMillis) && !reports.bng().isOnApi();
                end = Math.max(
                        end,
                        needsTwoIntervals ? nowMillis + 2 * reports.intervalMillis() : reports.doneAtMillis(nowMillis));
            } else {
                end = Math.max(
                        end,
                        each instanceof BngWait.Newcomer newcomer ? newcomer.untilMillis() : each.lastCallMillis());
            }
        }
        return end;
    }

    /** Returns the end of the wait that the operator has asked for. */
    public long operatorWaitEndMillis() {
        return loss.endedMillis + loss.waitMillis;
    }

    /** Returns the end of the waits that no report or table can shorten: the operator's, and that for lost leases. */
    public long fixedWaitEndMillis() {
        return Math.max(operatorWaitEndMillis(), loss.leasesEndMillis);
    }

    /** True if the pool may have BNGs that the row has no room for. */
    public boolean isFull() {
        return bngs.size() >= FOLLOWED_MAX;
    }

    /**
     * True while the addresses that this pool gains have to wait, because the lost writes may have allocated them. The time limit is
     * needed because a pool without a lease time never leaves AVOIDING by itself.
     */
    public boolean delaysOwnGrowth(long nowMillis) {
        return phase != Phase.OVER && nowMillis - loss.endedMillis < GROWTH_DELAYED_MILLIS;
    }

    /** True while that also applies to all other pools. A Class or a token must not let one tenant delay the pools of another. */
    public boolean delaysAllGrowth(long nowMillis) {
        return delaysOwnGrowth(nowMillis) && loss.cause != LossCause.CLASS && loss.cause != LossCause.TOKEN;
    }

    /** Returns the number of losses whose choices the pool avoids. */
    public int avoidedLosses() {
        return phase == Phase.OVER ? 0 : loss.earlier + 1;
    }

    public byte[] encode() {
        int withoutCause = loss.leasesEndMillis == 0 ? VERSION : VERSION_WITH_LEASES_END;
        int version = loss.cause == LossCause.UNSTATED ? withoutCause : VERSION_WITH_CAUSE;
        ByteWriter out = new ByteWriter()
                .u8(version)
                .u64(loss.id)
                .vint31(loss.incarnation)
                .vint(loss.seq);
        out.vint(loss.endedMillis).vint(loss.waitMillis).vint31(loss.earlier).vint(loss.beganMillis);
        if (version >= VERSION_WITH_LEASES_END) {
            out.vint(loss.leasesEndMillis);
        }
        if (version >= VERSION_WITH_CAUSE) {
            out.vint(loss.cause.ordinal());
        }
        out.vint(phase.ordinal()).vint(untilMillis).vint(bngs.size());
        bngs.forEach(each -> each.write(out));
        return out.toByteArray();
    }

    /** Throws {@link io.nexus.statemachine.codec.MalformedBytesException} or IllegalArgumentException if the value is invalid. */
    public static LearningRow decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = in.u8();
        if (version < VERSION || version > VERSION_WITH_CAUSE) {
            throw in.malformed("learning row has unknown version " + version);
        }
        Loss loss = new Loss(
                in.u64(),
                in.vint31(),
                in.vint(),
                in.vint(),
                in.vint(),
                in.vint31(),
                in.vint(),
                version >= VERSION_WITH_LEASES_END ? in.vint() : 0,
                version >= VERSION_WITH_CAUSE
                        ? LossCause.values()[in.vint(LossCause.values().length - 1)]
                        : LossCause.UNSTATED);
        if (version == VERSION_WITH_LEASES_END && loss.leasesEndMillis == 0) {
            throw in.malformed("learning row of version 2 has no end of the lost leases");
        }
        Phase phase = Phase.values()[in.vint(Phase.values().length - 1)];
        long untilMillis = in.vint();
        List<BngWait> bngs = new ArrayList<>();
        for (int left = in.vint(FOLLOWED_MAX); left > 0; left--) {
            bngs.add(BngWait.read(in));
        }
        in.end();
        return new LearningRow(loss, phase, untilMillis, bngs);
    }
}
