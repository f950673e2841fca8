package io.nexus.api.replication.scrub;

import io.nexus.api.cluster.ClusterView;
import io.nexus.api.common.concurrent.Threads;
import io.nexus.api.raft.RaftGroupView;
import io.nexus.api.replication.FeedMetrics;
import io.nexus.api.replication.PeerProgress;
import io.nexus.api.replication.ReadRateLimiter;
import io.nexus.api.replication.source.FeedHub;
import io.nexus.statemachine.storage.Recount;
import io.nexus.statemachine.storage.StorageFailure;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and verifies every segment once per interval, because an incrementally maintained digest does not notice a row
 * that changed on disk. It also compares digests with other nodes every few seconds, and scrubs a segment immediately
 * if they differ. Runs on its own thread.
 */
public final class Scrubber implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);
    private static final long BYTES_PER_SECOND = 16L << 20;
    private static final long COMPARE_NANOS = TimeUnit.SECONDS.toNanos(5);
    /**
     * The delay before a digest mismatch is investigated again. The peer may be the wrong side and need time to repair.
     */
    private static final long AGAIN_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final long CLOSE_MILLIS = 5_000;

    private final Ports ports;
    private final long intervalNanos;
    private final DigestComparison comparison;
    private final Map<Integer, Long> lookedIntoNanos = new HashMap<>();
    private final Thread thread = Threads.daemons("feed-scrub").newThread(this::run);
    private volatile int done;
    private volatile boolean closed;

    /** Reads and verifies a whole segment, and reports any corruption for repair. Blocks. */
    @FunctionalInterface
    public interface Reading {
        /**
         * Returns the recomputed digest and counts, or null if the segment has no rows yet.
         *
         * @param pace receives the number of bytes read. It may block, or throw to abort the scan.
         */
        @Nullable
        Recount read(int segment, IntConsumer pace);
    }

    /**
     * The dependencies of the scrubber.
     *
     * @param interval the time in which every segment is read once
     * @param fatal notified if the store cannot be read
     */
    public record Ports(
            Reading reading,
            FeedHub hub,
            PeerProgress progress,
            ClusterView cluster,
            RaftGroupView groups,
            FeedMetrics metrics,
            Duration interval,
            Consumer<Throwable> fatal) {}

    public Scrubber(Ports ports) {
        this.ports = ports;
        this.intervalNanos = ports.interval.toNanos();
        this.comparison = new DigestComparison(ports.hub, ports.progress, ports.cluster, ports.groups);
    }

    public void start() {
        ports.metrics.scrubProgress(() -> (double) done / streams());

        thread.start();
    }

    /** Interrupts a running scan and waits for the thread to stop. */
    @Override
    public void close() {
        closed = true;
        thread.interrupt();
        try {
            thread.join(CLOSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        long due = System.nanoTime() + pauseNanos();
        long compare = System.nanoTime() + COMPARE_NANOS;
        try {
            while (!closed) {
                waitUntil(Math.min(due - System.nanoTime(), compare - System.nanoTime()));
                long now = System.nanoTime();
                if (now - compare >= 0) {
                    compareAll(now);
                    compare = now + COMPARE_NANOS;
                }
                if (now - due >= 0) {
                    boolean unused = intact(done, ReadRateLimiter.inBackground(BYTES_PER_SECOND));
                    done = (done + 1) % streams();
                    due = now + pauseNanos();
                }
            }
        } catch (InterruptedException | ReadRateLimiter.Interrupted e) {
            LOG.atDebug().log("Scrubber stopped");
        } catch (RuntimeException e) {
            if (!closed) {
                LOG.atError().setCause(e).log("Scrubber failed");
                ports.fatal.accept(e);
            }
        }
    }

    private int streams() {
        return ports.cluster.plan().groupCount();
    }

    private long pauseNanos() {
        return Math.max(1, intervalNanos / streams());
    }

    private synchronized void waitUntil(long nanos) throws InterruptedException {
        if (nanos > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, nanos);
        }
    }

    private void compareAll(long now) {
        for (int segment = 0; segment < streams(); segment++) {
            PeerProgress.@Nullable Progress other =
                    comparison.difference(segment).orElse(null);
            Long last = lookedIntoNanos.get(segment);
            if (other == null || (last != null && now - last < AGAIN_NANOS)) {
                continue;
            }
            lookedIntoNanos.put(segment, now);
            LOG.atError()
                    .addKeyValue("stream", segment)
                    .addKeyValue("peer", other.nodeId())
                    .addKeyValue("seq", other.seq())
                    .log("Two replicas differ at the same position; scrubbing the local one");
            if (intact(segment, new ReadRateLimiter(BYTES_PER_SECOND)) && comparison.weAreWrong(segment)) {
                ports.hub.foundWrong(segment);
            }
        }
    }

    /** Returns false if the rows do not match the position. The verifier has then reported the corruption. */
    private boolean intact(int segment, ReadRateLimiter pace) {
        try {
            Recount found = ports.reading.read(segment, pace);
            if (found != null) {
                ports.metrics.scrubbed(found.bytes());
            }
            return found == null || found.intact();
        } catch (StorageFailure e) {
            LOG.atError().addKeyValue("stream", segment).setCause(e).log("Scrubber cannot read the segment's rows");
            throw e;
        }
    }
}
