package io.nexus.cluster.replication.records;

import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps <em>provisional</em> writes, which a later write of the same key will probably replace. For example, the Start of a
 * session replaces the record of its login, so only one of the two reaches the disks of the cluster.
 *
 * <p>Thread-safe. A write enters the write queue under this object's lock, so a later write of its key cannot overtake it.
 */
final class ProvisionalWrites {
    static final int MAX_WRITES = RecordSettings.MAX_QUEUED_WRITES / 2;
    static final Duration MAX_WAIT = Duration.ofSeconds(2);
    /** A write's timestamp is never older than this when it is applied. */
    static final long MAX_BACKDATING_MILLIS = MAX_WAIT.plusSeconds(1).toMillis();

    private final Consumer<Records.QueuedWrite> writeQueue;
    /** The oldest first. */
    private final Map<String, Records.QueuedWrite> byKey = new LinkedHashMap<>();

    private boolean closed;

    ProvisionalWrites(Consumer<Records.QueuedWrite> writeQueue) {
        this.writeQueue = writeQueue;
    }

    /** Returns false if the caller must queue the write itself. */
    synchronized boolean offer(Records.QueuedWrite write) {
        return !closed
                && byKey.size() < MAX_WRITES
                && byKey.putIfAbsent(write.write().key(), write) == null;
    }

    /** Takes the key's write away without queueing it. Returns null if there is none. */
    synchronized Records.@Nullable QueuedWrite remove(String key) {
        return byKey.remove(key);
    }

    /** Queues the key's write, if there is one. */
    synchronized void release(String key) {
        Records.QueuedWrite write = byKey.remove(key);
        if (write != null) {
            writeQueue.accept(write);
        }
    }

    /** Queues the writes that have waited in vain, and returns whether there were any. */
    synchronized boolean releaseOverdue(long nowNanos) {
        int before = byKey.size();
        for (Iterator<Records.QueuedWrite> oldest = byKey.values().iterator(); oldest.hasNext(); ) {
            Records.QueuedWrite write = oldest.next();
            if (nowNanos - write.queuedNanos() < MAX_WAIT.toNanos()) {
                break;
            }
            oldest.remove();
            writeQueue.accept(write);
        }
        return byKey.size() < before;
    }

    /** Returns the timestamp of the write that has waited longest, or {@link Long#MAX_VALUE} if none waits. */
    synchronized long oldestTimestamp() {
        return byKey.isEmpty()
                ? Long.MAX_VALUE
                : byKey.values().iterator().next().backdatedTo();
    }

    synchronized void releaseAll() {
        byKey.values().forEach(writeQueue);
        byKey.clear();
    }

    /** Queues all writes, and keeps no further ones. */
    synchronized void close() {
        closed = true;
        releaseAll();
    }
}
