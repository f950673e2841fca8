package io.nexus.api.admin.recovery;

import io.nexus.api.cluster.PeerReport;
import io.nexus.api.cluster.TopologyTracker;
import io.nexus.api.metrics.Meters;
import io.nexus.crdt.Position;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.model.NodeEntry;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the groups of this node at the incarnations that were decided: leaves those that are over, makes those that this
 * node was named a member of, and has the first entry of each proposed.
 *
 * <p>A group is over when a newer incarnation was decided, and also when anybody has a copy of one: it would not be
 * there if it had not been decided. So a node that missed everything lets go as soon as it hears from the others.
 *
 * <p>Threads: one of its own, which may block on disk; {@link #made} from any.
 */
public final class IncarnationReconciler implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(IncarnationReconciler.class);
    private static final String UNSETTLED = "nexus_segments_unsettled";

    /** Metric name to help text. */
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
            Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, "recovery-keeper"));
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
            LOG.atError().setCause(e).log("looking after rebuilt segments failed, goes on");
        }
    }

    /** What the operator has to do, in sentences. Any thread. */
    public List<String> warnings() {
        return unsettled.stream()
                .map(segment -> "segment " + segment + " was rebuilt and gives out nothing new until what other copies"
                        + " held is settled: nexus segment recover " + segment + " --execute")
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

    /** A lone segment counts as founded once its group has the first entry, which holds its member. */
    private boolean isFounded(int segment) {
        return isToFound(segment)
                && ports.incarnations().of(segment) == null
                && ports.groups().group(segment).leaderReady();
    }

    /** A group that was made without its first entry, because the last run ended too early, is made anew. */
    private @Nullable Supplier<CompletableFuture<Void>> foundAgain(int segment) {
        List<NodeEntry> founders = founders(segment);
        boolean isEmpty = ports.groups().group(segment).members().isEmpty();
        return isEmpty && founders != null ? () -> ports.control().createGroup(segment, founders) : null;
    }

    /**
     * The members with which the segment's group begins, if this node is one of them and has not made its own yet; null:
     * if it is to have a member, that has to be taken in by the others.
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
     * A lone segment begins on the node that was chosen for its first pool, and only once: whoever got its seat, or lost
     * the disk with its group, must not begin anew.
     */
    private boolean isToFound(int segment) {
        return layout.current().isLone(segment)
                && !ports.files().founded(segment)
                && ports.selfId().equals(ports.incarnations().founder(segment));
    }

    /** The group that {@link #founders} were asked for exists. Blocks on disk. */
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
                    .log("proposing the first entry of a rebuilt group");
            ports.logs().begin(known);
        }
    }

    private void run(int segment, Supplier<CompletableFuture<Void>> operation) {
        LOG.atInfo()
                .addKeyValue("segment", segment)
                .addKeyValue("hosted", ports.logs().incarnation(segment))
                .addKeyValue("decided", ports.incarnations().number(segment))
                .log("changing the group of a rebuilt segment");
        CompletableFuture<Void> started;
        try {
            started = operation.get();
        } catch (RuntimeException e) {
            started = CompletableFuture.failedFuture(e);
        }
        running = started.orTimeout(OPERATION_SECONDS, TimeUnit.SECONDS).handle((done, failure) -> {
            if (failure != null) {
                notBefore = System.nanoTime() + RETRY_NANOS;
                LOG.atWarn().addKeyValue("segment", segment).setCause(failure).log("will be tried again");
            }
            return done;
        });
    }

    /** Begins nothing any more. */
    @Override
    public void close() {
        late.close();
        thread.shutdownNow();
    }
}
