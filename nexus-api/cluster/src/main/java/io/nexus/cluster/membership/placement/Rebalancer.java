package io.nexus.cluster.membership.placement;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.cluster.common.Warning;
import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.cluster.membership.ClusterView;
import io.nexus.cluster.membership.LocalState;
import io.nexus.cluster.membership.PeerReports;
import io.nexus.cluster.raft.CommandResult;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.statemachine.command.Command.AdvanceMove;
import io.nexus.statemachine.command.Command.MembershipCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.ClusterChanges;
import io.nexus.statemachine.model.ReplicaMove;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives replica placement. Every node evaluates the cluster four times a second to report degradation, but only the
 * leader of the meta group proposes commands: to add a segment, to begin a replica move, to end one of its phases, or to complete a
 * node's join or departure.
 *
 * <p>All progress is recorded in the meta group's log, and nodes act on what they read there, so a new leader continues
 * where the previous one stopped. A deposed leader does no harm: each command names the topology version, phase or
 * membership state that it expects, and the state machine rejects it if that has changed.
 *
 * <p>Runs on its own thread. {@link #warnings} may be called from any thread.
 *
 * <p>A segment has one move at a time, and repairs precede balancing. A dead node is not replaced at once, because most return
 * within minutes. Adding its replacement before removing its replica would raise the quorum to three.
 */
public final class Rebalancer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Rebalancer.class);
    private static final long POLL_INTERVAL_MILLIS = 250;
    private static final long SUBMIT_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long RETRY_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Dependencies dependencies;
    private final TargetPlacement targetPlacement;
    private final ProgressEvaluator progress;
    private final MoveSelector moveSelector;
    private final PlacementMetrics metrics;
    private final ScheduledExecutorService thread =
            Threads.daemons("nexus-placement").scheduler();
    private @Nullable PlacementObserver observer;
    private volatile Degradation degraded = Degradation.NONE;
    private volatile boolean commandInFlight;
    private volatile long notBeforeNanos;

    /**
     * The other components that the rebalancer uses.
     *
     * @param router submits commands to the meta group
     * @param ids generates command ids
     * @param isUnused tells whether a segment has neither pools nor bindings of pool groups
     * @param poolCounts supplies the number of pools in each segment
     * @param hasFixedSegments this node's configuration sets {@code cluster.segments}
     */
    public record Dependencies(
            LocalState self,
            ClusterView view,
            PeerReports reports,
            CommandRouter router,
            LongSupplier ids,
            PlacementMetrics metrics,
            IntPredicate isUnused,
            Supplier<Map<Integer, Integer>> poolCounts,
            boolean hasFixedSegments) {}

    public Rebalancer(Dependencies dependencies, PlacementSettings settings) {
        this.dependencies = dependencies;
        this.metrics = dependencies.metrics;
        this.targetPlacement = new TargetPlacement(settings);
        this.progress = new ProgressEvaluator(targetPlacement);
        this.moveSelector = new MoveSelector(targetPlacement);
        this.notBeforeNanos = System.nanoTime();
        metrics.moves(() -> dependencies.view.changes().moves().size());
        metrics.degraded(() -> degraded.segments().size());
    }

    public void start() {
        observer = new PlacementObserver(
                dependencies.self,
                dependencies.view,
                dependencies.reports,
                new PlacementBackoff(targetPlacement.settings().rebalanceDelay()),
                dependencies.hasFixedSegments);
        ScheduledFuture<?> unused = thread.scheduleWithFixedDelay(
                this::pollAndLogFailure, POLL_INTERVAL_MILLIS, POLL_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Stops the thread; no further command is proposed. */
    @Override
    public void close() {
        thread.shutdownNow();
    }

    private void pollAndLogFailure() {
        try {
            poll();
        } catch (RuntimeException e) {
            LOG.atError().setCause(e).log("Placement evaluation failed and will be retried");
        }
    }

    private void poll() {
        PlacementObserver currentObserver = observer;
        if (currentObserver == null) {
            return;
        }
        PlacementSnapshot snapshot = currentObserver.snapshot(dependencies.poolCounts.get());
        degraded = Degradation.of(snapshot, targetPlacement, dependencies.isUnused, dependencies.view::hasBrokenLinkTo);
        boolean leads = dependencies.self.groups().group(META_SEGMENT).leaderReady();
        if (!leads
                || commandInFlight
                || System.nanoTime() - notBeforeNanos < 0
                || !snapshot.plan().names(dependencies.self.selfId())) {
            return;
        }
        // A new segment comes before the moves, because it gives a new node some of the replicas that would otherwise
        // move there.
        progress.next(snapshot)
                .or(() -> new RingGrowth(targetPlacement).next(snapshot))
                .or(() -> moveSelector.choose(snapshot))
                .ifPresent(command -> propose(snapshot.changes(), command));
    }

    private void propose(ClusterChanges before, MembershipCommand command) {
        commandInFlight = true;
        LOG.atInfo().addKeyValue("what", command).log("Proposing a placement command");
        CompletableFuture<CommandResult> submitted = dependencies.router.submit(
                META_SEGMENT, dependencies.ids.getAsLong(), command, System.nanoTime() + SUBMIT_TIMEOUT_NANOS);
        CompletableFuture<CommandResult> unused = submitted.whenComplete((result, failure) -> {
            if (failure != null || result.outcome() instanceof Outcome.Rejected) {
                metrics.refused();
                notBeforeNanos = System.nanoTime() + RETRY_DELAY_NANOS;
                LOG.atInfo()
                        .addKeyValue("what", command)
                        .addKeyValue("why", failure == null ? result.outcome() : failure)
                        .log("Placement command failed; pausing before the next proposal");
            } else {
                countEndedMove(before, command);
            }
            commandInFlight = false;
        });
    }

    private void countEndedMove(ClusterChanges before, MembershipCommand command) {
        if (command instanceof AdvanceMove advance) {
            ReplicaMove move = before.move(advance.moveId());
            boolean last = advance.giveUp() || (move != null && move.isLast());
            if (last) {
                metrics.ended(!advance.giveUp());
            }
        }
    }

    /** Returns the status warnings about under-replicated and unavailable segments, as of the latest evaluation. */
    public List<Warning> warnings() {
        return degraded.warnings();
    }
}
