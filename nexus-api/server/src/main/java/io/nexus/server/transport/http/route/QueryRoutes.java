package io.nexus.server.transport.http.route;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.ProblemException;
import io.nexus.cluster.error.Problems;
import io.nexus.server.mapping.ApiV1Json;
import io.nexus.server.mapping.ProtoJson;
import io.nexus.server.mapping.ProtoMapper;
import io.nexus.server.mapping.QueryMapper;
import io.nexus.server.service.AllocationView;
import io.nexus.server.service.allocation.BngReleaseService;
import io.nexus.server.service.pool.PoolService;
import io.nexus.server.service.query.AllocationFilter;
import io.nexus.server.service.query.AllocationQueryService;
import io.nexus.server.service.query.AllocationQueryService.Listing;
import io.nexus.server.service.query.AllocationStream;
import io.nexus.server.transport.http.json.JsonFields;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves allocation listings, filtered by pool, BNG, circuit or expiry, and the release of all allocations of a BNG. A
 * listing is either one JSON page or a stream of all matches as JSON lines or CSV.
 *
 * <p>The request's thread writes a stream as fast as the client reads it. If the listing fails midway, the stream ends
 * with an error line.
 */
public final class QueryRoutes {
    private static final Logger LOG = LoggerFactory.getLogger(QueryRoutes.class);
    private static final Map<String, String> FIELD_NAMES = Map.of("expiring_within_seconds", "within");

    private final AllocationQueryService queries;
    private final BngReleaseService bngReleases;
    private final PoolService pools;

    public QueryRoutes(AllocationQueryService queries, BngReleaseService bngReleases, PoolService pools) {
        this.queries = queries;
        this.bngReleases = bngReleases;
        this.pools = pools;
    }

    public void register(Routes baseRoutes) {
        Routes routes = baseRoutes.withFieldNames(FIELD_NAMES);
        routes.get(
                "/api/v1/pools/{id}/allocations",
                exchange -> list(exchange, exchange.path("id"), withinSeconds(exchange)));
        routes.get(
                "/api/v1/allocations",
                exchange -> list(exchange, exchange.queryOrEmpty("pool_id"), withinSeconds(exchange)));
        routes.post("/api/v1/gateways/{gateway}/release", this::releaseBng);
    }

    /**
     * Returns true for {@code allocations/expiring?within=}. Without the parameter, the path names a subscriber called
     * "expiring".
     */
    static boolean isExpiring(Exchange exchange) {
        return exchange.path("subscriber").equals("expiring") && exchange.query("within") != null;
    }

    void expiring(Exchange exchange) {
        list(exchange, exchange.queryOrEmpty("pool_id"), withinSeconds(exchange));
    }

    private static long withinSeconds(Exchange exchange) {
        long seconds = exchange.duration("within", ChronoUnit.SECONDS);
        if (seconds == 0 && exchange.query("within") != null) {
            throw Problem.field("within", "must be a duration of at least one second")
                    .exception();
        }
        return seconds;
    }

    private void list(Exchange exchange, String poolId, long withinSeconds) {
        AllocationFilter filter = AllocationFilter.of(
                        poolId, exchange.queryOrEmpty("gateway_id"), exchange.queryOrEmpty("circuit_id"), withinSeconds)
                .withPrefix(exchange.queryOrEmpty("prefix"))
                .with(exchange.flag("suspect") ? AllocationFilter.Suspects.ONLY : AllocationFilter.Suspects.OMITTED);
        String pageToken = exchange.queryOrEmpty("page_token");
        String format = exchange.format("jsonl", "csv");
        if (!format.equals("json")) {
            stream(exchange, filter, pageToken, format.equals("csv"));
        } else {
            long size = exchange.integer("page_size");
            exchange.respond(
                    queries.list(
                            filter,
                            new AllocationQueryService.PageRequest(
                                    (int) Math.max(-1, Math.min(size, Integer.MAX_VALUE)), pageToken),
                            exchange.freshness(),
                            exchange.context()),
                    listing -> {
                        exchange.asOf(listing.asOf());
                        exchange.json(200, page(listing));
                    });
        }
    }

    private ObjectNode page(Listing listing) {
        ObjectNode json = ApiV1Json.allocations(listing.allocations(), pools::leader);
        if (!listing.next().isEmpty()) {
            json.put("next_page_token", listing.next());
        }
        ArrayNode rows = json.putArray("as_of");
        listing.asOf().forEach(row -> rows.add(ProtoJson.of(ProtoMapper.asOf(row))));
        return json.put("answered_by", listing.answeredBy());
    }

    private void stream(Exchange exchange, AllocationFilter filter, String pageToken, boolean isCsv) {
        try (AllocationStream stream = openStream(exchange, filter, pageToken)) {
            exchange.asOf(stream.asOf());
            OutputStream out = exchange.stream(isCsv ? AllocationCsv.CONTENT_TYPE : Exchange.JSON_LINES);
            write(out, isCsv ? AllocationCsv.HEADER : "");
            try {
                send(exchange, stream, out, isCsv ? AllocationCsv::line : this::line);
            } catch (CompletionException | ProblemException e) {
                Problem problem = Problems.of(e);
                write(out, isCsv ? AllocationCsv.errorLine(problem) : errorLine(problem));
            }
        } catch (IOException e) {
            LOG.atDebug().setCause(e).log("Client disconnected during an allocation listing");
        }
    }

    private AllocationStream openStream(Exchange exchange, AllocationFilter filter, String pageToken) {
        try {
            return queries.stream(filter, pageToken, exchange.freshness(), exchange.context())
                    .join();
        } catch (CompletionException e) {
            throw Problems.of(e).exception();
        }
    }

    private static void send(
            Exchange exchange, AllocationStream stream, OutputStream out, Function<AllocationView, String> formatter)
            throws IOException {
        String nextPageToken;
        do {
            Listing page = stream.next().join();
            exchange.requireValidCredential();
            for (AllocationView view : page.allocations()) {
                write(out, formatter.apply(view));
            }
            out.flush();
            nextPageToken = page.next();
        } while (!nextPageToken.isEmpty());
    }

    private String line(AllocationView view) {
        return ApiV1Json.allocation(view, pools::leader).toString() + '\n';
    }

    private static String errorLine(Problem problem) {
        ObjectNode json = JsonNodeFactory.instance.objectNode().put("error", problem.message());
        return json.put("reason", problem.reason().name()).toString() + '\n';
    }

    private static void write(OutputStream out, String text) throws IOException {
        out.write(text.getBytes(StandardCharsets.UTF_8));
    }

    private void releaseBng(Exchange exchange) {
        exchange.rejectParametersExcept();
        JsonFields body = exchange.optionalBody();
        String poolId = body.nonEmptyText("pool_id");
        String requestId = body.nonEmptyText("request_id");
        body.rejectUnknownFields(Set.of());
        exchange.respond(
                bngReleases.release(
                        exchange.path("gateway"), poolId, requestId, exchange.retryAgeMillis(), exchange.context()),
                released -> exchange.json(200, ProtoJson.of(QueryMapper.response(released))));
    }
}
