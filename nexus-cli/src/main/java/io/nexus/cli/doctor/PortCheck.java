package io.nexus.cli.doctor;

import static io.nexus.cli.doctor.Finding.Check.PORTS;

import io.nexus.api.v1.PortProbe;
import io.nexus.api.v1.PortProbe.Port;
import io.nexus.api.v1.PortProbe.Result;
import io.nexus.cluster.common.Warning.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks the API ports from this machine, and the peer and Raft ports in each direction between the nodes. */
final class PortCheck {
    private PortCheck() {}

    static List<Finding> findings(Survey survey) {
        List<Finding> findings = new ArrayList<>();
        for (NodeSurvey node : survey.nodes()) {
            for (PortProbe probe : node.ports()) {
                if (probe.getResult() != Result.OK && !survey.isDown(node)) {
                    findings.add(fromThisMachine(node, probe));
                }
            }
        }
        Phrases.namesBy(survey.reporting(), node -> failedProbes(survey, node))
                .forEach((probe, sources) -> findings.add(betweenNodes(survey, probe, sources)));
        return findings;
    }

    /** Returns whether some node cannot reach a port of another running node. */
    static boolean findsBrokenLink(Survey survey) {
        return survey.reporting().stream()
                .anyMatch(node -> failedProbes(survey, node).findAny().isPresent());
    }

    private static Stream<PortProbe> failedProbes(Survey survey, NodeSurvey node) {
        return node.requireReport().getPortsList().stream()
                .filter(probe -> probe.getResult() != Result.OK && !isExplained(survey, probe));
    }

    /** A node that is down has its own finding, and one that is not in the cluster has not opened its Raft port. */
    private static boolean isExplained(Survey survey, PortProbe probe) {
        return survey.byId(probe.getNodeId())
                .filter(target -> survey.isDown(target)
                        || (probe.getPort() == Port.RAFT
                                && probe.getResult() == Result.REFUSED
                                && target.responded()
                                && !target.isInCluster()))
                .isPresent();
    }

    private static Finding fromThisMachine(NodeSurvey node, PortProbe probe) {
        String owner = node.name().equals(probe.getAddress()) ? "" : " of " + node.name();
        List<String> names = List.of(node.name());
        if (node.responded() && probe.getPort() == Port.GRPC) {
            return Finding.warning(
                    PORTS,
                    names,
                    node.name() + " responds, but not at its advertised address " + probe.getAddress() + ": "
                            + Phrases.sentence(probe.getDetail()),
                    "Clients are routed to that address. Unless this machine uses a tunnel, correct cluster.advertise_host,"
                            + " DNS, the firewall or the certificate.");
        }
        return Finding.failure(PORTS, names, problem("This machine", probe, owner), action(probe, "this machine"));
    }

    private static Finding betweenNodes(Survey survey, PortProbe probe, List<String> sources) {
        Optional<String> target = survey.byId(probe.getNodeId())
                .or(() -> survey.nodes().stream()
                        .filter(node -> node.member().getPeerAddr().equals(probe.getAddress()))
                        .findFirst())
                .map(NodeSurvey::name);
        String from = Phrases.list(sources);
        Finding finding = Finding.failure(
                PORTS,
                target.map(List::of).orElse(sources),
                problem(from, probe, target.map(name -> " of " + name).orElse("")),
                action(probe, from));
        return finding.covering(probe.getResult() == Result.TLS_FAILED ? Kind.PEER_TLS_FAILED : Kind.LINK_BROKEN);
    }

    private static String problem(String source, PortProbe probe, String owner) {
        return source + " cannot reach the " + portName(probe) + " port" + owner + " at " + probe.getAddress() + ": "
                + Phrases.sentence(probe.getDetail());
    }

    private static String action(PortProbe probe, String source) {
        boolean isApi = probe.getPort() == Port.GRPC || probe.getPort() == Port.HTTP;
        return switch (probe.getResult()) {
            case UNRESOLVED -> "Make the name resolve on " + source + ", or correct the address.";
            case REFUSED ->
                "Check that the node is running, that its " + listenKey(probe)
                        + " covers this address, and that no firewall rejects connections from " + source + ".";
            case NO_RESPONSE ->
                "Allow TCP from " + source + " to " + probe.getAddress()
                        + " in every firewall between them, and check that neither machine is overloaded.";
            case TLS_FAILED ->
                isApi
                        ? "Set up TLS with --profile FILE or --tls-ca FILE, or correct the node's certificate and security.client_tls."
                        : "Give both nodes the same security.tls_ca and security.peer_tls, and valid certificates for their names and hosts.";
            case WRONG_SERVICE ->
                "Compare the address with the node's " + listenKey(probe)
                        + (probe.getPort() == Port.PEER
                                ? "; cluster.peers must list peer ports (9002 by default)."
                                : ".");
            default -> "Read the log of the node at that address.";
        };
    }

    private static String portName(PortProbe probe) {
        return switch (probe.getPort()) {
            case GRPC -> "gRPC";
            case HTTP -> "HTTP";
            case RAFT -> "Raft";
            default -> "peer";
        };
    }

    private static String listenKey(PortProbe probe) {
        return switch (probe.getPort()) {
            case GRPC -> "api.grpc_addr";
            case HTTP -> "api.http_addr";
            case RAFT -> "cluster.raft_addr";
            default -> "cluster.peer_addr";
        };
    }
}
