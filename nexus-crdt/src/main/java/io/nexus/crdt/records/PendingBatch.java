package io.nexus.crdt.records;

import io.nexus.crdt.Digest;
import io.nexus.crdt.records.RecordBatch.Change;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Collects a replica's next batch of changes. Reads see the uncommitted changes. Not thread-safe. */
final class PendingBatch {
    private final RecordStore store;
    private final HybridClock clock;
    private final Map<String, Change> changes = new TreeMap<>();
    private final List<Conflict> conflicts = new ArrayList<>();
    private final RecordState before;
    private VersionVector vector;
    private VersionVector collected;
    private VersionVector ahead;
    private Digest digest;
    private long live;

    /** The last read from the store. A local write reads its key twice: to check a condition, and to replace the revision. */
    private @Nullable String lastReadKey;

    private @Nullable Revision lastRead;

    PendingBatch(RecordStore store, HybridClock clock) {
        this.store = store;
        this.clock = clock;
        this.before = store.state();
        this.vector = before.vector();
        this.collected = before.collected();
        this.ahead = before.ahead();
        this.digest = before.digest();
        this.live = before.live();
    }

    VersionVector vector() {
        return vector;
    }

    RecordState state() {
        VersionVector uncovered = vector.covers(ahead) ? VersionVector.EMPTY : ahead;
        return new RecordState(vector, collected, uncovered, digest, live, clock.last());
    }

    @Nullable
    Revision get(String key) {
        Change change = changes.get(key);
        if (change != null) {
            return change.after();
        }
        if (!key.equals(lastReadKey)) {
            lastRead = store.get(key);
            lastReadKey = key;
        }
        return lastRead;
    }

    /** Replaces a revision and updates digest and count. {@code current} must be the result of {@link #get}. */
    void replace(@Nullable Revision current, @Nullable Revision next) {
        overwrite(current, next);
        digest = digest.minus(digest(current)).plus(digest(next));
        live += count(next) - count(current);
    }

    /** Replaces a revision without updating the digest, for repairs in which the digest already covers the new one. */
    void overwrite(@Nullable Revision current, @Nullable Revision next) {
        Change change = new Change(current, next);
        Change earlier = changes.get(change.key());
        changes.put(change.key(), earlier == null ? change : new Change(earlier.before(), next));
    }

    void recounted(Digest digestDelta, long liveDelta) {
        digest = digest.plus(digestDelta);
        live += liveDelta;
    }

    void advance(VersionVector seen) {
        vector = vector.join(seen);
    }

    void collected(VersionVector dropped) {
        collected = collected.join(dropped);
    }

    void ahead(VersionVector incoming) {
        ahead = ahead.join(incoming);
    }

    /** Records that the version vector now covers everything in the replica. */
    void clearAhead() {
        ahead = VersionVector.EMPTY;
    }

    void conflict(Conflict conflict) {
        conflicts.add(conflict);
    }

    /** Returns the batch to commit, or null if nothing has changed. */
    @Nullable
    RecordBatch batch() {
        lastReadKey = null; // An empty batch stays in use, and a later repair must see the disk.
        RecordState after = state();
        boolean same = after.vector().equals(before.vector())
                && after.collected().equals(before.collected())
                && after.ahead().equals(before.ahead())
                && after.digest().equals(before.digest())
                && after.live() == before.live();
        return changes.isEmpty() && same ? null : new RecordBatch(List.copyOf(changes.values()), conflicts, after);
    }

    private static Digest digest(@Nullable Revision revision) {
        return revision == null ? Digest.ZERO : revision.digest();
    }

    private static int count(@Nullable Revision revision) {
        return revision != null && revision.live() ? 1 : 0;
    }
}
