package io.nexus.cluster.replication.records;

import static java.util.Map.entry;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Timer;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** The metrics of record writes and record replication. Thread-safe. */
public final class RecordMetrics {
    private static final String LIVE = "nexus_records";
    private static final String QUEUE = "nexus_records_queue_length";
    private static final String OVERLOADED = "nexus_records_overloaded_total";
    private static final String RECEIVED = "nexus_records_received_total";
    private static final String FUTURE_TIMESTAMPS = "nexus_records_future_stamps_total";
    private static final String DIVERGENCE = "nexus_records_divergence_total";
    private static final String CATCH_UPS = "nexus_records_catchups_total";
    private static final String DROPPED = "nexus_records_tombstones_dropped_total";
    private static final String FOLLOWED = "nexus_records_peers_followed";
    private static final String STALENESS = "nexus_records_staleness_seconds";

    /** Metric name to help text. */
    public static final Map<String, String> HELP = Map.ofEntries(
            entry(LIVE, "Records (subscriber configurations, sessions, devices) on this node"),
            entry(QUEUE, "Queued record writes"),
            entry(OVERLOADED, "Record writes rejected by a full queue"),
            entry(RECEIVED, "Record writes received from peers"),
            entry(FUTURE_TIMESTAMPS, "Times a peer's writes were deferred because its clock is ahead, by peer"),
            entry(DIVERGENCE, "Record replicas found corrupt, or different despite identical writes"),
            entry(CATCH_UPS, "Record transfers requested by this node, by kind"),
            entry(DROPPED, "Record tombstones dropped"),
            entry(FOLLOWED, "Peers streaming record writes to this node"),
            entry(STALENESS, "Upper bound on record staleness; NaN until caught up with every peer once"));

    private final Meters meters;
    private final Counter conflicts;
    private final Counter overloaded;
    private final Counter received;
    private final Counter divergence;
    private final Counter dropped;
    private final Timer writes;

    public RecordMetrics(Meters meters) {
        this.meters = meters;
        this.conflicts = meters.counter(MetricNames.CLSET_CONFLICTS);
        this.overloaded = meters.counter(OVERLOADED);
        this.received = meters.counter(RECEIVED);
        this.divergence = meters.counter(DIVERGENCE);
        this.dropped = meters.counter(DROPPED);
        this.writes = meters.timer(MetricNames.RECORD_WRITE_LATENCY);
    }

    void gauges(LongSupplier live, LongSupplier queued, LongSupplier stalenessMillis) {
        meters.gauge(LIVE, live::getAsLong);
        meters.gauge(QUEUE, queued::getAsLong);
        meters.gauge(STALENESS, () -> {
            long millis = stalenessMillis.getAsLong();
            return millis < 0 ? Double.NaN : millis / 1e3;
        });
    }

    void followed(LongSupplier peers) {
        meters.gauge(FOLLOWED, peers::getAsLong);
    }

    void conflicts(int count) {
        conflicts.inc(count);
    }

    void overloaded() {
        overloaded.inc();
    }

    void received(int count) {
        received.inc(count);
    }

    void diverged() {
        divergence.inc();
    }

    void dropped(int count) {
        dropped.inc(count);
    }

    void futureTimestamp(String peer) {
        meters.counter(FUTURE_TIMESTAMPS, "peer", peer).inc();
    }

    void catchUp(String kind) {
        meters.counter(CATCH_UPS, "kind", kind).inc();
    }

    void written(long nanos) {
        writes.update(nanos, TimeUnit.NANOSECONDS);
    }
}
