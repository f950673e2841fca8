package io.nexus.cli.command.cluster;

import io.nexus.api.client.NexusClientException;
import io.nexus.api.v1.MoveStatus;
import io.nexus.api.v1.NodeStatus;
import io.nexus.api.v1.StatusResponse;
import io.nexus.cli.command.option.NodeNames;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.common.ExitCode;
import io.nexus.cluster.membership.placement.ReplicaReconciler;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Polls the cluster status until a membership change is complete, and prints the replica moves meanwhile. */
public final class MembershipWait {
    private static final long POLL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    private final ServerOptions server;
    private List<String> printedLines = List.of();

    MembershipWait(ServerOptions server) {
        this.server = server;
    }

    /** Returns whether the condition became true in time. Prints progress unless the output is JSON. */
    boolean until(double seconds, Predicate<StatusResponse> done) {
        long deadlineNanos = System.nanoTime() + (long) (seconds * 1e9);
        while (true) {
            try {
                StatusResponse status = server.call(client -> client.status());
                printNewLines(moves(status));
                boolean hasJoined = !status.getClusterId().isEmpty(); // A starting node knows only itself.
                if (hasJoined && done.test(status)) {
                    return true;
                }
            } catch (NexusClientException e) {
                if (ExitCode.of(e) == ExitCode.DENIED) {
                    throw e;
                }
                printNewLines(List.of("No response: " + e.getMessage())); // The polled node may be the one that leaves.
            }
            if (System.nanoTime() - deadlineNanos >= 0) {
                return false;
            }
            LockSupport.parkNanos(POLL_INTERVAL_NANOS);
        }
    }

    private void printNewLines(List<String> lines) {
        List<String> before = printedLines;
        printedLines = lines;
        if (!server.json()) {
            lines.stream().filter(line -> !before.contains(line)).forEach(server::print);
        }
    }

    /** Returns one line for each replica move in flight. */
    static List<String> moves(StatusResponse status) {
        NodeNames names = NodeNames.of(status);
        return status.getMovesList().stream()
                .map(move -> "segment " + (move.getSegment() == 0 ? "meta" : move.getSegment()) + ": "
                        + nameOr(move.getFrom(), names, "(added)") + " -> " + nameOr(move.getTo(), names, "(removed)")
                        + ", "
                        + phase(move))
                .collect(Collectors.toList());
    }

    private static String nameOr(String node, NodeNames names, String fallback) {
        return node.isEmpty() ? fallback : names.of(node);
    }

    private static String phase(MoveStatus move) {
        return switch (move.getPhase()) {
            case "PREPARE" -> "1/3 preparing the new replica";
            case "SWITCH" -> "2/3 changing the Raft configuration";
            case "RETIRE" -> "3/3 removing the old replica";
            default -> move.getPhase();
        };
    }

    /** Counts the segments that the node leads and could transfer to another node. */
    public static int transferableLeaderships(StatusResponse status, String nodeId) {
        int led = status.getNodesList().stream()
                .filter(node -> node.getNodeId().equals(nodeId))
                .mapToInt(NodeStatus::getSegmentsLed)
                .findFirst()
                .orElse(0);
        return led - retainedLeaderships(status, nodeId).size();
    }

    /**
     * Names the Raft groups whose leadership cannot leave the node: the meta group while it has one voting replica, and
     * every segment of a one-node cluster.
     */
    public static List<String> retainedLeaderships(StatusResponse status, String nodeId) {
        return status.getSegmentsList().stream()
                .filter(segment -> segment.getOwner().equals(nodeId) && segment.getMembersCount() == 1)
                .filter(segment -> segment.getSegment() == 0 || status.getNodesCount() == 1)
                .map(segment -> segment.getSegment() == 0 ? "the meta group" : "segment " + segment.getSegment())
                .toList();
    }

    /** With TLS, the other nodes may refuse the departed node before it receives the topology that lacks it. */
    static boolean hasLeft(StatusResponse status, String nodeId) {
        return !isMember(status, nodeId)
                || (status.getNodeId().equals(nodeId)
                        && status.getNotReadyBecauseList().stream()
                                .anyMatch(reason -> reason.startsWith(ReplicaReconciler.NO_LONGER_A_MEMBER)));
    }

    static boolean isMember(StatusResponse status, String nodeId) {
        return status.getNodesList().stream().anyMatch(node -> node.getNodeId().equals(nodeId));
    }
}
