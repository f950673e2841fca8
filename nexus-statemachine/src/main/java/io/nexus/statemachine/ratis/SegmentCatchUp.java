package io.nexus.statemachine.ratis;

import io.nexus.crdt.Position;
import io.nexus.statemachine.storage.SegmentStore;
import io.nexus.statemachine.storage.StorageFailureException;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Pulls a whole segment from another node when the log can no longer bring the store to a required index. It retries
 * until closed. The pull has its own thread so that the Raft updater can be released when the group closes: Ratis waits
 * for the updater without notifying the state machine. Thread-safe.
 */
final class SegmentCatchUp implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentCatchUp.class);
    private static final long FIRST_DELAY_MILLIS = 200;
    private static final long MAX_DELAY_MILLIS = 5_000;
    private static final long CLOSE_TIMEOUT_MILLIS = 10_000;
    private static final long POLL_MILLIS = 100;

    private final int segment;
    private final int incarnation;
    private final SegmentStore store;
    private final SegmentSource source;
    private final Runnable beforePull;
    private final Runnable flush;
    private final Consumer<Throwable> onFatal;
    private final Object lock = new Object();

    // The fields below are guarded by lock, except that the volatile ones may be read without it and markCorrupt() sets
    // its flag without it.
    private long targetIndex = -1;
    private boolean replacingCorruptRows;
    private volatile boolean corrupt;
    private @Nullable Thread worker;
    private @Nullable Throwable failure;
    private volatile boolean pending;
    private volatile boolean closed;

    /**
     * @param incarnation the log's incarnation; a position of an older one covers no index
     * @param beforePull called before rows from another node may reach the store
     * @param flush makes the store durable
     * @param onFatal called if the store fails
     */
    SegmentCatchUp(
            int segment,
            int incarnation,
            SegmentStore store,
            SegmentSource source,
            Runnable beforePull,
            Runnable flush,
            Consumer<Throwable> onFatal) {
        this.segment = segment;
        this.incarnation = incarnation;
        this.store = store;
        this.source = source;
        this.beforePull = beforePull;
        this.flush = flush;
        this.onFatal = onFatal;
    }

    /**
     * Requires the store to reach this index durably. Starts a background flush or pull, or raises the target of the
     * running one. It does not wait, because Ratis would forget a marker that arrives meanwhile. After close nothing is
     * pulled, but the requirement stays pending so that no entry is applied without the rows.
     */
    void require(long minLogIndex) {
        if (covers(minLogIndex, store.flushedPosition())) {
            return;
        }
        synchronized (lock) {
            start(minLogIndex);
        }
    }

    private void start(long minLogIndex) {
        targetIndex = Math.max(targetIndex, minLogIndex);
        pending = true;
        if (worker == null && !closed) {
            worker = new Thread(this::run, "segment-" + segment + "-pull");
            worker.setDaemon(true);
            worker.start();
        }
    }

    /** Marks the rows as corrupt, so that the next pull or {@link #replaceIfCorrupt} replaces them. Any thread. */
    void markCorrupt() {
        corrupt = true;
    }

    /**
     * Starts a full pull if the rows are marked corrupt and a source exists. Called by the store's writer, which writes
     * nothing until the pull ends.
     *
     * @param index the store's log index, which the source must have reached
     */
    boolean replaceIfCorrupt(long index) {
        if (!corrupt || !source.isThere(segment, store)) {
            return false;
        }
        synchronized (lock) {
            corrupt = false;
            replacingCorruptRows = true;
            start(index);
        }
        return true;
    }

    /** Returns true while a flush or pull is outstanding. Does not block. */
    boolean pending() {
        return pending;
    }

    /**
     * Waits until the store has reached the target.
     *
     * @param closing polled periodically; the pull is abandoned once it returns true
     * @return false if the pull was abandoned
     */
    boolean await(BooleanSupplier closing) {
        try {
            while (pending && !closed) {
                if (closing.getAsBoolean()) {
                    close();
                    break;
                }
                synchronized (lock) {
                    if (failure != null) {
                        throw new IllegalStateException("segment " + segment + " could not be pulled", failure);
                    }
                    if (pending && !closed) {
                        lock.wait(POLL_MILLIS);
                    }
                }
            }
        } catch (InterruptedException e) {
            close();
            Thread.currentThread().interrupt();
        }
        return !pending;
    }

    /** Cancels the pull and waits up to ten seconds for its thread to end. */
    @Override
    public void close() {
        Thread running;
        synchronized (lock) {
            closed = true;
            running = worker;
            lock.notifyAll();
        }
        if (running == null) {
            return;
        }
        running.interrupt();
        try {
            running.join(CLOSE_TIMEOUT_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (running.isAlive()) {
            LOG.atError().addKeyValue("segment", segment).log("The segment pull did not stop in time");
        }
    }

    private void run() {
        try {
            LOG.atInfo()
                    .addKeyValue("segment", segment)
                    .addKeyValue("position", store.position())
                    .log("Pulling the segment because it is behind the log or corrupt");
            long startNanos = System.nanoTime();
            for (int failures = 0; !closed && !finish(); ) {
                failures = attempt(failures) ? 0 : failures + 1;
                if (failures > 0) {
                    backOff(failures);
                }
            }
            LOG.atInfo()
                    .addKeyValue("segment", segment)
                    .addKeyValue("position", store.position())
                    .addKeyValue("millis", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos))
                    .log(pending ? "Abandoned the segment pull" : "Pulled the segment");
        } catch (Throwable t) {
            synchronized (lock) {
                failure = t;
            }
            onFatal.accept(t);
        } finally {
            synchronized (lock) {
                if (worker == Thread.currentThread()) {
                    worker = null;
                }
                lock.notifyAll();
            }
        }
    }

    /** Releases the waiters and returns true if the store has durably reached the target. */
    private boolean finish() {
        long requiredIndex;
        synchronized (lock) {
            requiredIndex = targetIndex;
            if (replacingCorruptRows) {
                return false;
            }
        }
        if (!isDurableAt(requiredIndex)) {
            return false;
        }
        synchronized (lock) {
            pending = targetIndex > requiredIndex || replacingCorruptRows;
            if (!pending) {
                worker = null; // under the same lock, so that a later request starts a new worker
                lock.notifyAll();
            }
            return !pending;
        }
    }

    /** Makes one pull attempt. Returns false if it failed and must be retried. */
    private boolean attempt(int failures) {
        long requiredIndex;
        boolean forceFullTransfer;
        synchronized (lock) {
            requiredIndex = targetIndex;
            if (corrupt) { // An unconditional reset could erase a concurrent markCorrupt().
                replacingCorruptRows = true;
                corrupt = false;
            }
            forceFullTransfer = replacingCorruptRows;
        }
        beforePull.run();
        try {
            // For corrupt rows, the install checks that the source is not behind. The log index may have advanced
            // without
            // changing a row, so the source need not have reached it.
            source.pull(
                    segment,
                    incarnation,
                    forceFullTransfer && covers(requiredIndex, store.position()) ? 0 : requiredIndex,
                    forceFullTransfer,
                    store);
            if (!covers(requiredIndex, store.position())) {
                throw new IOException("the source was behind: pulled " + store.position());
            }
            synchronized (lock) {
                replacingCorruptRows = false;
            }
            return true;
        } catch (StorageFailureException e) {
            throw e;
        } catch (Exception e) {
            // Warn only occasionally: a node may wait for its peers for hours.
            LOG.atLevel(failures % 100 == 0 && !closed ? Level.WARN : Level.DEBUG)
                    .addKeyValue("segment", segment)
                    .addKeyValue("wantedIndex", requiredIndex)
                    .addKeyValue("failures", failures + 1)
                    .setCause(e)
                    .log("The segment pull failed and will be retried");
            return false;
        }
    }

    private void backOff(int failures) {
        long delay = Math.min(MAX_DELAY_MILLIS, FIRST_DELAY_MILLIS << Math.min(failures - 1, 5));
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delay);
        synchronized (lock) {
            for (long left = delay; left > 0 && !closed; ) {
                try {
                    lock.wait(left);
                } catch (InterruptedException e) {
                    // close() sets its flag before it interrupts, so the loop ends; a stray interrupt does not matter.
                    LOG.atDebug()
                            .addKeyValue("segment", segment)
                            .log("The segment pull was interrupted during its backoff");
                }
                left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
            }
        }
    }

    private boolean covers(long index, @Nullable Position position) {
        return position != null && position.incarnation() >= incarnation && position.index() >= index;
    }

    /**
     * Returns true if the store has durably reached the index, flushing it if necessary. The rows must be able to
     * survive a crash before later log entries are applied to them.
     */
    private boolean isDurableAt(long index) {
        if (!covers(index, store.position())) {
            return false;
        }
        if (!covers(index, store.flushedPosition())) {
            flush.run();
        }
        return covers(index, store.flushedPosition());
    }
}
