package io.nexus.server.admin.recovery;

import io.nexus.cluster.common.Warning;
import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.cluster.membership.PeerReport;
import io.nexus.cluster.membership.TopologyTracker;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.raft.RaftGroupView.GroupState;
import io.nexus.crdt.Position;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.model.NodeEntry;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this node's Raft groups at the incarnation that recovery has decided on. It removes obsolete groups, creates
 * the new groups of which this node is a member, and proposes the first entry of a new group that it leads. It also
 * bootstraps added segments.
 *
 * <p>A group is obsolete once a newer incarnation is decided, or once any peer reports a replica of a newer
 * incarnation, which cannot exist without such a decision. A node that missed the recovery therefore leaves the old
 * group when it receives a heartbeat.
 *
 * <p>A node creates its member of each incarnation only once, and records that in {@code RecoveryFiles}. A member that
 * was created again would have forgotten its term, vote and log, which Raft requires to be durable.
 *
 * <p>The reconciler has one thread of its own, which may block on disk. Any thread may call the public methods.
 */
public final class IncarnationReconciler implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(IncarnationReconciler.class);
    private static final String UNSETTLED = "nexus_segments_unsettled";

    /** The help text of each metric, by name. */
    public static final Map<String, String> HELP =
            Map.of(UNSETTLED, "Recovered segments on this node that block new allocations until they are settled");

    private static final long POLL_INTERVAL_MILLIS = 250;
    private static final long PROPOSAL_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long RETRY_DELAY_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long OPERATION_TIMEOUT_SECONDS = 60;

    private final RecoveryContext context;
    private final TopologyTracker topology;
    private final LateOrphanAdopter lateOrphans;
    private final GroupSwitch groupSwitch;
    private final ScheduledExecutorService executor =
            Threads.named("incarnation-reconciler").scheduler();
    private CompletableFuture<?> operationInFlight = CompletableFuture.completedFuture(null);
    private volatile long retryAtNanos = System.nanoTime();
    /** The segment after the one whose operation failed last, so that an operation that keeps failing does not starve the others. */
    private volatile int firstSegment;

    private volatile List<Integer> unsettled = List.of();
    private final Map<Integer, Long> nextProposalNanos = new HashMap<>();

    public IncarnationReconciler(RecoveryContext context) {
        this.context = context;
        this.topology = context.topology();
        this.lateOrphans = new LateOrphanAdopter(context);
        this.groupSwitch = new GroupSwitch(context);
    }

    /** Keeps the logs of replaced Raft groups, which the start of the Raft server deletes. Blocks on disk. */
    public void beforeGroupsStart() throws IOException {
        context.files().deleteScratchDirectories();
        topology.current().groups().forEach(segment -> {
            groupSwitch.retireLogs(segment, context.incarnations().number(segment));
            groupSwitch.saveRetiredTails(segment);
        });
    }

    /** Installs the rows from which a rebuilt segment starts, if they are staged here. The segment has no writer. */
    public CompletableFuture<Void> beforeGroupIsCreated(int segment, int incarnation) {
        return CompletableFuture.runAsync(() -> groupSwitch.installStagedCopy(segment, incarnation), executor);
    }

    /** Runs the removal of a Raft group. If a recovery replaced the group, the entries of its log are not lost. */
    public CompletableFuture<Void> removeKeepingLog(int segment, Supplier<CompletableFuture<Void>> removal) {
        return CompletableFuture.runAsync(() -> groupSwitch.retireLogs(segment, newestIncarnation(segment)), executor)
                .thenCompose(retired -> removal.get())
                .thenRunAsync(() -> groupSwitch.saveRetiredTails(segment), executor);
    }

    /** Returns the newest incarnation that is decided, or of which a peer has reported a replica. */
    public int newestIncarnation(int segment) {
        return Math.max(context.incarnations().number(segment), newestPeerIncarnation(segment));
    }

    public void start(Meters meters) {
        meters.gauge(UNSETTLED, () -> unsettled.size());
        lateOrphans.start();
        ScheduledFuture<?> unused = executor.scheduleWithFixedDelay(
                this::reconcileSafely, POLL_INTERVAL_MILLIS, POLL_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void reconcileSafely() {
        try {
            reconcile();
        } catch (RuntimeException e) {
            LOG.atError().setCause(e).log("Reconciling rebuilt segments failed; will retry");
        }
    }

    /** Returns an operator warning for each unsettled segment. */
    public List<Warning> warnings() {
        return unsettled.stream()
                .map(segment -> Warning.Kind.RECOVERY_INCOMPLETE
                        .of("Segment " + segment
                                + " was rebuilt and refuses new allocations until its recovery completes")
                        .withRemedy("If no recovery is" + " running, run `nexus segment recover " + segment
                                + " --execute`."))
                .toList();
    }

    void reconcile() {
        unsettled = topology.current()
                .groups()
                .filter(segment -> context.incarnations().of(segment) != null
                        && PendingOrphanStore.isUnsettled(context.store(), segment))
                .boxed()
                .toList();
        topology.current().segments().filter(this::isBootstrapped).forEach(context.files()::markBootstrapped);
        // A leader must not wait with its first entry for another segment's change, which may keep failing.
        topology.current().groups().forEach(this::proposeFirstEntry);
        if (!operationInFlight.isDone() || System.nanoTime() - retryAtNanos < 0) {
            return;
        }
        int groups = topology.current().groupCount();
        int first = firstSegment;
        for (int i = 0; i < groups; i++) {
            int segment = (first + i) % groups;
            Supplier<CompletableFuture<Void>> operation = nextOperation(segment);
            if (operation != null) {
                run(segment, operation);
                return;
            }
            groupSwitch.cleanUp(segment);
        }
    }

    private @Nullable Supplier<CompletableFuture<Void>> nextOperation(int segment) {
        int hosted = context.logs().incarnation(segment);
        Incarnation known = context.incarnations().of(segment);
        int decided = known == null ? 1 : known.number();
        int running = context.logs().runningIncarnation(segment);
        if (running > 0 && running < newestIncarnation(segment)) {
            return () -> context.control().removeGroup(segment, running);
        }
        if (hosted == decided
                && context.groups().group(segment).members().isEmpty()
                && initialMembers(segment, known) != null) {
            // A crash has interrupted the bootstrap before the configuration was on disk.
            return () -> context.control().createEmpty(segment);
        }
        if (known == null
                || decided < newestIncarnation(segment)
                || context.files().isGroupCreated(segment, decided)) {
            return null;
        }
        if (hosted == decided) {
            context.files().markGroupCreated(segment, decided);
            return null;
        }
        boolean assigned = topology.current().voters(segment).contains(context.selfId())
                && (segment != 0 || context.incarnations().assignsMetaReplica(decided, context.selfId()));
        return assigned || initialMembers(segment, known) != null
                ? () -> context.control().createEmpty(segment)
                : null;
    }

    /** True once the first Raft group of an added segment has committed its first entry, which holds its configuration, or has another leader. */
    private boolean isBootstrapped(int segment) {
        GroupState group = context.groups().group(segment);
        return shouldBootstrap(segment)
                && context.incarnations().of(segment) == null
                && (group.leaderReady()
                        || (group.hosted()
                                && group.leaderId() != null
                                && !context.selfId().equals(group.leaderId())));
    }

    /**
     * The replica that this node would create for a segment. Both values come from the same recovery decision.
     *
     * @param initialMembers the configuration to bootstrap, or null if the replica must wait for a leader to add it
     */
    public record NewReplica(int incarnation, @Nullable List<NodeEntry> initialMembers) {}

    public NewReplica newReplica(int segment) {
        Incarnation known = context.incarnations().of(segment);
        return new NewReplica(known == null ? 1 : known.number(), initialMembers(segment, known));
    }

    /**
     * Returns the initial configuration of the segment's Raft group, if this node belongs to it and has not created its
     * member yet. Otherwise returns null, and the node can join the group only through a membership change.
     */
    private @Nullable List<NodeEntry> initialMembers(int segment, @Nullable Incarnation known) {
        if (known == null && shouldBootstrap(segment)) {
            return entries(context.incarnations().founders(segment));
        }
        if (known == null
                || !known.members().contains(context.selfId())
                || context.files().isGroupCreated(segment, known.number())) {
            return null;
        }
        return entries(known.members());
    }

    /** Returns null if one of the nodes is no longer a member, because all replicas must start with the same configuration. */
    private @Nullable List<NodeEntry> entries(List<String> nodeIds) {
        ClusterPlan plan = topology.current();
        List<NodeEntry> entries =
                nodeIds.stream().flatMap(id -> plan.node(id).stream()).toList();
        return entries.size() == nodeIds.size() ? entries : null;
    }

    /**
     * True if this node must bootstrap an added segment. Only the segment's first voters do
     * so, and only once. A node that took over the replica assignment, or lost the Raft group's files, would otherwise
     * start a second, empty history.
     */
    private boolean shouldBootstrap(int segment) {
        return topology.current().isAdded(segment)
                && !context.files().isBootstrapped(segment)
                && context.incarnations().founders(segment).contains(context.selfId());
    }

    /** Durably records that this node has created its member of the incarnation. */
    public CompletableFuture<Void> afterGroupIsCreated(int segment, int incarnation) {
        return CompletableFuture.runAsync(() -> context.files().markGroupCreated(segment, incarnation), executor);
    }

    private int newestPeerIncarnation(int segment) {
        return context.reports().reports().stream()
                .map(report -> report.replicas().get(segment))
                .filter(replica -> replica != null)
                .mapToInt(PeerReport.Replica::incarnation)
                .max()
                .orElse(0);
    }

    private void proposeFirstEntry(int segment) {
        Incarnation known = context.incarnations().of(segment);
        if (known == null
                || context.logs().incarnation(segment) != known.number()
                || !context.logs().acceptsProposals(segment)) {
            return;
        }
        Position position = context.store().segment(segment).position();
        boolean begun = position != null && position.incarnation() >= known.number();
        long now = System.nanoTime();
        if (!begun && now - nextProposalNanos.getOrDefault(segment, now) >= 0) {
            nextProposalNanos.put(segment, now + PROPOSAL_INTERVAL_NANOS);
            LOG.atInfo()
                    .addKeyValue("segment", segment)
                    .addKeyValue("incarnation", known.number())
                    .addKeyValue("parent", known.parent())
                    .log("Proposing the first entry of a rebuilt Raft group");
            context.logs().begin(known);
        }
    }

    private void run(int segment, Supplier<CompletableFuture<Void>> operation) {
        LOG.atInfo()
                .addKeyValue("segment", segment)
                .addKeyValue("hosted", context.logs().incarnation(segment))
                .addKeyValue("decided", context.incarnations().number(segment))
                .log("Switching the Raft group of a segment to its current incarnation");
        CompletableFuture<Void> started;
        try {
            started = operation.get();
        } catch (RuntimeException e) {
            started = CompletableFuture.failedFuture(e);
        }
        operationInFlight = started.orTimeout(OPERATION_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .handle((done, failure) -> {
                    if (failure != null) {
                        firstSegment = segment + 1;
                        retryAtNanos = System.nanoTime() + RETRY_DELAY_NANOS;
                        LOG.atWarn()
                                .addKeyValue("segment", segment)
                                .setCause(failure)
                                .log("Switching the Raft group of a segment failed; will retry");
                    }
                    return null;
                });
    }

    /** Interrupts the background threads without waiting for them. */
    @Override
    public void close() {
        lateOrphans.close();
        executor.shutdownNow();
    }
}
