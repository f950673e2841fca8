package io.nexus.server.watch.keyspace;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.cluster.ClusterService;
import io.nexus.server.service.cluster.ClusterService.Hashring;
import io.nexus.server.service.cluster.ClusterService.NodeStatus;
import io.nexus.server.service.cluster.ClusterService.RingSegment;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The subtrees {@code /nexus/peers/{node}/} and {@code /nexus/hashring/state}, built from this node's in-memory view.
 */
public final class ClusterSubtrees {
    private static final Set<Integer> META = Set.of(META_SEGMENT);

    private ClusterSubtrees() {}

    /**
     * Returns the subtree of the nodes, which can be addressed by id or by name. Each has {@code addr}, {@code pools}
     * and, once it has been seen, {@code last_seen}.
     *
     * @param clock the local clock, which converts the age of the last contact into a time
     */
    public static Subtree peers(ClusterService cluster, InstantSource clock) {
        return peers(cluster, clock, Scope.ALL);
    }

    private static Subtree peers(ClusterService cluster, InstantSource clock, Scope scope) {
        return new InMemorySubtree("peers") {
            @Override
            public Subtree within(Scope limited) {
                return peers(cluster, clock, limited);
            }

            @Override
            SortedMap<String, JsonNode> leaves(String node) {
                SortedMap<String, JsonNode> leaves = new TreeMap<>();
                cluster.nodes().stream()
                        .filter(status -> status.node().nodeId().equals(node)
                                || status.node().name().equals(node))
                        .forEach(status -> describe(status, leaves));
                return leaves;
            }

            private void describe(NodeStatus status, SortedMap<String, JsonNode> leaves) {
                leaves.put("addr", addresses(status));
                long agoMillis = status.liveness().lastSeenMillis();
                if (agoMillis >= 0) {
                    Instant seen = clock.instant().minusMillis(agoMillis);
                    leaves.put("last_seen", JsonNodeFactory.instance.textNode(seen.toString()));
                }
                leaves.put(
                        "pools", poolsOf(cluster.hashring(scope), status.node().nodeId()));
            }

            @Override
            List<String> directories() {
                return cluster.nodes().stream()
                        .map(status -> status.node().nodeId())
                        .sorted()
                        .toList();
            }
        };
    }

    /** Returns the subtree of the current hash ring, with the segment leaders known to this node. */
    public static Subtree hashring(ClusterService cluster) {
        return hashring(cluster, Scope.ALL);
    }

    private static Subtree hashring(ClusterService cluster, Scope scope) {
        return new InMemorySubtree("hashring") {
            @Override
            public Subtree within(Scope limited) {
                return hashring(cluster, limited);
            }

            @Override
            SortedMap<String, JsonNode> leaves(String directory) {
                SortedMap<String, JsonNode> leaves = new TreeMap<>();
                if (directory.isEmpty()) {
                    leaves.put("state", state(cluster.hashring(scope)));
                }
                return leaves;
            }

            @Override
            @Nullable
            List<String> directories() {
                return null;
            }
        };
    }

    private static ObjectNode addresses(NodeStatus status) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("name", status.node().name())
                .put("grpc", status.node().grpcAddr())
                .put("http", status.node().httpAddr())
                .put("peer", status.node().peerAddr())
                .put("raft", status.node().raftAddr())
                .put("state", status.liveness().state().name());
    }

    private static ArrayNode poolsOf(Hashring ring, String node) {
        ArrayNode pools = JsonNodeFactory.instance.arrayNode();
        for (RingSegment segment : ring.segments()) {
            if (node.equals(segment.leader())) {
                segment.pools().forEach(pools::add);
            }
        }
        return pools;
    }

    private static ObjectNode state(Hashring ring) {
        ObjectNode state = JsonNodeFactory.instance
                .objectNode()
                .put("version", ring.version())
                .put("virtual_nodes", ring.virtualNodes())
                .put("segment_count", ring.segmentCount());
        ArrayNode segments = state.putArray("segments");
        for (RingSegment segment : ring.segments()) {
            ObjectNode row = segments.addObject()
                    .put("segment", segment.segment())
                    .put("arc_start", Long.toUnsignedString(segment.arcStart()))
                    .put("arc_end", Long.toUnsignedString(segment.arcEnd()))
                    .put("owner", segment.leader())
                    .put("single_replica", segment.isSingleReplica());
            ArrayNode members = row.putArray("members");
            segment.members().forEach(members::add);
            ArrayNode pools = row.putArray("pools");
            segment.pools().forEach(pools::add);
        }
        return state;
    }

    /** A subtree with a few in-memory leaves, either directly below its name or one directory deeper. */
    private abstract static class InMemorySubtree implements Subtree {
        private final String name;

        InMemorySubtree(String name) {
            this.name = name;
        }

        /** Returns the leaves of a directory, which is "" if they are directly below the name. */
        abstract SortedMap<String, JsonNode> leaves(String directory);

        /** Returns the directories, or null if the leaves are directly below the name. */
        abstract @Nullable List<String> directories();

        @Override
        public String name() {
            return name;
        }

        @Override
        public Value get(List<String> path) {
            int depth = directories() == null ? 1 : 2;
            JsonNode found =
                    path.size() == depth ? leaves(depth == 1 ? "" : path.get(0)).get(path.get(depth - 1)) : null;
            return new Value(found, META);
        }

        @Override
        public Page list(List<String> path, String after, int max) {
            List<String> directories = directories();
            if (path.isEmpty() && directories != null) {
                return new Page(directories.stream().map(Child::directory).toList(), null, META);
            }
            boolean isLeafDirectory = path.size() == (directories == null ? 0 : 1);
            SortedMap<String, JsonNode> leaves =
                    isLeafDirectory ? leaves(path.isEmpty() ? "" : path.get(0)) : new TreeMap<>();
            return new Page(
                    leaves.entrySet().stream()
                            .map(leaf -> Child.leaf(leaf.getKey(), leaf.getValue()))
                            .toList(),
                    null,
                    META);
        }
    }
}
