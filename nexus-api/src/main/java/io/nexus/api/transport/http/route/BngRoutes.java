package io.nexus.api.transport.http.route;

import io.nexus.api.mapping.BngMapper;
import io.nexus.api.mapping.ProtoJson;
import io.nexus.api.service.bng.BngQueryService;

/** Serves the list of the BNGs that have RADIUS sessions. */
public final class BngRoutes {
    private final BngQueryService bngs;

    public BngRoutes(BngQueryService bngs) {
        this.bngs = bngs;
    }

    public void register(Routes routes) {
        routes.get("/api/v1/bngs", this::list);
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
