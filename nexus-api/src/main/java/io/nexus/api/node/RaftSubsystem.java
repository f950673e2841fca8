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
 * Everything of this package that one node needs, put together. Life: {@link #start}, then {@link #handOver} while
 * requests are still answered, then {@link #close}; the store may be closed after that, not before.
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
    /** Deadlines and pauses: nothing may make it late. */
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
     * What the rest of the node gives to this package.
     *
     * @param machines makes the groups' state machines
     * @param steps hears of every step of every group, in order for each, on the groups' updater threads
     * @param plan the current layout; gives null while it is not known
     * @param alive whether a node answers, as this node sees it
     * @param mayLead false for a node that is to lead nothing, because it is drained
     * @param fatal ends the process, after {@link #keepVotes}
     * @param stamps of what this node proposes as an owner
     * @param random names what this node proposes by itself; thread-safe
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
     * What an operator may set.
     *
     * @param queueCommands that may wait for one segment on its owner
     * @param snapshotLogBytes of a group's log after which it is snapshotted
     * @param snapshotInterval after which a group that changed is snapshotted all the same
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

    /** Starts Ratis with every group found on disk; blocks until they run. Commands may be submitted after it. */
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

    /** The groups on this node: views of them, and how to make, change and remove them. */
    public RatisGroups groups() {
        return groups;
    }

    /**
     * The rows of a segment on this node are not what the log made: its member pulls them anew from a node that has them
     * right, before it applies more.
     *
     * @return false, and nothing happens, if the segment is not hosted here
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
     * What the allocator of a segment holds in memory of the next units, and the rows at the same position; null after
     * the last, and where the segment is not hosted here or is just being replaced.
     */
    public @Nullable Inspection inspect(int segment, int instance, long unit) {
        HostedGroup group = groups.hosted(segment);
        return group == null ? null : group.machine().inspect(instance, unit);
    }

    /**
     * An invariant of the segment does not hold: its group stops on this node, before the next entry.
     *
     * @return false, and nothing happens, if the segment is not hosted here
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

    /** To be served on the peer port. */
    public ForwardEndpoint endpoint() {
        return endpoint;
    }

    /** To be served on the peer port: by it members agree that an owner is gone. */
    public BindableService succession() {
        return succession;
    }

    /**
     * Stops taking commands of this node's callers, waits up to two seconds for those that are pending, and gives all
     * leaderships away, which takes up to three. Commands forwarded by others are served on.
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

    /** Ends everything; pending commands are answered as unknown or not applied. Idempotent. */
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

    /** Each round says when the next one is due. */
    private void keepHouse() {
        Duration next = tuning.housekeeping().calm();
        try {
            next = housekeeping.round(System.nanoTime());
        } catch (RuntimeException e) {
            LOG.atError().setCause(e).log("housekeeping failed, goes on");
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
                    "The disk is full: a vote could not be written.", new IOException("no space left for raft-meta"));
        }
    }

    /**
     * Puts back the votes that a full disk emptied. To be called before the process ends for any failure, whoever found
     * it; {@link #close} does it too. Blocks for two seconds at most. On any thread.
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
                .log("group stopped on this node, the other members go on without it");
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
