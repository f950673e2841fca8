package io.nexus.statemachine.rows;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.codec.LeaseUsageCodec;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.LossCause;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Value of a LEARNING row: how far a pool has recovered from a <em>loss</em> of writes. Needs feature level 3. The fields
 * are stored in their order, after a version.
 *
 * @param untilMillis the earliest end of the phase; the BNGs may prolong LEARNING. {@link Long#MAX_VALUE} if it has no end.
 * @param bngs the BNGs with sessions in the pool, newcomers, and those that synchronize; empty after LEARNING
 */
public record LearningRow(Loss loss, Phase phase, long untilMillis, List<BngProgress> bngs) {
    /** The most BNGs that synchronize in one scope, or are opted in at one pool. Below feature level 6, the row follows no more. */
    public static final int BNGS_MAX = 1_024;

    /** The most BNGs that the row follows. A pool that reaches the limit may have missed one, so it does not resume by itself. */
    public static final int FOLLOWED_MAX = 4_096;

    /** While WATCHING, this entry dates the first call or request of any BNG. No BNG has its empty id. */
    public static final Bng FIRST_CALLER = Bng.ofApi("");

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

    /**
     * The period in which a BNG's Interim-Updates have arrived since the loss. The pool needs 1.5 intervals of them.
     *
     * @param firstMillis 0 if none has arrived; a pause or an unheard session moves it on
     * @param lastMillis lags by up to a quarter of the interval, and by 30 seconds at most
     */
    public record BngProgress(Bng bng, long intervalMillis, long firstMillis, long lastMillis) {
        public long neededMillis() {
            return intervalMillis + intervalMillis / 2;
        }

        /** True for a BNG that synchronizes. The first time is then that of its latest call, and the last that of its table or a waiver. */
        public boolean awaitsTable() {
            return intervalMillis == 0;
        }

        /**
         * True for a <em>newcomer</em>: a RADIUS BNG that sends packets to the pool, but has no reporting session in it. The first time is
         * then that by which its forgotten sessions will have reported.
         */
        public boolean isNewcomer() {
            return !bng.isOnApi() && awaitsTable() && !isDone();
        }

        public boolean isDone() {
            return awaitsTable() ? lastMillis != 0 : lastMillis - firstMillis >= neededMillis();
        }

        /** True if the period has not begun, or has been interrupted. */
        public boolean isSilent(long nowMillis) {
            return !isDone()
                    && (firstMillis == 0
                            || (awaitsTable()
                                    ? nowMillis - firstMillis > SyncCommand.OUTAGE_MILLIS
                                    : nowMillis - lastMillis > neededMillis()));
        }
    }

    public LearningRow {
        bngs = List.copyOf(bngs);
    }

    /** True while a WATCHING pool gives BNGs no address: for three call intervals from the first call, and until each caller's table. */
    public boolean awaitsFirstTables(long nowMillis) {
        return phase == Phase.WATCHING
                && !bngs.isEmpty()
                && (bngs.stream().allMatch(each -> nowMillis - each.firstMillis < SyncCommand.OUTAGE_MILLIS)
                        || bngs.stream().anyMatch(each -> !each.isDone() && !each.isSilent(nowMillis)));
    }

    /** Returns the BNGs on which LEARNING depends. A newcomer counts only if a listing or a waiver has cut another RADIUS BNG's wait short. */
    public List<BngProgress> decidingBngs(long nowMillis) {
        boolean isCutShort = bngs.stream().anyMatch(each -> !each.bng.isOnApi() && each.awaitsTable() && each.isDone());
        return bngs.stream()
                .filter(each -> !each.isNewcomer() || (isCutShort && nowMillis < each.firstMillis))
                .toList();
    }

    /** Returns the end of LEARNING if all BNGs report from now on. A silent RADIUS BNG needs two intervals, or at most that at level 3. */
    public long expectedEndMillis(long nowMillis) {
        long end = Math.max(nowMillis, untilMillis);
        for (BngProgress each : decidingBngs(nowMillis)) {
            long wholeWait = each.bng.isOnApi() ? each.neededMillis() : 2 * each.intervalMillis;
            end = Math.max(
                    end, each.isSilent(nowMillis) ? nowMillis + wholeWait : each.firstMillis + each.neededMillis());
        }
        return end;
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
        for (BngProgress each : bngs) {
            LeaseUsageCodec.writeBng(out, each.bng);
            out.vint(each.intervalMillis).vint(each.firstMillis).vint(each.lastMillis);
        }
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
        List<BngProgress> bngs = new ArrayList<>();
        for (int left = in.vint(FOLLOWED_MAX); left > 0; left--) {
            bngs.add(new BngProgress(LeaseUsageCodec.readBng(in), in.vint(), in.vint(), in.vint()));
        }
        in.end();
        return new LearningRow(loss, phase, untilMillis, bngs);
    }
}
