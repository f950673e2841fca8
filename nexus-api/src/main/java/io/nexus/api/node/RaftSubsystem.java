package io.nexus.api.node;

import io.grpc.BindableService;
import io.nexus.api.common.concurrent.EventThread;
import io.nexus.api.common.concurrent.ShutdownSequence;
import io.nexus.api.common.concurrent.Threads;
import io.nexus.api.consensus.FatalHandler;
import io.nexus.api.metrics.Meters;
import io.nexus.api.peer.Peers;
import io.nexus.api.raft.CommandRouter;
import io.nexus.api.raft.HostedGroup;
import io.nexus.api.raft.LeaderHints;
import io.nexus.api.raft.RaftSetup;
import io.nexus.api.raft.StateMachineFactory;
import io.nexus.api.raft.TimestampSource;
import io.nexus.api.raft.batch.ExpiryScheduler;
import io.nexus.api.raft.batch.PauseGuard;
import io.nexus.api.raft.batch.SegmentBatchers;
import io.nexus.api.raft.election.ElectionWarmup;
import io.nexus.api.raft.election.FastFailover;
import io.nexus.api.raft.election.LeaderBalancer;
import io.nexus.api.raft.group.GroupEventDispatcher;
import io.nexus.api.raft.group.GroupSupervisor;
import io.nexus.api.raft.group.RatisGroupLog;
import io.nexus.api.raft.group.RatisGroups;
import io.nexus.api.raft.group.SnapshotScheduler;
import io.nexus.api.raft.log.RaftGroupDirectory;
import io.nexus.api.raft.metrics.ConsensusMetrics;
import io.nexus.api.raft.metrics.RatisSamples;
import io.nexus.api.raft.routing.ForwardEndpoint;
import io.nexus.api.raft.routing.ForwardLinks;
import io.nexus.api.raft.routing.LeaderCommandRouter;
import io.nexus.api.raft.routing.RoutingProblems;
import io.nexus.api.raft.workaround.VoteGuard;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.ratis.Inspection;
import io.nexus.statemachine.ratis.StepListener;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assembles and runs the Raft components of a node: the Raft groups, batching, routing, failover and periodic
 * maintenance.
 *
 * <p>Call {@link #start} first. To shut down, call {@link #handOver} while the node still serves requests, then
 * {@link #close}. The store must stay open until {@code close} has returned.
 */
public final class RaftSubsystem implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RaftSubsystem.class);
    private static final Duration SWEEP = Duration.ofMillis(20);
    private static final Duration CHECK = Duration.ofMillis(100);
    private static final Duration SUPERVISE = Duration.ofSeconds(1);
    private static final Duration DRAIN = Duration.ofSeconds(2);
    private static final Duration HAND_OVER = Duration.ofSeconds(3);
    private static final Duration KEEP_VOTES = Duration.ofSeconds(2);

    private final RaftTuning tuning;
    private final Supplier<@Nullable ClusterPlan> planned;
    private final RatisGroups groups;
    private final SegmentBatchers batchers;
    private final ForwardLinks links;
    private final ForwardEndpoint endpoint;
    private final PauseGuard pauses;
    private final LeaderCommandRouter router;
    private final LeaderBalancer leadership;
    private final FastFailover succession;
    private final ExpiryScheduler housekeeping;
    private final SnapshotScheduler snapshots;
    private final GroupSupervisor supervisor;
    private final RatisSamples samples;
    private final VoteGuard votes;
    private final FatalHandler fatal;
    private final ExecutorService forwarder = Threads.daemons("forwarder").fixedPool(1);
    /** Handles deadlines and detects process pauses, so its tasks must never block. */
    private final ScheduledExecutorService pulse =
            Threads.daemons("raft-timeouts").scheduler();

    private final ScheduledExecutorService care =
            Threads.daemons("raft-maintenance").scheduler();
    private final ScheduledExecutorService files = Threads.daemons("raft-files").scheduler();
    private final ScheduledExecutorService visits =
            Threads.daemons("raft-election-warmup").scheduler();
    private boolean started;
    private boolean closed;

    /**
     * The components that this subsystem calls.
     *
     * @param machines creates the state machines
     * @param steps receives each change set of a Raft group, in order, on the group's updater thread
     * @param plan supplies the current topology, or null while it is unknown
     * @param alive returns whether a node responds to this node's heartbeats
     * @param mayLead returns false for a drained node
     * @param fatal ends the process; must call {@link #keepVotes} first
     * @param stamps supplies the timestamps of the entries that this node proposes
     * @param random generates the ids of internal commands and the retry jitter; must be thread-safe
     */
    public record Collaborators(
            StateMachineFactory machines,
            StepListener steps,
            Peers peers,
            Supplier<@Nullable ClusterPlan> plan,
            Predicate<String> alive,
            Predicate<String> mayLead,
            Meters meters,
            FatalHandler fatal,
            TimestampSource stamps,
            RandomGenerator random) {}

    /**
     * The limits that an operator can configure.
     *
     * @param queueCommands the maximum number of commands queued for one segment on its leader
     * @param snapshotLogBytes the log growth after which a Raft group takes a snapshot
     * @param snapshotInterval the time after which a Raft group with any new entries takes a snapshot
     */
    public record Bounds(int queueCommands, long snapshotLogBytes, Duration snapshotInterval) {}

    public RaftSubsystem(RaftSetup setup, Collaborators with, Bounds bounds) {
        this(setup, with, RaftTuning.within(bounds));
    }

    public RaftSubsystem(RaftSetup setup, Collaborators with, RaftTuning tuning) {
        this.tuning = tuning;
        this.planned = with.plan;
        ConsensusMetrics metrics = new ConsensusMetrics(with.meters);
        String clusterId = setup.clusterId().toString();
        LeaderHints hints = new LeaderHints();
        batchers = new SegmentBatchers(with.stamps, tuning.batching(), metrics);
        fatal = with.fatal;
        GroupEventDispatcher events = new GroupEventDispatcher(with.steps, batchers::wake, this::stopped, fatal);
        groups =
                new RatisGroups(setup, with.machines, events, hints, with.peers, this::opened, this::gone, this::ended);
        succession = new FastFailover(groups, with.peers, segment -> seats(with.plan, segment), with.mayLead, metrics);
        votes = new VoteGuard(new RaftGroupDirectory(setup.directory(), setup.clusterId()), groups::hosted);
        links = new ForwardLinks(with.peers, clusterId, forwarder, tuning.forwarding(), metrics);
        pauses = new PauseGuard(PauseGuard.Limits.DEFAULT, metrics);
        endpoint = new ForwardEndpoint(clusterId, batchers, forwarder, pauses, metrics);
        LeaderCommandRouter.Routes routes = new LeaderCommandRouter.Routes(
                setup.nodeId(),
                groups,
                hints,
                segment -> others(with.plan, setup.nodeId(), segment),
                batchers,
                links,
                pauses);
        RoutingProblems problems =
                new RoutingProblems(nodeId -> name(with.peers, nodeId), segment -> onlyNode(with.plan, segment));
        router = new LeaderCommandRouter(routes, problems, metrics, tuning.routing(), with.random);
        router.clusterLevel(this::featureLevel);
        metrics.watchDedupWindows(groups::hosted, with.stamps);
        leadership = new LeaderBalancer(groups, with.plan, with.alive, with.mayLead, tuning.leadership(), metrics);
        housekeeping = new ExpiryScheduler(groups, batchers, with.stamps, with.random, tuning.housekeeping(), metrics);
        snapshots = new SnapshotScheduler(groups, tuning.snapshots(), metrics);
        supervisor = new GroupSupervisor(groups, with.plan, fatal, metrics);
        samples = new RatisSamples(setup.nodeId(), with.meters);
    }

    /** Starts Ratis with every Raft group on disk, and blocks until they run. Commands may be submitted afterwards. */
    public void start() throws IOException {
        samples.register();
        groups.start();
        started = true;
        every(pulse, SWEEP, () -> {
            pauses.beat(System.nanoTime());
            router.sweep(System.nanoTime());
        });
        every(pulse, CHECK, () -> {
            batchers.expire(System.nanoTime());
            links.check(System.nanoTime());
        });
        every(pulse, SUPERVISE, () -> {
            ClusterPlan plan = planned.get();
            router.look(plan == null ? 0 : plan.groupCount() - 1, System.nanoTime());
        });
        every(care, SUPERVISE, () -> {
            supervisor.round(System.nanoTime());
            leadership.round(System.nanoTime());
        });
        keepHouse();
        ElectionWarmup acquaintance = new ElectionWarmup(groups::hosted);
        every(visits, SUPERVISE, acquaintance::round);
        every(files, SUPERVISE, this::checkVotes);
        every(files, tuning.snapshots().every(), () -> snapshots.round(System.nanoTime()));
    }

    /** Returns the Raft groups of this node, for reading their state and for changing them. */
    public RatisGroups groups() {
        return groups;
    }

    /**
     * Makes a corrupt voting replica fetch the whole segment from an intact node before it applies more entries.
     *
     * @return false if this node has no voting replica of the segment, in which case nothing happens
     */
    public boolean renew(int segment) {
        HostedGroup group = groups.hosted(segment);
        if (group == null) {
            return false;
        }
        group.machine().renew();
        return true;
    }

    /**
     * Returns the allocator's in-memory state for the next range of units, with the rows at the same position. Returns
     * null after the last unit, if this node has no voting replica of the segment, or while the replica is being
     * replaced.
     */
    public @Nullable Inspection inspect(int segment, int instance, long unit) {
        HostedGroup group = groups.hosted(segment);
        return group == null ? null : group.machine().inspect(instance, unit);
    }

    /**
     * Stops the segment's replica before its next entry, because an invariant is violated.
     *
     * @return false if this node has no voting replica of the segment, in which case nothing happens
     */
    public boolean condemn(int segment, String because) {
        HostedGroup group = groups.hosted(segment);
        if (group == null) {
            return false;
        }
        group.machine().condemn(because);
        return true;
    }

    public CommandRouter router() {
        return router;
    }

    private int featureLevel() {
        ClusterPlan plan = planned.get();
        return plan == null ? FeatureLevel.BASE : Math.max(FeatureLevel.BASE, plan.featureLevel());
    }

    /** Returns the peer-port service that receives forwarded commands. */
    public ForwardEndpoint endpoint() {
        return endpoint;
    }

    /** Returns the peer-port service through which replicas agree that a leader has died. */
    public BindableService succession() {
        return succession;
    }

    /**
     * Prepares for shutdown. It refuses new commands from this node's clients, waits up to two seconds for pending
     * ones, and transfers all leaderships, which takes up to three seconds. Forwarded commands are still served.
     */
    public void handOver() {
        router.stop();
        if (!started) {
            return;
        }
        drain(DRAIN);
        leadership.handOver(HAND_OVER);
        drain(Duration.ofMillis(500));
    }

    /** Stops all components. Pending commands fail as not applied or with an unknown outcome. Idempotent. */
    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        ShutdownSequence.closeInOrder(
                router::stop,
                files::shutdownNow,
                visits::shutdownNow,
                links,
                succession,
                groups,
                this::keepVotes,
                batchers,
                router::close,
                pulse::shutdownNow,
                care::shutdownNow,
                forwarder::shutdown);
    }

    /** Runs one expiry round, and schedules the next after the delay that the round returns. */
    private void keepHouse() {
        Duration next = tuning.housekeeping().calm();
        try {
            next = housekeeping.round(System.nanoTime());
        } catch (RuntimeException e) {
            LOG.atError().setCause(e).log("Lease expiry round failed; retrying");
        } finally {
            if (!care.isShutdown()) {
                var unused = care.schedule(this::keepHouse, next.toNanos(), TimeUnit.NANOSECONDS);
            }
        }
    }

    private static void every(ScheduledExecutorService timer, Duration interval, Runnable task) {
        new EventThread(timer).everyAfterDelay(interval, task);
    }

    private void checkVotes() {
        if (votes.lost()) {
            fatal.fatal(
                    "The disk is full, so a Raft vote could not be written.",
                    new IOException("No space left for raft-meta"));
        }
    }

    /**
     * Restores the votes that a full disk has erased. Must be called before the process exits after any failure;
     * {@link #close} calls it too. Thread-safe. Blocks for at most two seconds.
     */
    public void keepVotes() {
        votes.keep(KEEP_VOTES);
    }

    private void drain(Duration atMost) {
        long end = System.nanoTime() + atMost.toNanos();
        while (router.pending() > 0 && System.nanoTime() - end < 0) {
            LockSupport.parkNanos(SWEEP.toNanos());
        }
    }

    private void opened(HostedGroup group) {
        batchers.open(group.segment(), new RatisGroupLog(group, groups.ids()));
    }

    private void gone(HostedGroup group) {
        batchers.close(group.segment());
    }

    private void ended(String nodeId) {
        succession.ended(nodeId);
    }

    private void stopped(int segment, Throwable cause) {
        groups.stopped(segment, String.valueOf(cause.getMessage()));
        LOG.atError()
                .addKeyValue("segment", segment)
                .setCause(cause)
                .log("Raft group stopped on this node; the other replicas continue without it");
    }

    private static List<String> seats(Supplier<@Nullable ClusterPlan> plan, int segment) {
        ClusterPlan current = plan.get();
        return current == null || segment >= current.seats().size()
                ? List.of()
                : current.seats().get(segment);
    }

    private static List<String> others(Supplier<@Nullable ClusterPlan> plan, String selfId, int segment) {
        return seats(plan, segment).stream().filter(id -> !id.equals(selfId)).toList();
    }

    private static @Nullable String onlyNode(Supplier<@Nullable ClusterPlan> plan, int segment) {
        ClusterPlan current = plan.get();
        return current != null && current.has(segment) && current.isLone(segment)
                ? current.seats().get(segment).get(0)
                : null;
    }

    private static String name(Peers peers, String nodeId) {
        if (nodeId.equals(peers.selfId())) {
            return "this node";
        }
        return NodeEntry.nameOf(nodeId, peers.others());
    }
}
