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
 * Looks a few times a second at the cluster. The leader of the meta group, and no other node, proposes what is next:
 * that a phase is over, that a node is in or gone, that a seat moves. All of that is in the meta group's log, and the
 * nodes act on what they read there; so whoever leads next goes on where this one stopped. A leader that was deposed
 * without knowing proposes what the log then refuses: each command names the plan or the phase that it is about.
 *
 * <p>Threads: one of its own; {@link #degraded} from any.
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
     * What this part of the node needs of the others.
     *
     * @param router gets commands decided by the meta group
     * @param ids of commands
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

    /** What is wrong with the seats, as this node sees it. */
    public Degradation degraded() {
        return degraded;
    }

    /** Proposes nothing more. */
    @Override
    public void close() {
        thread.shutdownNow();
    }

    private void guardedLook() {
        try {
            look();
        } catch (RuntimeException e) {
            LOG.atError().setCause(e).log("unexpected failure, goes on");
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
        LOG.atInfo().addKeyValue("what", command).log("placement goes on");
        CompletableFuture<CommandResult> decision =
                ports.router.submit(META_SEGMENT, ports.ids.getAsLong(), command, System.nanoTime() + SUBMIT_NANOS);
        CompletableFuture<CommandResult> unused = decision.whenComplete((decided, failure) -> {
            if (failure != null || decided.outcome() instanceof Outcome.Rejected) {
                metrics.refused();
                notBefore = System.nanoTime() + PAUSE_NANOS;
                LOG.atInfo()
                        .addKeyValue("what", command)
                        .addKeyValue("why", failure == null ? decided.outcome() : failure)
                        .log("placement waits");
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

    /** Sentences about {@link #degraded}, for status. */
    public List<String> warnings() {
        return degraded.sentences();
    }
}
