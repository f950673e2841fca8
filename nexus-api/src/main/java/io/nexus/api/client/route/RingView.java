package io.nexus.api.client.route;

import io.nexus.api.v1.HashringResponse;
import io.nexus.api.v1.RingSegment;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of the hash ring, as one node reported it.
 *
 * @param version the placement version
 * @param leaders the leader's node id by segment, for segments with a known leader
 * @param segments the segment by pool id
 * @param nodes the ids of all nodes with a voting replica
 */
record RingView(long version, Map<Integer, String> leaders, Map<String, Integer> segments, Set<String> nodes) {
    static final RingView UNKNOWN = new RingView(0, Map.of(), Map.of(), Set.of());

    static RingView of(HashringResponse ring) {
        Map<Integer, String> leaders = new HashMap<>();
        Map<String, Integer> segments = new HashMap<>();
        Set<String> nodes = new HashSet<>();
        for (RingSegment segment : ring.getSegmentsList()) {
            if (!segment.getOwner().isEmpty()) {
                leaders.put(segment.getSegment(), segment.getOwner());
            }
            segment.getPoolsList().forEach(pool -> segments.put(pool, segment.getSegment()));
            nodes.addAll(segment.getMembersList());
        }
        return new RingView(ring.getVersion(), Map.copyOf(leaders), Map.copyOf(segments), Set.copyOf(nodes));
    }

    /** Returns the node id of the pool's leader, or null if it is unknown. */
    @Nullable
    String leaderOf(String poolId) {
        Integer segment = segments.get(poolId);
        return segment == null ? null : leaders.get(segment);
    }
}
