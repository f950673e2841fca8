package io.nexus.cluster.replication.source;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Limits the number of nodes that follow each stream on this node. A node beyond the limit is redirected to the current
 * followers, in rotating order, so that the read replicas of a stream form a tree. Serving thread only.
 */
final class FanoutLimiter {
    private final int maxFollowers;
    /** The number of calls by stream and node. A node that reconnects may briefly have two. */
    private final Map<Integer, Map<String, Integer>> followers = new HashMap<>();

    private final Map<Integer, Integer> rotations = new HashMap<>();

    /** Creates a limiter for {@code maxFollowers} nodes per stream, which must be at least 1. */
    FanoutLimiter(int maxFollowers) {
        this.maxFollowers = maxFollowers;
    }

    /** Registers a follower. Returns false if the stream is at its limit. */
    boolean admit(int stream, String node) {
        Map<String, Integer> current = followers.computeIfAbsent(stream, s -> new LinkedHashMap<>());
        if (current.size() >= maxFollowers && !current.containsKey(node)) {
            return false;
        }
        current.merge(node, 1, Integer::sum);
        return true;
    }

    void leave(int stream, String node) {
        Map<String, Integer> current = followers.getOrDefault(stream, Map.of());
        if (current.containsKey(node)) {
            current.computeIfPresent(node, (id, calls) -> calls > 1 ? calls - 1 : null);
        }
    }

    /** Returns the followers to redirect a node to. Each call starts the list with the next follower. */
    List<String> alternatives(int stream) {
        List<String> current =
                new ArrayList<>(followers.getOrDefault(stream, Map.of()).keySet());
        if (!current.isEmpty()) {
            Collections.rotate(current, -rotations.merge(stream, 1, Integer::sum) % current.size());
        }
        return current;
    }
}
