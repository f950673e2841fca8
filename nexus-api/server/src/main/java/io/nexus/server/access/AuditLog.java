package io.nexus.server.access;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nexus.cluster.common.ApiKeys;
import io.nexus.cluster.common.concurrent.CoalescingTask;
import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.server.config.SecurityConfig;
import java.io.IOException;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes audit events as JSON lines, on its own thread. A request never waits for the disk: if the queue is full or the
 * file cannot be written, the event is dropped and counted, and the next line says how many are missing.
 *
 * <p>Refusals have a rate limit of their own, so that a client without credentials cannot rotate the administrative
 * changes out of the log quickly. Thread-safe.
 */
public final class AuditLog implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);
    private static final int QUEUED_EVENTS_MAX = 16_384;
    private static final int REFUSALS_PER_SECOND_MAX = 200;
    private static final int TEXT_CHARS_MAX = 512;
    private static final long CLOSE_TIMEOUT_SECONDS = 5;

    private final @Nullable RotatingFile file;
    private final String node;
    private final InstantSource clock;
    private final Meters meters;
    private final BlockingQueue<ObjectNode> queue = new ArrayBlockingQueue<>(QUEUED_EVENTS_MAX);
    private final RateLimiter refusals = new RateLimiter(System::nanoTime);
    private final ExecutorService writer = Threads.daemons("audit-log").fixedPool(1);
    private final CoalescingTask writeTask = new CoalescingTask(writer, this::write, () -> {});

    /** The number of events dropped since the last line that was written. */
    private final AtomicLong unreportedDrops = new AtomicLong();

    private volatile @Nullable String writeFailure;

    private AuditLog(@Nullable RotatingFile file, String node, InstantSource clock, Meters meters) {
        this.file = file;
        this.node = node;
        this.clock = clock;
        this.meters = meters;
    }

    /**
     * Opens the log for appending.
     *
     * @param settings null for a log that records nothing
     * @param node this node's name
     */
    public static AuditLog open(
            SecurityConfig.@Nullable AuditLog settings, String node, InstantSource clock, Meters meters)
            throws IOException {
        try {
            return new AuditLog(
                    settings == null
                            ? null
                            : new RotatingFile(settings.file(), settings.fileBytes(), settings.rotatedFiles()),
                    node,
                    clock,
                    meters);
        } catch (IOException e) {
            throw new IOException("security.audit_log: cannot open the file: " + e, e);
        }
    }

    boolean isEnabled() {
        return file != null;
    }

    /** Queues an event. Never blocks. */
    public void record(boolean isRefusal, Supplier<AuditEvent> event) {
        if (file == null) {
            return;
        }
        if ((isRefusal && refusals.acquire("refusals", REFUSALS_PER_SECOND_MAX) > 0)
                || !queue.offer(json(event.get()))) {
            countDropped(1);
        } else {
            writeTask.wake();
        }
    }

    private ObjectNode json(AuditEvent event) {
        ObjectNode line = JsonNodeFactory.instance
                .objectNode()
                .put("time", clock.instant().truncatedTo(ChronoUnit.MILLIS).toString())
                .put("node", node)
                .put("identity", safe(event.identity()));
        if (!event.role().isEmpty()) {
            line.put("role", event.role());
        }
        line.put("source", event.source()).put("operation", event.operation()).put("result", event.result());
        if (!event.message().isEmpty()) {
            line.put("message", safe(event.message()));
        }
        if (!event.request().isEmpty()) {
            ObjectNode request = line.putObject("request");
            event.request().forEach((field, value) -> request.put(field, safe(value)));
        }
        return line;
    }

    private static String safe(String text) {
        String redacted = ApiKeys.redact(text);
        return redacted.length() > TEXT_CHARS_MAX ? redacted.substring(0, TEXT_CHARS_MAX) + "..." : redacted;
    }

    private void countDropped(int events) {
        unreportedDrops.addAndGet(events);
        meters.counter(MetricNames.AUDIT_LOG_DROPPED).inc(events);
    }

    private void write() {
        List<ObjectNode> lines = new ArrayList<>();
        queue.drainTo(lines);
        if (file == null || lines.isEmpty()) {
            return;
        }
        long dropped = unreportedDrops.getAndSet(0);
        if (dropped > 0) {
            lines.get(0).put("dropped_before", dropped);
        }
        try {
            file.append(lines.stream().map(ObjectNode::toString).toList());
            writeFailure = null;
        } catch (IOException e) {
            unreportedDrops.addAndGet(dropped);
            countDropped(lines.size());
            if (writeFailure == null) {
                LOG.atError().addKeyValue("cause", e.toString()).log("Cannot write the audit log");
            }
            writeFailure = e.toString();
        }
    }

    public Optional<String> warning() {
        return Optional.ofNullable(writeFailure).map(cause -> "this node cannot write its audit log: " + cause);
    }

    /** Writes the queued events. Blocks for a few seconds at most. */
    @Override
    public void close() {
        writer.shutdown();
        Threads.awaitTermination(writer, CLOSE_TIMEOUT_SECONDS, "audit-log");
        if (writer.isTerminated()) {
            write();
        }
    }
}
