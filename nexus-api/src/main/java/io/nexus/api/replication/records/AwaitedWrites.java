package io.nexus.api.replication.records;

import io.nexus.crdt.records.Hlc;
import io.nexus.crdt.records.RecordBatch;
import io.nexus.crdt.records.Revision;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Callers that wait until a write which they know of is in this copy, or a later one of the same record. Thread-safe.
 * Futures complete on the writer thread: what may block must follow on an executor.
 */
public final class AwaitedWrites implements RecordListener {
    private final Records records;
    private final Map<String, List<Waiting>> waiting = new ConcurrentHashMap<>();

    public AwaitedWrites(Records records) {
        this.records = records;
        records.listen(this);
    }

    /**
     * Names a write of a record.
     *
     * @param hlc its stamp
     * @param node that wrote it
     */
    public record Write(String key, long hlc, UUID node) {
        private boolean isIn(@Nullable Revision revision) {
            return revision != null
                    && (revision.hlc() > hlc
                            || (revision.hlc() == hlc
                                    && revision.dot().origin().node().compareTo(node) >= 0));
        }
    }

    private record Waiting(Write write, CompletableFuture<Boolean> here) {}

    /** Completes with true once the write is here, with false when the time is over. Reads the disk on the calling thread. */
    public CompletableFuture<Boolean> await(Write write, long nanos) {
        if (isHere(write)) {
            return CompletableFuture.completedFuture(true);
        }
        Waiting one = new Waiting(write, new CompletableFuture<>());
        waiting.merge(write.key, List.of(one), AwaitedWrites::joined);
        CompletableFuture<Boolean> here = one.here
                .completeOnTimeout(false, nanos, TimeUnit.NANOSECONDS)
                .whenComplete(
                        (done, failure) -> waiting.computeIfPresent(write.key, (key, line) -> without(line, one)));
        if (isHere(write)) { // it may have come in between
            one.here.complete(true);
        }
        return here;
    }

    /**
     * Nothing is left of a record whose tombstone was dropped: a write that is older than this copy was in it. Clocks may be
     * apart as far as those of the records may.
     */
    private boolean isHere(Write write) {
        long staleness = records.freshness().stalenessMillis(); // before the read: what is read is at least of then
        long asOfMillis = records.now() - staleness - records.lives().offsetMaxMillis();
        Revision revision = records.store().get(write.key);
        return revision == null ? staleness >= 0 && Hlc.millis(write.hlc) < asOfMillis : write.isIn(revision);
    }

    private static List<Waiting> joined(List<Waiting> line, List<Waiting> more) {
        List<Waiting> all = new ArrayList<>(line);
        all.addAll(more);
        return all;
    }

    private static @Nullable List<Waiting> without(List<Waiting> line, Waiting one) {
        List<Waiting> rest = line.stream().filter(other -> other != one).toList();
        return rest.isEmpty() ? null : rest;
    }

    @Override
    public void changed(RecordBatch batch) {
        if (waiting.isEmpty()) {
            return;
        }
        for (RecordBatch.Change change : batch.changes()) {
            waiting.getOrDefault(change.key(), List.of()).stream()
                    .filter(one -> one.write.isIn(change.after()))
                    .toList()
                    .forEach(one -> one.here.complete(true));
        }
    }
}
