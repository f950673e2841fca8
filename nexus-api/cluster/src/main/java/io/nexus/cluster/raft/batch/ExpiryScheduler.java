package io.nexus.cluster.raft.batch;

import io.nexus.cluster.raft.CommandResult;
import io.nexus.cluster.raft.HostedGroup;
import io.nexus.cluster.raft.SubmitRefusal;
import io.nexus.cluster.raft.TimestampSource;
import io.nexus.cluster.raft.group.RatisGroups;
import io.nexus.cluster.raft.metrics.ConsensusMetrics;
import io.nexus.statemachine.codec.CommandCodec;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Command.Expire;
import io.nexus.statemachine.command.Command.Tick;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.model.ExpiryLimits;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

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
 * <p>While the cluster's feature level is too low for writes, no holder can renew a lease, so the leader proposes nothing. The log
 * then shows that time as an outage, and the leases that ran out meanwhile are kept as after any other outage.
 *
 * <p>Called by one thread at a time.
 */
public final class ExpiryScheduler {
    private static final long PROPOSAL_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long CLIENT_IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** The fraction of each limit that a round uses while clients are active and CPU is spare. */
    private static final double MAX_LIMIT_FRACTION = 0.25;
    /** The smallest fraction, which applies while clients are active and CPU is scarce. */
    private static final double MIN_LIMIT_FRACTION = 0.025;

    private final RatisGroups groups;
    private final SegmentBatchers batchers;
    private final TimestampSource timestamps;
    private final RandomGenerator random;
    private final Limits limits;
    private final Supplier<@Nullable ExpiryLimits> expiryLimits;
    private final ConsensusMetrics metrics;
    private final Map<Integer, SegmentState> states = new HashMap<>();
    private int rotation;
    private long lastArrivalCount;
    private long lastArrivalNanos = System.nanoTime();

    /**
     * The intervals and size limits of expiry.
     *
     * @param busyInterval the interval between rounds while leases are expiring
     * @param idleInterval the interval between rounds at other times
     * @param scanInterval the interval between scans of a segment that has no backlog
     * @param maxLeasesPerRound the maximum number of leases in one round, over all segments
     * @param maxLeasesPerSlice the maximum number of leases of one segment in one round; a client may have to wait for
     *     one such slice
     * @param maxQueueLength a segment with more queued commands is skipped
     * @param tickAfter the time without a log entry after which a tick is proposed
     */
    public record Limits(
            Duration busyInterval,
            Duration idleInterval,
            Duration scanInterval,
            int maxLeasesPerRound,
            int maxLeasesPerSlice,
            int maxQueueLength,
            Duration tickAfter) {
        public static final Limits DEFAULT = new Limits(
                Duration.ofMillis(25),
                Duration.ofMillis(100),
                Duration.ofMillis(500),
                4_000,
                2_000,
                1_024,
                Duration.ofSeconds(60));
    }

    /** @param expiryLimits supplies the configured limits, or null while the cluster refuses writes because of its feature level */
    public ExpiryScheduler(
            RatisGroups groups,
            SegmentBatchers batchers,
            TimestampSource timestamps,
            RandomGenerator random,
            Limits limits,
            Supplier<@Nullable ExpiryLimits> expiryLimits,
            ConsensusMetrics metrics) {
        this.groups = groups;
        this.batchers = batchers;
        this.timestamps = timestamps;
        this.random = random;
        this.limits = limits;
        this.expiryLimits = expiryLimits;
        this.metrics = metrics;
    }

    /**
     * Runs one round over the segments that this node leads. Never blocks.
     *
     * @return the delay until the next round
     */
    public Duration round(long nowNanos) {
        OptionalLong now = timestamps.millis();
        ExpiryLimits configured = expiryLimits.get();
        if (now.isPresent() && configured != null) {
            round(configured, nowNanos, now.getAsLong());
        }
        return states.values().stream().anyMatch(SegmentState::isBusy) ? limits.busyInterval : limits.idleInterval;
    }

    private void round(ExpiryLimits configured, long nowNanos, long nowMillis) {
        List<HostedGroup> hosted = List.copyOf(groups.hosted());
        double fraction = areClientsIdle(nowNanos)
                ? 1
                : Math.max(MIN_LIMIT_FRACTION, MAX_LIMIT_FRACTION * (1 - batchers.cpuPressure()));
        int budget = (int) Math.ceil(limits.maxLeasesPerRound * fraction);
        int slice = (int) Math.ceil(limits.maxLeasesPerSlice * fraction);
        rotation++; // rotates the segment that goes first
        states.keySet().retainAll(hosted.stream().map(HostedGroup::segment).toList());
        for (int i = 0; i < hosted.size() && budget > 0; i++) {
            HostedGroup group = hosted.get(Math.floorMod(rotation + i, hosted.size()));
            SegmentState state = states.computeIfAbsent(group.segment(), segment -> new SegmentState());
            state.observe(group.appliedIndex(), nowNanos);
            if (!group.isLeaderReady()) {
                state.hasBacklog = false; // the backlog is the new leader's job
            }
            SegmentBatcher batcher = batchers.get(group.segment());
            if (batcher != null && state.inFlight.get() > 0) {
                batcher.wake(); // no client command has flushed the previous slice
            }
            if (batcher != null
                    && canPropose(group, batcher, state)
                    && state.isScanDue(nowNanos, limits.scanInterval)) {
                budget -= proposeDue(
                        group,
                        batcher,
                        state,
                        configured,
                        Math.min(budget, slice),
                        nowNanos,
                        timestamps.millis(group.segment()).orElse(nowMillis));
            }
        }
    }

    /**
     * Returns whether no client command has arrived for a while. One round without arrivals is not enough, because all
     * clients may be waiting for responses.
     */
    private boolean areClientsIdle(long nowNanos) {
        long arrivalCount = batchers.clientArrivals();
        if (arrivalCount != lastArrivalCount) {
            lastArrivalCount = arrivalCount;
            lastArrivalNanos = nowNanos;
        }
        return nowNanos - lastArrivalNanos > CLIENT_IDLE_NANOS;
    }

    private boolean canPropose(HostedGroup group, SegmentBatcher batcher, SegmentState state) {
        return group.isLeaderReady() && state.inFlight.get() == 0 && batcher.queued() <= limits.maxQueueLength;
    }

    /** Proposes the segment's due expiries or a tick, and returns the number of leases proposed for expiry. */
    private int proposeDue(
            HostedGroup group,
            SegmentBatcher batcher,
            SegmentState state,
            ExpiryLimits configured,
            int limit,
            long nowNanos,
            long nowMillis) {
        Optional<Command> offset = timestamps.offsetCommand(group.segment());
        offset.ifPresent(
                command -> propose(batcher, command, state, nowNanos)); // first, because it may postpone expiries
        List<Command> due = group.machine().dueCommands(nowMillis, limit, configured);
        due.forEach(command -> propose(batcher, command, state, nowNanos));
        int leases = due.stream().mapToInt(ExpiryScheduler::leaseCount).sum();
        state.recordScan(nowNanos, leases >= limit);
        if (!due.isEmpty()) {
            metrics.internalCommand("expire");
        } else if (nowNanos - state.lastEntryNanos > limits.tickAfter.toNanos()) {
            propose(batcher, new Tick(), state, nowNanos);
            metrics.internalCommand("tick");
        }
        return leases;
    }

    private static int leaseCount(Command command) {
        if (command instanceof ExpiryCommand.ContinueRestarts restarts) {
            return restarts.leasesMax();
        }
        return command instanceof Expire expire ? expire.units().length : 0;
    }

    private void propose(SegmentBatcher batcher, Command command, SegmentState state, long nowNanos) {
        Envelope envelope = new Envelope(random.nextLong(), command);
        state.inFlight.incrementAndGet();
        batcher.offer(new CommandAttempt(
                batcher.segment(), envelope, CommandCodec.encode(command), nowNanos + PROPOSAL_TIMEOUT_NANOS, state));
    }

    /**
     * The expiry state of one segment. Outcomes are ignored, because a later scan finds any lease that is still due.
     */
    private static final class SegmentState implements CommandAttempt.Callback {
        private final AtomicInteger inFlight = new AtomicInteger();
        private long appliedIndex = -1;
        private long lastEntryNanos;
        private long lastScanNanos;
        private boolean scanned;
        private boolean hasBacklog;

        /** Returns whether the segment has a backlog or its scan interval has passed. */
        boolean isScanDue(long nowNanos, Duration scanInterval) {
            return !scanned || hasBacklog || nowNanos - lastScanNanos >= scanInterval.toNanos();
        }

        boolean isBusy() {
            return hasBacklog || inFlight.get() > 0;
        }

        /**
         * Records a scan.
         *
         * @param backlog whether the scan reached its limit, so that more leases may be due
         */
        void recordScan(long nowNanos, boolean backlog) {
            scanned = true;
            lastScanNanos = nowNanos;
            hasBacklog = backlog;
        }

        void observe(long applied, long nowNanos) {
            if (applied != appliedIndex) {
                appliedIndex = applied;
                lastEntryNanos = nowNanos;
            }
        }

        @Override
        public void applied(CommandAttempt attempt, CommandResult result) {
            inFlight.decrementAndGet();
        }

        @Override
        public void refused(CommandAttempt attempt, SubmitRefusal refusal) {
            inFlight.decrementAndGet();
        }

        @Override
        public boolean hasCaller() {
            return false;
        }
    }
}
