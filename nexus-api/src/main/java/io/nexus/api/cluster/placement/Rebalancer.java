package io.nexus.api.cluster.placement;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.api.cluster.ClusterView;
import io.nexus.api.cluster.LocalState;
import io.nexus.api.cluster.PeerReports;
import io.nexus.api.common.concurrent.Threads;
import io.nexus.api.raft.CommandResult;
import io.nexus.api.raft.CommandRouter;
import io.nexus.statemachine.command.Command.AdvanceMove;
import io.nexus.statemachine.command.Command.RosterCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.ClusterChanges;
import io.nexus.statemachine.model.SeatMove;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives replica placement. Every node evaluates the cluster four times a second to report degradation, but only the
 * leader of the meta group proposes commands: to begin a replica move, to end one of its phases, or to complete a
 * node's join or departure.
 *
 * <p>All progress is recorded in the meta group's log, and nodes act on what they read there, so a new leader continues
 * where the previous one stopped. A deposed leader does no harm: each command names the topology version, phase or
 * membership state that it expects, and the state machine rejects it if that has changed.
 *
 * <p>Runs on its own thread. {@link #degraded} and {@link #warnings} may be called from any thread.
 */
public final class Rebalancer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Rebalancer.class);
    private static final long LOOK_MILLIS = 250;
    private static final long SUBMIT_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Ports ports;
    private final TargetPlacement wanted;
    private final ProgressEvaluator progress;
    private final MoveSelector nextMove;
    private final PlacementMetrics metrics;
    private final ScheduledExecutorService thread =
            Threads.daemons("nexus-placement").scheduler();
    private @Nullable PlacementObserver observer;
    private volatile Degradation degraded = Degradation.NOTHING;
    private volatile boolean waiting;
    private volatile long notBefore;

    /**
     * The other components that the rebalancer uses.
     *
     * @param router submits commands to the meta group
     * @param ids generates command ids
     */
    public record Ports(
            LocalState self,
            ClusterView view,
            PeerReports reports,
            CommandRouter router,
            LongSupplier ids,
            PlacementMetrics metrics) {}

    public Rebalancer(Ports ports, PlacementSettings settings) {
        this.ports = ports;
        this.metrics = ports.metrics;
        this.wanted = new TargetPlacement(settings);
        this.progress = new ProgressEvaluator(wanted);
        this.nextMove = new MoveSelector(wanted);
        this.notBefore = System.nanoTime();
        metrics.moves(() -> ports.view.changes().moves().size());
        metrics.degraded(() -> degraded.segments().size());
    }

    public void start() {
        observer = new PlacementObserver(
                ports.self,
                ports.view,
                ports.reports,
                new PlacementBackoff(wanted.settings().rebalanceDelay()));
        ScheduledFuture<?> unused =
                thread.scheduleWithFixedDelay(this::guardedLook, LOOK_MILLIS, LOOK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Returns the under-replicated and unavailable segments as of the latest evaluation. */
    public Degradation degraded() {
        return degraded;
    }

    /** Stops the thread; no further command is proposed. */
    @Override
    public void close() {
        thread.shutdownNow();
    }

    private void guardedLook() {
        try {
            look();
        } catch (RuntimeException e) {
            LOG.atError().setCause(e).log("Placement evaluation failed and will be retried");
        }
    }

    private void look() {
        PlacementObserver looking = observer;
        if (looking == null) {
            return;
        }
        PlacementSnapshot sight = looking.look();
        degraded = Degradation.of(sight, wanted);
        boolean leads = ports.self.groups().group(META_SEGMENT).leaderReady();
        if (!leads
                || waiting
                || System.nanoTime() - notBefore < 0
                || !sight.plan().names(ports.self.selfId())) {
            return;
        }
        Optional<RosterCommand> next = progress.next(sight);
        next = next.isPresent() ? next : nextMove.choose(sight);
        next.ifPresent(command -> propose(sight.changes(), command));
    }

    private void propose(ClusterChanges before, RosterCommand command) {
        waiting = true;
        LOG.atInfo().addKeyValue("what", command).log("Proposing a placement command");
        CompletableFuture<CommandResult> decision =
                ports.router.submit(META_SEGMENT, ports.ids.getAsLong(), command, System.nanoTime() + SUBMIT_NANOS);
        CompletableFuture<CommandResult> unused = decision.whenComplete((decided, failure) -> {
            if (failure != null || decided.outcome() instanceof Outcome.Rejected) {
                metrics.refused();
                notBefore = System.nanoTime() + PAUSE_NANOS;
                LOG.atInfo()
                        .addKeyValue("what", command)
                        .addKeyValue("why", failure == null ? decided.outcome() : failure)
                        .log("Placement command failed; pausing before the next proposal");
            } else {
                count(before, command);
            }
            waiting = false;
        });
    }

    private void count(ClusterChanges before, RosterCommand command) {
        if (command instanceof AdvanceMove advance) {
            SeatMove move = before.move(advance.moveId());
            boolean last = advance.giveUp() || (move != null && move.isLast());
            if (last) {
                metrics.ended(!advance.giveUp());
            }
        }
    }

    /** Returns the status warnings of {@link #degraded}. */
    public List<String> warnings() {
        return degraded.sentences();
    }
}
