package io.nexus.api.cluster.placement;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.api.cluster.ClusterView.State;
import io.nexus.api.cluster.LocalState;
import io.nexus.api.cluster.ReplicaAssignments;
import io.nexus.api.cluster.TopologyTracker;
import io.nexus.api.cluster.heartbeat.FailureDetector;
import io.nexus.api.cluster.heartbeat.FreshnessTracker;
import io.nexus.api.cluster.heartbeat.HeartbeatResponder;
import io.nexus.api.cluster.identity.BootstrapStage;
import io.nexus.api.cluster.identity.NodeIdentity;
import io.nexus.api.peer.RpcFailureText;
import io.nexus.api.raft.CommandResult;
import io.nexus.api.raft.CommandRouter;
import io.nexus.api.raft.RaftGroupControl;
import io.nexus.api.raft.RaftGroupView.Condition;
import io.nexus.api.raft.RaftGroupView.GroupState;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.SeatMove;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles this node with the topology, one operation at a time. It creates and removes local Raft groups, and
 * changes the configuration of the groups that this node leads.
 *
 * <p><b>Safety.</b> A Raft group that was created on this node and then lost is never recreated. An empty replica under
 * the old node id would have forgotten its votes and the entries that it acknowledged. The operator must empty the data
 * directory instead, and the node returns with a new id. A local group is removed only if the topology is known to be
 * recent and the group's leader reports that this node is not in its configuration. {@link #metaLeftover} describes the
 * one exception.
 *
 * <p>Threads: reconciliation runs on the disk thread and may block. {@link #problems} and {@link #warnings} may be
 * called from any thread.
 */
public final class ReplicaReconciler {
    private static final Logger log = LoggerFactory.getLogger(ReplicaReconciler.class);
    private static final long PLAN_FRESH_MILLIS = 5_000;
    private static final long SUBMIT_SECONDS = 5;
    private static final long OPERATION_MINUTES = 5;
    private static final long LEFTOVER_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final LocalState self;
    private final NodeIdentity identity;
    private final TopologyTracker layout;
    private final Neighbours neighbours;
    private final RaftGroupControl control;
    private final CommandRouter router;
    private final ConfigurationChangePlanner members;
    private CompletableFuture<?> running = CompletableFuture.completedFuture(null);
    private volatile long notBefore;
    private long freshVersion;
    private long leftoverSince;
    private volatile List<String> problems = List.of();
    private volatile String failed = "";
    private volatile String failedForOthers = "";
    private int turn;

    /** The components that hold the results of heartbeats. */
    public record Neighbours(FailureDetector watch, FreshnessTracker freshness) {}

    public ReplicaReconciler(
            LocalState self,
            NodeIdentity identity,
            TopologyTracker layout,
            Neighbours neighbours,
            RaftGroupControl control,
            CommandRouter router) {
        this.self = self;
        this.identity = identity;
        this.layout = layout;
        this.neighbours = neighbours;
        this.control = control;
        this.router = router;
        this.members = new ConfigurationChangePlanner(self, neighbours.watch, control);
        this.notBefore = self.nanos().getAsLong();
        this.leftoverSince = notBefore;
    }

    /** Returns the reasons why this node is not ready, for the operator. */
    public List<String> problems() {
        return Stream.concat(problems.stream(), Stream.of(failed).filter(text -> !text.isEmpty()))
                .toList();
    }

    /** Returns the latest failure to reconfigure a group that this node leads. It does not affect readiness. */
    public List<String> warnings() {
        return Stream.of(failedForOthers).filter(text -> !text.isEmpty()).toList();
    }

    /**
     * Creates the Raft groups of a node that is new in its cluster, and does nothing on any other node. A node that
     * enters a running cluster creates empty replicas. At bootstrap, the groups get the configuration of the initial
     * topology even if a newer one is known, because all replicas must start with the same configuration.
     */
    public CompletableFuture<Void> establish(Executor disk) {
        return CompletableFuture.runAsync(layout::refresh, disk).thenCompose(read -> createAll(disk));
    }

    private CompletableFuture<Void> createAll(Executor disk) {
        BootstrapStage stage = identity.stage();
        if (stage == BootstrapStage.FOUNDED) {
            return CompletableFuture.completedFuture(null);
        }
        ClusterPlan plan = identity.requirePlan();
        CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
        ReplicaAssignments seats = seats(plan);
        for (int segment : seats.mine()) {
            all = all.thenCompose(done -> stage == BootstrapStage.FORMING
                    ? control.createGroup(segment, seats.members(segment))
                    : control.createEmpty(segment));
        }
        return all.thenRunAsync(
                () -> {
                    identity.keepGroups(seats.mine());
                    identity.founded();
                    identity.keep(layout.current());
                    log.atInfo().addKeyValue("groups", seats.mine()).log("Created the Raft groups of this node");
                },
                disk);
    }

    /**
     * Starts the next operation if one is needed and none is running. Called a few times a second on the disk thread.
     */
    public void look() {
        layout.refresh();
        boolean rests = self.nanos().getAsLong() - notBefore < 0;
        if (!running.isDone() || rests || identity.stage() != BootstrapStage.FOUNDED) {
            return;
        }
        TopologyTracker.Moment moment = layout.moment();
        ClusterPlan plan = moment.plan();
        if (!plan.names(self.selfId())) {
            problems = List.of(outcast("topology version " + plan.version()));
            return;
        }
        boolean fresh = isFresh(plan);
        problems = Stream.concat(lostGroups(moment, fresh).stream(), refusals(plan).stream())
                .toList();
        ReplicaOperation next = record(plan);
        next = next == null ? missingSeat(moment) : next;
        next = next == null ? memberChange(plan) : next;
        next = next == null && fresh ? surplusGroup(moment) : next;
        next = next == null ? metaLeftover() : next;
        if (next != null) {
            run(next);
        } else {
            failed = "";
            failedForOthers = "";
        }
    }

    private static String outcast(String because) {
        return "this node is no longer a cluster member (" + because
                + "): it left, was removed, or was replaced at its address. Stop it, and empty its data"
                + " directory before it joins again";
    }

    /**
     * Detects that this node was removed while it was down. It never receives the new topology, but its peers refuse
     * its heartbeats. A refusal counts only if the peer's topology is newer; a peer with an older one may not know this
     * node yet.
     */
    private List<String> refusals(ClusterPlan plan) {
        return neighbours.watch.troubles().stream()
                .filter(trouble -> HeartbeatResponder.outcastBy(trouble) > plan.version())
                .limit(1)
                .map(ReplicaReconciler::outcast)
                .toList();
    }

    /** The first task of the meta group's leader is to record the initial topology in the log. */
    private @Nullable ReplicaOperation record(ClusterPlan plan) {
        if (!self.groups().group(META_SEGMENT).leaderReady() || layout.recorded()) {
            return null;
        }
        return new ReplicaOperation(
                "record the initial topology",
                META_SEGMENT,
                () -> router.submit(
                                META_SEGMENT,
                                ReplicaAssignments.commandId("found " + plan.clusterId()),
                                new Command.FoundCluster(plan),
                                System.nanoTime() + TimeUnit.SECONDS.toNanos(SUBMIT_SECONDS))
                        .thenAccept(ReplicaReconciler::requireAccepted));
    }

    private static void requireAccepted(CommandResult decided) {
        if (decided.outcome() instanceof Outcome.Rejected rejected) {
            throw new IllegalStateException(rejected.detail());
        }
    }

    private @Nullable ReplicaOperation missingSeat(TopologyTracker.Moment moment) {
        Set<Integer> created = new TreeSet<>(identity.groups());
        created.removeAll(promised(moment));
        return wanted(moment).stream()
                .filter(segment -> !hosted(segment) && !created.contains(segment))
                .findFirst()
                .map(segment ->
                        new ReplicaOperation("create an empty replica", segment, () -> control.createEmpty(segment)))
                .orElse(null);
    }

    /** Visits the groups round-robin, so that a change that keeps failing does not starve the others. */
    private @Nullable ReplicaOperation memberChange(ClusterPlan plan) {
        ReplicaOperation next = plan.groups()
                .mapToObj(group -> self.groups().group((turn + group) % plan.groupCount()))
                .filter(GroupState::leaderReady)
                .map(state -> members.next(plan, state))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
        turn = next == null ? 0 : next.segment() + 1;
        return next;
    }

    private @Nullable ReplicaOperation surplusGroup(TopologyTracker.Moment moment) {
        Set<Integer> seats = wanted(moment);
        return moment.plan()
                .groups()
                .filter(segment -> !seats.contains(segment) && hosted(segment) && leaderSaysUnseated(segment))
                .mapToObj(segment -> new ReplicaOperation(
                        "remove an unassigned replica",
                        segment,
                        () -> control.removeGroup(segment).thenRun(() -> forget(segment))))
                .findFirst()
                .orElse(null);
    }

    /** Records that the group was removed on purpose, so that the segment can be assigned to this node again. */
    private void forget(int segment) {
        Set<Integer> kept = new TreeSet<>(identity.groups());
        kept.remove(segment);
        identity.keepGroups(kept);
    }

    /**
     * Removes a replica of the meta group that was reassigned while this node was down. Such a replica receives no more
     * log entries, so it can never deliver the recent topology that a normal removal requires. The report of the meta
     * group's leader is sufficient once it has held for three seconds: that leader has the newest topology, and a node
     * is not assigned a replica of a group that it still runs. The group stays recorded as lost until the newer
     * topology arrives.
     */
    private @Nullable ReplicaOperation metaLeftover() {
        GroupState meta = self.groups().group(META_SEGMENT);
        boolean leftover = meta.hosted()
                && (meta.leaderId() == null || meta.condition() == Condition.STOPPED)
                && meta.members().contains(self.selfId())
                && leaderSaysUnseated(META_SEGMENT);
        long now = self.nanos().getAsLong();
        if (!leftover) {
            leftoverSince = now;
        }
        return now - leftoverSince < LEFTOVER_NANOS
                ? null
                : new ReplicaOperation(
                        "remove an obsolete replica of the meta group",
                        META_SEGMENT,
                        () -> control.removeGroup(META_SEGMENT));
    }

    private boolean leaderSaysUnseated(int segment) {
        long term = self.groups().group(segment).term();
        return neighbours.watch.reports().stream()
                .filter(report -> neighbours.watch.liveness(report.nodeId()).state() == State.UP)
                .map(report -> report.led().get(segment))
                .anyMatch(led -> led != null && led.term() >= term && !led.seated());
    }

    private void run(ReplicaOperation operation) {
        log.atInfo().addKeyValue("segment", operation.segment()).log("Starting to {}", operation.what());
        CompletableFuture<?> started;
        try {
            started = operation.start().get();
        } catch (RuntimeException e) {
            started = CompletableFuture.failedFuture(e);
        }
        running = started.orTimeout(OPERATION_MINUTES, TimeUnit.MINUTES).handle((done, failure) -> {
            notBefore = self.nanos().getAsLong() + (failure == null ? 0 : RETRY_NANOS);
            String text = failure == null
                    ? ""
                    : "could not " + operation.what() + " (segment " + operation.segment() + "): "
                            + RpcFailureText.text(failure);
            failed = operation.isOfOthers() ? "" : text;
            failedForOthers = operation.isOfOthers() ? text : "";
            return done;
        });
    }

    /** Records the Raft groups that run on this node, and reports those that were created here but no longer run. */
    private List<String> lostGroups(TopologyTracker.Moment moment, boolean fresh) {
        Set<Integer> seats = wanted(moment);
        Set<Integer> kept = new TreeSet<>(identity.groups());
        moment.plan().groups().filter(this::hosted).forEach(kept::add);
        if (fresh) {
            kept.removeIf(segment -> !hosted(segment) && !seats.contains(segment));
        }
        identity.keepGroups(kept);
        Set<Integer> promised = promised(moment);
        List<Integer> lost = kept.stream()
                .filter(segment -> !hosted(segment) && !promised.contains(segment))
                .toList();
        return lost.isEmpty()
                ? List.of()
                : List.of("the Raft groups of segments " + lost
                        + " were created on this node but are not running: see the log. If their files are lost,"
                        + " empty the whole data directory, and the node rejoins as its own replacement");
    }

    /**
     * Returns whether the topology was at most five seconds stale, with the same version, at this call and the previous
     * one.
     */
    private boolean isFresh(ClusterPlan plan) {
        long staleness = neighbours.freshness.stalenessMillis(META_SEGMENT);
        boolean now = layout.recorded() && staleness >= 0 && staleness <= PLAN_FRESH_MILLIS;
        boolean twice = now && freshVersion == plan.version();
        freshVersion = now ? plan.version() : 0;
        return twice;
    }

    /** Returns the segments that are assigned to this node or are being moved to it. */
    private Set<Integer> wanted(TopologyTracker.Moment moment) {
        Set<Integer> wanted = new TreeSet<>(seats(moment.plan()).mine());
        wanted.addAll(promised(moment));
        return wanted;
    }

    /**
     * Returns the segments that are being moved to this node and are not assigned to it yet. An earlier replica of such
     * a segment on this node is obsolete, not lost: it was reassigned, or the segment was recovered without this node.
     */
    private Set<Integer> promised(TopologyTracker.Moment moment) {
        return moment.changes().moves().stream()
                .filter(move -> move.to().equals(self.selfId()))
                .map(SeatMove::segment)
                .filter(segment -> !moment.plan().seats().get(segment).contains(self.selfId()))
                .collect(Collectors.toSet());
    }

    private ReplicaAssignments seats(ClusterPlan plan) {
        return new ReplicaAssignments(plan, self.selfId());
    }

    private boolean hosted(int segment) {
        return self.groups().group(segment).hosted();
    }
}
