package io.nexus.server.simulation;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.Problems;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.server.config.InterimInterval;
import io.nexus.server.config.NetmaskMeaning;
import io.nexus.server.config.RadiusClient;
import io.nexus.server.config.RadiusClients;
import io.nexus.server.config.Reauthenticates;
import io.nexus.server.radius.LoginOptions;
import io.nexus.server.radius.RadiusAccess;
import io.nexus.server.radius.RadiusAccounting;
import io.nexus.server.radius.RadiusServices;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.radius.report.RadiusCounters;
import io.nexus.server.radius.session.RadiusSessions;
import io.nexus.server.radius.transport.ClusterDecisions;
import io.nexus.server.radius.transport.UdpCaller;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.pool.IspService;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Calls one node's RADIUS service, either as its HTTP routes do or through the decisions of its UDP endpoint. No other
 * class of the simulation knows that service.
 */
final class RadiusEndpoint {
    /** What the released FreeRADIUS configuration passes on of an Access-Request. */
    private static final Set<String> RELEASED_LOGIN_ATTRIBUTES = Set.of(
            "User-Name",
            "Calling-Station-Id",
            "NAS-Identifier",
            "NAS-IP-Address",
            "NAS-Port",
            "NAS-Port-Id",
            "ADSL-Agent-Circuit-Id",
            "Acct-Session-Id");

    /** The options of a request without query parameters. */
    private static final LoginOptions DEFAULT_OPTIONS =
            new LoginOptions(List.of(), "", false, true, null, null, InterimInterval.AUTO, NetmaskMeaning.AUTO, false);

    private static final String SENT_REFUSAL = "refused over UDP";

    private final Isp isp;
    private final RadiusClient client;
    private final String name;
    private final SimulatedNode node;
    private final RadiusAccess access;
    private final RadiusAccounting accounting;

    private final @Nullable UdpCaller udp;

    RadiusEndpoint(EventLoop loop, SimulatedNode node, Isp isp, String name, boolean usesUdp) {
        this(loop, node, isp, name, usesUdp, Reauthenticates.AUTO);
    }

    RadiusEndpoint(
            EventLoop loop,
            SimulatedNode node,
            Isp isp,
            String name,
            boolean usesUdp,
            Reauthenticates reauthenticates) {
        this.client = UdpCaller.client(reauthenticates);
        this.name = name;
        this.isp = isp;
        InstantSource clock = node.clock;
        this.node = node;
        RadiusSessions sessions = new RadiusSessions(node.records, clock, () -> false);
        RadiusCounters counters = new RadiusCounters(clock, () -> 0);
        access = new RadiusAccess(node.allocations, node.pools, node.catalogue, sessions, counters, loop::after);
        accounting = new RadiusAccounting(
                node.allocations.lineLeases(), node.lookups, node.pools, sessions, clock, counters, node.dropped);
        udp = usesUdp
                ? new UdpCaller(new ClusterDecisions(
                        new RadiusServices(access, accounting),
                        node.access,
                        Duration.ofHours(1),
                        new Meters(MetricNames.base()),
                        name,
                        () -> new RadiusClients(List.of())))
                : null;
    }

    static CompletableFuture<?> putIsp(SimulatedNode node, Isp isp, List<String> pools) {
        IspService.Request request = new IspService.Request(
                "isp",
                "",
                Isp.REALM,
                pools,
                List.of(),
                Map.of(),
                isp.rejectsSecondLine() ? "reject" : "allow",
                isp.admitsPartially() ? "admit" : "reject");
        return node.catalogue.isps().put(request, null, Idempotency.NONE, node.context());
    }

    /** @param receivedMillis when FreeRADIUS received the packet */
    CompletableFuture<Answer> ask(Packet packet, long receivedMillis) {
        return CompletableFuture.completedFuture(packet)
                .thenCompose(sent -> call(sent, receivedMillis))
                .handle((reply, thrown) -> {
                    if (thrown != null) {
                        Problem problem = Problems.of(thrown);
                        return new Answer(
                                Map.of(), problem.reason(), problem.message().equals(SENT_REFUSAL));
                    }
                    Map<String, String> attributes = new TreeMap<>();
                    String staticAddress = packet.attributes().get("reply:" + Answer.IPV4);
                    if (staticAddress != null) {
                        attributes.put(Answer.IPV4, staticAddress); // the users file has put it into the reply
                    }
                    reply.forEach((name, values) -> attributes.put(name, values.get(0)));
                    return new Answer(attributes, null);
                });
    }

    private CompletableFuture<Map<String, List<String>>> call(Packet packet, long receivedMillis) {
        Map<String, List<String>> attributes = attributesOf(packet);
        if (udp != null) {
            return udp.send(client, attributes, receivedMillis / 1_000).thenApply(result -> {
                if (result.refusal() != null) {
                    throw Problem.of(result.refusal(), result.isDropped() ? "dropped" : SENT_REFUSAL)
                            .exception();
                }
                return result.attributes();
            });
        }
        return overHttp(attributes, packet.isAccessRequest(), receivedMillis);
    }

    CompletableFuture<Map<String, List<String>>> overHttp(
            Map<String, List<String>> attributes, boolean isAccessRequest, long receivedMillis) {
        CallContext deadline = node.context().withDeadline(System.nanoTime() + TimeUnit.HOURS.toNanos(1));
        if (isAccessRequest) {
            return access.accept(new RadiusPacket(attributes, "", "", 0), DEFAULT_OPTIONS, deadline);
        }
        attributes.put(RadiusPacket.PATH, List.of("node " + name));
        return accounting
                .report(new RadiusPacket(attributes, "", "", receivedMillis / 1_000), "", deadline)
                .thenApply(done -> Map.of());
    }

    /** True if the node acknowledges the report although its commit is late or has failed. */
    boolean mayAcknowledge(Packet report, long receivedMillis) {
        return accounting
                .uncommitted()
                .mayAcknowledge(
                        new RadiusPacket(attributesOf(report), "", "", receivedMillis / 1_000), "", node.context())
                .join();
    }

    private Map<String, List<String>> attributesOf(Packet packet) {
        Map<String, List<String>> attributes = new HashMap<>();
        packet.attributes()
                .forEach((name, value) -> attributes.put(
                        name,
                        value.contains(Packet.NEXT_VALUE)
                                ? List.of(value.split(Packet.NEXT_VALUE, -1))
                                : List.of(value)));
        attributes.computeIfPresent(
                UdpCaller.VECTOR,
                (name, vector) -> List.of("0x" + HexFormat.of().formatHex(UdpCaller.authenticator(vector.get(0)))));
        if (!isp.releasedConfiguration()) {
            attributes.put("Packet-Src-IP-Address", List.of(packet.source()));
        } else if (packet.isAccessRequest()) {
            attributes.keySet().retainAll(RELEASED_LOGIN_ATTRIBUTES);
        }
        return attributes;
    }
}
