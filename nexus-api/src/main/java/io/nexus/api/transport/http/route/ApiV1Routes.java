package io.nexus.api.transport.http.route;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nexus.api.error.Problem;
import io.nexus.api.error.Problems;
import io.nexus.api.mapping.ClusterMapper;
import io.nexus.api.mapping.PoolMapper;
import io.nexus.api.mapping.ProtoJson;
import io.nexus.api.service.Idempotency;
import io.nexus.api.service.Requests;
import io.nexus.api.service.access.Scoped;
import io.nexus.api.service.allocation.AllocationService;
import io.nexus.api.service.cluster.ClusterService;
import io.nexus.api.service.cluster.ClusterService.NodeStatus;
import io.nexus.api.service.lookup.LookupService;
import io.nexus.api.service.lookup.LookupService.LookupView;
import io.nexus.api.service.pool.PoolReader;
import io.nexus.api.service.pool.PoolService;
import io.nexus.api.transport.http.json.ApiV1Json;
import io.nexus.api.transport.http.json.JsonFields;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.ConfirmRequest;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Serves the pool, allocation and node routes under {@code /api/v1}, which BNGs call. A subscriber id in a path may
 * contain raw colons, but slashes must be percent-encoded.
 */
public final class ApiV1Routes {
    /** Maps field names of {@code nexus.v1} to their names in these routes, for error responses. */
    private static final Map<String, String> FIELD_NAMES = Map.of(
            "ttl_seconds",
            "ttl",
            "default_ttl_seconds",
            "ttl",
            "prefix_length",
            "prefix",
            "expiring_within_seconds",
            "within");

    private final Scoped<AllocationService> allocations;
    private final Scoped<LookupService> lookups;
    private final Scoped<PoolService> pools;
    private final Scoped<PoolReader> poolReader;
    private final ClusterService cluster;
    private final QueryRoutes queries;
    private final Function<PoolEntry, @Nullable String> leaders;

    public ApiV1Routes(
            AllocationService allocations,
            LookupService lookups,
            PoolService pools,
            ClusterService cluster,
            QueryRoutes queries) {
        this.queries = queries;
        this.allocations = allocations;
        this.lookups = lookups;
        this.pools = pools;
        this.poolReader = new PoolReader(pools, lookups);
        this.cluster = cluster;
        this.leaders = pools::leader;
    }

    public void register(Routes baseRoutes) {
        Routes routes = baseRoutes.withFieldNames(FIELD_NAMES);
        routes.get("/api/v1/pools", this::listPools);
        routes.post("/api/v1/pools", this::createPool);
        routes.get("/api/v1/pools/{id}", this::getPool);
        routes.patch("/api/v1/pools/{id}", this::updatePool);
        routes.delete("/api/v1/pools/{id}", this::deletePool);
        routes.post("/api/v1/allocations", this::allocate);
        routes.get(LookupShortcut.ROUTE, this::getAllocation);
        routes.delete("/api/v1/allocations/{subscriber}", this::releaseAllocation);
        routes.post("/api/v1/allocations/{subscriber}/renew", this::renewAllocation);
        routes.get("/api/v1/pools/{id}/reservations", this::listReservations);
        routes.post("/api/v1/pools/{id}/reservations", this::reserve);
        routes.delete("/api/v1/pools/{id}/reservations/{ip}", this::unreserve);
        routes.post("/api/v1/offers", this::offer);
        routes.post("/api/v1/allocations/{subscriber}/confirm", this::confirm);
        routes.post("/api/v1/allocations/{subscriber}/decline", this::decline);
        routes.get("/api/v1/allocations/by-ip/{ip}", this::getByAddress);
        routes.get("/api/v1/nodes", this::listNodes);
    }

    /* --------------- pools --------------- */

    private void listPools(Exchange exchange) {
        String space = exchange.queryOrEmpty("space");
        exchange.respond(
                poolReader.within(exchange.scope()).list(space, exchange.freshness(), exchange.deadlineNanos()),
                result -> exchange.json(200, ApiV1Json.pools(result.pools()).setAll(exchange.asOf(result.asOf()))));
    }

    private void createPool(Exchange exchange) {
        JsonFields body = exchange.body();
        Requests.NewPool request = RequestParser.pool(body.text("id"), body);
        String node = body.text("node");
        Idempotency idempotency = exchange.idempotency(body);
        body.rejectUnknownFields(ApiV1Json.READ_ONLY_POOL_FIELDS);
        exchange.respond(
                pools.within(exchange.scope()).create(request, node, idempotency, exchange.deadlineNanos()),
                created -> {
                    exchange.token(created.token());
                    exchange.json(created.created() ? 201 : 200, ApiV1Json.pool(created.pool()));
                });
    }

    private void updatePool(Exchange exchange) {
        JsonFields body = exchange.body();
        Requests.PoolChange change = RequestParser.poolUpdate(exchange.path("id"), body);
        exchange.respond(
                pools.within(exchange.scope()).update(change, exchange.idempotency(body), exchange.deadlineNanos()),
                changed -> {
                    exchange.token(changed.token());
                    exchange.json(200, ApiV1Json.pool(changed.pool()));
                });
    }

    private void getPool(Exchange exchange) {
        exchange.respond(
                poolReader
                        .within(exchange.scope())
                        .get(exchange.path("id"), exchange.freshness(), exchange.deadlineNanos()),
                result ->
                        exchange.json(200, ApiV1Json.pool(result.pools().get(0)).setAll(exchange.asOf(result.asOf()))));
    }

    private void deletePool(Exchange exchange) {
        exchange.respond(
                pools.within(exchange.scope())
                        .delete(exchange.path("id"), exchange.idempotency(), exchange.deadlineNanos()),
                token -> {
                    exchange.token(token);
                    exchange.empty(204);
                });
    }

    private void listReservations(Exchange exchange) {
        exchange.respond(
                poolReader
                        .within(exchange.scope())
                        .reservations(exchange.path("id"), exchange.freshness(), exchange.deadlineNanos()),
                result -> {
                    ObjectNode unused = exchange.asOf(result.asOf());
                    exchange.json(200, ProtoJson.of(PoolMapper.reservations(result.reservations(), result.asOf())));
                });
    }

    private void reserve(Exchange exchange) {
        JsonFields body = exchange.body();
        Requests.Reserve request = RequestParser.reserve(exchange.path("id"), body);
        exchange.respond(
                pools.within(exchange.scope()).reserve(request, exchange.idempotency(body), exchange.deadlineNanos()),
                reserved -> {
                    exchange.token(reserved.token());
                    exchange.json(
                            reserved.changed() ? 201 : 200,
                            ProtoJson.of(PoolMapper.reservation(reserved.reservation())));
                });
    }

    private void unreserve(Exchange exchange) {
        exchange.respond(
                pools.within(exchange.scope())
                        .unreserve(
                                exchange.path("id"),
                                exchange.path("ip"),
                                exchange.idempotency(),
                                exchange.deadlineNanos()),
                done -> {
                    exchange.token(done.token());
                    exchange.empty(204);
                });
    }

    /* --------------- allocations --------------- */

    private void allocate(Exchange exchange) {
        AllocateRequest request = RequestParser.allocate(exchange, exchange.body(), "ttl", "prefix");
        long deadline = exchange.deadlineNanos();
        CompletableFuture<Runnable> response = allocations
                .within(exchange.scope())
                .allocate(request, deadline)
                .<Runnable>thenApply(granted -> () -> sendAllocation(exchange, granted))
                .exceptionallyCompose(thrown -> {
                    Problem problem = Problems.of(thrown);
                    return new AllocateConflicts(lookups.within(exchange.scope()))
                            .status(request, problem, deadline)
                            .thenApply(status -> () -> exchange.fail(status, problem));
                });
        exchange.respond(response, Runnable::run);
    }

    private void sendAllocation(Exchange exchange, AllocationService.Granted granted) {
        exchange.token(granted.token());
        exchange.json(granted.created() ? 201 : 200, ApiV1Json.allocation(granted.view(), leaders));
    }

    private void offer(Exchange exchange) {
        AllocateRequest request = RequestParser.allocate(exchange, exchange.body(), "ttl", "prefix");
        exchange.respond(
                allocations.within(exchange.scope()).offer(request, exchange.deadlineNanos()),
                granted -> sendAllocation(exchange, granted));
    }

    private void confirm(Exchange exchange) {
        ConfirmRequest request = RequestParser.confirm(exchange, exchange.path("subscriber"), exchange.body(), "ttl");
        exchange.respond(allocations.within(exchange.scope()).confirm(request, exchange.deadlineNanos()), confirmed -> {
            exchange.token(confirmed.token());
            exchange.json(200, ApiV1Json.allocation(confirmed.view(), leaders));
        });
    }

    private void decline(Exchange exchange) {
        ReleaseRequest request = RequestParser.release(exchange, exchange.path("subscriber"), exchange.body());
        exchange.respond(allocations.within(exchange.scope()).decline(request, exchange.deadlineNanos()), declined -> {
            exchange.token(declined.token());
            exchange.empty(204);
        });
    }

    private void getAllocation(Exchange exchange) {
        if (QueryRoutes.isExpiring(exchange)) {
            queries.expiring(exchange);
            return;
        }
        boolean all = exchange.flag("all");
        CompletableFuture<LookupView> started = exchange.startedLookup();
        exchange.respond(
                started != null
                        ? started
                        : lookups.within(exchange.scope())
                                .bySubscriber(
                                        exchange.path("subscriber"),
                                        exchange.query("pool_id"),
                                        exchange.freshness(),
                                        exchange.deadlineNanos()),
                found -> sendLookupResult(exchange, found, all));
    }

    private void getByAddress(Exchange exchange) {
        String space = exchange.queryOrEmpty("space");
        exchange.respond(
                lookups.within(exchange.scope())
                        .byAddress(exchange.path("ip"), space, exchange.freshness(), exchange.deadlineNanos()),
                found -> sendLookupResult(exchange, found, false));
    }

    private void sendLookupResult(Exchange exchange, LookupView found, boolean all) {
        ObjectNode asOf = exchange.asOf(found.asOf());
        if (found.allocations().isEmpty()) {
            exchange.fail(Problem.of(Reason.NO_SUCH_ALLOCATION, "No allocation matches the request."), asOf);
        } else if (all) {
            exchange.json(
                    200, ApiV1Json.allocations(found.allocations(), leaders).setAll(asOf));
        } else {
            exchange.json(
                    200,
                    ApiV1Json.allocation(found.allocations().get(0), leaders).setAll(asOf));
        }
    }

    private void releaseAllocation(Exchange exchange) {
        exchange.rejectParametersExcept("pool_id", "request_id", "generation", "gateway_id", "duid", "iaid", "all");
        ReleaseRequest singleRelease = RequestParser.release(exchange);
        long deadline = exchange.deadlineNanos();
        exchange.respond(
                singleRelease != null
                        ? allocations.within(exchange.scope()).release(singleRelease, deadline)
                        : allocations
                                .within(exchange.scope())
                                .releaseAll(
                                        exchange.path("subscriber"),
                                        exchange.query("pool_id"),
                                        exchange.idempotency(),
                                        deadline),
                released -> {
                    exchange.token(released.token());
                    exchange.empty(204);
                });
    }

    private void renewAllocation(Exchange exchange) {
        exchange.rejectParametersExcept("pool_id");
        JsonFields body = exchange.optionalBody();
        long ttl = body.integer("ttl");
        exchange.respond(
                allocations
                        .within(exchange.scope())
                        .renewAll(
                                exchange.path("subscriber"),
                                exchange.query("pool_id"),
                                ttl,
                                exchange.idempotency(body),
                                exchange.deadlineNanos()),
                renewed -> {
                    if (renewed.isEmpty()) {
                        exchange.fail(Problem.of(
                                Reason.NO_SUCH_ALLOCATION, "The allocation was released before it could be renewed."));
                        return;
                    }
                    exchange.token(renewed.size() == 1 ? renewed.get(0).token() : null);
                    exchange.json(200, ApiV1Json.allocation(renewed.get(0).view(), leaders));
                });
    }

    /* --------------- nodes --------------- */

    private void listNodes(Exchange exchange) {
        List<NodeStatus> nodes = cluster.nodes();
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        ArrayNode list = json.putArray("nodes");
        nodes.forEach(node -> list.add(ProtoJson.of(ClusterMapper.node(node))));
        exchange.json(200, json.put("count", nodes.size()));
    }
}
