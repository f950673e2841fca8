package io.nexus.api.raft.batch;

import io.nexus.api.common.concurrent.Threads;
import io.nexus.api.raft.RaftGroupLog;
import io.nexus.api.raft.TimestampSource;
import io.nexus.api.raft.metrics.ConsensusMetrics;
import java.util.Collection;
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
 * The batchers of the groups that run on this node, and the threads they share: two proposers, so that one group whose
 * lock is held does not stop the others, and two for the answers. Both queues are bounded by the number of groups: each
 * has one task and one timer at the proposer at most.
 */
public final class SegmentBatchers implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentBatchers.class);
    private static final int THREADS = 2;
    /** Each group has at most one task at the proposer, and a handful at the replies. */
    private static final int TASKS_MAX = 4_096;

    private final TimestampSource stamps;
    private final SegmentBatcher.Limits limits;
    private final ConsensusMetrics metrics;
    private final ConcurrentMap<Integer, SegmentBatcher> batchers = new ConcurrentHashMap<>();
    private final ScheduledThreadPoolExecutor proposer =
            Threads.daemons("segment-proposer").scheduler(THREADS);
    private final ThreadPoolExecutor replies =
            Threads.daemons("segment-replies").fixedPool(THREADS, new ArrayBlockingQueue<>(TASKS_MAX));
    private final CpuPressureMonitor cores = new CpuPressureMonitor();
    private final BatchScheduler waves;

    public SegmentBatchers(TimestampSource stamps, SegmentBatcher.Limits limits, ConsensusMetrics metrics) {
        this.stamps = stamps;
        this.limits = limits;
        this.metrics = metrics;
        int turnsMax = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
        this.waves = new BatchScheduler(this::later, System::nanoTime, limits.gatherMax(), cores::shortage, turnsMax);
    }

    public void open(int segment, RaftGroupLog log) {
        SegmentBatcher opened = new SegmentBatcher(segment, log, proposer, waves, replies, stamps, limits, metrics);
        SegmentBatcher replaced = batchers.put(segment, opened);
        if (replaced != null) {
            replaced.close();
        }
        metrics.watch(segment, opened::queued, opened::inFlight);
    }

    public void close(int segment) {
        SegmentBatcher closed = batchers.remove(segment);
        if (closed != null) {
            closed.close();
        }
    }

    /** Null while the group does not run here. */
    public @Nullable SegmentBatcher get(int segment) {
        return batchers.get(segment);
    }

    Collection<SegmentBatcher> all() {
        return batchers.values();
    }

    /** The group's standing changed: its queue may have to be refused. Any thread, never blocks. */
    public void wake(int segment) {
        SegmentBatcher batcher = batchers.get(segment);
        if (batcher != null) {
            batcher.wake();
        }
    }

    /** Commands that somebody waited for, since the start. */
    long calls() {
        return waves.came();
    }

    /** Of processor time, as {@link CpuPressureMonitor} says. */
    double shortage() {
        return cores.shortage();
    }

    public void expire(long nowNanos) {
        batchers.values().forEach(batcher -> batcher.expire(nowNanos));
        waves.look(nowNanos);
        cores.look(nowNanos);
    }

    /** To be called when Ratis is closed: everything under way has been answered then. */
    @Override
    public void close() {
        batchers.values().forEach(SegmentBatcher::close);
        proposer.shutdown();
        replies.shutdown();
        try {
            if (!proposer.awaitTermination(2, TimeUnit.SECONDS) || !replies.awaitTermination(2, TimeUnit.SECONDS)) {
                LOG.atWarn().log("answers were still under way at the end");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void later(Runnable task, long afterNanos) {
        try {
            var unused = proposer.schedule(task, afterNanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException shutDown) {
            task.run(); // finds out by itself that nothing is proposed any more
        }
    }
}
