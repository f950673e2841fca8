package io.nexus.cluster.replication.records;

import io.nexus.cluster.common.Warning;
import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.cluster.replication.ReadRateLimiter;
import io.nexus.crdt.CorruptBytesException;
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
 * Periodically reads all local records from disk and checks them against the digest that was maintained while writing.
 * Peers compare only those maintained digests, so nothing else would find a row that changed on disk. The scrubber
 * repairs corruption from a reachable node that has all records, and otherwise warns the operator.
 *
 * <p>It runs on its own thread and reads at most 4 MiB a second. Its methods may be called from any thread.
 */
public final class RecordScrubber implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RecordScrubber.class);
    private static final long BYTES_PER_SECOND = 4L << 20;
    private static final long CLOSE_TIMEOUT_SECONDS = 5;

    private final Records records;
    private final RecordMetrics metrics;
    private final Duration interval;
    private final Consumer<Throwable> failure;
    private final ScheduledExecutorService thread =
            Threads.daemons("record-scrub").scheduler();
    private volatile boolean corrupt;

    /**
     * Creates the scrubber without starting it.
     *
     * @param interval the pause between two scrubs
     * @param failure notified if the store cannot be read
     */
    public RecordScrubber(Records records, RecordMetrics metrics, Duration interval, Consumer<Throwable> failure) {
        this.records = records;
        this.metrics = metrics;
        this.interval = interval;
        this.failure = failure;
    }

    public void start() {
        long nanos = interval.toNanos();
        var unused = thread.scheduleWithFixedDelay(this::scheduledScrub, nanos, nanos, TimeUnit.NANOSECONDS);
    }

    /** Returns the warnings for the node's status. */
    public List<Warning> warnings() {
        if (!corrupt) {
            return List.of();
        }
        String problem = "The records (subscribers, sessions, devices) on this node's disk are corrupt";
        return List.of(
                records.redundancy().hasCoveringPeer()
                        ? Warning.Kind.RECORDS_CORRUPT
                                .of(problem)
                                .withRemedy(
                                        "Stop the node, delete the directory records in its data directory, and start it again."
                                                + " It will then copy the records from the other nodes.")
                        : Warning.Kind.RECORDS_CORRUPT
                                .of(problem + ", and no reachable node has them all")
                                .withRemedy(
                                        "Do not delete them. Bring the other nodes back, or"
                                                + " restore the records from a backup; see docs/operations/disaster-recovery.md."));
    }

    /** Interrupts a running scrub and waits for it to stop. */
    @Override
    public void close() {
        thread.shutdownNow();
        try {
            boolean unused = thread.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void scheduledScrub() {
        try {
            boolean unused = scrub();
        } catch (ReadRateLimiter.ScanInterruptedException e) {
            LOG.atDebug().log("Record scrub interrupted");
        } catch (RuntimeException e) {
            LOG.atError().setCause(e).log("Record scrub cannot read the store");
            failure.accept(e);
        }
    }

    /** Scrubs once and repairs if needed, blocking until done. Returns true if the records are intact afterwards. */
    boolean scrub() {
        updateState(isIntact(false));
        if (corrupt && repair()) {
            updateState(true);
            LOG.atInfo().log("Corrupt records on this node were repaired from another node");
        }
        return !corrupt;
    }

    /**
     * Repairs from each node that has all records, until the rows match the maintained digest. If they never match
     * although a repair succeeded, the digest itself is wrong and is recomputed. That happens when a write replaces a
     * corrupt row.
     */
    private boolean repair() {
        boolean anyRepaired = false;
        for (UUID node : records.redundancy().coveringPeers()) {
            if (await(records.redundancy().correctFrom(node))) {
                anyRepaired = true;
                if (isIntact(false)) {
                    return true;
                }
            }
        }
        return anyRepaired && isIntact(true);
    }

    private static boolean await(CompletableFuture<Boolean> corrected) {
        try {
            return corrected.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ReadRateLimiter.ScanInterruptedException();
        } catch (ExecutionException e) {
            LOG.atInfo().setCause(e).log("Record repair failed");
            return false;
        }
    }

    /**
     * Returns true if the rows match the maintained digest.
     *
     * @param recount treat the rows as correct and adjust the digest to them
     */
    private boolean isIntact(boolean recount) {
        try (RecordSnapshot snapshot = records.snapshot()) {
            RecordChecksum sum = RecordChecksum.of(snapshot, new ReadRateLimiter(BYTES_PER_SECOND));
            RecordState state = snapshot.state();
            if (sum.matches(state)) {
                return true;
            }
            return recount
                    && await(records.betweenWrites(() -> {
                        sum.correctTotals(state, records.replica());
                        return true;
                    }));
        } catch (CorruptBytesException e) {
            return false;
        }
    }

    private void updateState(boolean intact) {
        if (!intact && !corrupt) {
            metrics.diverged();
            LOG.atError().log("Records on this node's disk are corrupt");
        }
        corrupt = !intact;
    }
}
