package io.nexus.cli.doctor;

import io.nexus.api.v1.PortProbe;
import io.nexus.api.v1.RadiusSender;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The input of all checks.
 *
 * @param nodes every node that was named or discovered, once
 * @param facts one entry for each responding member
 * @param senders the recent sources of RADIUS packets, for {@link DropCheck}
 */
public record Survey(List<NodeSurvey> nodes, Instant time, List<ClusterFacts> facts, List<RadiusSender> senders) {
    List<NodeSurvey> responding() {
        return nodes.stream().filter(NodeSurvey::responded).toList();
    }

    List<NodeSurvey> reporting() {
        return nodes.stream().filter(node -> node.report() != null).toList();
    }

    Optional<NodeSurvey> byId(String nodeId) {
        return nodes.stream()
                .filter(node -> !nodeId.isEmpty() && node.id().equals(nodeId))
                .findFirst();
    }

    public boolean anyResponded() {
        return !responding().isEmpty();
    }

    /** Returns a node's refusal if the credentials were refused somewhere and got a report nowhere. */
    public Optional<String> denial() {
        return nodes.stream()
                .map(NodeSurvey::error)
                .filter(error -> error != null && error.denied() && reporting().isEmpty())
                .map(NodeSurvey.CallError::message)
                .findFirst();
    }

    /** Returns whether neither this machine nor any other node has a sign of life from the node. */
    boolean isDown(NodeSurvey node) {
        if (node.responded() || node.error() != null || node.ports().stream().anyMatch(Survey::isListening)) {
            return false;
        }
        List<PortProbe> probes = reporting().stream()
                .flatMap(other -> other.requireReport().getPortsList().stream())
                .filter(probe -> !node.id().isEmpty() && probe.getNodeId().equals(node.id()))
                .toList();
        if (!probes.isEmpty()) {
            return probes.stream().noneMatch(Survey::isListening);
        }
        return responding().stream()
                .flatMap(other -> other.requireStatus().getNodesList().stream())
                .noneMatch(seen ->
                        seen.getNodeId().equals(node.id()) && seen.getState().equals("UP"));
    }

    private static boolean isListening(PortProbe probe) {
        return switch (probe.getResult()) {
            case UNRESOLVED, REFUSED, NO_RESPONSE -> false;
            default -> true;
        };
    }
}
