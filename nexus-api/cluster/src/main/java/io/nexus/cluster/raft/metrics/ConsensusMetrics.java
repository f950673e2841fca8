package io.nexus.cluster.raft.metrics;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Timer;
import io.nexus.cluster.metrics.LatencyHistogram;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.cluster.raft.HostedGroup;
import io.nexus.cluster.raft.TimestampSource;
import io.nexus.statemachine.ratis.BatchMessage;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/** Records the metrics of batching, routing, forwarding and Raft group maintenance. Thread-safe. */
public final class ConsensusMetrics {
    static final String QUEUE = "nexus_consensus_queue_length";
    static final String IN_FLIGHT = "nexus_consensus_inflight";
    static final String BATCHES = "nexus_consensus_batches_total";
    static final String COMMANDS = "nexus_consensus_batch_commands_total";
    static final String OVERLOADED = "nexus_consensus_overloaded_total";
    public static final String ROUTED_PENDING = "nexus_consensus_routed_pending";
    static final String ROUTED = "nexus_consensus_routed_total";
    public static final String RETRIES = "nexus_consensus_retries_total";
    static final String DEDUP_WINDOW = "nexus_dedup_window_seconds";
    public static final String PAUSES = "nexus_consensus_pauses_total";
    public static final String GROUPS_STOPPED = "nexus_consensus_groups_stopped";
    public static final String GROUPS_MISSING = "nexus_consensus_groups_missing";
    public static final String DISK_STALLED = "nexus_disk_stalled";
    static final String TRANSFERS = "nexus_consensus_transfers_total";
    public static final String FAILOVERS = "nexus_consensus_successions_total";
    static final String SNAPSHOTS = "nexus_consensus_snapshots_total";
    static final String INTERNAL_COMMANDS = "nexus_consensus_housekeeping_total";
    public static final String FORWARD_PENDING = "nexus_forward_pending";
    public static final String FORWARD_FRAMES = "nexus_forward_frames_total";
    public static final String FORWARD_COMMANDS = "nexus_forward_commands_total";
    public static final String FORWARD_BREAKS = "nexus_forward_stream_breaks_total";
    static final String FORWARD_SERVED = "nexus_forward_served_total";

    /** The help text of each Raft metric by name, including the metrics taken from Ratis. */
    public static final Map<String, String> HELP = help();

    private final Meters meters;
    private final Map<String, Counter> byResult = new ConcurrentHashMap<>();
    private final Timer batchTime;
    private final LatencyHistogram commitDuration;
    private final Timer queueStage;
    private final Timer logStage;
    private final Timer applyStage;
    private final Timer responseStage;
    private final Counter overloaded;
    private final Counter retries;
    private final Counter appliedCommands;
    private final Counter pauses;

    public ConsensusMetrics(Meters meters) {
        this.meters = meters;
        this.batchTime = meters.timer(MetricNames.BATCH_LATENCY);
        this.commitDuration = meters.histogram(MetricNames.COMMIT_DURATION);
        this.queueStage = meters.timer(MetricNames.STAGE_LATENCY, "stage", "queue");
        this.logStage = meters.timer(MetricNames.STAGE_LATENCY, "stage", "log");
        this.applyStage = meters.timer(MetricNames.STAGE_LATENCY, "stage", "apply");
        this.responseStage = meters.timer(MetricNames.STAGE_LATENCY, "stage", "answer");
        this.overloaded = meters.counter(OVERLOADED);
        this.retries = meters.counter(RETRIES);
        this.appliedCommands = meters.counter(ROUTED, "result", "decided");
        this.pauses = meters.counter(PAUSES);
    }

    public void registerBatcherGauges(int segment, IntSupplier queueLength, IntSupplier batchesInFlight) {
        String label = Integer.toString(segment);
        meters.gauge(QUEUE, queueLength::getAsInt, "segment", label);
        meters.gauge(IN_FLIGHT, batchesInFlight::getAsInt, "segment", label);
    }

    public void registerDedupWindows(Supplier<Collection<HostedGroup>> hosted, TimestampSource timestamps) {
        meters.family(
                DEDUP_WINDOW,
                samples -> timestamps
                        .millis()
                        .ifPresent(now -> hosted.get()
                                .forEach(group -> samples.add(
                                        group.machine().dedupWindowMillis(now) / 1e3,
                                        "segment",
                                        Integer.toString(group.segment())))));
    }

    /** Counts a completed batch. The result is {@code applied}, {@code refused} or {@code unknown}. */
    public void batch(int commands, String result) {
        counter(BATCHES, "result", result).inc();
        counter(COMMANDS, "result", result).inc(commands);
    }

    public void batchTime(long nanos) {
        batchTime.update(nanos, TimeUnit.NANOSECONDS);
        commitDuration.record(nanos);
    }

    /**
     * Records the latency of each stage of a batch. All times are {@link System#nanoTime} values.
     *
     * @param first when the first command of the batch arrived
     * @param proposed when the batch was proposed
     * @param now when its result arrived
     */
    public void stages(long first, long proposed, BatchMessage.Result result, long now) {
        queueStage.update(proposed - first, TimeUnit.NANOSECONDS);
        logStage.update(result.beganNanos() - proposed, TimeUnit.NANOSECONDS);
        applyStage.update(result.endedNanos() - result.beganNanos(), TimeUnit.NANOSECONDS);
        responseStage.update(now - result.endedNanos(), TimeUnit.NANOSECONDS);
    }

    public void overloaded() {
        overloaded.inc();
    }

    public void retried() {
        retries.inc();
    }

    public void paused() {
        pauses.inc();
    }

    public void commandApplied() {
        appliedCommands.inc();
    }

    /** Counts a client command that ended without an outcome. The result is the error reason. */
    public void commandFailed(String result) {
        counter(ROUTED, "result", result).inc();
    }

    public void transferred(boolean success) {
        counter(TRANSFERS, "result", success ? "done" : "failed").inc();
    }

    /**
     * Counts a lost leader connection. The result is {@code stood} (election started), {@code refused} or
     * {@code alive}.
     */
    public void failover(String result) {
        counter(FAILOVERS, "result", result).inc();
    }

    public void snapshot(boolean success) {
        counter(SNAPSHOTS, "result", success ? "done" : "failed").inc();
    }

    /** Counts an internal command. The kind is {@code expire} or {@code tick}. */
    public void internalCommand(String kind) {
        counter(INTERNAL_COMMANDS, "kind", kind).inc();
    }

    public void forwarded(String peer, int commands) {
        counter(FORWARD_FRAMES, "peer", peer).inc();
        counter(FORWARD_COMMANDS, "peer", peer).inc(commands);
    }

    public void streamBroke(String peer) {
        counter(FORWARD_BREAKS, "peer", peer).inc();
    }

    public void served(int commands) {
        counter(FORWARD_SERVED, "", "").inc(commands);
    }

    public void gauge(String name, IntSupplier value, String... labels) {
        meters.gauge(name, value::getAsInt, labels);
    }

    private Counter counter(String name, String label, String value) {
        return byResult.computeIfAbsent(
                name + value, key -> label.isEmpty() ? meters.counter(name) : meters.counter(name, label, value));
    }

    private static Map<String, String> help() {
        Map<String, String> help = new TreeMap<>();
        help.put(QUEUE, "Commands queued on the leader, by segment");
        help.put(IN_FLIGHT, "Batches in flight, by segment");
        help.put(BATCHES, "Batches proposed, by result: applied, refused or unknown");
        help.put(COMMANDS, "Commands in proposed batches, by result: applied, refused or unknown");
        help.put(OVERLOADED, "Commands rejected by a full queue");
        help.put(ROUTED_PENDING, "Client commands in flight");
        help.put(ROUTED, "Client commands, by result: decided or an error reason");
        help.put(RETRIES, "Command retries");
        help.put(DEDUP_WINDOW, "Request id retention, by segment; at most 600");
        help.put(PAUSES, "Process pauses of several seconds, after which writes were rejected");
        help.put(GROUPS_STOPPED, "Local Raft groups stopped after a failure");
        help.put(GROUPS_MISSING, "Assigned Raft groups not running on this node");
        help.put(DISK_STALLED, "1 while a sync has been in progress for 5 s, and for 3 s afterwards");
        help.put(TRANSFERS, "Leadership transfers, by result");
        help.put(
                FAILOVERS,
                "Lost leader connections, by result: stood (election started), refused (election refused) or alive (leader alive)");
        help.put(SNAPSHOTS, "Scheduled snapshots, by result");
        help.put(INTERNAL_COMMANDS, "Internal commands proposed, by kind: expire or tick");
        help.put(FORWARD_PENDING, "Forwarded commands in flight, by peer");
        help.put(FORWARD_FRAMES, "Command frames sent to leaders, by peer");
        help.put(FORWARD_COMMANDS, "Commands forwarded to leaders, by peer");
        help.put(FORWARD_BREAKS, "Broken forwarding streams, by peer");
        help.put(FORWARD_SERVED, "Forwarded commands received");
        help.putAll(RatisMetricNames.HELP);
        return Map.copyOf(help);
    }
}
