package io.nexus.server.transport.http.route;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nexus.cluster.membership.placement.ReplicaReconciler;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.PrometheusText;
import io.nexus.server.mapping.ClusterMapper;
import io.nexus.server.mapping.ProtoJson;
import io.nexus.server.service.cluster.ClusterService;
import java.util.List;

/** Serves health, readiness, cluster status and metrics. The data comes from this node's memory and needs no quorum. */
public final class OperationsRoutes {
    private final ClusterService cluster;
    private final Meters meters;

    public OperationsRoutes(ClusterService cluster, Meters meters) {
        this.cluster = cluster;
        this.meters = meters;
    }

    public void register(Routes routes) {
        // A BNG considers itself partitioned after three failed checks, so /health only says that lookups are served.
        routes.get("/health", this::health);
        routes.get("/ready", this::ready);
        routes.get(
                "/writable",
                exchange -> probe(exchange, "writable", cluster.readiness().writeObstacles()));
        routes.get(
                "/connected",
                exchange -> probe(exchange, "connected", cluster.readiness().connectionObstacles()));
        routes.get("/forwarding", this::forwarding);
        routes.get(
                "/cluster/status",
                exchange -> exchange.json(200, ProtoJson.of(ClusterMapper.response(cluster.status(exchange.scope())))));
        routes.get(
                "/hashring",
                exchange ->
                        exchange.json(200, ProtoJson.of(ClusterMapper.response(cluster.hashring(exchange.scope())))));
        routes.get(
                "/metrics", exchange -> exchange.text(200, PrometheusText.CONTENT_TYPE, PrometheusText.write(meters)));
    }

    private void health(Exchange exchange) {
        boolean serves = cluster.readiness().servesLookups();
        exchange.text(serves ? 200 : 503, "text/plain; charset=utf-8", serves ? "ok\n" : notServing());
    }

    private String notServing() {
        boolean hasLeft = cluster.readiness().reasons().stream()
                .anyMatch(reason -> reason.startsWith(ReplicaReconciler.NO_LONGER_A_MEMBER));
        return hasLeft ? "no longer a member\n" : "starting\n";
    }

    private static void probe(Exchange exchange, String name, List<String> reasons) {
        ObjectNode json = JsonNodeFactory.instance.objectNode().put(name, reasons.isEmpty());
        reasons.forEach(json.putArray("reasons")::add);
        exchange.json(reasons.isEmpty() ? 200 : 503, json);
    }

    /** This route needs no credentials, so it names no entry and no server. */
    private void forwarding(Exchange exchange) {
        boolean forwards = cluster.readiness().forwardsRadius();
        exchange.text(
                forwards ? 200 : 503, "text/plain; charset=utf-8", forwards ? "ok\n" : "no AAA server responds\n");
    }

    private void ready(Exchange exchange) {
        List<String> reasons = cluster.readiness().reasons();
        ObjectNode json = JsonNodeFactory.instance.objectNode().put("ready", reasons.isEmpty());
        json.put("writable", cluster.readiness().writable());
        reasons.forEach(json.putArray("reasons")::add);
        ArrayNode warnings = json.putArray("warnings");
        // This route needs no credentials, and a warning may name pools, addresses or weaknesses.
        if (exchange.needsNoCredential()) {
            cluster.readiness().warnings().forEach(warning -> warnings.add(warning.message()));
        }
        exchange.json(reasons.isEmpty() ? 200 : 503, json);
    }
}
