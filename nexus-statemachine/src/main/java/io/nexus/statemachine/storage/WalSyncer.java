package io.nexus.statemachine.storage;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * Syncs the write-ahead log (WAL) of one RocksDB in the background, so that no writer waits for the disk. A write is in
 * the operating system's page cache when it returns, and so survives a process crash. It survives a power failure once
 * the next sync has completed. An idle database causes no I/O.
 *
 * <p>A failed sync is final, because the kernel may have dropped the pages and a later sync would not report that. The
 * failure handler is called once, and every later write is rejected. Thread-safe.
 */
final class WalSyncer implements AutoCloseable {
    /**
     * A power failure may lose at most one second of writes. This interval leaves 800 ms of that for the sync itself.
     */
    static final Duration INTERVAL = Duration.ofMillis(200);

    /** Forces the WAL to disk. */
    @FunctionalInterface
    interface Sync {
        void run() throws RocksDBException;
    }

    private final Sync sync;
    private final Consumer<StorageFailureException> onFailure;
    private final ScheduledExecutorService timer;
    private final AtomicBoolean dirty = new AtomicBoolean();
    private volatile @Nullable StorageFailureException failure;
    /**
     * Guarded by this object's monitor. A sync also holds the monitor, so the database cannot be freed during a sync.
     */
    private boolean closed;

    private WalSyncer(String threadName, Sync sync, Consumer<StorageFailureException> onFailure) {
        this.sync = sync;
        this.onFailure = onFailure;
        this.timer = Executors.newSingleThreadScheduledExecutor(task -> {
            Thread thread = new Thread(task, threadName);
            thread.setDaemon(true);
            return thread;
        });
    }

    /** @param onFailure called on the background thread */
    @SuppressWarnings("FutureReturnValueIgnored") // the task reports its own failure and ends with the timer
    static WalSyncer start(
            String threadName, Duration interval, Sync sync, Consumer<StorageFailureException> onFailure) {
        WalSyncer syncer = new WalSyncer(threadName, sync, onFailure);
        long nanos = interval.toNanos();
        syncer.timer.scheduleAtFixedRate(syncer::syncInBackground, nanos, nanos, TimeUnit.NANOSECONDS);
        return syncer;
    }

    /** Call before a write. Throws {@link StorageFailureException} if a sync has failed. */
    void checkHealthy() {
        StorageFailureException failed = failure;
        if (failed != null) {
            throw new StorageFailureException("cannot write after a failed sync", failed);
        }
    }

    /** Requests a sync. Call after each write, so that the next sync covers it. */
    void markDirty() {
        dirty.set(true);
    }

    private void syncInBackground() {
        try {
            syncIfDirty();
        } catch (StorageFailureException e) {
            onFailure.accept(e);
        }
    }

    private synchronized void syncIfDirty() {
        if (closed || failure != null || !dirty.getAndSet(false)) {
            return;
        }
        try {
            sync.run();
        } catch (RocksDBException | RuntimeException e) {
            StorageFailureException failed = new StorageFailureException("cannot sync the write-ahead log", e);
            failure = failed;
            throw failed;
        }
    }

    /** Syncs the remaining writes and stops. Call after the last write and before the database is closed. */
    @Override
    public synchronized void close() {
        timer.shutdown();
        try {
            syncIfDirty();
        } finally {
            closed = true;
        }
    }
}
