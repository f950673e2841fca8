package io.nexus.api.cluster.ring;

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
    public static final int MEMBERS = 3;

    /** The cost of moving a replica. It exceeds any distance along the ring, so minimizing moves takes priority. */
    private static final long MOVE = 1L << 32;

    private final HashRing ring;
    private final int segmentCount;
    private final int members;
    private final List<List<String>> previous;

    private RingPlanner(HashRing ring, int segmentCount, int members, List<List<String>> previous) {
        this.ring = ring;
        this.segmentCount = segmentCount;
        this.members = Math.min(members, ring.nodes().size());
        this.previous = previous;
    }

    /**
     * Returns the assignments for a new cluster, indexed by segment (0 is the meta group). Each is a list of node ids
     * with the preferred leader first.
     *
     * @param members the replication factor, which must be positive and is limited to the number of nodes
     */
    public static List<List<String>> seats(HashRing ring, int segmentCount, int members) {
        return seats(ring, segmentCount, members, List.of());
    }

    /** Returns the assignments after a membership change. {@code previous} has the form of the result, or is empty. */
    public static List<List<String>> seats(HashRing ring, int segmentCount, int members, List<List<String>> previous) {
        if (members < 1) {
            throw new IllegalArgumentException("the replication factor must be positive, but is " + members);
        }
        if (!previous.isEmpty() && previous.size() != segmentCount + 1) {
            throw new IllegalArgumentException("the previous assignments cover " + previous.size()
                    + " Raft groups, expected " + (segmentCount + 1));
        }
        return new RingPlanner(ring, segmentCount, members, previous).plan();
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
    public static List<String> metaSeats(HashRing ring, int voters, List<String> previous) {
        List<String> seats = new ArrayList<>(previous);
        seats.retainAll(ring.nodes());
        List<String> spare = ring.clockwiseFrom(0);
        spare.removeAll(seats);
        seats.addAll(spare);
        return List.copyOf(seats.subList(0, Math.min(voters, seats.size())));
    }

    /** Returns the maximum number of voting replicas per node, not counting the meta group. */
    public static int seatShare(int segmentCount, int members, int nodeCount) {
        return ceilDiv(segmentCount * Math.min(members, nodeCount), nodeCount);
    }

    /** Returns the maximum number of segments of which one node is the preferred leader. */
    public static int ownerShare(int segmentCount, int nodeCount) {
        return ceilDiv(segmentCount, nodeCount);
    }

    private List<List<String>> plan() {
        List<List<String>> walks = IntStream.rangeClosed(1, segmentCount)
                .mapToObj(segment -> ring.clockwiseFrom(new SegmentArcs(segmentCount).start(segment)))
                .toList();
        int nodes = ring.nodes().size();
        boolean[][] seated = MinCostAssignment.choose(
                memberCosts(walks), members, segmentCount * members / nodes, seatShare(segmentCount, members, nodes));
        boolean[][] owners = MinCostAssignment.choose(
                ownerCosts(walks, seated), 1, segmentCount / nodes, ownerShare(segmentCount, nodes));
        List<List<String>> seats = new ArrayList<>();
        seats.add(metaSeats(ring, metaVoters(ring.nodes().size()), before(0)));
        for (int row = 0; row < segmentCount; row++) {
            seats.add(inOrder(walks.get(row), seated[row], owners[row]));
        }
        return List.copyOf(seats);
    }

    private long[][] memberCosts(List<List<String>> walks) {
        long[][] costs = new long[segmentCount][ring.nodes().size()];
        for (int row = 0; row < segmentCount; row++) {
            List<String> before = before(row + 1);
            for (int column = 0; column < costs[row].length; column++) {
                String node = ring.nodes().get(column);
                boolean moves = !previous.isEmpty() && !before.contains(node);
                costs[row][column] = (moves ? MOVE : 0) + walks.get(row).indexOf(node);
            }
        }
        return costs;
    }

    private long[][] ownerCosts(List<List<String>> walks, boolean[][] seated) {
        long[][] costs = new long[segmentCount][ring.nodes().size()];
        for (int row = 0; row < segmentCount; row++) {
            List<String> before = before(row + 1);
            for (int column = 0; column < costs[row].length; column++) {
                String node = ring.nodes().get(column);
                boolean moves = !before.isEmpty() && !before.get(0).equals(node);
                costs[row][column] = seated[row][column]
                        ? (moves ? MOVE : 0) + walks.get(row).indexOf(node)
                        : MinCostAssignment.FORBIDDEN;
            }
        }
        return costs;
    }

    private List<String> before(int segment) {
        return previous.isEmpty() ? List.of() : previous.get(segment);
    }

    /** Returns the preferred leader, followed by the other assigned nodes in ring order. */
    private List<String> inOrder(List<String> walk, boolean[] seated, boolean[] owner) {
        List<String> nodes = ring.nodes();
        return walk.stream()
                .filter(node -> seated[nodes.indexOf(node)])
                .sorted(Comparator.comparing(node -> !owner[nodes.indexOf(node)]))
                .toList();
    }

    private static int ceilDiv(int dividend, int divisor) {
        return (dividend + divisor - 1) / divisor;
    }
}
