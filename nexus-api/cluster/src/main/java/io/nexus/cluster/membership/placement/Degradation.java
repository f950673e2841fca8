package io.nexus.cluster.membership.placement;

import io.nexus.cluster.common.Warning;
import io.nexus.cluster.common.Warning.Kind;
import io.nexus.cluster.membership.ClusterView.State;
import io.nexus.statemachine.model.MembershipState;
import io.nexus.statemachine.model.NodeEntry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes the under-replicated and unavailable segments, for status and metrics. A segment with a replica move in
 * progress is reported as a move instead, unless it has no majority. A single-replica segment never counts as
 * under-replicated, but produces a warning when its node does not serve it. An unused one does so only while it
 * keeps its node from draining or leaving.
 *
 * <p>This is the only place where a node decides that a Raft group lacks its quorum.
 *
 * @param segments the segments with a missing or unhealthy voting replica, in ascending order
 * @param warnings one warning per cause
 */
public record Degradation(List<Integer> segments, List<Warning> warnings) {
    private static final String META_GROUP_NOTE = " (0 is the meta group)";
    private static final String LOST_DISK_REMEDY = "If the node's disk is lost, run `nexus segment recover`.";
    static final Degradation NONE = new Degradation(List.of(), List.of());

    public Degradation {
        segments = List.copyOf(segments);
        warnings = List.copyOf(warnings);
    }

    /** @param hasBrokenLink true for a running node that this node cannot reach; the link's own warning explains its replicas */
    static Degradation of(
            PlacementSnapshot snapshot,
            TargetPlacement target,
            IntPredicate isUnused,
            Predicate<String> hasBrokenLink) {
        List<Integer> notMoving = snapshot.replicated()
                .filter(segment -> snapshot.changes().moveOf(segment) == null)
                .boxed()
                .toList();
        List<Integer> withoutMajority = snapshot.replicated()
                .boxed()
                .filter(segment -> snapshot.membersOf(segment) == null && !hasMajority(snapshot, segment))
                .toList();
        List<Integer> impaired = notMoving.stream()
                .filter(segment -> !withoutMajority.contains(segment))
                .filter(segment ->
                        !snapshot.assignedNodes(segment).stream().allMatch(node -> snapshot.serves(node, segment)))
                .toList();
        Map<Integer, List<String>> missingBySegment = new TreeMap<>();
        for (int segment : notMoving) {
            List<String> missing = missing(snapshot, target, segment);
            if (!withoutMajority.contains(segment) && !missing.isEmpty()) {
                missingBySegment.put(segment, missing);
            }
        }
        List<Warning> warnings = new ArrayList<>();
        if (!withoutMajority.isEmpty()) {
            warnings.add(noMajorityWarning(snapshot, withoutMajority));
        }
        for (NodeEntry entry : snapshot.plan().nodes()) {
            if (snapshot.excluded().contains(entry.nodeId())) {
                warnings.add(Kind.RAFT_PORT_UNREACHABLE
                        .about(
                                entry.nodeId(),
                                "node " + entry.name()
                                        + " answers heartbeats, but no Raft group can add it, so it gets no new replicas for a few minutes")
                        .withRemedy("Check that the other nodes can reach its Raft port, " + entry.raftAddr() + "."));
            }
            List<Integer> unserved = notServed(snapshot, entry, impaired);
            if (!unserved.isEmpty() && !hasBrokenLink.test(entry.nodeId())) {
                warnings.add(underReplicatedWarning(snapshot, target, entry, unserved));
            }
            List<Integer> unservedSingleReplica = notServed(
                    snapshot,
                    entry,
                    snapshot.segments()
                            .filter(snapshot.plan()::isSingleReplica)
                            .filter(segment -> snapshot.changes().moveOf(segment) == null)
                            .boxed()
                            .toList());
            List<Integer> used = unservedSingleReplica.stream()
                    .filter(segment -> !isUnused.test(segment))
                    .toList();
            if (!used.isEmpty()) {
                warnings.add(singleReplicaWarning(snapshot.node(entry.nodeId()).up(), entry, used));
            } else if (!unservedSingleReplica.isEmpty()
                    && snapshot.membershipState(entry.nodeId()) != MembershipState.ACTIVE) {
                warnings.add(Kind.REPLICA_MISSING
                        .about(
                                entry.nodeId(),
                                "node " + entry.name() + " cannot hand over segments " + unservedSingleReplica
                                        + ", which have no pools")
                        .withRemedy(LOST_DISK_REMEDY));
            }
        }
        if (!missingBySegment.isEmpty()) {
            warnings.add(Kind.REPLICA_MISSING
                    .of("segments " + missingBySegment.keySet() + META_GROUP_NOTE
                            + " have fewer voting replicas than configured; missing: "
                            + names(snapshot, missingBySegment.values().stream().flatMap(List::stream)))
                    .withRemedy("If a node is permanently lost, run `nexus remove --dead NODE` and add a new node."));
        }
        List<Integer> segments = Stream.of(withoutMajority, impaired, missingBySegment.keySet())
                .flatMap(Collection::stream)
                .distinct()
                .sorted()
                .toList();
        return new Degradation(segments, warnings);
    }

    private static boolean hasMajority(PlacementSnapshot snapshot, int segment) {
        List<String> assigned = snapshot.assignedNodes(segment);
        return 2
                        * assigned.stream()
                                .filter(node -> snapshot.serves(node, segment))
                                .count()
                > assigned.size();
    }

    /**
     * Returns the nodes that should get an additional replica but are unreachable; empty if one is up, because its move
     * will follow.
     */
    private static List<String> missing(PlacementSnapshot snapshot, TargetPlacement target, int segment) {
        List<String> assigned = snapshot.assignedNodes(segment);
        List<String> targetNodes = target.of(snapshot).get(segment);
        boolean noneMissing = targetNodes.size() <= assigned.size()
                || targetNodes.stream()
                        .anyMatch(node ->
                                !assigned.contains(node) && snapshot.node(node).up());
        return noneMissing
                ? List.of()
                : targetNodes.stream().filter(node -> !assigned.contains(node)).toList();
    }

    private static List<Integer> notServed(PlacementSnapshot snapshot, NodeEntry entry, List<Integer> segments) {
        return segments.stream()
                .filter(segment -> snapshot.assignedNodes(segment).contains(entry.nodeId()))
                .filter(segment -> !snapshot.serves(entry.nodeId(), segment))
                .toList();
    }

    private static String names(PlacementSnapshot snapshot, Stream<String> nodes) {
        return nodes.distinct().map(snapshot::name).sorted().collect(Collectors.joining(", "));
    }

    private static Warning noMajorityWarning(PlacementSnapshot snapshot, List<Integer> segments) {
        Map<Boolean, List<String>> byUp = segments.stream()
                .flatMap(segment ->
                        snapshot.assignedNodes(segment).stream().filter(node -> !snapshot.serves(node, segment)))
                .collect(Collectors.partitioningBy(node -> snapshot.node(node).up()));
        String down = names(snapshot, byUp.getOrDefault(false, List.of()).stream());
        String unready = names(snapshot, byUp.getOrDefault(true, List.of()).stream());
        return Kind.NO_MAJORITY
                .of("as seen from this node, segments " + segments + META_GROUP_NOTE + " have no majority"
                        + (down.isEmpty() ? "" : ": this node is cut off, or these nodes are down: " + down)
                        + (unready.isEmpty()
                                ? ""
                                : ". Running, but without a usable replica of some of them: " + unready))
                .withRemedy(
                        "Bring the missing nodes back. Only if they are permanently lost, run `nexus segment recover`;"
                                + " see docs/operations/disaster-recovery.md.")
                .withUnavailableSegments(segments);
    }

    private static Warning singleReplicaWarning(boolean isUp, NodeEntry entry, List<Integer> segments) {
        String message =
                "node " + entry.name() + (isUp ? " is up but does not serve " : " does not answer, and only it serves ")
                        + "segments " + segments
                        + ": their single-replica pools cannot allocate addresses";
        return (isUp ? Kind.REPLICA_MISSING : Kind.NODE_UNREACHABLE)
                .about(entry.nodeId(), message)
                .withRemedy(LOST_DISK_REMEDY)
                .withUnavailableSegments(segments);
    }

    private static Warning underReplicatedWarning(
            PlacementSnapshot snapshot, TargetPlacement target, NodeEntry entry, List<Integer> unserved) {
        PlacementSnapshot.NodeView node = snapshot.node(entry.nodeId());
        String effect = "segments " + unserved + META_GROUP_NOTE + " are under-replicated";
        if (node.state() == State.UP) {
            return Kind.REPLICA_MISSING.about(
                    entry.nodeId(), "node " + entry.name() + " is up but not ready: " + effect);
        }
        long remainingMillis = target.settings().rebalanceDelay().toMillis() - node.unreachableMillis();
        boolean hasSpareNode = snapshot.plan().nodes().stream()
                        .map(NodeEntry::nodeId)
                        .filter(id -> snapshot.membershipState(id).keepsReplicas()
                                && snapshot.node(id).up())
                        .count()
                >= target.settings().replicationFactor();
        String nextStep = !hasSpareNode
                ? "Start it or repair its network, because there is no spare node to take over its replicas."
                : remainingMillis > 0
                        ? "Unless it returns, its replicas move to other nodes in " + (remainingMillis + 999) / 1000
                                + " s."
                        : "";
        return Kind.NODE_UNREACHABLE
                .about(entry.nodeId(), "node " + entry.name() + " does not answer: " + effect)
                .withRemedy(nextStep);
    }
}
