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
 * What an owner proposes by itself: the end of leases that are over, and a tick where nothing was proposed for a while,
 * so that the state's clock goes on (and because Ratis has bugs that only idle groups meet). Apply decides again what
 * really is due. Called by one thread at a time.
 *
 * <p>Many leases that end at once are taken away in small slices, which go along in the entries of allocations where there
 * are any: an allocation waits for one slice at most, and the node keeps a limit on how many it takes in a second, whichever
 * segments they are in. Callers come first: while there are any, a round takes a quarter of that, and where processor time is
 * short a fortieth. Nobody needs them sooner: a full pool gives an address whose lease is over to the next who asks.
 */
public final class ExpiryScheduler {
    private static final long DEADLINE_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** Of each limit, while there are callers. */
    private static final double SHARE_MAX = 0.25;
    /** The same when the cores have no time to spare. */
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
     * @param pace how often there is a round while leases end
     * @param calm how often otherwise
     * @param every how often a segment is looked at of which all that was due is taken care of
     * @param dueMax leases in one round, of all segments together
     * @param sliceMax leases of one segment in a round: whoever calls meanwhile waits for so many to be decided
     * @param queueMax a segment with a longer queue has other worries
     * @param tickAfter without an entry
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
     * One round over the segments that this node owns. Never blocks.
     *
     * @return when the next one is due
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
        turn++; // every segment is the first in its turn
        watches.keySet().retainAll(hosted.stream().map(HostedGroup::segment).toList());
        for (int i = 0; i < hosted.size() && left > 0; i++) {
            HostedGroup group = hosted.get(Math.floorMod(turn + i, hosted.size()));
            Watch watch = watches.computeIfAbsent(group.segment(), segment -> new Watch());
            watch.observe(group.appliedIndex(), nowNanos);
            if (!group.ready()) {
                watch.hasMore = false; // somebody else's now
            }
            SegmentBatcher batcher = batchers.get(group.segment());
            if (batcher != null && watch.underWay.get() > 0) {
                batcher.wake(); // no caller's command took it along
            }
            if (batcher != null && hasTime(group, batcher, watch) && watch.isTime(nowNanos, limits.every)) {
                left -= look(group, batcher, watch, Math.min(left, slice), nowNanos, nowMillis);
            }
        }
    }

    /** Nobody called for a while. That nobody did since the last round may mean that all are waiting. */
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

    /** How many leases were proposed to end. */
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

    /** What was seen of a group; an outcome is not waited for, the next round looks again. */
    private static final class Watch implements CommandAttempt.Answers {
        private final AtomicInteger underWay = new AtomicInteger();
        private long appliedIndex = -1;
        private long changedNanos;
        private long lookedNanos;
        private boolean looked;
        private boolean hasMore;

        /** There is more to do here, or it is long ago that there was nothing. */
        boolean isTime(long nowNanos, Duration every) {
            return !looked || hasMore || nowNanos - lookedNanos >= every.toNanos();
        }

        boolean isBusy() {
            return hasMore || underWay.get() > 0;
        }

        /** @param more not all that is due was proposed */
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
