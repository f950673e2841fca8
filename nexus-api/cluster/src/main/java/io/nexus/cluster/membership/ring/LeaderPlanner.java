package io.nexus.cluster.membership.ring;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Chooses the preferred leaders among the segments' voters so that the nodes lead equal numbers of pools, and after that equal numbers of
 * segments. It changes one or two leaders at a time for as long as that helps, so the result is deterministic, but not always the best.
 */
public final class LeaderPlanner {
    private final List<List<String>> voters;
    private final List<Integer> pools;

    private LeaderPlanner(List<List<String>> voters, List<Integer> pools) {
        this.voters = voters;
        this.pools = pools;
    }

    /**
     * Returns the voters of each segment with the chosen leader first. The present leaders stay unless the choice is better, because
     * each change interrupts a segment's writes. The earlier choice comes next, because leaders change one at a time, and a new search after
     * each change could go round in circles.
     *
     * @param voters the voters of each segment; the search starts with the first of each as the leader
     * @param present the present preferred leader of each segment, which need not be among its voters
     * @param earlier the leaders that the previous call has chosen, likewise
     * @param pools the number of pools in each segment
     */
    public static List<List<String>> balance(
            List<List<String>> voters, List<String> present, List<String> earlier, List<Integer> pools) {
        LeaderPlanner planner = new LeaderPlanner(voters, pools);
        String[] kept = planner.possible(present);
        String[] leaders = kept;
        for (String[] other : List.of(
                planner.possible(earlier),
                planner.improved(kept),
                planner.improved(voters.stream().map(nodes -> nodes.get(0)).toArray(String[]::new)))) {
            leaders = planner.imbalance(other) < planner.imbalance(leaders) ? other : leaders;
        }
        return planner.ledBy(leaders);
    }

    private List<List<String>> ledBy(String[] leaders) {
        return IntStream.range(0, voters.size())
                .mapToObj(row -> withFirst(voters.get(row), leaders[row]))
                .toList();
    }

    /** Replaces each leader that is no voter of its segment. */
    private String[] possible(List<String> leaders) {
        return IntStream.range(0, voters.size())
                .mapToObj(row -> voters.get(row).contains(leaders.get(row))
                        ? leaders.get(row)
                        : voters.get(row).get(0))
                .toArray(String[]::new);
    }

    private String[] improved(String[] start) {
        String[] best = start;
        for (String[] next = betterNeighbour(best); !Arrays.equals(next, best); next = betterNeighbour(best)) {
            best = next;
        }
        return best;
    }

    /** Tries each other voter as a segment's leader, alone and in exchange for one of that voter's segments. Returns the argument if none helps. */
    private String[] betterNeighbour(String[] leaders) {
        long present = imbalance(leaders);
        for (int row = 0; row < leaders.length; row++) {
            for (String candidate : voters.get(row)) {
                String[] moved = leaders.clone();
                moved[row] = candidate;
                if (imbalance(moved) < present) {
                    return moved;
                }
                for (int other = 0; other < leaders.length; other++) {
                    if (leaders[other].equals(candidate) && voters.get(other).contains(leaders[row])) {
                        String[] exchanged = moved.clone();
                        exchanged[other] = leaders[row];
                        if (imbalance(exchanged) < present) {
                            return exchanged;
                        }
                    }
                }
            }
        }
        return leaders;
    }

    /** A sum of squares is smallest for equal shares. The weight lets the segments decide only between equal sums for the pools. */
    private long imbalance(String[] leaders) {
        Map<String, Long> ledPools = new HashMap<>();
        Map<String, Long> ledSegments = new HashMap<>();
        for (int row = 0; row < leaders.length; row++) {
            ledPools.merge(leaders[row], (long) pools.get(row), Long::sum);
            ledSegments.merge(leaders[row], 1L, Long::sum);
        }
        return sumOfSquares(ledPools) * ((long) leaders.length * leaders.length + 1) + sumOfSquares(ledSegments);
    }

    private static long sumOfSquares(Map<String, Long> shares) {
        return shares.values().stream().mapToLong(share -> share * share).sum();
    }

    private static List<String> withFirst(List<String> nodes, String first) {
        List<String> ordered = new ArrayList<>(nodes);
        ordered.remove(first);
        ordered.add(0, first);
        return List.copyOf(ordered);
    }
}
