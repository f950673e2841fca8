package io.nexus.cli.command.cluster;

import io.nexus.api.client.NexusClientException;
import io.nexus.api.v1.MoveStatus;
import io.nexus.api.v1.NodeStatus;
import io.nexus.api.v1.StatusResponse;
import io.nexus.cli.command.option.NodeNames;
import io.nexus.cli.command.option.ServerOptions;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Waits until the cluster has done what was asked of it, and tells meanwhile how far it is. */
public final class MembershipWait {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    private final ServerOptions server;
    private List<String> told = List.of();

    MembershipWait(ServerOptions server) {
        this.server = server;
    }

    /** False if it is not so by then. Prints what changes, unless the output is for scripts. */
    boolean until(double seconds, Predicate<StatusResponse> done) {
        long end = System.nanoTime() + (long) (seconds * 1e9);
        while (true) {
            try {
                StatusResponse status = server.call(client -> client.status());
                tell(moves(status));
                boolean isOfTheCluster = !status.getClusterId().isEmpty(); // a node that starts knows itself only
                if (isOfTheCluster && done.test(status)) {
                    return true;
                }
            } catch (NexusClientException e) {
                tell(List.of("no answer: " + e.getMessage())); // the node may be the one that goes
            }
            if (System.nanoTime() - end >= 0) {
                return false;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    private void tell(List<String> lines) {
        List<String> before = told;
        told = lines;
        if (!server.json()) {
            lines.stream().filter(line -> !before.contains(line)).forEach(server::print);
        }
    }

    /** One line for each seat that is on its way. */
    static List<String> moves(StatusResponse status) {
        NodeNames names = NodeNames.of(status);
        return status.getMovesList().stream()
                .map(move -> "segment " + (move.getSegment() == 0 ? "meta" : move.getSegment()) + ": "
                        + side(move.getFrom(), names, "new seat") + " -> " + side(move.getTo(), names, "given up")
                        + ", "
                        + phase(move))
                .collect(Collectors.toList());
    }

    private static String side(String node, NodeNames names, String nobody) {
        return node.isEmpty() ? nobody : names.of(node);
    }

    private static String phase(MoveStatus move) {
        return switch (move.getPhase()) {
            case "PREPARE" -> "1/3 preparing the new member";
            case "SWITCH" -> "2/3 changing the members";
            case "RETIRE" -> "3/3 removing the old member";
            default -> move.getPhase();
        };
    }

    /** What the node leads and could hand over: there are others for it. */
    public static int led(StatusResponse status, String nodeId) {
        int led = status.getNodesList().stream()
                .filter(node -> node.getNodeId().equals(nodeId))
                .mapToInt(NodeStatus::getSegmentsLed)
                .findFirst()
                .orElse(0);
        return led - kept(status, nodeId).size();
    }

    /** What stays with the node: the meta group while it has one member, and everything where there is no other node. */
    public static List<String> kept(StatusResponse status, String nodeId) {
        return status.getSegmentsList().stream()
                .filter(segment -> segment.getOwner().equals(nodeId) && segment.getMembersCount() == 1)
                .filter(segment -> segment.getSegment() == 0 || status.getNodesCount() == 1)
                .map(segment -> segment.getSegment() == 0 ? "the meta group" : "segment " + segment.getSegment())
                .toList();
    }

    static boolean inRoster(StatusResponse status, String nodeId) {
        return status.getNodesList().stream().anyMatch(node -> node.getNodeId().equals(nodeId));
    }
}
