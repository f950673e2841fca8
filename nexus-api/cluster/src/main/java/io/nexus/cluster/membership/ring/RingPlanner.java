package io.nexus.cluster.membership.ring;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Assigns voting replicas and preferred leaders to nodes. Each segment prefers the first nodes clockwise from the start
 * of its arc, subject to balance. With S segments, R replicas per segment and N nodes, each node gets ⌊S·R/N⌋ to
 * ⌈S·R/N⌉ replicas. It is the preferred leader of ⌊S/N⌋ to ⌈S/N⌉ segments, or slightly fewer if the replica assignment
 * does not allow that.
 *
 * <p>Among the balanced placements, the planner chooses the one with the fewest moves from the previous placement, and
 * among those the one closest to the ring order. The result is deterministic.
 */
public final class RingPlanner {
    /** The default replication factor. */
    public static final int DEFAULT_REPLICATION_FACTOR = 3;

    /** The cost of moving a replica. It exceeds any distance along the ring, so minimizing moves takes priority. */
    private static final long MOVE_COST = 1L << 32;

    private final HashRing ring;
    private final int segmentCount;
    private final int replicationFactor;
    private final List<List<String>> previous;

    private RingPlanner(HashRing ring, int segmentCount, int replicationFactor, List<List<String>> previous) {
        this.ring = ring;
        this.segmentCount = segmentCount;
        this.replicationFactor = Math.min(replicationFactor, ring.nodes().size());
        this.previous = previous;
    }

    /**
     * Returns the assignments for a new cluster, indexed by segment (0 is the meta group). Each is a list of node ids
     * with the preferred leader first.
     *
     * @param replicationFactor the replication factor, which must be positive and is limited to the number of nodes
     */
    public static List<List<String>> assign(HashRing ring, int segmentCount, int replicationFactor) {
        return assign(ring, segmentCount, replicationFactor, List.of());
    }

    /** Returns the assignments after a membership change. {@code previous} has the form of the result, or is empty. */
    public static List<List<String>> assign(
            HashRing ring, int segmentCount, int replicationFactor, List<List<String>> previous) {
        if (replicationFactor < 1) {
            throw new IllegalArgumentException("the replication factor must be positive, but is " + replicationFactor);
        }
        if (!previous.isEmpty() && previous.size() != segmentCount + 1) {
            throw new IllegalArgumentException("the previous assignments cover " + previous.size()
                    + " Raft groups, expected " + (segmentCount + 1));
        }
        return new RingPlanner(ring, segmentCount, replicationFactor, previous).plan();
    }

    /**
     * Returns the number of voters in the meta group. It is odd, because an even number tolerates no more failures than
     * the odd number below it.
     */
    public static int metaVoters(int nodeCount) {
        return nodeCount < 3 ? 1 : nodeCount < 5 ? 3 : 5;
    }

    /**
     * Chooses the voters of the meta group. Previous voters that are still on the ring stay, and the rest are taken
     * clockwise from position 0.
     *
     * @param voters the desired number, limited to the number of nodes
     */
    public static List<String> assignMetaVoters(HashRing ring, int voters, List<String> previous) {
        List<String> candidates = new ArrayList<>(previous);
        candidates.retainAll(ring.nodes());
        List<String> spare = ring.clockwiseFrom(0);
        spare.removeAll(candidates);
        candidates.addAll(spare);
        return List.copyOf(candidates.subList(0, Math.min(voters, candidates.size())));
    }

    /** Returns the maximum number of voting replicas per node, not counting the meta group. */
    public static int maxReplicasPerNode(int segmentCount, int replicationFactor, int nodeCount) {
        return ceilDiv(segmentCount * Math.min(replicationFactor, nodeCount), nodeCount);
    }

    /** Returns the maximum number of segments of which one node is the preferred leader. */
    public static int maxLeadersPerNode(int segmentCount, int nodeCount) {
        return ceilDiv(segmentCount, nodeCount);
    }

    private List<List<String>> plan() {
        List<List<String>> ringOrders = IntStream.rangeClosed(1, segmentCount)
                .mapToObj(segment -> ring.clockwiseFrom(new SegmentArcs(segmentCount).start(segment)))
                .toList();
        int nodes = ring.nodes().size();
        boolean[][] assigned = MinCostAssignment.choose(
                replicaCosts(ringOrders),
                replicationFactor,
                segmentCount * replicationFactor / nodes,
                maxReplicasPerNode(segmentCount, replicationFactor, nodes));
        boolean[][] leaders = MinCostAssignment.choose(
                leaderCosts(ringOrders, assigned), 1, segmentCount / nodes, maxLeadersPerNode(segmentCount, nodes));
        List<List<String>> assignments = new ArrayList<>();
        assignments.add(assignMetaVoters(ring, metaVoters(ring.nodes().size()), previousNodes(0)));
        for (int row = 0; row < segmentCount; row++) {
            assignments.add(inOrder(ringOrders.get(row), assigned[row], leaders[row]));
        }
        return List.copyOf(assignments);
    }

    private long[][] replicaCosts(List<List<String>> ringOrders) {
        long[][] costs = new long[segmentCount][ring.nodes().size()];
        for (int row = 0; row < segmentCount; row++) {
            List<String> before = previousNodes(row + 1);
            for (int column = 0; column < costs[row].length; column++) {
                String node = ring.nodes().get(column);
                boolean moves = !previous.isEmpty() && !before.contains(node);
                costs[row][column] =
                        (moves ? MOVE_COST : 0) + ringOrders.get(row).indexOf(node);
            }
        }
        return costs;
    }

    private long[][] leaderCosts(List<List<String>> ringOrders, boolean[][] assigned) {
        long[][] costs = new long[segmentCount][ring.nodes().size()];
        for (int row = 0; row < segmentCount; row++) {
            List<String> before = previousNodes(row + 1);
            for (int column = 0; column < costs[row].length; column++) {
                String node = ring.nodes().get(column);
                boolean moves = !before.isEmpty() && !before.get(0).equals(node);
                costs[row][column] = assigned[row][column]
                        ? (moves ? MOVE_COST : 0) + ringOrders.get(row).indexOf(node)
                        : MinCostAssignment.FORBIDDEN;
            }
        }
        return costs;
    }

    private List<String> previousNodes(int segment) {
        return previous.isEmpty() ? List.of() : previous.get(segment);
    }

    /** Returns the preferred leader, followed by the other assigned nodes in ring order. */
    private List<String> inOrder(List<String> ringOrder, boolean[] assigned, boolean[] leader) {
        List<String> nodes = ring.nodes();
        return ringOrder.stream()
                .filter(node -> assigned[nodes.indexOf(node)])
                .sorted(Comparator.comparing(node -> !leader[nodes.indexOf(node)]))
                .toList();
    }

    private static int ceilDiv(int dividend, int divisor) {
        return (dividend + divisor - 1) / divisor;
    }
}
