package io.nexus.cluster.replication.records;

import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.ProblemException;
import io.nexus.crdt.records.Conflict;
import io.nexus.crdt.records.Hlc;
import io.nexus.crdt.records.OwnTail;
import io.nexus.crdt.records.RecordBatch;
import io.nexus.crdt.records.RecordReplica;
import io.nexus.crdt.records.RecordSnapshot;
import io.nexus.crdt.records.RecordState;
import io.nexus.crdt.records.RecordStore;
import io.nexus.crdt.records.Revision;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.storage.RecordDisk;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The local replica of the records. A write is acknowledged once it is on the local disk, and concurrent writes share
 * one fsync. No other node takes part, which keeps both sides of a partition writable.
 *
 * <p>Any thread may read, which may block on disk. Any thread may write, which never blocks: the future completes on
 * the writer thread, or fails with {@link ProblemException}. A disk failure goes to the failure handler, which ends the
 * process.
 */
public final class Records implements AutoCloseable {
    private static final int MAX_WRITES_PER_COMMIT = 256;
    private static final long PROVISIONAL_CHECK_MILLIS = 250;
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private final String nodeId;
    private final RecordDisk store;
    private final RecordMetrics metrics;
    private final InstantSource time;
    private final RecordThread thread;
    private final WriterIncarnation incarnation;
    private final RecordRedundancyCheck redundancy = new RecordRedundancyCheck();
    private final RecordFreshness freshness = new RecordFreshness();
    private final RecordReplica replica;
    private final Queue<QueuedWrite> queue = new ConcurrentLinkedQueue<>();
    private final AtomicInteger queued = new AtomicInteger();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final ProvisionalWrites provisional = new ProvisionalWrites(this::enqueueProvisional);

    /** The timer that will commit the deferred writes; null if there is none. A commit disarms it. */
    private final AtomicReference<@Nullable DeferralTimer> deferralTimer = new AtomicReference<>();

    private final List<RecordListener> listeners = new CopyOnWriteArrayList<>();
    private final List<Runnable> wakeCallbacks = new CopyOnWriteArrayList<>();
    private volatile OwnTail tail;
    private volatile boolean closing;

    private record DeferralTimer(long dueNanos) {
        boolean isBefore(@Nullable DeferralTimer other) {
            return other == null || dueNanos - other.dueNanos < 0;
        }
    }

    /**
     * The dependencies of the replica.
     *
     * @param store closed by {@link Records#close}
     * @param failure notified of a disk failure
     */
    public record Setup(
            RecordDisk store,
            String nodeId,
            RecordSettings settings,
            RecordMetrics metrics,
            InstantSource time,
            Consumer<Throwable> failure) {}

    /** @param backdatedTo the timestamp of a provisional write's request, or else {@link RecordWrite#NEW} */
    record QueuedWrite(RecordWrite write, long backdatedTo, long queuedNanos, CompletableFuture<Written> result) {}

    /**
     * A durable write.
     *
     * @param revision the new revision, which is a tombstone if the record was deleted
     * @param created the record did not exist before
     */
    public record Written(Revision revision, boolean created) {}

    /** Opens the replica. Blocks on disk. */
    public Records(Setup setup) {
        this.nodeId = setup.nodeId();
        this.store = setup.store();
        this.metrics = setup.metrics();
        this.time = setup.time();
        this.thread = new RecordThread(setup.failure());
        this.incarnation = new WriterIncarnation(store, UUID.fromString(nodeId), setup.settings(), time);
        this.replica = incarnation.open(new NotifyingRecordStore(store, metrics, this::changed));
        this.tail = newTail();
        metrics.gauges(() -> store.state().live(), queued::get, freshness::stalenessMillis);
        thread.every(PROVISIONAL_CHECK_MILLIS, () -> {
            if (provisional.releaseOverdue(System.nanoTime())) {
                drain();
            }
        });
    }

    public String nodeId() {
        return nodeId;
    }

    /* --------------- reading --------------- */

    /** Returns the current revision, or null if the record does not exist. */
    public @Nullable Revision get(String key) {
        Revision revision = store.get(key);
        return revision != null && revision.live() ? revision : null;
    }

    /**
     * Returns up to {@code max} records in key order.
     *
     * @param prefix the prefix of their keys
     * @param after only greater keys are returned; empty to start at the first key
     */
    public List<Revision> list(String prefix, String after, int max) {
        List<Revision> found = new ArrayList<>();
        String from = after;
        if (RecordStore.KEY_ORDER.compare(after, prefix) < 0) {
            Revision exact = get(prefix);
            if (exact != null) {
                found.add(exact);
            }
            from = prefix;
        }
        List<Revision> page;
        do {
            page = store.range(from, upperBound(prefix), Math.max(max, 64));
            for (Revision revision : page) {
                from = revision.key();
                if (!from.startsWith(prefix)) {
                    return found;
                }
                if (revision.live() && found.size() < max) {
                    found.add(revision);
                }
            }
        } while (!page.isEmpty() && found.size() < max);
        return found;
    }

    /** Returns a key above all keys with the prefix, such as {@code s/jo} for {@code s/jn}; null unless it ends in ASCII. */
    private static @Nullable String upperBound(String prefix) {
        int last = prefix.length() - 1;
        return last < 0 || prefix.charAt(last) > 0x7f
                ? null
                : prefix.substring(0, last) + (char) (prefix.charAt(last) + 1);
    }

    /** Returns the writes that lost against a concurrent write, newest first. */
    public List<Conflict> conflicts(int max) {
        return store.conflicts(max);
    }

    /** Returns a point-in-time view of all records. The caller closes it. */
    public RecordSnapshot snapshot() {
        return store.snapshot();
    }

    public RecordState state() {
        return store.state();
    }

    /** Returns position and staleness. Call it before reading, so that the data read is at least this fresh. */
    public RecordAge age() {
        long staleness = freshness.stalenessMillis();
        return new RecordAge(RecordAge.position(store.state().vector()), staleness);
    }

    /** Returns the staleness and completeness of this replica. */
    public RecordFreshness freshness() {
        return freshness;
    }

    public void listen(RecordListener listener) {
        listeners.add(listener);
    }

    /**
     * Runs a short task on the writer thread, between two writes. The future fails if the task throws or the replica is
     * closed.
     */
    public <T> CompletableFuture<T> betweenWrites(Supplier<T> task) {
        try {
            return CompletableFuture.supplyAsync(task, thread);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /* --------------- writing --------------- */

    public CompletableFuture<Written> write(RecordWrite write) {
        provisional.release(write.key());
        return enqueue(write, this::schedule);
    }

    /** Like {@link #writeDeferred}, but follows a provisional write of its key, so it suits a write with a condition. */
    public CompletableFuture<Written> writeWithin(RecordWrite write, Duration maxDelay) {
        provisional.release(write.key());
        return enqueue(write, () -> scheduleDeferred(maxDelay.toNanos()));
    }

    /**
     * Like {@link #write}, but waits for other writes, so that they share one fsync and one message to each peer.
     * Writes of both kinds are applied in the order of the calls. It replaces a provisional write of its key, which then
     * completes with the same result.
     */
    public CompletableFuture<Written> writeDeferred(RecordWrite write, Duration maxDelay) {
        QueuedWrite replaced = provisional.remove(write.key());
        CompletableFuture<Written> result = enqueue(write, () -> scheduleDeferred(maxDelay.toNanos()));
        if (replaced != null) {
            Futures.forward(result, replaced.result());
        }
        return result;
    }

    /**
     * Like {@link #writeDeferred}, but first waits up to two seconds to be replaced; see {@link ProvisionalWrites}. The
     * write keeps the timestamp of this call, so that later writes at other nodes win. If the writer thread stalls, the
     * timestamp is at most {@link ProvisionalWrites#MAX_BACKDATING_MILLIS} before the commit.
     */
    public CompletableFuture<Written> writeProvisional(RecordWrite write, Duration maxDelay) {
        long timestamp = Math.max(Hlc.ofMillis(now()), state().clock() + 1);
        QueuedWrite pending = new QueuedWrite(write, timestamp, System.nanoTime(), new CompletableFuture<>());
        return queued.get() < RecordSettings.MAX_QUEUED_WRITES / 4 && provisional.offer(pending)
                ? pending.result()
                : writeDeferred(write, maxDelay);
    }

    /** The latency metric starts anew, because the wait so far says nothing about the disk. */
    private void enqueueProvisional(QueuedWrite pending) {
        queued.incrementAndGet();
        queue.add(new QueuedWrite(pending.write(), pending.backdatedTo(), System.nanoTime(), pending.result()));
    }

    /** Starts the commit of the deferred and provisional writes now. */
    public void flush() {
        provisional.releaseAll();
        schedule();
    }

    /** Like {@link #flush()}, but the provisional writes of other keys keep waiting. */
    public void flush(Set<String> keys) {
        keys.forEach(provisional::release);
        schedule();
    }

    /** Returns the number of writes that wait for the writer thread. */
    public int queueLength() {
        return queued.get();
    }

    private CompletableFuture<Written> enqueue(RecordWrite write, Runnable scheduleCommit) {
        if (queued.incrementAndGet() > RecordSettings.MAX_QUEUED_WRITES) {
            queued.decrementAndGet();
            metrics.overloaded();
            return CompletableFuture.failedFuture(Problem.retry(
                            Reason.OVERLOADED,
                            RETRY_AFTER,
                            "This node's queue of record writes is full. Retry later, or use another node.")
                    .exception());
        }
        QueuedWrite pending = new QueuedWrite(write, RecordWrite.NEW, System.nanoTime(), new CompletableFuture<>());
        queue.add(pending);
        scheduleCommit.run();
        return pending.result();
    }

    private void scheduleDeferred(long delayNanos) {
        if (queued.get() >= MAX_WRITES_PER_COMMIT || closing) {
            schedule();
            return;
        }
        DeferralTimer timer = new DeferralTimer(System.nanoTime() + delayNanos);
        DeferralTimer replaced = deferralTimer.getAndUpdate(armed -> timer.isBefore(armed) ? timer : armed);
        if (timer.isBefore(replaced)) {
            thread.after(delayNanos, () -> {
                if (deferralTimer.compareAndSet(timer, null)) {
                    drain();
                }
            });
        }
    }

    private void schedule() {
        if (!scheduled.compareAndSet(false, true)) {
            return;
        }
        try {
            thread.execute(this::drain);
        } catch (RejectedExecutionException e) {
            scheduled.set(false);
            rejectQueuedWrites();
        }
    }

    private void drain() {
        scheduled.set(false);
        deferralTimer.set(null);
        if (commitNextBatch() == MAX_WRITES_PER_COMMIT) {
            schedule(); // otherwise, each write that is still queued has scheduled a commit itself
        }
    }

    /** Returns the number of writes that it took from the queue. */
    private int commitNextBatch() {
        Queue<QueuedWrite> batch = new ArrayDeque<>();
        while (batch.size() < MAX_WRITES_PER_COMMIT) {
            QueuedWrite next = queue.poll();
            if (next == null) {
                break;
            }
            batch.add(next);
        }
        queued.addAndGet(-batch.size());
        if (!batch.isEmpty()) {
            apply(batch);
        }
        return batch.size();
    }

    private void apply(Queue<QueuedWrite> batch) {
        if (!incarnation.isSafeToUse()) {
            renewIncarnation();
        }
        List<Runnable> completions = new ArrayList<>();
        List<Revision> written = new ArrayList<>();
        for (QueuedWrite pending : batch) {
            try {
                Written done = applyOne(pending.write(), pending.backdatedTo());
                written.add(done.revision());
                completions.add(() -> {
                    metrics.written(System.nanoTime() - pending.queuedNanos());
                    pending.result().complete(done);
                });
            } catch (ProblemException e) {
                completions.add(() -> pending.result().completeExceptionally(e));
            }
        }
        replica.commit(true);
        publish(written);
        completions.forEach(Runnable::run);
    }

    private Written applyOne(RecordWrite write, long backdatedTo) {
        Revision before = replica.current(write.key());
        byte[] value = write.value().apply(before);
        Revision written;
        if (value != null && backdatedTo != RecordWrite.NEW) {
            long earliest = Hlc.ofMillis(now() - ProvisionalWrites.MAX_BACKDATING_MILLIS);
            written = replica.writeBackdated(write.key(), value, backdatedTo, earliest, time.millis());
        } else if (value != null && write.timestamp() != RecordWrite.NEW) {
            written = replica.restore(write.key(), value, write.timestamp(), time.millis());
        } else {
            written = replica.write(write.key(), value, time.millis());
        }
        if (written == null) {
            throw Problem.of(Reason.VERSION_MISMATCH, "A newer write of %s exists.", write.key())
                    .exception();
        }
        return new Written(written, before == null);
    }

    /* --------------- for replication; writer thread only unless noted --------------- */

    RecordThread thread() {
        return thread;
    }

    RecordReplica replica() {
        return replica;
    }

    /** Returns the oldest timestamp of the uncommitted provisional writes, or {@link Long#MAX_VALUE} if there are none. */
    long oldestProvisionalTimestamp() {
        long waiting = provisional.oldestTimestamp(); // first, because writes move from there to the queue
        return queue.stream()
                .mapToLong(QueuedWrite::backdatedTo)
                .filter(timestamp -> timestamp != RecordWrite.NEW)
                .reduce(waiting, Math::min);
    }

    WriterIncarnation incarnation() {
        return incarnation;
    }

    RecordRedundancyCheck redundancy() {
        return redundancy;
    }

    /** Returns the time that new writes get, in epoch milliseconds. Any thread. */
    public long now() {
        return time.millis();
    }

    /** Switches this node to a new writer incarnation. */
    void renewIncarnation() {
        incarnation.renew(replica);
        tail = newTail();
        wakeSenders();
    }

    /** Makes local writes available to peers. They must be durable already. */
    void publish(List<Revision> written) {
        if (!written.isEmpty()) {
            written.forEach(tail::append);
            wakeSenders();
        }
    }

    /** Returns the buffer of recent local writes. Any thread. */
    OwnTail tail() {
        return tail;
    }

    /** Registers a callback that runs when there is something new to send to peers. It must not block. Any thread. */
    void addWakeCallback(Runnable callback) {
        wakeCallbacks.add(callback);
    }

    void removeWakeCallback(Runnable callback) {
        wakeCallbacks.remove(callback);
    }

    RecordDisk store() {
        return store;
    }

    private void wakeSenders() {
        wakeCallbacks.forEach(Runnable::run);
    }

    private OwnTail newTail() {
        long head = store.state().vector().seq(replica.self());
        return new OwnTail(replica.self(), head, RecordSettings.TAIL_BYTES);
    }

    private void changed(RecordBatch batch) {
        listeners.forEach(listener -> listener.changed(batch));
    }

    /** Finishes the queued tasks and writes, and records a clean shutdown on disk. Blocks. Idempotent. */
    @Override
    public void close() {
        closing = true;
        provisional.close();
        if (thread.shutDown(this::finishWriting)) {
            rejectQueuedWrites();
            store.close();
        }
    }

    private void finishWriting() {
        for (int left = queued.get(); left > 0; left -= MAX_WRITES_PER_COMMIT) {
            commitNextBatch();
        }
        incarnation.recordCleanShutdown(replica);
    }

    private void rejectQueuedWrites() {
        for (QueuedWrite pending = queue.poll(); pending != null; pending = queue.poll()) {
            pending.result()
                    .completeExceptionally(
                            Problem.retry(Reason.NODE_STARTING, RETRY_AFTER, "This node is stopping. Use another node.")
                                    .exception());
        }
    }
}
