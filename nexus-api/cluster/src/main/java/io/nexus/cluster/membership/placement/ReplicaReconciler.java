package io.nexus.cluster.membership.placement;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.cluster.membership.ClusterView.State;
import io.nexus.cluster.membership.LocalState;
import io.nexus.cluster.membership.ReplicaAssignments;
import io.nexus.cluster.membership.TopologyTracker;
import io.nexus.cluster.membership.heartbeat.FailureDetector;
import io.nexus.cluster.membership.heartbeat.FreshnessTracker;
import io.nexus.cluster.membership.heartbeat.HeartbeatResponder;
import io.nexus.cluster.membership.identity.BootstrapStage;
import io.nexus.cluster.membership.identity.NodeIdentity;
import io.nexus.cluster.peer.RpcFailureText;
import io.nexus.cluster.peer.tls.GuardedCall;
import io.nexus.cluster.peer.tls.Members;
import io.nexus.cluster.raft.CommandResult;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.cluster.raft.RaftGroupControl;
import io.nexus.cluster.raft.RaftGroupView.Condition;
import io.nexus.cluster.raft.RaftGroupView.GroupState;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.MembershipState;
import io.nexus.statemachine.model.ReplicaMove;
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
 * recent and the group's leader reports that this node is not in its configuration. {@link #removeObsoleteMetaReplica}
 * describes the one exception.
 *
 * <p>Threads: reconciliation runs on the disk thread and may block. {@link #problems} and {@link #warnings} may be
 * called from any thread.
 */
public final class ReplicaReconciler {
    /** Starts the readiness problem of a former member, which `nexus leave` looks for. */
    public static final String NO_LONGER_A_MEMBER = "this node is no longer a cluster member";

    private static final Logger log = LoggerFactory.getLogger(ReplicaReconciler.class);
    private static final long MAX_TOPOLOGY_STALENESS_MILLIS = 5_000;
    private static final long SUBMIT_TIMEOUT_SECONDS = 5;
    private static final long OPERATION_TIMEOUT_MINUTES = 5;
    private static final long OBSOLETE_META_DELAY_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long RETRY_DELAY_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final LocalState self;
    private final NodeIdentity identity;
    private final TopologyTracker topology;
    private final HeartbeatState heartbeats;
    private final RaftGroupControl control;
    private final CommandRouter router;
    private final ConfigurationChangePlanner changePlanner;
    private CompletableFuture<?> running = CompletableFuture.completedFuture(null);
    private volatile long notBeforeNanos;
    private long freshVersion;
    private long metaObsoleteSinceNanos;
    private volatile List<String> problems = List.of();
    private volatile String localFailure = "";
    private volatile String reconfigurationFailure = "";
    private int nextSegment;

    /** The components that hold the results of heartbeats. */
    public record HeartbeatState(FailureDetector failureDetector, FreshnessTracker freshness) {}

    public ReplicaReconciler(
            LocalState self,
            NodeIdentity identity,
            TopologyTracker topology,
            HeartbeatState heartbeats,
            RaftGroupControl control,
            CommandRouter router) {
        this.self = self;
        this.identity = identity;
        this.topology = topology;
        this.heartbeats = heartbeats;
        this.control = control;
        this.router = router;
        this.changePlanner = new ConfigurationChangePlanner(self, heartbeats.failureDetector, control);
        this.notBeforeNanos = self.nanos().getAsLong();
        this.metaObsoleteSinceNanos = notBeforeNanos;
    }

    /** Returns the reasons why this node is not ready, for the operator. */
    public List<String> problems() {
        String removal = removal();
        return removal != null
                ? List.of(removal)
                : Stream.concat(problems.stream(), Stream.of(localFailure).filter(text -> !text.isEmpty()))
                        .toList();
    }

    /** Returns the latest failure to reconfigure a group that this node leads. It does not affect readiness. */
    public List<String> warnings() {
        return Stream.of(reconfigurationFailure).filter(text -> !text.isEmpty()).toList();
    }

    /**
     * Creates the Raft groups of a node that is new in its cluster, and does nothing on any other node. A node that
     * enters a running cluster creates empty replicas. At bootstrap, the groups get the configuration of the initial
     * topology even if a newer one is known, because all replicas must start with the same configuration.
     */
    public CompletableFuture<Void> createInitialGroups(Executor disk) {
        return CompletableFuture.runAsync(topology::refresh, disk).thenCompose(read -> createAll(disk));
    }

    private CompletableFuture<Void> createAll(Executor disk) {
        BootstrapStage stage = identity.stage();
        if (stage == BootstrapStage.FOUNDED) {
            return CompletableFuture.completedFuture(null);
        }
        ClusterPlan plan = identity.requirePlan();
        CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
        ReplicaAssignments assignments = assignments(plan);
        for (int segment : assignments.localSegments()) {
            all = all.thenCompose(done -> stage == BootstrapStage.FORMING
                    ? control.createGroup(segment, assignments.members(segment))
                    : control.createEmpty(segment));
        }
        return all.thenRunAsync(
                () -> {
                    identity.storeGroups(assignments.localSegments());
                    identity.markGroupsCreated();
                    identity.storeTopology(topology.current());
                    log.atInfo()
                            .addKeyValue("groups", assignments.localSegments())
                            .log("Created the Raft groups of this node");
                },
                disk);
    }

    /**
     * Starts the next operation if one is needed and none is running. Called a few times a second on the disk thread.
     */
    public void reconcile() {
        topology.refresh();
        boolean backingOff = self.nanos().getAsLong() - notBeforeNanos < 0;
        if (!running.isDone() || backingOff || identity.stage() != BootstrapStage.FOUNDED) {
            return;
        }
        TopologyTracker.Snapshot snapshot = topology.snapshot();
        ClusterPlan plan = snapshot.plan();
        if (!plan.names(self.selfId())) {
            return;
        }
        boolean fresh = isFresh(plan);
        problems = lostGroups(snapshot, fresh);
        ReplicaOperation next = recordInitialTopology(plan);
        next = next == null ? createMissingReplica(snapshot) : next;
        next = next == null ? nextConfigurationChange(plan) : next;
        next = next == null && fresh ? removeUnassignedReplica(snapshot) : next;
        next = next == null ? removeObsoleteMetaReplica() : next;
        if (next != null) {
            run(next);
        } else {
            localFailure = "";
            reconfigurationFailure = "";
        }
    }

    /** Returns the present reason to believe that this node is no longer a member, or null. Any thread may call it. */
    public @Nullable String removal() {
        TopologyTracker.Snapshot snapshot = topology.snapshot();
        ClusterPlan plan = snapshot.plan();
        return !plan.names(self.selfId())
                        || snapshot.changes().membershipState(self.selfId()) == MembershipState.REMOVED
                ? notAMemberProblem("topology version " + plan.version())
                : removalReportedByPeers(plan);
    }

    private static String notAMemberProblem(String evidence) {
        return NO_LONGER_A_MEMBER + " (" + evidence
                + "): it left, was removed, or was replaced at its address. Stop it, and empty its data"
                + " directory before it joins again";
    }

    /**
     * Detects that this node was removed while it was down. It never receives the new topology, but its peers refuse
     * its heartbeats. A refusal counts only if the peer's topology is newer; a peer with an older one may not know this
     * node yet.
     */
    private @Nullable String removalReportedByPeers(ClusterPlan plan) {
        return heartbeats.failureDetector.failures().stream()
                .filter(failure -> HeartbeatResponder.excludingTopologyVersion(failure) > plan.version()
                        || (failure.startsWith(GuardedCall.REFUSED) && failure.endsWith(Members.REMOVED)))
                .findFirst()
                .map(ReplicaReconciler::notAMemberProblem)
                .orElse(null);
    }

    /** The first task of the meta group's leader is to record the initial topology in the log. */
    private @Nullable ReplicaOperation recordInitialTopology(ClusterPlan plan) {
        if (!self.groups().group(META_SEGMENT).leaderReady() || topology.isRecorded()) {
            return null;
        }
        return new ReplicaOperation(
                "record the initial topology",
                META_SEGMENT,
                () -> router.submit(
                                META_SEGMENT,
                                ReplicaAssignments.commandId("found " + plan.clusterId()),
                                new Command.FoundCluster(plan),
                                System.nanoTime() + TimeUnit.SECONDS.toNanos(SUBMIT_TIMEOUT_SECONDS))
                        .thenAccept(ReplicaReconciler::requireAccepted));
    }

    private static void requireAccepted(CommandResult result) {
        if (result.outcome() instanceof Outcome.Rejected rejected) {
            throw new IllegalStateException(rejected.detail());
        }
    }

    private @Nullable ReplicaOperation createMissingReplica(TopologyTracker.Snapshot snapshot) {
        Set<Integer> created = new TreeSet<>(identity.groups());
        created.removeAll(incomingSegments(snapshot));
        return expectedSegments(snapshot).stream()
                .filter(segment -> !hosted(segment) && !created.contains(segment))
                .findFirst()
                .map(segment ->
                        new ReplicaOperation("create an empty replica", segment, () -> control.createEmpty(segment)))
                .orElse(null);
    }

    /** Visits the groups round-robin, so that a change that keeps failing does not starve the others. */
    private @Nullable ReplicaOperation nextConfigurationChange(ClusterPlan plan) {
        ReplicaOperation next = plan.groups()
                .mapToObj(group -> self.groups().group((nextSegment + group) % plan.groupCount()))
                .filter(GroupState::leaderReady)
                .map(state -> changePlanner.next(plan, state))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
        nextSegment = next == null ? 0 : next.segment() + 1;
        return next;
    }

    private @Nullable ReplicaOperation removeUnassignedReplica(TopologyTracker.Snapshot snapshot) {
        Set<Integer> expected = expectedSegments(snapshot);
        return snapshot.plan()
                .groups()
                .filter(segment -> !expected.contains(segment))
                .mapToObj(self.groups()::group)
                .filter(replica -> replica.hosted() && isExcludedByLeader(replica))
                .map(replica -> new ReplicaOperation(
                        "remove an unassigned replica",
                        replica.segment(),
                        () -> control.removeGroup(replica.segment(), replica.incarnation())
                                .thenRun(() -> forget(replica.segment()))))
                .findFirst()
                .orElse(null);
    }

    /** Records that the group was removed on purpose, so that the segment can be assigned to this node again. */
    private void forget(int segment) {
        Set<Integer> recorded = new TreeSet<>(identity.groups());
        recorded.remove(segment);
        identity.storeGroups(recorded);
    }

    /**
     * Removes a replica of the meta group that was reassigned while this node was down. Such a replica receives no more
     * log entries, so it can never deliver the recent topology that a normal removal requires. The report of the meta
     * group's leader is sufficient once it has held for three seconds: that leader has the newest topology, and a node
     * is not assigned a replica of a group that it still runs. The group stays recorded as lost until the newer
     * topology arrives.
     */
    private @Nullable ReplicaOperation removeObsoleteMetaReplica() {
        GroupState meta = self.groups().group(META_SEGMENT);
        boolean obsolete = meta.hosted()
                && (meta.leaderId() == null || meta.condition() == Condition.STOPPED)
                && meta.members().contains(self.selfId())
                && isExcludedByLeader(meta);
        long now = self.nanos().getAsLong();
        if (!obsolete) {
            metaObsoleteSinceNanos = now;
        }
        return now - metaObsoleteSinceNanos < OBSOLETE_META_DELAY_NANOS
                ? null
                : new ReplicaOperation(
                        "remove an obsolete replica of the meta group",
                        META_SEGMENT,
                        () -> control.removeGroup(META_SEGMENT, meta.incarnation()));
    }

    private boolean isExcludedByLeader(GroupState replica) {
        return heartbeats.failureDetector.reports().stream()
                .filter(report ->
                        heartbeats.failureDetector.liveness(report.nodeId()).state() == State.UP)
                .map(report -> report.leaderships().get(replica.segment()))
                .anyMatch(leadership ->
                        leadership != null && leadership.term() >= replica.term() && !leadership.includesLocalNode());
    }

    private void run(ReplicaOperation operation) {
        log.atInfo().addKeyValue("segment", operation.segment()).log("Starting to {}", operation.description());
        CompletableFuture<?> started;
        try {
            started = operation.start().get();
        } catch (RuntimeException e) {
            started = CompletableFuture.failedFuture(e);
        }
        running = started.orTimeout(OPERATION_TIMEOUT_MINUTES, TimeUnit.MINUTES).handle((done, failure) -> {
            notBeforeNanos = self.nanos().getAsLong() + (failure == null ? 0 : RETRY_DELAY_NANOS);
            String text = failure == null
                    ? ""
                    : "could not " + operation.description() + " (segment " + operation.segment() + "): "
                            + RpcFailureText.text(failure);
            localFailure = operation.isReconfiguration() ? "" : text;
            reconfigurationFailure = operation.isReconfiguration() ? text : "";
            return done;
        });
    }

    /** Records the Raft groups that run on this node, and reports those that were created here but no longer run. */
    private List<String> lostGroups(TopologyTracker.Snapshot snapshot, boolean fresh) {
        Set<Integer> expected = expectedSegments(snapshot);
        Set<Integer> recorded = new TreeSet<>(identity.groups());
        snapshot.plan().groups().filter(this::hosted).forEach(recorded::add);
        if (fresh) {
            recorded.removeIf(segment -> !hosted(segment) && !expected.contains(segment));
        }
        identity.storeGroups(recorded);
        Set<Integer> incoming = incomingSegments(snapshot);
        List<Integer> lost = recorded.stream()
                .filter(segment -> !hosted(segment) && !incoming.contains(segment))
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
        long staleness = heartbeats.freshness.stalenessMillis(META_SEGMENT);
        boolean freshNow = topology.isRecorded() && staleness >= 0 && staleness <= MAX_TOPOLOGY_STALENESS_MILLIS;
        boolean freshTwice = freshNow && freshVersion == plan.version();
        freshVersion = freshNow ? plan.version() : 0;
        return freshTwice;
    }

    /** Returns the segments that are assigned to this node or are being moved to it. */
    private Set<Integer> expectedSegments(TopologyTracker.Snapshot snapshot) {
        Set<Integer> expected = new TreeSet<>(assignments(snapshot.plan()).localSegments());
        expected.addAll(incomingSegments(snapshot));
        return expected;
    }

    /**
     * Returns the segments that are being moved to this node and are not assigned to it yet. An earlier replica of such
     * a segment on this node is obsolete, not lost: it was reassigned, or the segment was recovered without this node.
     */
    private Set<Integer> incomingSegments(TopologyTracker.Snapshot snapshot) {
        return snapshot.changes().moves().stream()
                .filter(move -> move.to().equals(self.selfId()))
                .map(ReplicaMove::segment)
                .filter(segment -> !snapshot.plan().voters(segment).contains(self.selfId()))
                .collect(Collectors.toSet());
    }

    private ReplicaAssignments assignments(ClusterPlan plan) {
        return new ReplicaAssignments(plan, self.selfId());
    }

    private boolean hosted(int segment) {
        return self.groups().group(segment).hosted();
    }
}
