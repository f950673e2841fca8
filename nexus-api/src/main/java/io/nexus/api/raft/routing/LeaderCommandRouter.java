package io.nexus.api.raft.routing;

import io.nexus.api.error.Problem;
import io.nexus.api.raft.CommandResult;
import io.nexus.api.raft.CommandRouter;
import io.nexus.api.raft.LeaderHints;
import io.nexus.api.raft.RaftGroupView;
import io.nexus.api.raft.SubmitFailure;
import io.nexus.api.raft.SubmitRefusal;
import io.nexus.api.raft.batch.CommandAttempt;
import io.nexus.api.raft.batch.PauseGuard;
import io.nexus.api.raft.batch.SegmentBatcher;
import io.nexus.api.raft.batch.SegmentBatchers;
import io.nexus.api.raft.metrics.ConsensusMetrics;
import io.nexus.statemachine.codec.CommandCodec;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Sends each command to the leader of its segment: to the local batcher, or over a forwarding link. If an attempt
 * produces no outcome, the router retries after a short pause, with the same command id, until the caller's deadline.
 * The number of pending commands is bounded.
 *
 * <p>Any thread may call {@link #submit}, which never blocks. One thread calls {@link #sweep} every few milliseconds to
 * handle all retries and deadlines.
 */
public final class LeaderCommandRouter implements CommandRouter, RoutedCommand.Listener {
    private static final long FAR_NANOS = TimeUnit.DAYS.toNanos(1);

    private final String selfId;
    private final RaftGroupView groups;
    private final LeaderHints hints;
    private final IntFunction<List<String>> seats;
    private final SegmentBatchers batchers;
    private final ForwardLinks links;
    private final RoutingProblems problems;
    private final ConsensusMetrics metrics;
    private final Limits limits;
    private final RandomGenerator random;
    private final PauseGuard pauses;
    private final OutageTracker outages;

    private final Set<RoutedCommand> pending = ConcurrentHashMap.newKeySet();
    /** The last known leader of each segment, for error messages. */
    private final Map<Integer, String> lastOwners = new ConcurrentHashMap<>();

    private final AtomicInteger count = new AtomicInteger();
    private volatile boolean stopping;
    private volatile IntSupplier clusterLevel = () -> FeatureLevel.BASE;

    /**
     * The size and time limits of routing.
     *
     * @param pendingMax the maximum number of pending commands from this node's clients
     * @param commandBytesMax the maximum encoded size of a command
     * @param margin how long before the caller's deadline the router gives up, capped at a tenth of the remaining time
     * @param patience the duration after which an outage makes new commands fail fast
     * @param soon the timeout of a command during such an outage
     */
    public record Limits(int pendingMax, int commandBytesMax, Duration margin, Duration patience, Duration soon) {
        public static final Limits DEFAULT =
                new Limits(16_384, 512 << 10, Duration.ofMillis(300), Duration.ofSeconds(6), Duration.ofMillis(500));
    }

    /**
     * The components through which the router finds and reaches leaders.
     *
     * @param seats returns the other nodes that are assigned a voting replica of a segment
     */
    public record Routes(
            String selfId,
            RaftGroupView groups,
            LeaderHints hints,
            IntFunction<List<String>> seats,
            SegmentBatchers batchers,
            ForwardLinks links,
            PauseGuard pauses) {}

    public LeaderCommandRouter(
            Routes routes, RoutingProblems problems, ConsensusMetrics metrics, Limits limits, RandomGenerator random) {
        this.selfId = routes.selfId;
        this.groups = routes.groups;
        this.hints = routes.hints;
        this.seats = routes.seats;
        this.batchers = routes.batchers;
        this.links = routes.links;
        this.pauses = routes.pauses;
        this.problems = problems;
        this.metrics = metrics;
        this.limits = limits;
        this.random = random;
        this.outages = new OutageTracker(limits.patience, groups::owner);
        metrics.gauge(ConsensusMetrics.ROUTED_PENDING, count::get);
    }

    @Override
    public CompletableFuture<CommandResult> submit(int segment, long commandId, Command command, long deadlineNanos) {
        // An older replica would exit on such an entry, and again on each replay.
        if (command.requiredFeatureLevel() > featureLevel()) {
            return refuse(Problem.upgradeRequired("This request", command.requiredFeatureLevel(), featureLevel()));
        }
        byte[] encoded = CommandCodec.encode(command);
        if (encoded.length > limits.commandBytesMax) {
            return refuse(problems.tooLarge(encoded.length, limits.commandBytesMax));
        }
        long now = System.nanoTime();
        if (stopping) {
            return refuse(problems.shuttingDown());
        }
        if (deadlineNanos - now <= 0) {
            return refuse(problems.noTime(segment));
        }
        if (pauses.refuses(now)) {
            return refuse(problems.paused());
        }
        if (count.incrementAndGet() > limits.pendingMax) {
            count.decrementAndGet();
            metrics.overloaded();
            return refuse(problems.tooManyPending(limits.pendingMax));
        }
        Envelope envelope = new Envelope(commandId, command);
        RoutedCommand routed =
                new RoutedCommand(segment, envelope, encoded, answerBy(segment, deadlineNanos, now), this);
        pending.add(routed);
        route(routed);
        return routed.future();
    }

    private long answerBy(int segment, long deadlineNanos, long now) {
        long left = deadlineNanos - now;
        left -= Math.min(limits.margin.toNanos(), left / 10);
        if (outages.isLong(segment, now)) {
            left = Math.min(left, limits.soon.toNanos());
        }
        return now + Math.min(left, FAR_NANOS);
    }

    @Override
    public int featureLevel() {
        return clusterLevel.getAsInt();
    }

    /** Sets the source of the cluster's feature level. The default is the lowest level. */
    public void clusterLevel(IntSupplier level) {
        clusterLevel = level;
    }

    /** Refuses new commands from now on. Pending commands continue. */
    public void stop() {
        stopping = true;
    }

    public int pending() {
        return count.get();
    }

    /** Refuses new commands and fails the pending ones, with an unknown outcome if they may have been applied. */
    public void close() {
        stopping = true;
        for (RoutedCommand command : pending) {
            command.abandon();
            finish(command, command.perhapsApplied() ? unknown(command) : problems.shuttingDown());
        }
    }

    private void route(RoutedCommand command) {
        int segment = command.segment();
        String owner = groups.owner(segment);
        if (owner != null && !owner.equals(lastOwners.get(segment))) {
            lastOwners.put(segment, owner);
        }
        String target = target(command, owner);
        CommandAttempt attempt = command.attempt(target, target != null && target.equals(owner), clusterLevel);
        if (target == null) {
            attempt.refused(SubmitRefusal.of(SubmitFailure.NOT_LEADER));
        } else if (!target.equals(selfId)) {
            links.send(target, attempt);
        } else {
            SegmentBatcher batcher = batchers.get(segment);
            if (batcher == null) {
                attempt.refused(SubmitRefusal.of(SubmitFailure.CLOSED));
            } else {
                batcher.offer(attempt);
            }
        }
    }

    /**
     * Returns the node to send the next attempt to. A node without a running replica knows the leader only from hints,
     * so it sends every second attempt to one of the replicas, which redirects it if necessary.
     */
    private @Nullable String target(RoutedCommand command, @Nullable String owner) {
        int segment = command.segment();
        int tries = command.tries();
        if (batchers.get(segment) != null || (owner != null && tries % 2 == 0)) {
            return owner;
        }
        List<String> members = seats.apply(segment);
        return members.isEmpty() ? owner : members.get(tries / 2 % members.size());
    }

    /**
     * Records an outage for each segment without a leader, even if no command is waiting. The first command in a long
     * outage then also fails fast. Called about once a second, on the thread that calls {@link #sweep}.
     *
     * @param segments the number of segments, excluding the meta group
     */
    public void look(int segments, long nowNanos) {
        for (int segment = 0; segment <= segments; segment++) {
            if (groups.owner(segment) == null) {
                outages.failed(segment, null, nowNanos);
            }
        }
    }

    /** Fails commands that have timed out, retries those that are due, and reroutes those sent to a former leader. */
    public void sweep(long nowNanos) {
        if (count.get() == 0) {
            return;
        }
        Map<Integer, String> owners = new HashMap<>();
        for (RoutedCommand command : pending) {
            if (command.isLate(nowNanos)) {
                command.abandon();
                finish(command, command.perhapsApplied() ? unknown(command) : noLeader(command, nowNanos));
            } else if (command.isWaiting(nowNanos)) {
                retry(command);
            } else if (isWithFormerOwner(command, owners)) {
                command.abandon();
                retry(command);
            }
        }
    }

    private boolean isWithFormerOwner(RoutedCommand command, Map<Integer, String> owners) {
        String former = command.withOwner();
        if (former == null || former.equals(selfId)) {
            return false;
        }
        String owner = owners.computeIfAbsent(command.segment(), groups::owner);
        return owner != null && !owner.equals(former);
    }

    private void retry(RoutedCommand command) {
        metrics.retried();
        route(command);
    }

    @Override
    public void decided(RoutedCommand command, CommandResult decided) {
        outages.decided(command.segment());
        if (command.future().complete(decided)) {
            metrics.decided();
            forget(command);
        }
    }

    @Override
    public void refused(RoutedCommand command, SubmitRefusal refusal) {
        String target = command.target();
        if (refusal.leaderHint() != null
                && target != null
                && !refusal.leaderHint().equals(target)) {
            hints.redirect(command.segment(), refusal.leaderHint());
        }
        if (refusal.failure() == SubmitFailure.OVERLOADED && !command.perhapsApplied()) {
            finish(command, problems.overloaded(command.segment(), target, refusal.retryAfterMillis()));
            return;
        }
        long now = System.nanoTime();
        if (refusal.failure() != SubmitFailure.OVERLOADED && refusal.failure() != SubmitFailure.EXPIRED) {
            outages.failed(command.segment(), command.owner(), now);
        }
        command.pauseUntil(now + TimeUnit.MILLISECONDS.toNanos(random.nextInt(20, 51)));
    }

    private Problem unknown(RoutedCommand command) {
        return problems.unknown(command.segment(), command.target());
    }

    private Problem noLeader(RoutedCommand command, long nowNanos) {
        int segment = command.segment();
        return problems.noLeader(segment, lastOwners.get(segment), outages.millis(segment, nowNanos));
    }

    private void finish(RoutedCommand command, Problem problem) {
        if (command.future().completeExceptionally(problem.exception())) {
            metrics.notDecided(label(problem.reason()));
            forget(command);
        }
    }

    private void forget(RoutedCommand command) {
        pending.remove(command);
        count.decrementAndGet();
    }

    private CompletableFuture<CommandResult> refuse(Problem problem) {
        metrics.notDecided(label(problem.reason()));
        return CompletableFuture.failedFuture(problem.exception());
    }

    private static String label(Reason reason) {
        return reason.name().toLowerCase(java.util.Locale.ROOT);
    }
}
