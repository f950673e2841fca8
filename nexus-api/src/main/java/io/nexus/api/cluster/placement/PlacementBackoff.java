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
 * Nodes that answer heartbeats, and that no group gets to take in all the same: the others may not reach their Raft
 * port. A move to one of them never ends, and few seats move at a time, so that nothing else would be repaired. It is
 * given up after a while, and for as long again such a node gets no seat. Used by one thread.
 */
final class PlacementBackoff {
    /** A change of members that has no effect takes a minute, and another one may come first. */
    private static final Duration PATIENCE_MIN = Duration.ofMinutes(2);

    private final long patienceNanos;
    private final Map<String, Long> since = new HashMap<>();

    /** @param rebalanceDelay for which a silent node is waited for too */
    PlacementBackoff(Duration rebalanceDelay) {
        patienceNanos = (rebalanceDelay.compareTo(PATIENCE_MIN) < 0 ? PATIENCE_MIN : rebalanceDelay).toNanos();
    }

    /**
     * Who is given up now.
     *
     * @param members of each segment that has a leader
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

    /** Whom groups with a leader should take in by now, and did or did not. */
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
