package io.nexus.api.cluster.placement;

import io.nexus.api.cluster.ClusterView.State;
import io.nexus.statemachine.model.NodeEntry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes the under-replicated and unavailable segments, for status and metrics. A segment with a replica move in
 * progress is reported as a move instead, unless it has no majority. A single-replica segment never counts as
 * under-replicated, but produces a warning when its node does not serve it.
 *
 * <p>The status page ({@code health.js}) recognizes the warnings that start with "node NAME does not answer", and shows
 * the part after the first semicolon.
 *
 * @param segments the segments with a missing or unhealthy voting replica, in ascending order
 * @param sentences one warning per cause
 */
public record Degradation(List<Integer> segments, List<String> sentences) {
    private static final String META = " (0 is the meta group)";
    static final Degradation NOTHING = new Degradation(List.of(), List.of());

    public Degradation {
        segments = List.copyOf(segments);
        sentences = List.copyOf(sentences);
    }

    static Degradation of(PlacementSnapshot sight, TargetPlacement wanted) {
        List<Integer> still = sight.replicated()
                .filter(segment -> sight.changes().moveOf(segment) == null)
                .boxed()
                .toList();
        List<Integer> stopped = sight.replicated()
                .boxed()
                .filter(segment -> sight.membersOf(segment) == null && !hasMajority(sight, segment))
                .toList();
        List<Integer> impaired = still.stream()
                .filter(segment -> !stopped.contains(segment))
                .filter(segment -> !sight.seats(segment).stream().allMatch(node -> sight.serves(node, segment)))
                .toList();
        Map<Integer, List<String>> few = new TreeMap<>();
        for (int segment : still) {
            List<String> missing = missing(sight, wanted, segment);
            if (!stopped.contains(segment) && !missing.isEmpty()) {
                few.put(segment, missing);
            }
        }
        List<String> sentences = new ArrayList<>();
        if (!stopped.isEmpty()) {
            sentences.add(stopped(sight, stopped));
        }
        for (NodeEntry entry : sight.plan().nodes()) {
            if (sight.shutOut().contains(entry.nodeId())) {
                sentences.add("node " + entry.name()
                        + " answers heartbeats, but no Raft group can add it: check that the other nodes can reach"
                        + " its Raft port, " + entry.raftAddr() + ". It gets no new replicas for a few minutes");
            }
            List<Integer> missed = notServed(sight, entry, impaired);
            if (!missed.isEmpty()) {
                sentences.add(sentence(sight, wanted, entry, missed));
            }
            List<Integer> alone = notServed(
                    sight,
                    entry,
                    sight.segments()
                            .filter(sight.plan()::isLone)
                            .filter(segment -> sight.changes().moveOf(segment) == null)
                            .boxed()
                            .toList());
            if (!alone.isEmpty()) {
                sentences.add(lone(sight.node(entry.nodeId()).up(), entry.name(), alone));
            }
        }
        if (!few.isEmpty()) {
            sentences.add("segments " + few.keySet() + META + " have fewer voting replicas than configured; missing: "
                    + names(sight, few.values().stream().flatMap(List::stream))
                    + ". If a node is permanently lost, run `nexus remove --dead` and add a new node");
        }
        List<Integer> segments = Stream.of(stopped, impaired, few.keySet())
                .flatMap(Collection::stream)
                .distinct()
                .sorted()
                .toList();
        return new Degradation(segments, sentences);
    }

    private static boolean hasMajority(PlacementSnapshot sight, int segment) {
        List<String> seats = sight.seats(segment);
        return 2 * seats.stream().filter(node -> sight.serves(node, segment)).count() > seats.size();
    }

    /**
     * Returns the nodes that should get an additional replica but are unreachable; empty if one is up, because its move
     * will follow.
     */
    private static List<String> missing(PlacementSnapshot sight, TargetPlacement wanted, int segment) {
        List<String> seats = sight.seats(segment);
        List<String> further = wanted.of(sight).get(segment);
        boolean comes = further.size() <= seats.size()
                || further.stream()
                        .anyMatch(node ->
                                !seats.contains(node) && sight.node(node).up());
        return comes
                ? List.of()
                : further.stream().filter(node -> !seats.contains(node)).toList();
    }

    private static List<Integer> notServed(PlacementSnapshot sight, NodeEntry entry, List<Integer> segments) {
        return segments.stream()
                .filter(segment -> sight.seats(segment).contains(entry.nodeId()))
                .filter(segment -> !sight.serves(entry.nodeId(), segment))
                .toList();
    }

    private static String names(PlacementSnapshot sight, Stream<String> nodes) {
        return nodes.distinct().map(sight::name).sorted().collect(Collectors.joining(", "));
    }

    private static String stopped(PlacementSnapshot sight, List<Integer> segments) {
        Map<Boolean, List<String>> byUp = segments.stream()
                .flatMap(segment -> sight.seats(segment).stream().filter(node -> !sight.serves(node, segment)))
                .collect(Collectors.partitioningBy(node -> sight.node(node).up()));
        String down = names(sight, byUp.getOrDefault(false, List.of()).stream());
        String unready = names(sight, byUp.getOrDefault(true, List.of()).stream());
        return "as seen from this node, segments " + segments + META + " have no majority"
                + (down.isEmpty() ? "" : ": this node is cut off, or these nodes are down: " + down)
                + (unready.isEmpty() ? "" : ". Running, but without a usable replica of some of them: " + unready)
                + ". Restore the missing nodes. Run `nexus segment recover` only if they are permanently lost";
    }

    private static String lone(boolean isUp, String name, List<Integer> segments) {
        return "node " + name + (isUp ? " is up but does not serve " : " does not answer, and only it serves ")
                + "segments " + segments
                + ": their single-replica pools cannot allocate addresses. If the node's disk is lost, run"
                + " `nexus segment recover`";
    }

    private static String sentence(
            PlacementSnapshot sight, TargetPlacement wanted, NodeEntry entry, List<Integer> missed) {
        PlacementSnapshot.NodeSight node = sight.node(entry.nodeId());
        String which = "segments " + missed + META + " are under-replicated";
        if (node.state() == State.UP) {
            return "node " + entry.name() + " is up but not ready: " + which;
        }
        long left = wanted.settings().rebalanceDelay().toMillis() - node.silentMillis();
        boolean spare = sight.plan().nodes().stream()
                        .map(NodeEntry::nodeId)
                        .filter(id -> sight.standing(id).keepsSeats()
                                && sight.node(id).up())
                        .count()
                >= wanted.settings().members();
        String then = !spare
                ? "; there is no spare node to take over its replicas"
                : left > 0 ? "; its replicas move to other nodes in " + (left + 999) / 1000 + " s" : "";
        return "node " + entry.name() + " does not answer: " + which + then;
    }
}
