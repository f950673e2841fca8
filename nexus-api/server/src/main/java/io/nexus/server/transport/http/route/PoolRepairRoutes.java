package io.nexus.server.transport.http.route;

import io.nexus.api.v1.RepairPoolRequest;
import io.nexus.server.mapping.ProtoJson;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.pool.PoolRepairService;
import io.nexus.server.transport.http.json.JsonFields;
import java.util.Set;

/** Serves the operator's decisions about a pool's lost writes and suspect addresses. */
public final class PoolRepairRoutes {
    private final PoolRepairService repairs;

    public PoolRepairRoutes(PoolRepairService repairs) {
        this.repairs = repairs;
    }

    public void register(Routes routes) {
        routes.post("/api/v1/pools/{id}/repair", this::repair);
    }

    private void repair(Exchange exchange) {
        JsonFields body = exchange.body();
        RepairPoolRequest request = RepairPoolRequest.newBuilder()
                .setPoolId(exchange.path("id"))
                .setAction(body.text("action"))
                .setGatewayId(body.text("gateway_id"))
                .setWaitSeconds(body.integer("wait_seconds"))
                .build();
        Idempotency idempotency = exchange.idempotency(body);
        body.rejectUnknownFields(Set.of());
        exchange.respond(
                repairs.repair(request, idempotency, exchange.context()),
                response -> exchange.json(200, ProtoJson.of(response)));
    }
}
