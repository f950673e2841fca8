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
 * Makes the groups on this node, and the members of the groups that it leads, what the plan says; one operation at a
 * time.
 *
 * <p>A group that was created here and is gone is never made anew: an empty member under an old node id would have
 * forgotten its votes and what it acknowledged. Such a node must give up its whole disk and come back as another one. A
 * group is removed only when the plan is provably fresh and the group's own leader says that this node has no seat.
 *
 * <p>Threads: everything runs on the disk executor, which may block; {@link #problems} may be called from any.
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

    /** What heartbeats told. */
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

    /** What keeps this node from doing its part, in sentences for the operator. */
    public List<String> problems() {
        return Stream.concat(problems.stream(), Stream.of(failed).filter(text -> !text.isEmpty()))
                .toList();
    }

    /** Changes of members that do not succeed in groups that this node leads; it does its part all the same. */
    public List<String> warnings() {
        return Stream.of(failedForOthers).filter(text -> !text.isEmpty()).toList();
    }

    /**
     * Creates the groups of a node that is new in its cluster: empty when the node took another one's seats; when the
     * cluster is founded, with the members of the founding plan, even if a newer one is known, because all members must
     * begin with the same configuration. Does nothing on a node that has its groups.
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
                    log.atInfo().addKeyValue("groups", seats.mine()).log("the groups of this node exist");
                },
                disk);
    }

    /** Looks once; called a few times a second on the disk executor. */
    public void look() {
        layout.refresh();
        boolean rests = self.nanos().getAsLong() - notBefore < 0;
        if (!running.isDone() || rests || identity.stage() != BootstrapStage.FOUNDED) {
            return;
        }
        TopologyTracker.Moment moment = layout.moment();
        ClusterPlan plan = moment.plan();
        if (!plan.names(self.selfId())) {
            problems = List.of(outcast("plan version " + plan.version()));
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
        return "this node is not in the cluster any more (" + because
                + "): it left, was removed, or another one took its"
                + " address. Stop it; if it is to come back, empty its data directory first";
    }

    /**
     * A node that was away while it was removed has the old plan, and nobody tells it the new one. Who has an older plan
     * only does not know this node yet.
     */
    private List<String> refusals(ClusterPlan plan) {
        return neighbours.watch.troubles().stream()
                .filter(trouble -> HeartbeatResponder.outcastBy(trouble) > plan.version())
                .limit(1)
                .map(ReplicaReconciler::outcast)
                .toList();
    }

    /* --------------- what there is to do --------------- */

    /** The founding act goes into the meta group's log first of all. */
    private @Nullable ReplicaOperation record(ClusterPlan plan) {
        if (!self.groups().group(META_SEGMENT).leaderReady() || layout.recorded()) {
            return null;
        }
        return new ReplicaOperation(
                "record the founding",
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
                        new ReplicaOperation("create an empty member", segment, () -> control.createEmpty(segment)))
                .orElse(null);
    }

    /** The groups take turns: a change that always fails must not keep the others from theirs. */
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
                        "remove a group without a seat",
                        segment,
                        () -> control.removeGroup(segment).thenRun(() -> forget(segment))))
                .findFirst()
                .orElse(null);
    }

    /** It may get a seat there again one day. */
    private void forget(int segment) {
        Set<Integer> kept = new TreeSet<>(identity.groups());
        kept.remove(segment);
        identity.keepGroups(kept);
    }

    /**
     * A node that was away while its seat in the meta group was given to another one never learns so from the log: its
     * member is told nothing any more. The leader of that group knows the newest plan by itself, and nobody is given a
     * seat there while such a leftover runs, so its word is enough once it has stood for a while. What is removed stays
     * on record as lost until the newer plan is here.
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
                        "remove what is left of the meta group", META_SEGMENT, () -> control.removeGroup(META_SEGMENT));
    }

    private boolean leaderSaysUnseated(int segment) {
        long term = self.groups().group(segment).term();
        return neighbours.watch.reports().stream()
                .filter(report -> neighbours.watch.liveness(report.nodeId()).state() == State.UP)
                .map(report -> report.led().get(segment))
                .anyMatch(led -> led != null && led.term() >= term && !led.seated());
    }

    private void run(ReplicaOperation operation) {
        log.atInfo().addKeyValue("segment", operation.segment()).log(operation.what());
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

    /* --------------- what is here --------------- */

    /** Remembers the groups that run here, and names those that ran once and do not any more. */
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
                : List.of("the groups of segments " + lost + " were on this node and do not run any more: see the log;"
                        + " if their files are lost, empty the whole data directory, and this node comes back as a new"
                        + " one");
    }

    /** True if the plan was the current one a moment ago, and the same at the last look. */
    private boolean isFresh(ClusterPlan plan) {
        long staleness = neighbours.freshness.stalenessMillis(META_SEGMENT);
        boolean now = layout.recorded() && staleness >= 0 && staleness <= PLAN_FRESH_MILLIS;
        boolean twice = now && freshVersion == plan.version();
        freshVersion = now ? plan.version() : 0;
        return twice;
    }

    /** Where this node has a seat or is about to get one. */
    private Set<Integer> wanted(TopologyTracker.Moment moment) {
        Set<Integer> wanted = new TreeSet<>(seats(moment.plan()).mine());
        wanted.addAll(promised(moment));
        return wanted;
    }

    /**
     * Where a move is about to give this node a seat that it has not. A group of such a segment that ran here once is
     * over: its seat went to another node, or the segment was rebuilt without this one.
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
