package io.nexus.cluster.replication.scrub;

import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.cluster.membership.ClusterView;
import io.nexus.cluster.raft.RaftGroupView;
import io.nexus.cluster.replication.FeedMetrics;
import io.nexus.cluster.replication.PeerProgress;
import io.nexus.cluster.replication.ReadRateLimiter;
import io.nexus.cluster.replication.source.FeedHub;
import io.nexus.statemachine.storage.Recount;
import io.nexus.statemachine.storage.StorageFailureException;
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
 *
 * <p>Two replicas have diverged if their digests differ at one {@code seq}. An idle segment may never reach such a {@code seq}, so
 * heartbeats also carry each voter's applied log index. A replica that has applied as many entries as another, but has a lower
 * {@code seq}, has diverged from it too.
 *
 * <p>Both nodes then recount. If both are self-consistent, a read replica yields to a voter, and a minority of voters to the majority;
 * the leader breaks ties, but only a majority can make a voter give up changes that others lack. A replica is never repaired from one
 * that is behind it in the log.
 */
public final class Scrubber implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);
    private static final long BYTES_PER_SECOND = 16L << 20;
    private static final long COMPARE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);
    /**
     * The delay before a digest mismatch is investigated again. The peer may be the wrong side and need time to repair.
     */
    private static final long RECHECK_DELAY_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final long CLOSE_TIMEOUT_MILLIS = 5_000;

    private final Dependencies deps;
    private final long intervalNanos;
    private final DigestComparison comparison;
    private final Map<Integer, Long> lastInvestigatedNanos = new HashMap<>();
    private final Thread thread = Threads.daemons("feed-scrub").newThread(this::run);
    private volatile int nextSegment;
    private volatile boolean closed;

    /** Reads and verifies a whole segment, and reports any corruption for repair. Blocks. */
    @FunctionalInterface
    public interface SegmentVerifier {
        /**
         * Returns the recomputed digest and counts, or null if the segment has no rows yet.
         *
         * @param rateLimiter receives the number of bytes read. It may block, or throw to abort the scan.
         */
        @Nullable
        Recount verify(int segment, IntConsumer rateLimiter);
    }

    /**
     * The dependencies of the scrubber.
     *
     * @param interval the time in which every segment is read once
     * @param fatal notified if the store cannot be read
     */
    public record Dependencies(
            SegmentVerifier verifier,
            FeedHub hub,
            PeerProgress progress,
            ClusterView cluster,
            RaftGroupView groups,
            FeedMetrics metrics,
            Duration interval,
            Consumer<Throwable> fatal) {}

    public Scrubber(Dependencies deps) {
        this.deps = deps;
        this.intervalNanos = deps.interval.toNanos();
        this.comparison = new DigestComparison(deps.hub, deps.progress, deps.cluster, deps.groups);
    }

    public void start() {
        deps.metrics.scrubProgress(() -> (double) nextSegment / segmentCount());

        thread.start();
    }

    /** Interrupts a running scan and waits for the thread to stop. */
    @Override
    public void close() {
        closed = true;
        thread.interrupt();
        try {
            thread.join(CLOSE_TIMEOUT_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        long nextScrubNanos = System.nanoTime() + pauseNanos();
        long nextCompareNanos = System.nanoTime() + COMPARE_INTERVAL_NANOS;
        try {
            while (!closed) {
                sleep(Math.min(nextScrubNanos - System.nanoTime(), nextCompareNanos - System.nanoTime()));
                long now = System.nanoTime();
                if (now - nextCompareNanos >= 0) {
                    compareAll(now);
                    nextCompareNanos = now + COMPARE_INTERVAL_NANOS;
                }
                if (now - nextScrubNanos >= 0) {
                    boolean unused = scrub(nextSegment, ReadRateLimiter.inBackground(BYTES_PER_SECOND));
                    nextSegment = (nextSegment + 1) % segmentCount();
                    nextScrubNanos = now + pauseNanos();
                }
            }
        } catch (InterruptedException | ReadRateLimiter.ScanInterruptedException e) {
            LOG.atDebug().log("Scrubber stopped");
        } catch (RuntimeException e) {
            if (!closed) {
                LOG.atError().setCause(e).log("Scrubber failed");
                deps.fatal.accept(e);
            }
        }
    }

    private int segmentCount() {
        return deps.cluster.plan().groupCount();
    }

    private long pauseNanos() {
        return Math.max(1, intervalNanos / segmentCount());
    }

    private synchronized void sleep(long nanos) throws InterruptedException {
        if (nanos > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, nanos);
        }
    }

    private void compareAll(long now) {
        for (int segment = 0; segment < segmentCount(); segment++) {
            PeerProgress.@Nullable Progress other =
                    comparison.findDivergentPeer(segment).orElse(null);
            Long last = lastInvestigatedNanos.get(segment);
            if (other == null || (last != null && now - last < RECHECK_DELAY_NANOS)) {
                continue;
            }
            lastInvestigatedNanos.put(segment, now);
            LOG.atError()
                    .addKeyValue("stream", segment)
                    .addKeyValue("peer", other.nodeId())
                    .addKeyValue("seq", other.seq())
                    .log("Two replicas differ at the same position; scrubbing the local one");
            if (scrub(segment, new ReadRateLimiter(BYTES_PER_SECOND)) && comparison.isOutvoted(segment)) {
                deps.hub.reportCorruption(segment);
            }
        }
    }

    /** Returns false if the rows do not match the position. The verifier has then reported the corruption. */
    private boolean scrub(int segment, ReadRateLimiter rateLimiter) {
        try {
            Recount recount = deps.verifier.verify(segment, rateLimiter);
            if (recount != null) {
                deps.metrics.scrubbed(recount.bytes());
            }
            return recount == null || recount.intact();
        } catch (StorageFailureException e) {
            LOG.atError().addKeyValue("stream", segment).setCause(e).log("Scrubber cannot read the segment's rows");
            throw e;
        }
    }
}
