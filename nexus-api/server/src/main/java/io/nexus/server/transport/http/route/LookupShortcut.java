package io.nexus.server.transport.http.route;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.server.access.AccessControl.Admission;
import io.nexus.server.mapping.ApiV1Json;
import io.nexus.server.service.AllocationView;
import io.nexus.server.service.LastValueCache;
import io.nexus.server.service.Requests.Freshness;
import io.nexus.server.service.lookup.LookupService;
import io.nexus.server.service.lookup.LookupService.LookupView;
import io.nexus.server.service.pool.PoolService;
import io.nexus.server.service.read.ReadPosition;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;

/**
 * The fast path for {@code GET /api/v1/allocations/{subscriber}} without parameters, the request that BNGs send most.
 * If the lookup finds an allocation without waiting, this handler responds directly and skips the servlet layer and
 * routing, which would take a third of the request's time. Otherwise it passes the started lookup on to the route. Runs
 * on Jetty's selector threads and never blocks.
 */
public final class LookupShortcut extends Handler.Wrapper {
    public static final String ROUTE = "/api/v1/allocations/{subscriber}";
    /** The request attribute that holds the future of a lookup started here. */
    static final String LOOKUP_ATTRIBUTE = "nexus.lookup";

    private static final String OPERATION = "GET " + ROUTE;
    private static final String PATH_PREFIX = "/api/v1/allocations/";

    /** Caches the encoded position, which lookups within the same millisecond share. */
    private final LastValueCache<List<ReadPosition>, String> positions = new LastValueCache<>(ReadPosition::position);

    private final LookupService lookups;
    private final PoolService pools;
    private final HttpAccess access;
    private final Duration timeout;
    private final Meters meters;

    public LookupShortcut(
            LookupService lookups, PoolService pools, HttpAccess access, Duration timeout, Meters meters) {
        this.access = access;
        this.lookups = lookups;
        this.pools = pools;
        this.timeout = timeout;
        this.meters = meters;
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) throws Exception {
        String subscriber = subscriber(request);
        if (subscriber == null) {
            return super.handle(request, response, callback);
        }
        Admission admission = access.admit(request, OPERATION);
        if (admission.refusal() != null) {
            return super.handle(request, response, callback);
        }
        long startNanos = System.nanoTime();
        CompletableFuture<LookupView> lookup = lookups.bySubscriber(
                subscriber, null, Freshness.ANY, admission.context(startNanos + timeout.toNanos()));
        boolean isImmediate = lookup.isDone() && !lookup.isCompletedExceptionally();
        if (!isImmediate || lookup.join().allocations().isEmpty()) {
            request.setAttribute(LOOKUP_ATTRIBUTE, lookup);
            return super.handle(request, response, callback);
        }
        write(lookup.join(), response, callback);
        meters.counter(MetricNames.HTTP_REQUESTS, "route", ROUTE, "status", "200")
                .inc();
        meters.timer(MetricNames.HTTP_LATENCY, "route", ROUTE)
                .update(System.nanoTime() - startNanos, TimeUnit.NANOSECONDS);
        return true;
    }

    /** Returns the subscriber id of a plain lookup, or null for any other request. */
    private static @Nullable String subscriber(Request request) {
        String path = request.getHttpURI().getPath();
        boolean isPlain = path != null
                && path.length() > PATH_PREFIX.length()
                && path.startsWith(PATH_PREFIX)
                && path.indexOf('/', PATH_PREFIX.length()) < 0
                && path.indexOf('%') < 0
                && path.equals(Request.getPathInContext(request)) // no dot segments or path parameters
                && request.getMethod().equals("GET")
                && request.getHttpURI().getQuery() == null
                && !request.getHeaders().contains(Exchange.TOKEN_HEADER)
                && !request.getHeaders().contains(HttpHeader.CONTENT_LENGTH)
                && !request.getHeaders().contains(HttpHeader.TRANSFER_ENCODING);
        return isPlain ? path.substring(PATH_PREFIX.length()) : null;
    }

    private void write(LookupView found, Response response, Callback callback) {
        AllocationView newest = found.allocations().get(0);
        long stalenessMillis = found.stalenessMillis();
        String position = positions.get(found.asOf());
        ObjectNode body = ApiV1Json.allocation(newest, pools::leader).setAll(ApiV1Json.asOf(stalenessMillis, position));
        HttpFields.Mutable headers = response.getHeaders();
        headers.put(HttpHeader.CONTENT_TYPE, Exchange.JSON);
        headers.put(Exchange.STALENESS_HEADER, stalenessMillis);
        headers.put(Exchange.POSITION_HEADER, position);
        response.setStatus(200);
        response.write(true, ByteBuffer.wrap(body.toString().getBytes(StandardCharsets.UTF_8)), callback);
    }
}
