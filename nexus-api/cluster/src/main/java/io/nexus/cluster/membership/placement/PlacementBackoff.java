package io.nexus.cluster.membership.placement;

import io.nexus.statemachine.model.ClusterChanges;
import io.nexus.statemachine.model.ReplicaMove;
import io.nexus.statemachine.model.ReplicaMove.Phase;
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
    private static final Duration MIN_TIMEOUT = Duration.ofMinutes(2);

    private final long timeoutNanos;
    private final Map<String, Long> waitingSinceNanos = new HashMap<>();

    /**
     * @param rebalanceDelay the time that placement waits for an unreachable node; used as the timeout if it exceeds
     *     the minimum
     */
    PlacementBackoff(Duration rebalanceDelay) {
        timeoutNanos = (rebalanceDelay.compareTo(MIN_TIMEOUT) < 0 ? MIN_TIMEOUT : rebalanceDelay).toNanos();
    }

    /**
     * Updates the timers and returns the nodes that are excluded now.
     *
     * @param members the Raft configuration of each segment that has a leader
     */
    Set<String> update(ClusterChanges changes, Map<Integer, Set<String>> members, long nowNanos) {
        waitingSinceNanos.keySet().removeAll(destinations(changes, members, true));
        Set<String> notAdded = destinations(changes, members, false);
        waitingSinceNanos.entrySet().removeIf(node -> {
            long age = nowNanos - node.getValue();
            return age > 2 * timeoutNanos || (age <= timeoutNanos && !notAdded.contains(node.getKey()));
        });
        notAdded.forEach(node -> waitingSinceNanos.putIfAbsent(node, nowNanos));
        return waitingSinceNanos.entrySet().stream()
                .filter(node -> nowNanos - node.getValue() > timeoutNanos)
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Returns the destinations of moves in the SWITCH phase that are, or are not, in their group's configuration.
     * Groups without a leader are skipped.
     */
    private static Set<String> destinations(ClusterChanges changes, Map<Integer, Set<String>> members, boolean added) {
        return changes.moves().stream()
                .filter(move -> move.phase() == Phase.SWITCH && !move.shrinks())
                .filter(move -> {
                    Set<String> group = members.get(move.segment());
                    return group != null && group.contains(move.to()) == added;
                })
                .map(ReplicaMove::to)
                .collect(Collectors.toSet());
    }
}
