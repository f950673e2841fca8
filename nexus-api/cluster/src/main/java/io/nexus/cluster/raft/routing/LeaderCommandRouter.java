package io.nexus.cluster.raft.routing;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.raft.Author;
import io.nexus.cluster.raft.CommandResult;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.cluster.raft.LeaderHints;
import io.nexus.cluster.raft.RaftGroupView;
import io.nexus.cluster.raft.SubmitFailure;
import io.nexus.cluster.raft.SubmitRefusal;
import io.nexus.cluster.raft.batch.CommandAttempt;
import io.nexus.cluster.raft.batch.PauseGuard;
import io.nexus.cluster.raft.batch.SegmentBatcher;
import io.nexus.cluster.raft.batch.SegmentBatchers;
import io.nexus.cluster.raft.metrics.ConsensusMetrics;
import io.nexus.statemachine.codec.CommandCodec;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.CommandLimits;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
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
 * handle all retries, deferrals and deadlines.
 */
public final class LeaderCommandRouter implements CommandRouter, RoutedCommand.Listener {
    private static final long MAX_TIMEOUT_NANOS = TimeUnit.DAYS.toNanos(1);

    private final String selfId;
    private final RaftGroupView groups;
    private final LeaderHints hints;
    private final IntFunction<List<String>> otherReplicas;
    private final SegmentBatchers batchers;
    private final ForwardLinks links;
    private final RoutingProblems problems;
    private final ConsensusMetrics metrics;
    private final Limits limits;
    private final RandomGenerator random;
    private final PauseGuard pauseGuard;
    private final OutageTracker outages;

    private final Set<RoutedCommand> pending = ConcurrentHashMap.newKeySet();
    /** The last known leader of each segment, for error messages. */
    private final Map<Integer, String> lastLeaders = new ConcurrentHashMap<>();

    private final Set<Integer> raisedSegments = ConcurrentHashMap.newKeySet();

    private final AtomicInteger pendingCount = new AtomicInteger();
    private volatile boolean stopping;
    private volatile IntSupplier clusterLevel = () -> FeatureLevel.BASE;
    private volatile Author.Check authorCheck = (author, segment) -> null;

    /**
     * The size and time limits of routing.
     *
     * @param maxPending the maximum number of pending commands from this node's clients
     * @param maxCommandBytes the maximum encoded size of a command
     * @param deadlineMargin how long before the caller's deadline the router gives up, capped at a tenth of the
     *     remaining time
     * @param failFastAfter the duration after which an outage makes new commands fail fast
     * @param failFastTimeout the timeout of a command during such an outage
     */
    public record Limits(
            int maxPending,
            int maxCommandBytes,
            Duration deadlineMargin,
            Duration failFastAfter,
            Duration failFastTimeout) {
        public static final Limits DEFAULT =
                new Limits(16_384, 512 << 10, Duration.ofMillis(300), Duration.ofSeconds(6), Duration.ofMillis(500));
    }

    /**
     * The components through which the router finds and reaches leaders.
     *
     * @param otherReplicas returns the other nodes that are assigned a voting replica of a segment
     */
    public record Routes(
            String selfId,
            RaftGroupView groups,
            LeaderHints hints,
            IntFunction<List<String>> otherReplicas,
            SegmentBatchers batchers,
            ForwardLinks links,
            PauseGuard pauseGuard) {}

    public LeaderCommandRouter(
            Routes routes, RoutingProblems problems, ConsensusMetrics metrics, Limits limits, RandomGenerator random) {
        this.selfId = routes.selfId;
        this.groups = routes.groups;
        this.hints = routes.hints;
        this.otherReplicas = routes.otherReplicas;
        this.batchers = routes.batchers;
        this.links = routes.links;
        this.pauseGuard = routes.pauseGuard;
        this.problems = problems;
        this.metrics = metrics;
        this.limits = limits;
        this.random = random;
        this.outages = new OutageTracker(limits.failFastAfter, groups::leader);
        metrics.gauge(ConsensusMetrics.ROUTED_PENDING, pendingCount::get);
    }

    @Override
    public CompletableFuture<CommandResult> submit(int segment, long commandId, Command command, long deadlineNanos) {
        return submit(segment, new Envelope(commandId, command), deadlineNanos, Author.NONE, 0);
    }

    @Override
    public CompletableFuture<CommandResult> submit(int segment, long commandId, Command command, Origin origin) {
        if (pauseGuard.refuses(origin.receivedNanos())) {
            return refuse(problems.paused());
        }
        return submit(
                segment,
                new Envelope(commandId, command),
                origin.deadlineNanos(),
                origin.author(),
                origin.deferralNanos());
    }

    private CompletableFuture<CommandResult> submit(
            int segment, Envelope envelope, long deadlineNanos, Author author, long deferralNanos) {
        Command command = envelope.command();
        byte[] encoded = CommandCodec.encode(command);
        Problem inadmissible = admissionProblem(command, encoded.length);
        if (inadmissible != null) {
            return refuse(inadmissible);
        }
        long now = System.nanoTime();
        if (stopping) {
            return refuse(problems.shuttingDown());
        }
        if (deadlineNanos - now <= 0) {
            return refuse(missedDeadline(segment, now));
        }
        if (pauseGuard.refuses(now)) {
            return refuse(problems.paused());
        }
        if (pendingCount.incrementAndGet() > limits.maxPending) {
            pendingCount.decrementAndGet();
            metrics.overloaded();
            return refuse(problems.tooManyPending(limits.maxPending));
        }
        RoutedCommand routed = new RoutedCommand(
                segment, envelope, encoded, responseDeadline(segment, deadlineNanos, now), author, this);
        routed.deferBy(deferralNanos);
        pending.add(routed);
        route(routed);
        return routed.future();
    }

    /**
     * Returns the reason why the command must stay out of every log, or null. A replica that cannot apply an entry
     * stops, and stops again on each replay. Thread-safe.
     */
    @Nullable
    Problem admissionProblem(Command command, int encodedBytes) {
        int level = featureLevel();
        if (level < FeatureLevel.LOWEST_SERVED && !UpgradeCommands.contains(command)) {
            return problems.upgradeNotFinalized(level);
        }
        if (command.requiredFeatureLevel() > level) {
            return problems.upgradeRequired(command.requiredFeatureLevel(), level);
        }
        if (encodedBytes > limits.maxCommandBytes) {
            return problems.tooLarge(encodedBytes, limits.maxCommandBytes);
        }
        String field = CommandLimits.fieldOutOfRange(command);
        return field == null ? null : Problem.field(field, "is out of range");
    }

    private long responseDeadline(int segment, long deadlineNanos, long now) {
        long remaining = deadlineNanos - now;
        remaining -= Math.min(limits.deadlineMargin.toNanos(), remaining / 10);
        return now + Math.min(Math.min(remaining, outageTimeoutNanos(segment)), MAX_TIMEOUT_NANOS);
    }

    @Override
    public long outageTimeoutNanos(int segment) {
        return outages.shouldFailFast(segment, System.nanoTime()) ? limits.failFastTimeout.toNanos() : Long.MAX_VALUE;
    }

    @Override
    public CompletableFuture<?> raiseLevel(int segment, long deadlineNanos) {
        if (featureLevel() < FeatureLevel.LEVEL_6 || raisedSegments.contains(segment)) {
            return CompletableFuture.completedFuture(null);
        }
        return submit(segment, ThreadLocalRandom.current().nextLong(), new ExpiryCommand.RaiseLevel(), deadlineNanos)
                .handle((result, thrown) -> thrown == null && raisedSegments.add(segment));
    }

    @Override
    public int featureLevel() {
        return clusterLevel.getAsInt();
    }

    /** Sets the source of the cluster's feature level. The default is the lowest level. */
    public void clusterLevel(IntSupplier level) {
        clusterLevel = level;
    }

    /** Sets the check of the commands that this node appends as a leader. The default accepts every author. */
    public void checkAuthorsBy(Author.Check check) {
        authorCheck = check;
    }

    @Override
    public @Nullable SubmitFailure authorFailure(Author author, int segment) {
        return authorCheck.failure(author, segment);
    }

    /** Refuses new commands from now on. Pending commands continue. */
    public void stop() {
        stopping = true;
    }

    public int pending() {
        return pendingCount.get();
    }

    /** Refuses new commands and fails the pending ones, with an unknown outcome if they may have been applied. */
    public void close() {
        stopping = true;
        for (RoutedCommand command : pending) {
            command.abandon();
            fail(command, command.possiblyApplied() ? unknown(command) : problems.shuttingDown());
        }
    }

    private void route(RoutedCommand command) {
        int segment = command.segment();
        String leader = groups.leader(segment);
        if (leader != null && !leader.equals(lastLeaders.get(segment))) {
            lastLeaders.put(segment, leader);
        }
        String target = target(command, leader);
        CommandAttempt attempt = command.nextAttempt(target, target != null && target.equals(leader));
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
    private @Nullable String target(RoutedCommand command, @Nullable String leader) {
        int segment = command.segment();
        int attemptCount = command.attemptCount();
        if (batchers.get(segment) != null || (leader != null && attemptCount % 2 == 0)) {
            return leader;
        }
        List<String> members = otherReplicas.apply(segment);
        return members.isEmpty() ? leader : members.get(attemptCount / 2 % members.size());
    }

    /**
     * Records an outage for each segment without a leader, even if no command is waiting. The first command in a long
     * outage then also fails fast. Called about once a second, on the thread that calls {@link #sweep}.
     *
     * @param segments the number of segments, excluding the meta group
     */
    public void detectOutages(int segments, long nowNanos) {
        for (int segment = 0; segment <= segments; segment++) {
            if (groups.leader(segment) == null) {
                outages.recordFailure(segment, null, nowNanos);
            }
        }
    }

    /** Fails commands that have timed out, retries those that are due, and reroutes those sent to a former leader. */
    public void sweep(long nowNanos) {
        batchers.proposeDue(nowNanos); // includes the commands of other nodes, which are not pending here
        if (pendingCount.get() == 0) {
            return;
        }
        links.sendDue(nowNanos);
        Map<Integer, String> leaders = new HashMap<>();
        for (RoutedCommand command : pending) {
            if (command.isTimedOut(nowNanos)) {
                command.abandon();
                fail(command, command.possiblyApplied() ? unknown(command) : timedOut(command, nowNanos));
            } else if (command.isRetryDue(nowNanos)) {
                retry(command);
            } else if (isSentToFormerLeader(command, leaders) && command.abandon()) {
                retry(command);
            }
        }
    }

    private boolean isSentToFormerLeader(RoutedCommand command, Map<Integer, String> leaders) {
        String former = command.inFlightLeader();
        if (former == null || former.equals(selfId)) {
            return false;
        }
        String leader = leaders.computeIfAbsent(command.segment(), groups::leader);
        return leader != null && !leader.equals(former);
    }

    private void retry(RoutedCommand command) {
        metrics.retried();
        route(command);
    }

    @Override
    public void applied(RoutedCommand command, CommandResult result) {
        outages.recordSuccess(command.segment());
        if (command.future().complete(result)) {
            metrics.commandApplied();
            removePending(command);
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
        if (refusal.failure() == SubmitFailure.OVERLOADED && !command.possiblyApplied()) {
            fail(command, problems.overloaded(command.segment(), target, refusal.retryAfterMillis()));
            return;
        }
        if (refusal.failure() == SubmitFailure.CREDENTIAL_ENDED) {
            fail(command, command.possiblyApplied() ? unknown(command) : problems.author(command, refusal.failure()));
            return;
        }
        long now = System.nanoTime();
        if (refusal.failure() == SubmitFailure.CREDENTIAL_UNCONFIRMED) {
            command.markUnconfirmed(); // not an outage: the leader serves other callers
        } else if (refusal.failure() != SubmitFailure.OVERLOADED && refusal.failure() != SubmitFailure.EXPIRED) {
            outages.recordFailure(command.segment(), command.leader(), now);
        }
        command.pauseUntil(now + TimeUnit.MILLISECONDS.toNanos(random.nextInt(20, 51)));
    }

    private Problem unknown(RoutedCommand command) {
        return problems.outcomeUnknown(command.segment(), command.target());
    }

    private Problem timedOut(RoutedCommand command, long nowNanos) {
        if (command.wasUnconfirmed()) {
            return problems.author(command, SubmitFailure.CREDENTIAL_UNCONFIRMED);
        }
        return missedDeadline(command.segment(), nowNanos);
    }

    private Problem missedDeadline(int segment, long nowNanos) {
        long outageMillis = outages.outageMillis(segment, nowNanos);
        return groups.leader(segment) != null && outageMillis == 0
                ? problems.deadlinePassed(segment)
                : problems.noLeader(segment, lastLeaders.get(segment), outageMillis);
    }

    private void fail(RoutedCommand command, Problem problem) {
        if (command.future().completeExceptionally(problem.exception())) {
            metrics.commandFailed(label(problem.reason()));
            removePending(command);
        }
    }

    private void removePending(RoutedCommand command) {
        pending.remove(command);
        pendingCount.decrementAndGet();
    }

    private CompletableFuture<CommandResult> refuse(Problem problem) {
        metrics.commandFailed(label(problem.reason()));
        return CompletableFuture.failedFuture(problem.exception());
    }

    private static String label(Reason reason) {
        return reason.name().toLowerCase(java.util.Locale.ROOT);
    }
}
