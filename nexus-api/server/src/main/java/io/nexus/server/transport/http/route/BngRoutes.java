package io.nexus.server.transport.http.route;

import io.nexus.server.mapping.BngMapper;
import io.nexus.server.mapping.ProtoJson;
import io.nexus.server.radius.report.RadiusReportService;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.bng.BngQueryService;
import java.time.temporal.ChronoUnit;

/** Serves the list of the BNGs that have RADIUS sessions, and the report on their traffic. */
public final class BngRoutes {
    private final BngQueryService bngs;
    private final RadiusReportService reports;

    public BngRoutes(BngQueryService bngs, RadiusReportService reports) {
        this.bngs = bngs;
        this.reports = reports;
    }

    public void register(Routes routes) {
        routes.get("/api/v1/bngs", this::list);
        routes.get("/api/v1/radius/report", this::report);
    }

    private void report(Exchange exchange) {
        exchange.respond(
                reports.report(exchange.duration("since", ChronoUnit.SECONDS), exchange.context()),
                report -> exchange.json(200, ProtoJson.of(report)));
    }

    private void list(Exchange exchange) {
        String name = exchange.queryOrEmpty("name_or_address");
        CallContext context = exchange.context();
        exchange.respond(bngs.list(name, exchange.idPage(), exchange.freshness(), context), listing -> {
            exchange.asOf(listing.asOf());
            exchange.json(200, ProtoJson.of(BngMapper.response(listing, name, context)));
        });
    }
}
