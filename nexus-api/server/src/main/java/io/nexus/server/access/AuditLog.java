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
import java.nio.file.Files;
import java.nio.file.Path;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes audit events as JSON lines, on its own thread. A request never waits for the disk: if the queue is full or the
 * file cannot be written, the event is dropped and counted, and the next line says how many are missing.
 *
 * <p>Anybody can cause a refusal of an anonymous caller. Those refusals therefore have their own file, queue and rate
 * limit, so that no number of them can displace another event. Thread-safe.
 */
public final class AuditLog implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);
    private static final int QUEUED_EVENTS_MAX = 16_384;
    private static final int REFUSALS_PER_SECOND_MAX = 200;
    private static final int TEXT_CHARS_MAX = 512;
    private static final long CLOSE_TIMEOUT_SECONDS = 5;

    /** The kinds of events, which differ in their rate limit and their file. */
    public enum Category {
        /** An audited operation that the node has served. */
        OPERATION,
        /** The refusal of a caller that has proved its identity. */
        REFUSAL,
        /** The refusal of a caller without a valid credential. */
        ANONYMOUS_REFUSAL
    }

    /** Both are null if the log records nothing. */
    private final @Nullable Destination main;

    private final @Nullable Destination anonymous;
    private final String node;
    private final InstantSource clock;
    private final Meters meters;
    private final RateLimiter refusals = new RateLimiter(System::nanoTime);
    private final ExecutorService writer = Threads.daemons("audit-log").fixedPool(1);
    private final CoalescingTask writeTask = new CoalescingTask(writer, this::write, () -> {});

    private AuditLog(SecurityConfig.@Nullable AuditLog settings, String node, InstantSource clock, Meters meters)
            throws IOException {
        this.node = node;
        this.clock = clock;
        this.meters = meters;
        if (settings == null) {
            main = null;
            anonymous = null;
            return;
        }
        Path file = settings.file();
        main = new Destination(new RotatingFile(file, settings.fileBytes(), settings.rotatedFiles()));
        // A pipe or a device is never rotated, and may have no directory in which a node can write.
        anonymous = new Destination(new RotatingFile(
                Files.isRegularFile(file) ? Path.of(file.toRealPath() + ".anonymous") : file, settings.fileBytes(), 1));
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
            return new AuditLog(settings, node, clock, meters);
        } catch (IOException e) {
            throw new IOException("security.audit_log: cannot open the file: " + e, e);
        }
    }

    boolean isEnabled() {
        return main != null;
    }

    /** Queues an event. Never blocks. */
    public void record(Category category, Supplier<AuditEvent> event) {
        Destination destination = category == Category.ANONYMOUS_REFUSAL ? anonymous : main;
        if (destination == null) {
            return;
        }
        if ((category != Category.OPERATION && refusals.acquire(category.name(), REFUSALS_PER_SECOND_MAX) > 0)
                || !destination.queue.offer(json(event.get()))) {
            destination.countDropped(1);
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

    private Stream<Destination> destinations() {
        return Stream.concat(Stream.ofNullable(main), Stream.ofNullable(anonymous));
    }

    private void write() {
        destinations().forEach(Destination::write);
    }

    public Optional<String> warning() {
        return destinations()
                .flatMap(destination -> Stream.ofNullable(destination.writeFailure))
                .findFirst()
                .map(cause -> "this node cannot write its audit log: " + cause);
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

    /** One file with the events that wait to be written to it. */
    private final class Destination {
        private final RotatingFile file;
        private final BlockingQueue<ObjectNode> queue = new ArrayBlockingQueue<>(QUEUED_EVENTS_MAX);

        /** The number of events dropped since the last line that was written. */
        private final AtomicLong unreportedDrops = new AtomicLong();

        private volatile @Nullable String writeFailure;

        Destination(RotatingFile file) {
            this.file = file;
        }

        void countDropped(int events) {
            unreportedDrops.addAndGet(events);
            meters.counter(MetricNames.AUDIT_LOG_DROPPED).inc(events);
        }

        void write() {
            List<ObjectNode> lines = new ArrayList<>();
            queue.drainTo(lines);
            if (lines.isEmpty()) {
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
    }
}
