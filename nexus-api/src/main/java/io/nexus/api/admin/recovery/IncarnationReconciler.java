package io.nexus.api.admin.recovery;

import io.nexus.api.cluster.PeerReport;
import io.nexus.api.cluster.TopologyTracker;
import io.nexus.api.common.concurrent.Threads;
import io.nexus.api.metrics.Meters;
import io.nexus.crdt.Position;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.model.NodeEntry;
import java.io.IOException;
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
 * bootstraps single-replica segments.
 *
 * <p>A group is obsolete once a newer incarnation is decided, or once any peer reports a replica of a newer
 * incarnation, which cannot exist without such a decision. A node that missed the recovery therefore leaves the old
 * group when it receives a heartbeat.
 *
 * <p>A node creates its member of each incarnation only once, and records that in {@link RecoveryFiles}. A member that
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

    private static final long LOOK_MILLIS = 250;
    private static final long BEGIN_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long OPERATION_SECONDS = 60;

    private final RecoveryContext ports;
    private final TopologyTracker layout;
    private final LateOrphans late;
    private final GroupSwitch groupSwitch;
    private final ScheduledExecutorService thread =
            Threads.named("incarnation-reconciler").scheduler();
    private CompletableFuture<?> running = CompletableFuture.completedFuture(null);
    private volatile long notBefore = System.nanoTime();
    private volatile List<Integer> unsettled = List.of();
    private long begunNanos = System.nanoTime() - BEGIN_NANOS;

    public IncarnationReconciler(RecoveryContext ports) {
        this.ports = ports;
        this.layout = ports.layout();
        this.late = new LateOrphans(ports);
        this.groupSwitch = new GroupSwitch(ports);
    }

    /** Keeps the logs of replaced Raft groups, which the start of the Raft server deletes. Blocks on disk. */
    public void beforeGroupsStart() throws IOException {
        ports.files().deleteScratchDirectories();
        layout.current().groups().forEach(segment -> {
            groupSwitch.retireLogs(segment, ports.incarnations().number(segment));
            groupSwitch.saveRetiredTails(segment);
        });
    }

    /** Installs the rows from which a rebuilt segment starts, if they are staged here. The segment has no writer. */
    public CompletableFuture<Void> beforeGroupIsCreated(int segment) {
        return CompletableFuture.runAsync(() -> groupSwitch.installStagedCopy(segment), thread);
    }

    /** Runs the removal of a Raft group. If a recovery replaced the group, the entries of its log are not lost. */
    public CompletableFuture<Void> removeKeepingLog(int segment, Supplier<CompletableFuture<Void>> removal) {
        return CompletableFuture.runAsync(() -> groupSwitch.retireLogs(segment, newest(segment)), thread)
                .thenCompose(retired -> removal.get())
                .thenRunAsync(() -> groupSwitch.saveRetiredTails(segment), thread);
    }

    private int newest(int segment) {
        return Math.max(ports.incarnations().number(segment), heard(segment));
    }

    public void start(Meters meters) {
        meters.gauge(UNSETTLED, () -> unsettled.size());
        late.start();
        ScheduledFuture<?> unused =
                thread.scheduleWithFixedDelay(this::lookSafely, LOOK_MILLIS, LOOK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void lookSafely() {
        try {
            look();
        } catch (RuntimeException e) {
            LOG.atError().setCause(e).log("Reconciling rebuilt segments failed; will retry");
        }
    }

    /** Returns an operator warning for each unsettled segment. */
    public List<String> warnings() {
        return unsettled.stream()
                .map(segment -> "Segment " + segment
                        + " was rebuilt and refuses new allocations until its recovery completes. If no recovery is"
                        + " running, run `nexus segment recover " + segment + " --execute`.")
                .toList();
    }

    void look() {
        unsettled = layout.current()
                .groups()
                .filter(segment ->
                        ports.incarnations().of(segment) != null && PendingOrphanStore.is(ports.store(), segment))
                .boxed()
                .toList();
        layout.current().segments().filter(this::isFounded).forEach(ports.files()::found);
        if (!running.isDone() || System.nanoTime() - notBefore < 0) {
            return;
        }
        for (int segment = 0; segment < layout.current().groupCount(); segment++) {
            Supplier<CompletableFuture<Void>> operation = operation(segment);
            if (operation != null) {
                run(segment, operation);
                return;
            }
            begin(segment);
            groupSwitch.cleanUp(segment);
        }
    }

    private @Nullable Supplier<CompletableFuture<Void>> operation(int segment) {
        int here = ports.logs().incarnation(segment);
        Incarnation known = ports.incarnations().of(segment);
        int decided = known == null ? 1 : known.number();
        if (here > 0 && here < newest(segment)) {
            return () -> ports.control().removeGroup(segment);
        }
        if (known == null && here == 1 && isToFound(segment)) {
            return foundAgain(segment);
        }
        if (known == null || ports.files().made(segment, decided)) {
            return null;
        }
        if (here == decided) {
            ports.files().make(segment, decided);
            return null;
        }
        List<NodeEntry> founders = founders(segment);
        if (founders != null) {
            return () -> make(segment, decided, ports.control().createGroup(segment, founders));
        }
        boolean seated = layout.current().seats().get(segment).contains(ports.selfId())
                && (segment != 0 || ports.incarnations().assignsMetaReplica(decided, ports.selfId()));
        return seated ? () -> make(segment, decided, ports.control().createEmpty(segment)) : null;
    }

    /**
     * True once the first Raft group of a single-replica segment has committed its first entry, which holds its
     * configuration.
     */
    private boolean isFounded(int segment) {
        return isToFound(segment)
                && ports.incarnations().of(segment) == null
                && ports.groups().group(segment).leaderReady();
    }

    /**
     * Returns an operation that repeats the bootstrap if a restart left the Raft group without a configuration;
     * otherwise null.
     */
    private @Nullable Supplier<CompletableFuture<Void>> foundAgain(int segment) {
        List<NodeEntry> founders = founders(segment);
        boolean isEmpty = ports.groups().group(segment).members().isEmpty();
        return isEmpty && founders != null ? () -> ports.control().createGroup(segment, founders) : null;
    }

    /**
     * Returns the initial configuration of the segment's Raft group, if this node belongs to it and has not created its
     * member yet. Otherwise returns null, and the node can join the group only through a membership change.
     */
    public @Nullable List<NodeEntry> founders(int segment) {
        Incarnation known = ports.incarnations().of(segment);
        if (known == null && isToFound(segment)) {
            return layout.current().nodes().stream()
                    .filter(node -> node.nodeId().equals(ports.selfId()))
                    .toList();
        }
        if (known == null
                || !known.members().contains(ports.selfId())
                || ports.files().made(segment, known.number())) {
            return null;
        }
        ClusterPlan plan = layout.current();
        List<NodeEntry> founders = known.members().stream()
                .flatMap(member ->
                        plan.nodes().stream().filter(node -> node.nodeId().equals(member)))
                .toList();
        return founders.size() == known.members().size() ? founders : null;
    }

    /**
     * True if this node must bootstrap a single-replica segment. Only the node chosen for the segment's first pool does
     * so, and only once. A node that took over the replica assignment, or lost the Raft group's files, would otherwise
     * start a second, empty history.
     */
    private boolean isToFound(int segment) {
        return layout.current().isLone(segment)
                && !ports.files().founded(segment)
                && ports.selfId().equals(ports.incarnations().founder(segment));
    }

    /** Records that the Raft group was created with the members from {@link #founders}. Blocks on disk. */
    public void founded(int segment) {
        Incarnation known = ports.incarnations().of(segment);
        if (known != null) {
            ports.files().make(segment, known.number());
        }
    }

    private CompletableFuture<Void> make(int segment, int incarnation, CompletableFuture<Void> creation) {
        return creation.thenRunAsync(() -> ports.files().make(segment, incarnation), thread);
    }

    private int heard(int segment) {
        return ports.reports().reports().stream()
                .map(report -> report.replicas().get(segment))
                .filter(copy -> copy != null)
                .mapToInt(PeerReport.Replica::incarnation)
                .max()
                .orElse(0);
    }

    private void begin(int segment) {
        Incarnation known = ports.incarnations().of(segment);
        if (known == null
                || ports.logs().incarnation(segment) != known.number()
                || !ports.logs().leads(segment)) {
            return;
        }
        Position position = ports.store().segment(segment).position();
        boolean begun = position != null && position.incarnation() >= known.number();
        if (!begun && System.nanoTime() - begunNanos > BEGIN_NANOS) {
            begunNanos = System.nanoTime();
            LOG.atInfo()
                    .addKeyValue("segment", segment)
                    .addKeyValue("incarnation", known.number())
                    .addKeyValue("parent", known.parent())
                    .log("Proposing the first entry of a rebuilt Raft group");
            ports.logs().begin(known);
        }
    }

    private void run(int segment, Supplier<CompletableFuture<Void>> operation) {
        LOG.atInfo()
                .addKeyValue("segment", segment)
                .addKeyValue("hosted", ports.logs().incarnation(segment))
                .addKeyValue("decided", ports.incarnations().number(segment))
                .log("Switching the Raft group of a segment to its current incarnation");
        CompletableFuture<Void> started;
        try {
            started = operation.get();
        } catch (RuntimeException e) {
            started = CompletableFuture.failedFuture(e);
        }
        running = started.orTimeout(OPERATION_SECONDS, TimeUnit.SECONDS).handle((done, failure) -> {
            if (failure != null) {
                notBefore = System.nanoTime() + RETRY_NANOS;
                LOG.atWarn()
                        .addKeyValue("segment", segment)
                        .setCause(failure)
                        .log("Switching the Raft group of a segment failed; will retry");
            }
            return done;
        });
    }

    /** Interrupts the background threads without waiting for them. */
    @Override
    public void close() {
        late.close();
        thread.shutdownNow();
    }
}
