package io.nexus.api.replication.records;

import io.nexus.api.common.concurrent.Threads;
import io.nexus.api.replication.ReadRateLimiter;
import io.nexus.crdt.CorruptBytes;
import io.nexus.crdt.records.RecordSnapshot;
import io.nexus.crdt.records.RecordState;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads all records of this node from its disk once in an interval, and holds them against the sums that were kept as they
 * were written: the exchange between nodes compares the sums only, so nobody else would find a row that changed on the
 * disk. What is wrong is replaced by what another node has, if one that answers has all; else it tells.
 *
 * <p>One thread of its own, which reads at most 4 MiB a second. Other methods may be called from any thread.
 */
public final class RecordScrubber implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RecordScrubber.class);
    private static final long BYTES_PER_SECOND = 4L << 20;
    private static final long CLOSE_SECONDS = 5;

    private final Records records;
    private final RecordMetrics metrics;
    private final Duration interval;
    private final Consumer<Throwable> failure;
    private final ScheduledExecutorService thread =
            Threads.daemons("record-scrub").scheduler();
    private volatile boolean damaged;

    /**
     * @param interval between two readings
     * @param failure hears that the store cannot be read
     */
    public RecordScrubber(Records records, RecordMetrics metrics, Duration interval, Consumer<Throwable> failure) {
        this.records = records;
        this.metrics = metrics;
        this.interval = interval;
        this.failure = failure;
    }

    public void start() {
        long nanos = interval.toNanos();
        var unused = thread.scheduleWithFixedDelay(this::round, nanos, nanos, TimeUnit.NANOSECONDS);
    }

    /** What the operator should know. */
    public List<String> warnings() {
        if (!damaged) {
            return List.of();
        }
        String what = "records (subscribers, sessions, devices) on this node's disk are not what was written";
        return List.of(
                records.otherCopies().complete()
                        ? what
                                + ": stop it, delete the directory records in its data directory and start it, then it has"
                                + " them from the others"
                        : what + ", and no other node that answers has them all. Do not delete them: bring the other"
                                + " nodes back, or restore them from a backup, see docs/operations/disaster-recovery.md");
    }

    /** Reads nothing after it returned. */
    @Override
    public void close() {
        thread.shutdownNow();
        try {
            boolean unused = thread.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void round() {
        try {
            boolean unused = read();
        } catch (ReadRateLimiter.Interrupted e) {
            LOG.atDebug().log("the records are not read any more");
        } catch (RuntimeException e) {
            LOG.atError().setCause(e).log("the records cannot be read");
            failure.accept(e);
        }
    }

    /** True if the disk has what was written, at the end. Blocks for as long as reading and correcting take. */
    boolean read() {
        note(isIntact(false));
        if (damaged && isCorrected()) {
            note(true);
            LOG.atInfo().log("the records on this node's disk were put right by another node's");
        }
        return !damaged;
    }

    /**
     * By each node that has all records, until the rows come to what was kept as they were written. If they never do, it is
     * that sum which is wrong, as after a write over a row that had changed.
     */
    private boolean isCorrected() {
        boolean isAny = false;
        for (UUID node : records.otherCopies().whole()) {
            if (await(records.otherCopies().correctBy(node))) {
                isAny = true;
                if (isIntact(false)) {
                    return true;
                }
            }
        }
        return isAny && isIntact(true);
    }

    private static boolean await(CompletableFuture<Boolean> corrected) {
        try {
            return corrected.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ReadRateLimiter.Interrupted();
        } catch (ExecutionException e) {
            LOG.atInfo().setCause(e).log("the records were not put right");
            return false;
        }
    }

    /** @param recount the rows are right: what is kept of them follows */
    private boolean isIntact(boolean recount) {
        try (RecordSnapshot snapshot = records.snapshot()) {
            RecordChecksum sum = RecordChecksum.of(snapshot, new ReadRateLimiter(BYTES_PER_SECOND));
            RecordState state = snapshot.state();
            if (sum.isThatOf(state)) {
                return true;
            }
            return recount
                    && await(records.betweenWrites(() -> {
                        sum.replace(state, records.replica());
                        return true;
                    }));
        } catch (CorruptBytes e) {
            return false;
        }
    }

    private void note(boolean intact) {
        if (!intact && !damaged) {
            metrics.diverged();
            LOG.atError().log("records on this node's disk are not what was written");
        }
        damaged = !intact;
    }
}
