package io.nexus.server.transport.http.route;

import io.nexus.server.mapping.ProtoJson;
import io.nexus.server.mapping.QueryMapper;
import io.nexus.server.service.search.SearchService;

/** Serves the search for subscribers, addresses, BNGs, pools, pool groups and ISPs. */
public final class SearchRoutes {
    private final SearchService search;

    public SearchRoutes(SearchService search) {
        this.search = search;
    }

    public void register(Routes routes) {
        routes.get("/api/v1/search", this::search);
    }

    private void search(Exchange exchange) {
        exchange.respond(
                search.search(exchange.queryOrEmpty("q"), exchange.freshness(), exchange.context()), result -> {
                    exchange.asOf(result.asOf());
                    exchange.json(200, ProtoJson.of(QueryMapper.response(result)));
                });
    }
}
