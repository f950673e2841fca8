package io.nexus.statemachine.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * The founding act and then the current layout of a cluster: roster, hard settings and who sits where.
 *
 * <p>It also says which segments exist: those of the ring, from 1 to its number, and after them the lone ones. A lone
 * segment has one member and pools with one replica; it is made when the first of these is, and keeps its number for good.
 *
 * @param version raised by one with each change of roster or seats, from 1
 * @param segmentCount segments of the ring, fixed when the cluster is founded
 * @param seats one list for each group, index = segment, 0 is the meta group; node ids, preferred owner first
 */
public record ClusterPlan(
        long version,
        String clusterId,
        List<NodeEntry> nodes,
        int segmentCount,
        long hashSeed,
        int formatVersion,
        int virtualNodes,
        List<List<String>> seats) {
    /** The number of the meta group, which stores the catalogue. Segments with allocations are numbered from 1. */
    public static final int META_SEGMENT = 0;

    /** Every node talks to every other: what this is built and tested for. */
    public static final int NODES_MAX = 9;

    /** Lone segments are a group on one node and a stream on all; there are so many at most. */
    public static final int LONE_MAX = 16;

    public ClusterPlan {
        nodes = List.copyOf(nodes);
        seats = seats.stream().map(List::copyOf).toList();
        if (seats.size() <= segmentCount || seats.size() > streamsMax(segmentCount)) {
            throw new IllegalArgumentException("The topology has replica assignments for " + seats.size()
                    + " Raft groups, but needs " + (segmentCount + 1) + " to " + streamsMax(segmentCount));
        }
    }

    /** So many groups, and hence streams, a cluster can ever have: the meta group, the ring's, the lone ones. */
    public static int streamsMax(int segmentCount) {
        return segmentCount + 1 + LONE_MAX;
    }

    /** The cluster's {@link FeatureLevel}. */
    public int featureLevel() {
        return FeatureLevel.ofFormatVersion(formatVersion);
    }

    /** The same plan, with the same version, at another feature level. */
    public ClusterPlan withFeatureLevel(int level) {
        int format = FeatureLevel.formatVersion(level);
        return new ClusterPlan(version, clusterId, nodes, segmentCount, hashSeed, format, virtualNodes, seats);
    }

    /* --------------- which segments exist --------------- */

    /** The number of groups, the meta group included; their numbers are 0 to one less. */
    public int groupCount() {
        return seats.size();
    }

    /** All groups, the meta group first. */
    public IntStream groups() {
        return IntStream.range(0, groupCount());
    }

    /** All segments that may have pools: without the meta group. */
    public IntStream segments() {
        return IntStream.range(1, groupCount());
    }

    public boolean has(int segment) {
        return segment >= 0 && segment < groupCount();
    }

    /** True for a segment beyond the ring, with one member for good. */
    public boolean isLone(int segment) {
        return segment > segmentCount;
    }

    /* --------------- later versions --------------- */

    /** The next version, with another roster and other seats. */
    public ClusterPlan next(List<NodeEntry> newNodes, List<List<String>> newSeats) {
        return new ClusterPlan(
                version + 1, clusterId, newNodes, segmentCount, hashSeed, formatVersion, virtualNodes, newSeats);
    }

    /** The next version, with other members of one segment. */
    public ClusterPlan reseated(int segment, UnaryOperator<List<String>> change) {
        List<List<String>> next = new ArrayList<>(seats);
        next.set(segment, change.apply(seats.get(segment)));
        return next(nodes, next);
    }

    public Optional<NodeEntry> node(String nodeId) {
        return nodes.stream().filter(node -> node.nodeId().equals(nodeId)).findFirst();
    }

    public boolean names(String nodeId) {
        return nodes.stream().anyMatch(node -> node.nodeId().equals(nodeId));
    }
}
