package io.nexus.cluster.metrics;

import com.codahale.metrics.Counter;
import io.nexus.statemachine.model.Reason;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The latency and the refusals of RADIUS logins or reports, over either transport. Thread-safe. */
public final class RadiusMeters {
    /** The HTTP status cannot identify a refusal, because FreeRADIUS gets 503 for a refused accounting report. */
    private static final List<Reason> REFUSALS =
            List.of(Reason.UNAUTHENTICATED, Reason.PERMISSION_DENIED, Reason.RATE_LIMITED);

    private final LatencyHistogram latency;
    private final Map<String, Counter> refusalsByReason = new HashMap<>();

    /**
     * Creates every counter at zero, so that Prometheus sees the first refusal as an increase.
     *
     * @param request the label: access or accounting
     */
    public RadiusMeters(Meters meters, String request) {
        latency = meters.histogram(MetricNames.RADIUS_DURATION, "request", request);
        for (Reason reason : REFUSALS) {
            refusalsByReason.put(
                    reason.name(),
                    meters.counter(MetricNames.RADIUS_REFUSALS, "request", request, "reason", reason.name()));
        }
    }

    /** Records a finished request, whose error reason is null if it succeeded. */
    public void record(long nanos, @Nullable String reason) {
        latency.record(nanos);
        Counter refusals = reason == null ? null : refusalsByReason.get(reason);
        if (refusals != null) {
            refusals.inc();
        }
    }
}
