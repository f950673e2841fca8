package io.nexus.cli.doctor;

import static io.nexus.cli.doctor.Finding.Check.NODES;

import io.nexus.api.v1.PortProbe;
import io.nexus.api.v1.StatusResponse;
import io.nexus.cluster.common.Remedy;
import io.nexus.cluster.common.Warning.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Checks that every node runs, is ready and belongs to the same cluster. */
final class NodeCheck {
    private NodeCheck() {}

    static List<Finding> findings(Survey survey) {
        List<Finding> findings = new ArrayList<>();
        for (NodeSurvey node : survey.nodes()) {
            if (survey.isDown(node)) {
                findings.add(down(node).covering(Kind.NODE_UNREACHABLE));
            }
            NodeSurvey.CallError error = node.error();
            if (error != null) {
                findings.add(Finding.failure(
                        NODES,
                        List.of(node.name()),
                        node.name() + " gave no report: " + Phrases.sentence(error.message()),
                        error.denied()
                                ? "Use an admin credential. A node outside the cluster accepts only the keys in its own security.admin_key_hashes."
                                : "Read the node's log, and retry with a longer --timeout."));
            }
            if (node.member().getStanding().equals("DRAINING")) {
                findings.add(Finding.warning(
                        NODES,
                        List.of(node.name()),
                        node.name() + " is drained and leads no segment.",
                        "After its maintenance, run `"
                                + Remedy.nexus("drain")
                                        .operand(node.name())
                                        .option("--undo")
                                        .text() + "`."));
            }
        }
        Phrases.namesBy(
                        survey.responding(),
                        node -> Stream.of(node.requireStatus())
                                .filter(status -> !status.getReady())
                                .map(Unready::of))
                .forEach((unready, names) -> findings.add(unready.finding(names)));

        Map<String, List<String>> clusters = Phrases.namesBy(
                survey.responding().stream().filter(NodeSurvey::isInCluster).toList(),
                node -> Stream.of(node.requireStatus().getClusterId()));
        if (clusters.size() > 1) {
            findings.add(Finding.failure(
                    NODES,
                    Phrases.outliers(clusters),
                    "The nodes belong to different clusters: " + Phrases.distribution(clusters) + ".",
                    "A node that first starts without cluster.peers bootstraps its own cluster. If that was a mistake, export"
                            + " any data that it holds, then stop it, empty its data directory and run"
                            + " `nexus join HOST:PORT --token TOKEN --config FILE`."));
        }
        return findings;
    }

    private static Finding down(NodeSurvey node) {
        PortProbe probe = node.ports().get(0);
        return node.id().isEmpty()
                ? Finding.failure(
                        NODES,
                        List.of(node.name()),
                        "No node responds at " + probe.getAddress() + ": " + Phrases.sentence(probe.getDetail()),
                        "Start the node and read its log. If it is running, check the address, api.grpc_addr and the firewall.")
                : Finding.failure(
                        NODES,
                        List.of(node.name()),
                        node.name() + " is down or cut off: neither this machine (" + probe.getAddress() + ": "
                                + probe.getDetail() + ") nor another node reaches it.",
                        "Start it and read its log, or repair its network. If it is lost for good, see \"Replace a failed node\""
                                + " in docs/operations/membership.md.");
    }

    private record Unready(boolean inCluster, String reasons) {
        static Unready of(StatusResponse status) {
            return new Unready(!status.getClusterId().isEmpty(), String.join("; ", status.getNotReadyBecauseList()));
        }

        Finding finding(List<String> names) {
            return Finding.failure(
                    NODES,
                    names,
                    (inCluster ? "Not ready: " : "Not in a cluster yet: ") + Phrases.list(names) + ". Cause: "
                            + Phrases.sentence(reasons),
                    inCluster
                            ? "A node that has just started needs a few seconds. Otherwise resolve the other failures first, and read its log."
                            : "Bootstrap waits for every node in cluster.peers. Start them all with the same list and settings, and open"
                                    + " the peer and Raft ports between them.");
        }
    }
}
