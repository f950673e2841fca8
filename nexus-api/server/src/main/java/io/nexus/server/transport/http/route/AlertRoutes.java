package io.nexus.server.transport.http.route;

import io.nexus.server.access.Permission;
import io.nexus.server.alert.AlertService;
import io.nexus.server.mapping.ProtoJson;
import io.nexus.statemachine.model.Credential;

/** Serves {@code GET /api/v1/alerts}, which lists what needs an operator's action now. */
public final class AlertRoutes {
    private final AlertService alerts;

    public AlertRoutes(AlertService alerts) {
        this.alerts = alerts;
    }

    public void register(Routes routes) {
        routes.get("/api/v1/alerts", this::list);
    }

    private void list(Exchange exchange) {
        Credential credential = exchange.credential();
        AlertService.Caller caller = new AlertService.Caller(credential, Permission.READ.isGrantedTo(credential));
        exchange.respond(alerts.list(caller, exchange.context()), list -> exchange.json(200, ProtoJson.of(list)));
    }
}
