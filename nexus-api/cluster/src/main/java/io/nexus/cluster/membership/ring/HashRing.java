package io.nexus.cluster.membership.ring;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * A consistent hash ring with 2^64 unsigned positions, on which every node has the same number of points (virtual
 * nodes). A point's position depends only on the hash seed, the node id and the point's number, so it does not change
 * when other nodes join or leave. Immutable, and independent of the order in which the nodes are given.
 */
public final class HashRing {
    /** The default number of points per node. */
    public static final int VIRTUAL_NODES = 150;

    private final List<String> nodes;
    private final List<Point> points;

    private HashRing(List<String> nodes, List<Point> points) {
        this.nodes = nodes;
        this.points = points;
    }

    /**
     * Builds the ring of the given nodes.
     *
     * @param nodeIds at least one id, without duplicates
     */
    public static HashRing of(long hashSeed, int virtualNodes, Collection<String> nodeIds) {
        if (virtualNodes < 1) {
            throw new IllegalArgumentException("the number of virtual nodes must be positive, but is " + virtualNodes);
        }
        List<String> nodes = nodeIds.stream().sorted().distinct().toList();
        if (nodes.isEmpty() || nodes.size() != nodeIds.size()) {
            throw new IllegalArgumentException("a ring needs distinct nodes, got " + nodeIds);
        }
        Point[] points = new Point[nodes.size() * virtualNodes];
        int next = 0;
        for (String node : nodes) {
            for (int number = 0; number < virtualNodes; number++) {
                points[next++] = new Point(RingHash.of(hashSeed, node, number), node);
            }
        }
        Arrays.sort(points, Point.CLOCKWISE);
        return new HashRing(nodes, List.of(points));
    }

    /** Returns the node ids in ascending order. */
    public List<String> nodes() {
        return nodes;
    }

    /** Returns all nodes in the order of their first point clockwise from the position, inclusive. */
    public List<String> clockwiseFrom(long position) {
        Set<String> visited = new LinkedHashSet<>();
        int start = firstAtOrAfter(position);
        for (int i = 0; i < points.size() && visited.size() < nodes.size(); i++) {
            visited.add(points.get((start + i) % points.size()).node());
        }
        return new ArrayList<>(visited);
    }

    private int firstAtOrAfter(long position) {
        int low = 0;
        int high = points.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (Long.compareUnsigned(points.get(middle).position(), position) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low % points.size();
    }

    /** A virtual node. Points at the same position are ordered by node id. */
    private record Point(long position, String node) {
        static final Comparator<Point> CLOCKWISE = Comparator.<Point>comparingLong(
                        point -> point.position() ^ Long.MIN_VALUE)
                .thenComparing(Point::node);
    }
}
