package io.nexus.server.service.record;

import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.replication.records.RecordWrite;
import io.nexus.cluster.replication.records.Records;
import io.nexus.crdt.records.Hlc;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Tracks the deferred writes that are not committed yet, so that reads on this node include them. Thread-safe; never blocks. */
final class DeferredPuts {
    /** A read does not wait longer than this for a stalled disk. */
    private static final long COMMIT_WAIT_SECONDS = 2;

    private final Records records;

    /** The latest uncommitted write of each key. The write queue of {@link Records} limits their number. */
    private final Map<String, Pending> pending = new ConcurrentHashMap<>();

    private record Pending(Map<String, Object> fields, CompletableFuture<Records.Written> committed) {}

    /** How long a write waits for other writes. A commit costs an fsync, and a write on every peer. */
    enum Delay {
        /** The caller waits too. */
        SHORT(Duration.ofMillis(10)),
        LONG(Duration.ofMillis(100)),
        /** See {@link Records#writeProvisional}. */
        PROVISIONAL(Duration.ofMillis(100));

        final Duration duration;

        Delay(Duration duration) {
            this.duration = duration;
        }
    }

    DeferredPuts(Records records) {
        this.records = records;
    }

    /**
     * Queues a write of validated fields. The future completes when the write is durable.
     *
     * @param yieldsTo tests the fields of a write that has overtaken this one; if true, this one fails with VERSION_MISMATCH
     */
    CompletableFuture<Records.Written> put(
            String key, Map<String, Object> fields, Delay delay, Predicate<Map<String, Object>> yieldsTo) {
        long queuedMillis = records.now();
        byte[] value = RecordValidator.encoded(fields);
        Pending put = new Pending(fields, new CompletableFuture<>());
        pending.put(key, put);
        RecordWrite write = new RecordWrite(key, before -> {
            byte[] newer = before != null && Hlc.millis(before.hlc()) > queuedMillis ? before.value() : null;
            if (newer != null && yieldsTo.test(RecordValues.decode(newer))) {
                throw Problem.of(Reason.VERSION_MISMATCH, "A newer write of %s exists.", key)
                        .exception();
            }
            return value;
        });
        CompletableFuture<Records.Written> written = delay == Delay.PROVISIONAL
                ? records.writeProvisional(write, delay.duration)
                : records.writeDeferred(write, delay.duration);
        Futures.forward(written.whenComplete((done, thrown) -> pending.remove(key, put)), put.committed);
        return put.committed;
    }

    /** Returns the fields of the key's uncommitted write, or null if there is none. */
    @Nullable
    Map<String, Object> fields(String key) {
        Pending put = pending.get(key);
        return put == null ? null : put.fields;
    }

    /** Commits the key's write, if there is one. Never fails. */
    CompletableFuture<?> commit(String key) {
        Pending put = pending.get(key);
        if (put == null) {
            return CompletableFuture.completedFuture(null);
        }
        records.flush(Set.of(key));
        return await(put.committed);
    }

    /** Commits the writes of all keys with the prefix. Never fails. */
    CompletableFuture<?> commitAll(String prefix) {
        Map<String, CompletableFuture<?>> writes = new HashMap<>();
        pending.forEach((key, put) -> {
            if (key.startsWith(prefix)) {
                writes.put(key, put.committed);
            }
        });
        if (writes.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        records.flush(writes.keySet());
        return await(CompletableFuture.allOf(writes.values().toArray(CompletableFuture<?>[]::new)));
    }

    private static CompletableFuture<?> await(CompletableFuture<?> writes) {
        return writes.handle((done, thrown) -> thrown == null)
                .completeOnTimeout(false, COMMIT_WAIT_SECONDS, TimeUnit.SECONDS);
    }
}
