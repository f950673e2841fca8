package io.nexus.server.service.cluster;

import io.nexus.cluster.common.Warning;
import io.nexus.cluster.membership.BrokenLink;
import io.nexus.cluster.membership.ClusterView;
import io.nexus.cluster.membership.ClusterView.Liveness;
import io.nexus.cluster.membership.ReplicaIntegrity;
import io.nexus.cluster.membership.ring.SegmentArcs;
import io.nexus.cluster.raft.RaftGroupView;
import io.nexus.cluster.raft.RaftGroupView.Condition;
import io.nexus.cluster.raft.RaftGroupView.GroupState;
import io.nexus.cluster.replication.FollowState;
import io.nexus.cluster.replication.ReplicaStates;
import io.nexus.crdt.Position;
import io.nexus.server.service.Readiness;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.MembershipState;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.ReplicaMove;
import io.nexus.statemachine.storage.NodeStore;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reports this node's view of the cluster to operators and dashboards. Thread-safe; reads only memory. */
public final class ClusterService {
    /** The condition of a single-replica segment that has neither pools nor a leader. Nothing waits for it. */
    public static final String UNUSED = "unused";

    /** A replica with more staleness is shown as stale. A healthy feed stays far below this. */
    private static final long STALE_AFTER_MILLIS = 10_000;

    private final Sources sources;
    private final String version;
    private final LongSupplier nanoClock;
    private final long startNanos;

    /** The components that the status is read from. */
    public record Sources(
            ClusterView cluster,
            RaftGroupView raftGroups,
            NodeStore store,
            PoolDirectory pools,
            Readiness readiness,
            ReplicaStates replicas,
            ReplicaIntegrity integrity) {}

    /**
     * Creates the service.
     *
     * @param version the software version
     * @param nanoClock normally {@link System#nanoTime}; uptime counts from this call
     */
    public ClusterService(Sources sources, String version, LongSupplier nanoClock) {
        this.sources = sources;
        this.version = version;
        this.nanoClock = nanoClock;
        this.startNanos = nanoClock.getAsLong();
    }

    /** Returns the failing calls between running nodes, with node names in place of the ids. */
    List<BrokenLink.Failure> linkFailures() {
        List<NodeEntry> nodes = sources.cluster().plan().nodes();
        return sources.cluster().brokenLinks().stream()
                .flatMap(link -> link.failures().stream())
                .map(failure -> new BrokenLink.Failure(
                        NodeEntry.nameOf(failure.from(), nodes), NodeEntry.nameOf(failure.to(), nodes), failure.port()))
                .toList();
    }

    /** Returns the software version. */
    public String version() {
        return version;
    }

    /**
     * The status of the whole cluster.
     *
     * @param segments starts with the meta group
     * @param moves the replica moves in progress
     */
    public record Status(
            String nodeId,
            String clusterId,
            String version,
            boolean ready,
            List<String> notReadyBecause,
            List<NodeStatus> nodes,
            List<SegmentStatus> segments,
            long uptimeSeconds,
            List<Warning> warnings,
            List<ReplicaMove> moves) {}

    public record NodeStatus(
            NodeEntry node, Liveness liveness, int segmentsLed, int segmentsHosted, MembershipState membershipState) {}

    /**
     * The status of one segment's Raft group and local replica.
     *
     * @param leader the leader's node id; null if unknown
     * @param role "owner" (leader), "member" (other voting replica) or "follower" (read replica)
     * @param stalenessMillis -1 if unknown
     * @param condition live, stale, catching-up, installing, suspect, superseded, stopped or {@link #UNUSED}
     * @param digest the digest of the rows, in hex
     * @param upstream the id of the node that feeds this replica; null if the local Raft log does
     * @param lag the number of change sets that another node has reported and this one lacks
     */
    public record SegmentStatus(
            int segment,
            @Nullable String leader,
            List<String> members,
            String role,
            long term,
            int incarnation,
            long seq,
            long stalenessMillis,
            long allocations,
            int pools,
            String condition,
            String digest,
            @Nullable String upstream,
            long lag) {}

    /**
     * The hash ring.
     *
     * @param segments the ring's segments and the single-replica segments, in numeric order
     */
    public record Hashring(long version, int virtualNodes, int segmentCount, List<RingSegment> segments) {}

    /**
     * A segment with its arc of the ring. A single-replica segment has no arc.
     *
     * @param arcStart the first position of the arc, unsigned
     * @param arcEnd the first position after the arc; 0 where the ring wraps around
     * @param members the node ids of the voting replicas, preferred leader first
     */
    public record RingSegment(
            int segment,
            long arcStart,
            long arcEnd,
            List<String> members,
            @Nullable String leader,
            List<String> pools,
            boolean isSingleReplica) {}

    public Readiness readiness() {
        return sources.readiness();
    }

    public Status status() {
        return status(Scope.ALL);
    }

    /**
     * Returns the status as a caller sees it. A limited caller gets counts of its own pools only, no digests, and no
     * warnings, because a warning is free text that may name any pool.
     */
    public Status status(Scope scope) {
        ClusterPlan topology = sources.cluster().plan();
        List<PoolEntry> pools = poolsIn(scope);
        return new Status(
                sources.cluster().selfId(),
                topology.clusterId(),
                version,
                sources.readiness().ready(),
                sources.readiness().reasons(),
                topology.nodes().stream().map(node -> node(node, topology)).toList(),
                topology.groups()
                        .mapToObj(segment -> segment(segment, pools, scope))
                        .toList(),
                (nanoClock.getAsLong() - startNanos) / 1_000_000_000L,
                scope.isUnlimited() ? sources.readiness().warnings() : List.of(),
                sources.cluster().changes().moves());
    }

    public List<NodeStatus> nodes() {
        ClusterPlan topology = sources.cluster().plan();
        return topology.nodes().stream().map(node -> node(node, topology)).toList();
    }

    public Hashring hashring() {
        return hashring(Scope.ALL);
    }

    /** Returns the ring with the pools of a scope. */
    public Hashring hashring(Scope scope) {
        ClusterPlan topology = sources.cluster().plan();
        List<PoolEntry> pools = poolsIn(scope);
        List<Integer> ring = topology.ringSegments();
        SegmentArcs arcs = new SegmentArcs(ring.size());
        return new Hashring(
                topology.version(),
                topology.virtualNodes(),
                ring.size(),
                topology.segments()
                        .mapToObj(segment -> new RingSegment(
                                segment,
                                topology.isSingleReplica(segment) ? 0 : arcs.start(ring.indexOf(segment) + 1),
                                topology.isSingleReplica(segment) ? 0 : arcs.end(ring.indexOf(segment) + 1),
                                topology.voters(segment),
                                sources.raftGroups().leader(segment),
                                poolsOf(segment, pools),
                                topology.isSingleReplica(segment)))
                        .toList());
    }

    private NodeStatus node(NodeEntry node, ClusterPlan topology) {
        int led = (int) topology.groups()
                .filter(segment -> Objects.equals(sources.raftGroups().leader(segment), node.nodeId()))
                .count();
        int hosted = (int) topology.votersBySegment().stream()
                .filter(replicaNodes -> replicaNodes.contains(node.nodeId()))
                .count();
        return new NodeStatus(
                node,
                sources.cluster().liveness(node.nodeId()),
                led,
                hosted,
                sources.cluster().changes().membershipState(node.nodeId()));
    }

    private List<PoolEntry> poolsIn(Scope scope) {
        return sources.pools().all().stream().filter(scope::allowsPool).toList();
    }

    private long allocatedIn(int segment, List<PoolEntry> pools) {
        return pools.stream()
                .filter(pool -> pool.segment() == segment)
                .flatMap(pool -> Stream.ofNullable(sources.pools().usage(pool.instance())))
                .mapToLong(PoolDirectory.PoolUsage::allocated)
                .sum();
    }

    private SegmentStatus segment(int segment, List<PoolEntry> pools, Scope scope) {
        GroupState group = sources.raftGroups().group(segment);
        Position position = sources.store().segment(segment).position();
        long staleness = sources.cluster().stalenessMillis(segment);
        @Nullable FollowState followState = sources.replicas().state(segment);
        List<String> members =
                group.members().isEmpty() ? sources.cluster().plan().voters(segment) : group.members();
        String condition = condition(
                group.condition(), followState, sources.integrity().isIntact(segment), position != null, staleness);
        return new SegmentStatus(
                segment,
                sources.raftGroups().leader(segment),
                members,
                group.leaderReady() ? "owner" : group.hosted() ? "member" : "follower",
                group.raftTerm(),
                position == null ? 0 : position.incarnation(),
                position == null ? 0 : position.seq(),
                staleness,
                position == null ? 0 : scope.isUnlimited() ? position.live() : allocatedIn(segment, pools),
                segment == 0 ? pools.size() : poolsOf(segment, pools).size(),
                isDormant(segment, condition) ? UNUSED : condition,
                position == null || !scope.isUnlimited()
                        ? ""
                        : position.digest().hex(),
                followState == null ? null : followState.upstream(),
                sources.replicas().lag(segment));
    }

    /** Returns whether the segment is an unused single-replica segment that merely lacks its leader. */
    private boolean isDormant(int segment, String condition) {
        return (condition.equals("stale") || condition.equals("catching-up"))
                && sources.cluster().plan().isSingleReplica(segment)
                && sources.pools().isUnused(segment);
    }

    private static String condition(
            Condition group, @Nullable FollowState followState, boolean intact, boolean hasRows, long stalenessMillis) {
        return switch (group) {
            case STARTING -> "catching-up";
            case INSTALLING -> "installing";
            case STOPPED -> "stopped";
            case LIVE, UNHOSTED -> {
                if (followState != null && !followState.intact()) {
                    yield followState.condition();
                }
                if (!intact) {
                    yield "suspect";
                }
                if (!hasRows || stalenessMillis < 0) {
                    yield "catching-up";
                }
                if (stalenessMillis > STALE_AFTER_MILLIS) {
                    yield "stale";
                }
                yield followState == null ? "live" : followState.condition();
            }
        };
    }

    private static List<String> poolsOf(int segment, List<PoolEntry> pools) {
        return pools.stream()
                .filter(entry -> entry.segment() == segment)
                .map(entry -> entry.spec().id())
                .toList();
    }
}
