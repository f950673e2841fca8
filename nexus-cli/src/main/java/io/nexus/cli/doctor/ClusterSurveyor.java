package io.nexus.cli.doctor;

import static io.nexus.cli.common.ServerAddresses.isLoopback;

import io.nexus.api.client.ClientSecurity;
import io.nexus.api.client.node.HostAndPort;
import io.nexus.api.v1.NodeStatus;
import io.nexus.api.v1.PortProbe;
import io.nexus.api.v1.RadiusSender;
import io.nexus.cluster.common.concurrent.Threads;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Finds and calls all nodes, in four concurrent rounds: the given addresses, the nodes that those know, the
 * remaining ports of each node that responded, and the members' alerts. One node then supplies the RADIUS counters.
 */
public final class ClusterSurveyor {
    private final Executor executor = Threads.daemons("doctor")::start;
    private final NodeCaller caller;

    /**
     * @param timeout the limit of each call
     */
    public ClusterSurveyor(ClientSecurity security, Duration timeout) {
        this.caller = new NodeCaller(security, timeout, executor);
    }

    /** Blocks until every call has returned or timed out. */
    public Survey survey(List<String> servers) {
        List<NodeSurvey> given = concurrently(
                servers.stream().distinct().toList(), address -> caller.call(address, unknown(address), true));
        Map<String, NodeSurvey> nodes = new LinkedHashMap<>();
        given.stream().filter(NodeSurvey::responded).forEach(node -> nodes.putIfAbsent(node.id(), node));
        Map<String, NodeSurvey> failedByAddress = new LinkedHashMap<>();
        given.stream().filter(node -> !node.responded()).forEach(node -> failedByAddress.put(dialed(node), node));

        List<NodeStatus> others = knownNodes(nodes.values());
        others.removeIf(member -> nodes.containsKey(member.getNodeId()));
        for (NodeSurvey node : concurrently(others, member -> callMember(member, failedByAddress, nodes.values()))) {
            nodes.putIfAbsent(node.id(), node);
        }
        others.forEach(member -> failedByAddress.remove(member.getGrpcAddr()));

        List<NodeSurvey> all = new ArrayList<>(concurrently(nodes.values(), this::probeRemainingPorts));
        all.addAll(failedByAddress.values());
        all.sort(Comparator.comparing(NodeSurvey::name));
        List<ClusterFacts> facts =
                concurrently(all.stream().filter(NodeSurvey::isInCluster).toList(), node -> caller.facts(dialed(node)));
        List<RadiusSender> senders = all.stream()
                .filter(node -> node.report() != null
                        && node.requireReport().getRadiusClientsCount() > 0
                        && node.requireStatus().getReady())
                .findFirst()
                .map(node -> caller.radiusSenders(dialed(node), DropCheck.PERIOD))
                .orElse(List.of());
        return new Survey(List.copyOf(all), Instant.now(), facts, senders);
    }

    /** Lists the members, and before bootstrap the peers that responded to a node's probe. */
    private static List<NodeStatus> knownNodes(Collection<NodeSurvey> responding) {
        Map<String, NodeStatus> known = new LinkedHashMap<>();
        responding.stream()
                .flatMap(node -> node.requireStatus().getNodesList().stream())
                .forEach(member -> known.putIfAbsent(member.getNodeId(), member));
        responding.stream()
                .filter(node -> node.report() != null)
                .flatMap(node -> node.requireReport().getPortsList().stream())
                .filter(probe -> !probe.getGrpcAddr().isEmpty())
                .forEach(probe -> known.putIfAbsent(
                        probe.getNodeId(),
                        unknown(probe.getGrpcAddr()).toBuilder()
                                .setNodeId(probe.getNodeId())
                                .build()));
        known.values().removeIf(member -> member.getStanding().equals("REMOVED"));
        return new ArrayList<>(known.values());
    }

    private NodeSurvey callMember(
            NodeStatus member, Map<String, NodeSurvey> failedByAddress, Collection<NodeSurvey> responding) {
        NodeSurvey failed = failedByAddress.get(member.getGrpcAddr());
        if (failed != null) {
            return new NodeSurvey(member, failed.ports(), null, null, null, failed.error());
        }
        NodeSurvey node = caller.call(member.getGrpcAddr(), member, true);
        boolean isAnotherKnownNode = responding.stream()
                .anyMatch(other -> other.id().equals(node.id()) && !other.name().equals(member.getName()));
        return isAnotherKnownNode ? new NodeSurvey(member, List.of(wrongNode(node)), null, null, null, null) : node;
    }

    /** Clients follow the advertised addresses, so those must work even if the node was reached at another one. */
    private NodeSurvey probeRemainingPorts(NodeSurvey node) {
        NodeStatus member = node.member();
        if (!node.responded() || member.getHttpAddr().isEmpty()) {
            return node;
        }
        List<PortProbe> ports = new ArrayList<>(node.ports());
        // A node without peers advertises a loopback address, even if it listens on all interfaces.
        boolean isLocalOnly = isLoopback(member.getGrpcAddr()) && !isLoopback(dialed(node));
        if (!isLocalOnly
                && isFixed(member.getGrpcAddr())
                && !member.getGrpcAddr().equals(dialed(node))) {
            NodeSurvey advertised = caller.call(member.getGrpcAddr(), member, false);
            ports.addAll(advertised.id().equals(node.id()) ? advertised.ports() : List.of(wrongNode(advertised)));
        }
        if (isFixed(member.getHttpAddr())
                && ports.stream().allMatch(probe -> probe.getResult() == PortProbe.Result.OK)) {
            HostAndPort http = HostAndPort.parse(member.getHttpAddr());
            String host = isLocalOnly ? HostAndPort.parse(dialed(node)).host() : http.host();
            ports.add(caller.probeHttp(new HostAndPort(host, http.port()).toString()));
        }
        return new NodeSurvey(member, ports, node.status(), node.report(), node.clock(), node.error());
    }

    private static PortProbe wrongNode(NodeSurvey found) {
        return found.ports().get(0).toBuilder()
                .setResult(PortProbe.Result.WRONG_SERVICE)
                .setDetail("node " + found.name() + " responds")
                .build();
    }

    /** A node that lets the system pick a port advertises port 0. */
    private static boolean isFixed(String address) {
        return !address.endsWith(":0");
    }

    private static String dialed(NodeSurvey node) {
        return node.ports().get(0).getAddress();
    }

    private static NodeStatus unknown(String address) {
        return NodeStatus.newBuilder().setName(address).setGrpcAddr(address).build();
    }

    private <T, R> List<R> concurrently(Collection<T> inputs, Function<T, R> call) {
        List<CompletableFuture<R>> calls = inputs.stream()
                .map(input -> CompletableFuture.supplyAsync(() -> call.apply(input), executor))
                .toList();
        return calls.stream().map(CompletableFuture::join).toList();
    }
}
