package io.nexus.server.node;

import io.grpc.BindableService;
import io.nexus.cluster.common.concurrent.EventThread;
import io.nexus.cluster.common.concurrent.ShutdownSequence;
import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.peer.Peers;
import io.nexus.cluster.raft.Author;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.cluster.raft.Connectivity;
import io.nexus.cluster.raft.FatalHandler;
import io.nexus.cluster.raft.HostedGroup;
import io.nexus.cluster.raft.LeaderHints;
import io.nexus.cluster.raft.RaftSetup;
import io.nexus.cluster.raft.StateMachineFactory;
import io.nexus.cluster.raft.TimestampSource;
import io.nexus.cluster.raft.batch.ExpiryScheduler;
import io.nexus.cluster.raft.batch.PauseGuard;
import io.nexus.cluster.raft.batch.SegmentBatchers;
import io.nexus.cluster.raft.election.ElectionWarmup;
import io.nexus.cluster.raft.election.FastFailover;
import io.nexus.cluster.raft.election.LeaderBalancer;
import io.nexus.cluster.raft.group.GroupEventDispatcher;
import io.nexus.cluster.raft.group.GroupSupervisor;
import io.nexus.cluster.raft.group.RatisGroupLog;
import io.nexus.cluster.raft.group.RatisGroups;
import io.nexus.cluster.raft.group.SnapshotScheduler;
import io.nexus.cluster.raft.metrics.ConsensusMetrics;
import io.nexus.cluster.raft.metrics.RatisSamples;
import io.nexus.cluster.raft.routing.ForwardEndpoint;
import io.nexus.cluster.raft.routing.ForwardLinks;
import io.nexus.cluster.raft.routing.LeaderCommandRouter;
import io.nexus.cluster.raft.routing.RoutingProblems;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Invariant.InvariantBrokenException;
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
 * <p>Call {@link #start} first. To shut down, call {@link #transferLeadership} while the node still serves requests,
 * then {@link #close}. The store must stay open until {@code close} has returned.
 */
public final class RaftSubsystem implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RaftSubsystem.class);
    private static final Duration SWEEP_INTERVAL = Duration.ofMillis(20);
    private static final Duration TIMEOUT_CHECK_INTERVAL = Duration.ofMillis(100);
    private static final Duration MAINTENANCE_INTERVAL = Duration.ofSeconds(1);
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(3);

    private final RaftTuning tuning;
    private final Supplier<@Nullable ClusterPlan> topologySource;
    private final RatisGroups groups;
    private final SegmentBatchers batchers;
    private final ForwardLinks links;
    private final ForwardEndpoint forwardEndpoint;
    private final PauseGuard pauseGuard;
    private final LeaderCommandRouter router;
    private final LeaderBalancer balancer;
    private final FastFailover failover;
    private final ExpiryScheduler expiry;
    private final SnapshotScheduler snapshots;
    private final GroupSupervisor supervisor;
    private final RatisSamples samples;
    private final ExecutorService forwarder = Threads.daemons("forwarder").fixedPool(1);
    /** Handles deadlines and detects process pauses, so its tasks must never block. */
    private final ScheduledExecutorService timeoutTimer =
            Threads.daemons("raft-timeouts").scheduler();

    private final ScheduledExecutorService maintenanceTimer =
            Threads.daemons("raft-maintenance").scheduler();
    private final ScheduledExecutorService fileTimer =
            Threads.daemons("raft-files").scheduler();
    private final ScheduledExecutorService warmupTimer =
            Threads.daemons("raft-election-warmup").scheduler();
    private boolean started;
    private boolean closed;

    /**
     * The components that this subsystem calls.
     *
     * @param machines creates the state machines
     * @param changeListener receives each change set of a Raft group, in order, on the group's updater thread
     * @param topology supplies the current topology, or null while it is unknown
     * @param alive returns whether a node responds to this node's heartbeats
     * @param mayLead returns false for a node that is drained or still loading its segments
     * @param connectivity supplies what is known of broken links between the nodes
     * @param dropsReports returns whether a node has recently dropped a RADIUS report
     * @param fatal ends the process
     * @param timestamps supplies the timestamps of the entries that this node proposes
     * @param random generates the ids of internal commands and the retry jitter; must be thread-safe
     */
    public record Dependencies(
            StateMachineFactory machines,
            StepListener changeListener,
            Peers peers,
            Supplier<@Nullable ClusterPlan> topology,
            Predicate<String> alive,
            Predicate<String> mayLead,
            Supplier<Connectivity> connectivity,
            Predicate<String> dropsReports,
            Meters meters,
            FatalHandler fatal,
            TimestampSource timestamps,
            RandomGenerator random) {}

    /**
     * The limits that an operator can configure.
     *
     * @param queueCommands the maximum number of commands queued for one segment on its leader
     * @param snapshotLogBytes the log growth after which a Raft group takes a snapshot
     * @param snapshotInterval the time after which a Raft group with any new entries takes a snapshot
     */
    public record Limits(int queueCommands, long snapshotLogBytes, Duration snapshotInterval, ExpiryLimits expiry) {}

    public RaftSubsystem(RaftSetup setup, Dependencies dependencies, Limits limits) {
        this(setup, dependencies, RaftTuning.withLimits(limits), limits.expiry);
    }

    public RaftSubsystem(RaftSetup setup, Dependencies dependencies, RaftTuning tuning) {
        this(setup, dependencies, tuning, ExpiryLimits.DEFAULT);
    }

    private RaftSubsystem(RaftSetup setup, Dependencies dependencies, RaftTuning tuning, ExpiryLimits expiryLimits) {
        this.tuning = tuning;
        this.topologySource = dependencies.topology;
        ConsensusMetrics metrics = new ConsensusMetrics(dependencies.meters);
        String clusterId = setup.clusterId().toString();
        LeaderHints hints = new LeaderHints();
        batchers = new SegmentBatchers(dependencies.timestamps, tuning.batching(), metrics);
        FatalHandler fatal = dependencies.fatal;
        GroupEventDispatcher events =
                new GroupEventDispatcher(dependencies.changeListener, batchers::wake, this::onGroupStopped, fatal);
        groups = new RatisGroups(
                setup,
                dependencies.machines,
                events,
                hints,
                dependencies.peers,
                this::onGroupOpened,
                this::onGroupClosed,
                this::onConnectionClosed,
                batchers::cpuPressure);
        failover = new FastFailover(
                groups,
                dependencies.peers,
                segment -> assignedNodes(dependencies.topology, segment),
                dependencies.mayLead,
                metrics);
        links = new ForwardLinks(dependencies.peers, clusterId, forwarder, tuning.forwarding(), metrics);
        pauseGuard = new PauseGuard(PauseGuard.Limits.DEFAULT, metrics);
        LeaderCommandRouter.Routes routes = new LeaderCommandRouter.Routes(
                setup.nodeId(),
                groups,
                hints,
                segment -> otherAssignedNodes(dependencies.topology, setup.nodeId(), segment),
                batchers,
                links,
                pauseGuard);
        RoutingProblems problems = new RoutingProblems(
                nodeId -> name(dependencies.peers, nodeId), segment -> onlyNode(dependencies.topology, segment));
        router = new LeaderCommandRouter(routes, problems, metrics, tuning.routing(), dependencies.random);
        router.clusterLevel(this::featureLevel);
        forwardEndpoint = new ForwardEndpoint(clusterId, batchers, router, forwarder, pauseGuard, metrics);
        metrics.registerDedupWindows(groups::hosted, dependencies.timestamps);
        balancer = new LeaderBalancer(
                groups,
                dependencies.topology,
                dependencies.alive,
                dependencies.mayLead,
                dependencies.connectivity,
                tuning.leadership(),
                metrics);
        expiry = new ExpiryScheduler(
                groups,
                batchers,
                dependencies.timestamps,
                dependencies.random,
                tuning.expiry(),
                () -> featureLevel() < FeatureLevel.LOWEST_SERVED
                        ? null
                        : expiryLimits.at(featureLevel(), mayMissReports(dependencies)),
                metrics);
        snapshots = new SnapshotScheduler(groups, tuning.snapshots(), metrics);
        supervisor = new GroupSupervisor(groups, dependencies.topology, fatal, metrics);
        metrics.gauge(ConsensusMetrics.DISK_STALLED, () -> groups.diskStalled() ? 1 : 0);
        samples = new RatisSamples(setup.nodeId(), dependencies.meters);
    }

    /** Sets the check of the commands that this node appends as a leader. Call it before {@link #start}. */
    public void checkAuthorsBy(Author.Check check) {
        router.checkAuthorsBy(check);
    }

    /** Starts Ratis with every Raft group on disk, and blocks until they run. Commands may be submitted afterwards. */
    public void start() throws IOException {
        samples.register();
        groups.start();
        started = true;
        if (featureLevel() < FeatureLevel.LOWEST_SERVED) {
            LOG.atWarn()
                    .addKeyValue("featureLevel", featureLevel())
                    .log("This node refuses writes until every node is upgraded and `nexus upgrade finalize` has run");
        }
        every(timeoutTimer, SWEEP_INTERVAL, () -> {
            pauseGuard.tick(System.nanoTime());
            router.sweep(System.nanoTime());
        });
        every(timeoutTimer, TIMEOUT_CHECK_INTERVAL, () -> {
            batchers.tick(System.nanoTime());
            links.check(System.nanoTime());
            groups.diskStalls().tick(System.nanoTime());
        });
        every(timeoutTimer, MAINTENANCE_INTERVAL, () -> {
            ClusterPlan topology = topologySource.get();
            router.detectOutages(topology == null ? 0 : topology.groupCount() - 1, System.nanoTime());
        });
        every(maintenanceTimer, MAINTENANCE_INTERVAL, () -> {
            supervisor.round(System.nanoTime());
            balancer.round(System.nanoTime());
        });
        every(maintenanceTimer, LeaderBalancer.SYNC_CHECK_INTERVAL, () -> balancer.checkSyncs(System.nanoTime()));
        runExpiryRound();
        ElectionWarmup warmup = new ElectionWarmup(groups::hosted);
        every(warmupTimer, MAINTENANCE_INTERVAL, warmup::round);
        every(fileTimer, tuning.snapshots().checkInterval(), () -> snapshots.round(System.nanoTime()));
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
    public boolean refetch(int segment) {
        HostedGroup group = groups.hosted(segment);
        if (group == null) {
            return false;
        }
        group.machine().refetch();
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
    public boolean stopReplica(int segment, String reason) {
        HostedGroup group = groups.hosted(segment);
        if (group == null) {
            return false;
        }
        group.machine().stopReplica(reason);
        return true;
    }

    /** Returns the CPU pressure, from 0 to 1. */
    public double cpuPressure() {
        return batchers.cpuPressure();
    }

    public CommandRouter router() {
        return router;
    }

    private int featureLevel() {
        ClusterPlan topology = topologySource.get();
        return topology == null ? FeatureLevel.BASE : Math.max(FeatureLevel.BASE, topology.featureLevel());
    }

    /** Returns the peer-port service that receives forwarded commands. */
    public ForwardEndpoint forwardEndpoint() {
        return forwardEndpoint;
    }

    /** Returns the peer-port service through which replicas agree that a leader has died. */
    public BindableService failoverEndpoint() {
        return failover;
    }

    /**
     * Prepares for shutdown. It refuses new commands from this node's clients, waits up to two seconds for pending
     * ones, and transfers all leaderships, which takes up to three seconds. Forwarded commands are still served.
     */
    public void transferLeadership() {
        router.stop();
        if (!started) {
            return;
        }
        drain(DRAIN_TIMEOUT);
        balancer.transferAll(TRANSFER_TIMEOUT);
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
                fileTimer::shutdownNow,
                warmupTimer::shutdownNow,
                links,
                failover,
                groups,
                samples,
                batchers,
                router::close,
                timeoutTimer::shutdownNow,
                maintenanceTimer::shutdownNow,
                forwarder::shutdown);
    }

    /** Runs one expiry round, and schedules the next after the delay that the round returns. */
    private void runExpiryRound() {
        Duration next = tuning.expiry().idleInterval();
        try {
            next = expiry.round(System.nanoTime());
        } catch (RuntimeException e) {
            LOG.atError().setCause(e).log("Lease expiry round failed; retrying");
        } finally {
            if (!maintenanceTimer.isShutdown()) {
                var unused = maintenanceTimer.schedule(this::runExpiryRound, next.toNanos(), TimeUnit.NANOSECONDS);
            }
        }
    }

    private static void every(ScheduledExecutorService timer, Duration interval, Runnable task) {
        new EventThread(timer).everyAfterDelay(interval, task);
    }

    private void drain(Duration timeout) {
        long end = System.nanoTime() + timeout.toNanos();
        while (router.pending() > 0 && System.nanoTime() - end < 0) {
            LockSupport.parkNanos(SWEEP_INTERVAL.toNanos());
        }
    }

    private void onGroupOpened(HostedGroup group) {
        batchers.open(group.segment(), new RatisGroupLog(group, groups.ids()));
    }

    private void onGroupClosed(HostedGroup group) {
        batchers.close(group.segment());
    }

    private void onConnectionClosed(String nodeId) {
        failover.connectionClosed(nodeId);
    }

    private void onGroupStopped(int segment, Throwable cause) {
        if (!(cause instanceof InvariantBrokenException)) {
            return; // Ratis closed the replica, which GroupSupervisor reports and restarts.
        }
        groups.markStopped(segment, String.valueOf(cause.getMessage()));
        LOG.atError()
                .addKeyValue("segment", segment)
                .setCause(cause)
                .log("Raft group stopped on this node; the other replicas continue without it");
    }

    private static List<String> assignedNodes(Supplier<@Nullable ClusterPlan> topology, int segment) {
        ClusterPlan current = topology.get();
        return current == null || segment >= current.groupCount() ? List.of() : current.voters(segment);
    }

    private static List<String> otherAssignedNodes(
            Supplier<@Nullable ClusterPlan> topology, String selfId, int segment) {
        return assignedNodes(topology, segment).stream()
                .filter(id -> !id.equals(selfId))
                .toList();
    }

    private static @Nullable String onlyNode(Supplier<@Nullable ClusterPlan> topology, int segment) {
        ClusterPlan current = topology.get();
        return current != null && current.has(segment) && current.isSingleReplica(segment)
                ? current.voters(segment).get(0)
                : null;
    }

    private static String name(Peers peers, String nodeId) {
        if (nodeId.equals(peers.selfId())) {
            return "this node";
        }
        return NodeEntry.nameOf(nodeId, peers.others());
    }

    /** A node that is out of touch or overloaded may be acknowledging RADIUS reports that no leader sees. */
    static boolean mayMissReports(Dependencies dependencies) {
        ClusterPlan plan = dependencies.topology.get();
        return plan != null
                && plan.nodes().stream()
                        .anyMatch(node -> !dependencies.alive.test(node.nodeId())
                                || dependencies.dropsReports.test(node.nodeId()));
    }
}
