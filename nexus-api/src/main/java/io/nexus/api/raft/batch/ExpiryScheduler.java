package io.nexus.api.raft.batch;

import io.nexus.api.raft.CommandResult;
import io.nexus.api.raft.HostedGroup;
import io.nexus.api.raft.SubmitRefusal;
import io.nexus.api.raft.TimestampSource;
import io.nexus.api.raft.group.RatisGroups;
import io.nexus.api.raft.metrics.ConsensusMetrics;
import io.nexus.statemachine.codec.CommandCodec;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Command.Expire;
import io.nexus.statemachine.command.Command.Tick;
import io.nexus.statemachine.command.Envelope;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;

/**
 * Proposes the commands that a leader issues by itself: the expiry of leases, and a tick in an idle segment. The tick
 * advances the state machine's clock, and avoids Ratis bugs that affect only idle Raft groups. When the state machine
 * applies an expiry, it checks again whether each lease is due.
 *
 * <p>When many leases expire at once, they are removed in small slices that share log entries with allocations. An
 * allocation therefore waits for at most one slice, and the node limits its expiry rate over all segments. Clients have
 * priority: while they are active, a round uses a quarter of the limits, and a fortieth under CPU pressure. Late expiry
 * does no harm, because a full pool gives an address with an expired lease to the next request.
 *
 * <p>Called by one thread at a time.
 */
public final class ExpiryScheduler {
    private static final long DEADLINE_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** The fraction of each limit that a round uses while clients are active and CPU is spare. */
    private static final double SHARE_MAX = 0.25;
    /** The smallest fraction, which applies while clients are active and CPU is scarce. */
    private static final double SHARE_MIN = 0.025;

    private final RatisGroups groups;
    private final SegmentBatchers batchers;
    private final TimestampSource stamps;
    private final RandomGenerator random;
    private final Limits limits;
    private final ConsensusMetrics metrics;
    private final Map<Integer, Watch> watches = new HashMap<>();
    private int turn;
    private long calls;
    private long calledNanos = System.nanoTime();

    /**
     * The intervals and size limits of expiry.
     *
     * @param pace the interval between rounds while leases are expiring
     * @param calm the interval between rounds at other times
     * @param every the interval between scans of a segment that has no backlog
     * @param dueMax the maximum number of leases in one round, over all segments
     * @param sliceMax the maximum number of leases of one segment in one round; a client may have to wait for one such
     *     slice
     * @param queueMax a segment with more queued commands is skipped
     * @param tickAfter the time without a log entry after which a tick is proposed
     */
    public record Limits(
            Duration pace, Duration calm, Duration every, int dueMax, int sliceMax, int queueMax, Duration tickAfter) {
        public static final Limits DEFAULT = new Limits(
                Duration.ofMillis(25),
                Duration.ofMillis(100),
                Duration.ofMillis(500),
                4_000,
                2_000,
                1_024,
                Duration.ofSeconds(60));
    }

    public ExpiryScheduler(
            RatisGroups groups,
            SegmentBatchers batchers,
            TimestampSource stamps,
            RandomGenerator random,
            Limits limits,
            ConsensusMetrics metrics) {
        this.groups = groups;
        this.batchers = batchers;
        this.stamps = stamps;
        this.random = random;
        this.limits = limits;
        this.metrics = metrics;
    }

    /**
     * Runs one round over the segments that this node leads. Never blocks.
     *
     * @return the delay until the next round
     */
    public Duration round(long nowNanos) {
        OptionalLong now = stamps.millis();
        if (now.isPresent()) {
            round(nowNanos, now.getAsLong());
        }
        return watches.values().stream().anyMatch(Watch::isBusy) ? limits.pace : limits.calm;
    }

    private void round(long nowNanos, long nowMillis) {
        List<HostedGroup> hosted = List.copyOf(groups.hosted());
        double share = isQuiet(nowNanos) ? 1 : Math.max(SHARE_MIN, SHARE_MAX * (1 - batchers.shortage()));
        int left = (int) Math.ceil(limits.dueMax * share);
        int slice = (int) Math.ceil(limits.sliceMax * share);
        turn++; // rotates the segment that goes first
        watches.keySet().retainAll(hosted.stream().map(HostedGroup::segment).toList());
        for (int i = 0; i < hosted.size() && left > 0; i++) {
            HostedGroup group = hosted.get(Math.floorMod(turn + i, hosted.size()));
            Watch watch = watches.computeIfAbsent(group.segment(), segment -> new Watch());
            watch.observe(group.appliedIndex(), nowNanos);
            if (!group.ready()) {
                watch.hasMore = false; // the backlog is the new leader's job
            }
            SegmentBatcher batcher = batchers.get(group.segment());
            if (batcher != null && watch.underWay.get() > 0) {
                batcher.wake(); // no client command has flushed the previous slice
            }
            if (batcher != null && hasTime(group, batcher, watch) && watch.isTime(nowNanos, limits.every)) {
                left -= look(group, batcher, watch, Math.min(left, slice), nowNanos, nowMillis);
            }
        }
    }

    /**
     * Returns whether no client command has arrived for a while. One round without arrivals is not enough, because all
     * clients may be waiting for responses.
     */
    private boolean isQuiet(long nowNanos) {
        long callsNow = batchers.calls();
        if (callsNow != calls) {
            calls = callsNow;
            calledNanos = nowNanos;
        }
        return nowNanos - calledNanos > QUIET_NANOS;
    }

    private boolean hasTime(HostedGroup group, SegmentBatcher batcher, Watch watch) {
        return group.ready() && watch.underWay.get() == 0 && batcher.queued() <= limits.queueMax;
    }

    /** Proposes the segment's due expiries or a tick, and returns the number of leases proposed for expiry. */
    private int look(HostedGroup group, SegmentBatcher batcher, Watch watch, int limit, long nowNanos, long nowMillis) {
        List<Command> due = group.machine().due(nowMillis, limit);
        due.forEach(command -> propose(batcher, command, watch, nowNanos));
        int leases = due.stream().mapToInt(ExpiryScheduler::leases).sum();
        watch.looked(nowNanos, leases >= limit);
        if (!due.isEmpty()) {
            metrics.housekeeping("expire");
        } else if (nowNanos - watch.changedNanos > limits.tickAfter.toNanos()) {
            propose(batcher, new Tick(), watch, nowNanos);
            metrics.housekeeping("tick");
        }
        return leases;
    }

    private static int leases(Command command) {
        return command instanceof Expire expire ? expire.units().length : 0;
    }

    private void propose(SegmentBatcher batcher, Command command, Watch watch, long nowNanos) {
        Envelope envelope = new Envelope(random.nextLong(), command);
        watch.underWay.incrementAndGet();
        batcher.offer(new CommandAttempt(
                batcher.segment(), envelope, CommandCodec.encode(command), nowNanos + DEADLINE_NANOS, watch));
    }

    /**
     * The expiry state of one segment. Outcomes are ignored, because a later scan finds any lease that is still due.
     */
    private static final class Watch implements CommandAttempt.Answers {
        private final AtomicInteger underWay = new AtomicInteger();
        private long appliedIndex = -1;
        private long changedNanos;
        private long lookedNanos;
        private boolean looked;
        private boolean hasMore;

        /** Returns whether the segment has a backlog or its scan interval has passed. */
        boolean isTime(long nowNanos, Duration every) {
            return !looked || hasMore || nowNanos - lookedNanos >= every.toNanos();
        }

        boolean isBusy() {
            return hasMore || underWay.get() > 0;
        }

        /**
         * Records a scan.
         *
         * @param more whether the scan reached its limit, so that more leases may be due
         */
        void looked(long nowNanos, boolean more) {
            looked = true;
            lookedNanos = nowNanos;
            hasMore = more;
        }

        void observe(long applied, long nowNanos) {
            if (applied != appliedIndex) {
                appliedIndex = applied;
                changedNanos = nowNanos;
            }
        }

        @Override
        public void decided(CommandAttempt attempt, CommandResult decided) {
            underWay.decrementAndGet();
        }

        @Override
        public void refused(CommandAttempt attempt, SubmitRefusal refusal) {
            underWay.decrementAndGet();
        }

        @Override
        public boolean isCaller() {
            return false;
        }
    }
}
