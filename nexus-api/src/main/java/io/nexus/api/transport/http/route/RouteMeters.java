package io.nexus.api.transport.http.route;

import io.nexus.api.metrics.Meters;
import io.nexus.api.metrics.MetricNames;
import io.nexus.api.metrics.RadiusMeters;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.server.Request;

/** Counts and times the finished requests of each route. Thread-safe. */
public final class RouteMeters {
    private static final String UNMATCHED_ROUTE = "_unmatched";

    private final Meters meters;
    private final Map<String, RadiusMeters> radiusMetersByRoute;

    public RouteMeters(Meters meters) {
        this.meters = meters;
        this.radiusMetersByRoute = Map.of(
                RadiusRoutes.ACCESS_PATH, new RadiusMeters(meters, "access"),
                RadiusRoutes.ACCOUNTING_PATH, new RadiusMeters(meters, "accounting"));
    }

    void record(Request request, int status, long startNanos) {
        String route =
                Objects.requireNonNullElse((String) request.getAttribute(Routes.ROUTE_ATTRIBUTE), UNMATCHED_ROUTE);
        String reason = (String) request.getAttribute(Exchange.REASON_ATTRIBUTE);
        long nanos = System.nanoTime() - startNanos;
        meters.counter(MetricNames.HTTP_REQUESTS, "route", route, "status", Integer.toString(status))
                .inc();
        meters.countRejection(reason);
        meters.timer(MetricNames.HTTP_LATENCY, "route", route).update(nanos, TimeUnit.NANOSECONDS);
        RadiusMeters radius = radiusMetersByRoute.get(route);
        if (radius != null) {
            radius.record(nanos, reason);
        }
    }
}
