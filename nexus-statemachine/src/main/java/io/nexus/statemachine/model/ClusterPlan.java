package io.nexus.statemachine.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The cluster topology: the members, the settings fixed at bootstrap, and the replica assignments.
 *
 * <p>The topology also defines which segments exist. Segments 1 to {@code segmentCount} exist from the start, and belong to the hash
 * ring. Each later segment gets the next number, and keeps it permanently. It is either a further ring segment, or a single-replica
 * segment, which has one voting replica and is created with its first single-replica pool.
 *
 * @param version starts at 1 and increases with each change of members or replica assignments
 * @param nodes the members of the cluster
 * @param segmentCount the number of ring segments at bootstrap; {@link #ringSegments} has the present ones
 * @param formatVersion encodes the {@link FeatureLevel}
 * @param seats the node ids of each Raft group's voting replicas, preferred leader first; indexed by segment, where 0
 *     is the meta group. The component has this name because {@code node.json} stores it as a field; read it with
 *     {@link #votersBySegment}.
 * @param addedRingSegments the segments that the ring has gained since, in ascending order; needs feature level 6
 */
public record ClusterPlan(
        long version,
        String clusterId,
        List<NodeEntry> nodes,
        int segmentCount,
        long hashSeed,
        int formatVersion,
        int virtualNodes,
        List<List<String>> seats,
        List<Integer> addedRingSegments) {
    /** The number of the meta group, which stores the catalogue. Segments with allocations are numbered from 1. */
    public static final int META_SEGMENT = 0;

    /** The largest cluster that Nexus is designed and tested for. Every node connects to every other. */
    public static final int NODES_MAX = 9;

    /** The maximum number of single-replica segments. Each costs a Raft group on one node and a feed on all nodes. */
    public static final int LONE_MAX = 16;

    public ClusterPlan {
        nodes = List.copyOf(nodes);
        seats = seats.stream().map(List::copyOf).toList();
        addedRingSegments = List.copyOf(addedRingSegments);
        int ringGroups = 1 + segmentCount + addedRingSegments.size();
        if (seats.size() < ringGroups || seats.size() > ringGroups + LONE_MAX) {
            throw new IllegalArgumentException("The topology has replica assignments for " + seats.size()
                    + " Raft groups, but needs " + ringGroups + " to " + (ringGroups + LONE_MAX));
        }
        int previous = segmentCount;
        for (int segment : addedRingSegments) {
            if (segment <= previous
                    || segment >= seats.size()
                    || ringGroups > NODES_MAX + 1
                    || FeatureLevel.ofFormatVersion(formatVersion) < FeatureLevel.LEVEL_6) {
                throw new IllegalArgumentException("The ring cannot have gained the segments " + addedRingSegments);
            }
            previous = segment;
        }
    }

    /** A topology whose ring has not grown. */
    public ClusterPlan(
            long version,
            String clusterId,
            List<NodeEntry> nodes,
            int segmentCount,
            long hashSeed,
            int formatVersion,
            int virtualNodes,
            List<List<String>> seats) {
        this(version, clusterId, nodes, segmentCount, hashSeed, formatVersion, virtualNodes, seats, List.of());
    }

    /**
     * Returns the maximum number of Raft groups, and so of feeds, in a cluster that began with this many segments: the meta group plus
     * ring and single-replica segments. The ring grows to at most one segment for each node.
     */
    public static int streamsMax(int segmentCount) {
        return Math.max(segmentCount, NODES_MAX) + 1 + LONE_MAX;
    }

    /** The cluster's {@link FeatureLevel}. */
    public int featureLevel() {
        return FeatureLevel.ofFormatVersion(formatVersion);
    }

    /** The same plan, with the same version, at another feature level. */
    public ClusterPlan withFeatureLevel(int level) {
        int format = FeatureLevel.formatVersion(level);
        return new ClusterPlan(
                version, clusterId, nodes, segmentCount, hashSeed, format, virtualNodes, seats, addedRingSegments);
    }

    /* Segments */

    /** Returns the number of Raft groups, including the meta group. They are numbered from 0. */
    public int groupCount() {
        return seats.size();
    }

    /** Returns the numbers of all Raft groups, starting with the meta group. */
    public IntStream groups() {
        return IntStream.range(0, groupCount());
    }

    /** Returns the numbers of all segments that can store pools, which excludes the meta group. */
    public IntStream segments() {
        return IntStream.range(1, groupCount());
    }

    /** Returns whether the segment exists; 0 is the meta group. */
    public boolean has(int segment) {
        return segment >= 0 && segment < groupCount();
    }

    /** Returns the segments of the hash ring, in the order of their arcs. */
    public List<Integer> ringSegments() {
        return segments().filter(segment -> !isSingleReplica(segment)).boxed().toList();
    }

    /** Returns whether the number is outside the ring, where segments permanently have a single voting replica. */
    public boolean isSingleReplica(int segment) {
        return isAdded(segment) && !addedRingSegments.contains(segment);
    }

    /** Returns whether the segment did not exist at bootstrap. */
    public boolean isAdded(int segment) {
        return segment > segmentCount;
    }

    /** Returns the node ids of the segment's voting replicas, preferred leader first. */
    public List<String> voters(int segment) {
        return seats.get(segment);
    }

    /** Returns the {@linkplain #voters(int) voters} of all Raft groups, indexed by segment. */
    public List<List<String>> votersBySegment() {
        return seats;
    }

    /* Derived versions */

    /** Returns the next version, with the given members and replica assignments. */
    public ClusterPlan next(List<NodeEntry> newNodes, List<List<String>> newVoters) {
        return new ClusterPlan(
                version + 1,
                clusterId,
                newNodes,
                segmentCount,
                hashSeed,
                formatVersion,
                virtualNodes,
                newVoters,
                addedRingSegments);
    }

    /** Returns the next version, with one more segment on the ring. */
    public ClusterPlan withRingSegment(List<String> voters) {
        return withSegment(
                voters,
                Stream.concat(addedRingSegments.stream(), Stream.of(groupCount()))
                        .toList());
    }

    /** Returns the next version, with one more single-replica segment. */
    public ClusterPlan withSingleReplicaSegment(String voter) {
        return withSegment(List.of(voter), addedRingSegments);
    }

    private ClusterPlan withSegment(List<String> voters, List<Integer> nextAdded) {
        List<List<String>> nextVoters =
                Stream.concat(seats.stream(), Stream.of(voters)).toList();
        return new ClusterPlan(
                version + 1,
                clusterId,
                nodes,
                segmentCount,
                hashSeed,
                formatVersion,
                virtualNodes,
                nextVoters,
                nextAdded);
    }

    /** Returns the next version, with the voting replicas of one segment changed. */
    public ClusterPlan withVoters(int segment, UnaryOperator<List<String>> change) {
        List<List<String>> next = new ArrayList<>(seats);
        next.set(segment, change.apply(seats.get(segment)));
        return next(nodes, next);
    }

    public Optional<NodeEntry> node(String nodeId) {
        return nodes.stream().filter(node -> node.nodeId().equals(nodeId)).findFirst();
    }

    /** Returns whether the node is a member of the cluster. */
    public boolean names(String nodeId) {
        return nodes.stream().anyMatch(node -> node.nodeId().equals(nodeId));
    }
}
