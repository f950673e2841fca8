package io.nexus.cluster.raft.batch;

import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.cluster.raft.RaftGroupLog;
import io.nexus.cluster.raft.TimestampSource;
import io.nexus.cluster.raft.metrics.ConsensusMetrics;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the batchers of this node's Raft groups and the threads that they share. There are two proposer threads, so that
 * a Raft group whose lock is held does not stall the others, and two threads that deliver results. The number of Raft
 * groups bounds both task queues: each group has at most one task and one timer on the proposer. Thread-safe.
 */
public final class SegmentBatchers implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentBatchers.class);
    private static final int THREADS_PER_POOL = 2;
    /** The capacity of the reply queue. Each Raft group needs only a few places in it. */
    private static final int REPLY_QUEUE_CAPACITY = 4_096;

    private final TimestampSource timestamps;
    private final SegmentBatcher.Limits limits;
    private final ConsensusMetrics metrics;
    private final ConcurrentMap<Integer, SegmentBatcher> batchers = new ConcurrentHashMap<>();
    private final ScheduledThreadPoolExecutor proposer =
            Threads.daemons("segment-proposer").scheduler(THREADS_PER_POOL);
    private final ThreadPoolExecutor replies = Threads.daemons("segment-replies")
            .fixedPool(THREADS_PER_POOL, new ArrayBlockingQueue<>(REPLY_QUEUE_CAPACITY));
    private final CpuPressureMonitor cpuMonitor = new CpuPressureMonitor();
    private final BatchScheduler scheduler;

    public SegmentBatchers(TimestampSource timestamps, SegmentBatcher.Limits limits, ConsensusMetrics metrics) {
        this.timestamps = timestamps;
        this.limits = limits;
        this.metrics = metrics;
        int maxSegmentsUnderPressure = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
        this.scheduler = new BatchScheduler(
                this::schedule, System::nanoTime, limits.maxLinger(), cpuMonitor::saturation, maxSegmentsUnderPressure);
    }

    public void open(int segment, RaftGroupLog log) {
        SegmentBatcher opened =
                new SegmentBatcher(segment, log, proposer, scheduler, replies, timestamps, limits, metrics);
        SegmentBatcher replaced = batchers.put(segment, opened);
        if (replaced != null) {
            replaced.close();
        }
        metrics.registerBatcherGauges(segment, opened::queued, opened::inFlight);
    }

    public void close(int segment) {
        SegmentBatcher closed = batchers.remove(segment);
        if (closed != null) {
            closed.close();
        }
    }

    /** Returns the segment's batcher, or null if its Raft group is not running on this node. */
    public @Nullable SegmentBatcher get(int segment) {
        return batchers.get(segment);
    }

    /** Wakes the segment's batcher after a change of leader status, so that it can refuse its queue. Never blocks. */
    public void wake(int segment) {
        SegmentBatcher batcher = batchers.get(segment);
        if (batcher != null) {
            batcher.wake();
        }
    }

    /** Returns the number of client commands that have arrived since the start. */
    long clientArrivals() {
        return scheduler.arrivals();
    }

    /** Returns the CPU pressure, from 0 to 1; see {@link CpuPressureMonitor}. */
    public double cpuPressure() {
        return cpuMonitor.pressure();
    }

    /** Proposes the deferred attempts that are due. Called every few milliseconds. */
    public void proposeDue(long nowNanos) {
        batchers.values().forEach(batcher -> batcher.wakeIfDue(nowNanos));
    }

    /** Times out batches and slow rounds, and samples the CPU load. Called periodically by one thread. */
    public void tick(long nowNanos) {
        batchers.values().forEach(batcher -> batcher.failTimedOutBatches(nowNanos));
        scheduler.abandonSlowRound(nowNanos);
        cpuMonitor.sample(nowNanos);
    }

    /**
     * Refuses the queued commands and stops the threads. Call it after Ratis has closed, when every batch has its
     * result.
     */
    @Override
    public void close() {
        batchers.values().forEach(SegmentBatcher::close);
        proposer.shutdown();
        replies.shutdown();
        try {
            if (!proposer.awaitTermination(2, TimeUnit.SECONDS) || !replies.awaitTermination(2, TimeUnit.SECONDS)) {
                LOG.atWarn().log("Batch results were still being delivered at shutdown");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void schedule(Runnable task, long delayNanos) {
        try {
            var unused = proposer.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException shutDown) {
            task.run(); // the task sees that the batchers are closed and proposes nothing
        }
    }
}
