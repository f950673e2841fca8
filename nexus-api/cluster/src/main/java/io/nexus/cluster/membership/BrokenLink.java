package io.nexus.cluster.membership;

import io.nexus.cluster.common.Warning;
import io.nexus.statemachine.model.NodeEntry;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Two running nodes that cannot call each other on some port or in some direction.
 *
 * @param failures the calls that fail; never empty, and all between the same two nodes
 */
public record BrokenLink(List<Failure> failures) {
    public static final String REMEDY =
            "Repair the network or the firewall between them. Until then, restart no node, because the"
                    + " others may not form a quorum without it.";

    public BrokenLink {
        failures = List.copyOf(failures);
    }

    /** A port on which a node listens for the other nodes. */
    public enum Port {
        PEER,
        RAFT
    }

    /** The node {@code from} cannot call a port of the node {@code to}. */
    public record Failure(String from, String to, Port port) {}

    /** Returns the node ids of the two ends, in ascending order. */
    public List<String> ends() {
        return Stream.of(failures.get(0).from, failures.get(0).to).sorted().toList();
    }

    /** Returns the names of the two ends, such as "n1 and n2". */
    public String describeEnds(List<NodeEntry> nodes) {
        return ends().stream().map(id -> NodeEntry.nameOf(id, nodes)).sorted().collect(Collectors.joining(" and "));
    }

    /** Describes the failures, such as "n1 cannot reach the peer and Raft ports of n2". */
    public String describeFailures(List<NodeEntry> nodes) {
        return failures.stream().collect(Collectors.groupingBy(Failure::from)).values().stream()
                .map(direction -> describeDirection(direction, nodes))
                .sorted()
                .collect(Collectors.joining(", and "));
    }

    private static String describeDirection(List<Failure> direction, List<NodeEntry> nodes) {
        Failure first = direction.get(0);
        String ports =
                direction.size() > 1 ? "peer and Raft ports" : first.port == Port.PEER ? "peer port" : "Raft port";
        return NodeEntry.nameOf(first.from, nodes) + " cannot reach the " + ports + " of "
                + NodeEntry.nameOf(first.to, nodes);
    }

    /** Returns the warning, which belongs to a node that cannot be called. */
    public Warning warning(List<NodeEntry> nodes) {
        return Warning.Kind.LINK_BROKEN
                .about(
                        failures.get(0).to,
                        "the link between nodes " + describeEnds(nodes) + " is broken, although both are running: "
                                + describeFailures(nodes))
                .withRemedy(REMEDY);
    }
}
