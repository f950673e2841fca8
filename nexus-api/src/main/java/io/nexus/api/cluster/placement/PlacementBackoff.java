package io.nexus.api.cluster.placement;

import io.nexus.statemachine.model.ClusterChanges;
import io.nexus.statemachine.model.SeatMove;
import io.nexus.statemachine.model.SeatMove.Phase;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Temporarily excludes nodes that answer heartbeats but that no Raft group manages to add, typically because their Raft
 * port is unreachable. A move to such a node never finishes, and because few moves run at once, it would block all
 * repairs. After a timeout the move is abandoned, and the node gets no new replica for the same length of time. Not
 * thread-safe.
 */
final class PlacementBackoff {
    /** A failing configuration change takes a minute to time out, and may have to wait for another one first. */
    private static final Duration PATIENCE_MIN = Duration.ofMinutes(2);

    private final long patienceNanos;
    private final Map<String, Long> since = new HashMap<>();

    /**
     * @param rebalanceDelay the time that placement waits for an unreachable node; used as the timeout if it exceeds
     *     the minimum
     */
    PlacementBackoff(Duration rebalanceDelay) {
        patienceNanos = (rebalanceDelay.compareTo(PATIENCE_MIN) < 0 ? PATIENCE_MIN : rebalanceDelay).toNanos();
    }

    /**
     * Updates the timers and returns the nodes that are excluded now.
     *
     * @param members the Raft configuration of each segment that has a leader
     */
    Set<String> look(ClusterChanges changes, Map<Integer, Set<String>> members, long nowNanos) {
        since.keySet().removeAll(newcomers(changes, members, true));
        Set<String> outside = newcomers(changes, members, false);
        since.entrySet().removeIf(node -> {
            long age = nowNanos - node.getValue();
            return age > 2 * patienceNanos || (age <= patienceNanos && !outside.contains(node.getKey()));
        });
        outside.forEach(node -> since.putIfAbsent(node, nowNanos));
        return since.entrySet().stream()
                .filter(node -> nowNanos - node.getValue() > patienceNanos)
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Returns the destinations of moves in the SWITCH phase that are, or are not, in their group's configuration.
     * Groups without a leader are skipped.
     */
    private static Set<String> newcomers(ClusterChanges changes, Map<Integer, Set<String>> members, boolean isTakenIn) {
        return changes.moves().stream()
                .filter(move -> move.phase() == Phase.SWITCH && !move.shrinks())
                .filter(move -> {
                    Set<String> group = members.get(move.segment());
                    return group != null && group.contains(move.to()) == isTakenIn;
                })
                .map(SeatMove::to)
                .collect(Collectors.toSet());
    }
}
