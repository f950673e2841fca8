package io.nexus.server.transport.http.route;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.ConfirmRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.Problems;
import io.nexus.server.mapping.ApiV1Json;
import io.nexus.server.mapping.ClusterMapper;
import io.nexus.server.mapping.PoolMapper;
import io.nexus.server.mapping.ProtoJson;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.Requests;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.allocation.AllocationService;
import io.nexus.server.service.cluster.ClusterService;
import io.nexus.server.service.cluster.ClusterService.NodeStatus;
import io.nexus.server.service.lookup.LookupService;
import io.nexus.server.service.lookup.LookupService.LookupView;
import io.nexus.server.service.pool.PoolReader;
import io.nexus.server.service.pool.PoolService;
import io.nexus.server.service.pool.ReservationQuery;
import io.nexus.server.transport.http.json.JsonFields;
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

    private final AllocationService allocations;
    private final LookupService lookups;
    private final PoolService pools;
    private final PoolReader poolReader;
    private final AllocateConflicts conflicts;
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
        this.conflicts = new AllocateConflicts(lookups);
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
                poolReader.list(space, exchange.idPage(), exchange.freshness(), exchange.context()),
                result -> exchange.page(
                        ApiV1Json.pools(result.pools()).setAll(exchange.asOf(result.asOf())), result.next()));
    }

    private void createPool(Exchange exchange) {
        JsonFields body = exchange.body();
        PoolSpec request = RequestParser.pool(body.text("id"), body);
        String node = body.text("node");
        Idempotency idempotency = exchange.idempotency(body);
        body.rejectUnknownFields(ApiV1Json.READ_ONLY_POOL_FIELDS);
        exchange.respond(pools.create(request, node, idempotency, exchange.context()), created -> {
            exchange.token(created.token());
            exchange.json(created.created() ? 201 : 200, ApiV1Json.pool(created.pool()), created.warnings());
        });
    }

    private void updatePool(Exchange exchange) {
        JsonFields body = exchange.body();
        Requests.PoolChange change = RequestParser.poolUpdate(exchange.path("id"), body);
        exchange.respond(pools.update(change, exchange.idempotency(body), exchange.forcibleContext()), changed -> {
            exchange.token(changed.token());
            exchange.json(200, ApiV1Json.pool(changed.pool()), changed.warnings());
        });
    }

    private void getPool(Exchange exchange) {
        exchange.respond(
                poolReader.get(exchange.path("id"), exchange.freshness(), exchange.context()),
                result ->
                        exchange.json(200, ApiV1Json.pool(result.pools().get(0)).setAll(exchange.asOf(result.asOf()))));
    }

    private void deletePool(Exchange exchange) {
        exchange.respond(
                pools.delete(exchange.path("id"), exchange.idempotency(), exchange.forcibleContext()), token -> {
                    exchange.token(token);
                    exchange.empty(204);
                });
    }

    private void listReservations(Exchange exchange) {
        ReservationQuery query = ReservationQuery.of(
                exchange.queryOrEmpty("prefix"), exchange.integer("page_size"), exchange.queryOrEmpty("page_token"));
        exchange.respond(
                poolReader.reservations(exchange.path("id"), query, exchange.freshness(), exchange.context()),
                result -> {
                    ObjectNode unused = exchange.asOf(result.asOf());
                    exchange.json(200, ProtoJson.of(PoolMapper.reservations(result)));
                });
    }

    private void reserve(Exchange exchange) {
        JsonFields body = exchange.body();
        Requests.Reserve request = RequestParser.reserve(exchange.path("id"), body);
        exchange.respond(pools.reserve(request, exchange.idempotency(body), exchange.context()), reserved -> {
            exchange.token(reserved.token());
            exchange.json(reserved.changed() ? 201 : 200, ProtoJson.of(PoolMapper.reservation(reserved.reservation())));
        });
    }

    private void unreserve(Exchange exchange) {
        exchange.respond(
                pools.unreserve(
                        exchange.path("id"),
                        exchange.path("ip"),
                        exchange.flag("if_managed_by_file"),
                        exchange.idempotency(),
                        exchange.context()),
                done -> {
                    exchange.token(done.token());
                    exchange.empty(204);
                });
    }

    /* --------------- allocations --------------- */

    private void allocate(Exchange exchange) {
        AllocateRequest request = RequestParser.allocate(exchange, exchange.body());
        CallContext context = exchange.context();
        CompletableFuture<Runnable> response = allocations
                .allocate(request, context)
                .<Runnable>thenApply(granted -> () -> sendAllocation(exchange, granted))
                .exceptionallyCompose(thrown -> {
                    Problem problem = Problems.of(thrown);
                    return conflicts
                            .status(request, problem, context)
                            .thenApply(status -> () -> exchange.fail(status, problem));
                });
        exchange.respond(response, Runnable::run);
    }

    private void sendAllocation(Exchange exchange, AllocationService.Granted granted) {
        exchange.token(granted.token());
        exchange.json(granted.created() ? 201 : 200, ApiV1Json.allocation(granted.view(), leaders));
    }

    private void offer(Exchange exchange) {
        AllocateRequest request = RequestParser.allocate(exchange, exchange.body());
        exchange.respond(allocations.offer(request, exchange.context()), granted -> sendAllocation(exchange, granted));
    }

    private void confirm(Exchange exchange) {
        ConfirmRequest request = RequestParser.confirm(exchange, exchange.path("subscriber"), exchange.body());
        exchange.respond(allocations.confirm(request, exchange.context()), confirmed -> {
            exchange.token(confirmed.token());
            exchange.json(200, ApiV1Json.allocation(confirmed.view(), leaders));
        });
    }

    private void decline(Exchange exchange) {
        ReleaseRequest request = RequestParser.release(exchange, exchange.path("subscriber"), exchange.body());
        exchange.respond(allocations.decline(request, exchange.context()), declined -> {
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
                        : lookups.bySubscriber(
                                exchange.path("subscriber"),
                                exchange.query("pool_id"),
                                exchange.freshness(),
                                exchange.context()),
                found -> sendLookupResult(exchange, found, all));
    }

    private void getByAddress(Exchange exchange) {
        String space = exchange.queryOrEmpty("space");
        exchange.respond(
                lookups.byAddress(exchange.path("ip"), space, exchange.freshness(), exchange.context()),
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
        exchange.rejectParametersExcept(
                "pool_id", "request_id", "generation", "gateway_id", "token", "duid", "iaid", "all");
        ReleaseRequest singleRelease = RequestParser.release(exchange);
        CallContext context = exchange.context();
        exchange.respond(
                singleRelease != null
                        ? allocations.release(singleRelease, context)
                        : allocations.releaseAll(
                                exchange.path("subscriber"),
                                exchange.query("pool_id"),
                                exchange.idempotency(),
                                context),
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
                allocations.renewAll(
                        exchange.path("subscriber"),
                        exchange.query("pool_id"),
                        ttl,
                        exchange.idempotency(body),
                        exchange.context()),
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
