package io.nexus.api.transport.http.route;

import io.nexus.api.mapping.BngMapper;
import io.nexus.api.mapping.ProtoJson;
import io.nexus.api.service.bng.BngQueryService;
import io.nexus.api.service.radius.report.RadiusReportService;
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
        exchange.respond(
                bngs.list(exchange.queryOrEmpty("name_or_address"), exchange.freshness(), exchange.context()),
                listing -> {
                    exchange.asOf(listing.asOf());
                    exchange.json(200, ProtoJson.of(BngMapper.response(listing)));
                });
    }
}
