package io.nexus.server.transport.http.route;

import io.nexus.api.v1.BindBlockRequest;
import io.nexus.api.v1.ReleaseBlocksRequest;
import io.nexus.server.mapping.BlockMapper;
import io.nexus.server.mapping.ProtoJson;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.pool.BlockService;
import io.nexus.server.transport.http.json.JsonFields;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** Serves the prefixes of a pool that are bound to BNGs. */
public final class BlockRoutes {
    private final BlockService blocks;

    public BlockRoutes(BlockService blocks) {
        this.blocks = blocks;
    }

    public void register(Routes routes) {
        routes.get("/api/v1/blocks", this::list);
        routes.post("/api/v1/pools/{id}/blocks", this::bind);
        routes.post("/api/v1/pools/{id}/blocks/release", this::release);
    }

    private void list(Exchange exchange) {
        // A misspelt filter would make a BNG announce the blocks of another address space.
        exchange.rejectUnknownParameters(List.of(
                "gateway",
                "pool_id",
                "space",
                "format",
                "page_size",
                "page_token",
                "token",
                "max_staleness_ms",
                "owner"));
        BlockService.Filter filter = new BlockService.Filter(
                filter(exchange, "pool_id"), filter(exchange, "gateway"), filter(exchange, "space"));
        if (exchange.format("text").equals("text")) {
            exchange.respond(blocks.routes(filter, exchange.freshness(), exchange.context()), listing -> {
                exchange.asOf(listing.asOf());
                exchange.text(
                        200,
                        "text/plain; charset=utf-8",
                        listing.blocks().stream()
                                .map(block -> block.getPrefix() + "\n")
                                .collect(Collectors.joining()));
            });
            return;
        }
        exchange.respond(
                blocks.list(
                        filter,
                        exchange.integer("page_size"),
                        exchange.queryOrEmpty("page_token"),
                        exchange.freshness(),
                        exchange.context()),
                listing -> {
                    exchange.asOf(listing.asOf());
                    exchange.json(200, ProtoJson.of(BlockMapper.list(listing)));
                });
    }

    private static String filter(Exchange exchange, String name) {
        return Objects.requireNonNullElse(exchange.singleQuery(name), "");
    }

    private void bind(Exchange exchange) {
        JsonFields body = exchange.body();
        BindBlockRequest request = BindBlockRequest.newBuilder()
                .setPoolId(exchange.path("id"))
                .setPrefix(body.text("prefix"))
                .setGatewayId(body.text("gateway_id"))
                .build();
        Idempotency idempotency = exchange.idempotency(body);
        body.rejectUnknownFields(Set.of());
        exchange.respond(
                blocks.bind(request, idempotency, exchange.context()),
                bound -> exchange.json(bound.getChanged() ? 201 : 200, ProtoJson.of(bound)));
    }

    private void release(Exchange exchange) {
        JsonFields body = exchange.body();
        ReleaseBlocksRequest request = ReleaseBlocksRequest.newBuilder()
                .setPoolId(exchange.path("id"))
                .setPrefix(body.nonEmptyText("prefix"))
                .setGatewayId(body.nonEmptyText("gateway_id"))
                .setAll(body.flag("all"))
                .build();
        Idempotency idempotency = exchange.idempotency(body);
        body.rejectUnknownFields(Set.of());
        exchange.respond(
                blocks.release(request, idempotency, exchange.context()),
                released -> exchange.json(200, ProtoJson.of(released)));
    }
}
