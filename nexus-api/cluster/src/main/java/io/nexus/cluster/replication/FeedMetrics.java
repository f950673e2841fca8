package io.nexus.cluster.replication;

import static java.util.Map.entry;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Timer;
import io.nexus.cluster.metrics.Meters;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/** The metrics of the feed, of repairs and of scrubbing. Thread-safe. */
public final class FeedMetrics {
    private static final String LATENCY = "nexus_clset_sync_latency_seconds";
    private static final String ENTRIES = "nexus_clset_entries_total";
    private static final String LAG = "nexus_clset_stream_lag_seq";
    private static final String DIVERGENCE = "nexus_clset_divergence_total";
    private static final String BACKWARD_CHANGES = "nexus_clset_backward_changes_total";
    private static final String CATCH_UP_BYTES = "nexus_clset_catchup_bytes_total";
    private static final String REDIRECTS = "nexus_clset_redirects_total";

    private static final String REPAIRS = "nexus_clset_repairs_total";
    private static final String REPAIRED_ROWS = "nexus_clset_repaired_rows_total";
    private static final String REPAIR_BYTES = "nexus_clset_repair_bytes_total";
    private static final String SCRUB_PROGRESS = "nexus_scrub_progress";
    private static final String SCRUB_BYTES = "nexus_scrub_bytes_total";

    /** Metric name to help text. */
    public static final Map<String, String> HELP = Map.ofEntries(
            entry(LATENCY, "Time until a read replica acknowledges a change, sampled at most every 50 ms"),
            entry(ENTRIES, "Allocations stored on this node"),
            entry(LAG, "Change sets this node is known to be behind, by stream"),
            entry(DIVERGENCE, "Replicas that differed from the log at the same position"),
            entry(BACKWARD_CHANGES, "Changes that lowered the causal length of an address on a read replica"),
            entry(CATCH_UP_BYTES, "Bytes received in full segment transfers"),
            entry(REDIRECTS, "Read replicas redirected because of clset.fan_out"),
            entry(REPAIRS, "Replicas repaired by key range comparison"),
            entry(REPAIRED_ROWS, "Rows corrected by repairs"),
            entry(REPAIR_BYTES, "Bytes sent and received for repairs"),
            entry(SCRUB_PROGRESS, "Fraction of segments checked in the current scrub, 0 to 1"),
            entry(SCRUB_BYTES, "Bytes checked against digests"));

    private final Meters meters;
    private final Timer latency;
    private final Counter divergence;
    private final Counter backwardChanges;
    private final Counter catchUpBytes;
    private final Counter redirects;
    private final Counter repairs;
    private final Counter repairedRows;
    private final Counter repairBytes;
    private final Counter scrubBytes;

    public FeedMetrics(Meters meters) {
        this.meters = meters;
        this.latency = meters.timer(LATENCY);
        this.divergence = meters.counter(DIVERGENCE);
        this.backwardChanges = meters.counter(BACKWARD_CHANGES);
        this.catchUpBytes = meters.counter(CATCH_UP_BYTES);
        this.redirects = meters.counter(REDIRECTS);
        this.repairs = meters.counter(REPAIRS);
        this.repairedRows = meters.counter(REPAIRED_ROWS);
        this.repairBytes = meters.counter(REPAIR_BYTES);
        this.scrubBytes = meters.counter(SCRUB_BYTES);
    }

    public void entries(LongSupplier allocations) {
        meters.gauge(ENTRIES, allocations::getAsLong);
    }

    public void lag(int stream, LongSupplier changeSets) {
        meters.gauge(LAG, changeSets::getAsLong, "stream", Integer.toString(stream));
    }

    public void acknowledged(long nanosSinceCommit) {
        latency.update(nanosSinceCommit, TimeUnit.NANOSECONDS);
    }

    public void diverged() {
        divergence.inc();
    }

    public void backwardChanges(int addresses) {
        backwardChanges.inc(addresses);
    }

    public void redirected() {
        redirects.inc();
    }

    public void repaired(long rows) {
        repairs.inc();
        repairedRows.inc(rows);
    }

    public void repairBytes(long bytes) {
        repairBytes.inc(bytes);
    }

    public void scrubbed(long bytes) {
        scrubBytes.inc(bytes);
    }

    /** Registers the gauge for the scrubbed fraction of the segments, from 0 to 1. */
    public void scrubProgress(DoubleSupplier fraction) {
        meters.gauge(SCRUB_PROGRESS, fraction::getAsDouble);
    }

    public void snapshotBytesReceived(long bytes) {
        catchUpBytes.inc(bytes);
    }
}
