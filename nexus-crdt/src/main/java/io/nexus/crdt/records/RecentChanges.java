package io.nexus.crdt.records;

import io.nexus.crdt.records.RecordBatch.Change;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The last changes of a replica in the order in which it took them, bounded by number and bytes, for readers that each
 * keep a {@link Place}. Replicas take the same writes in different orders, so the number of a place is good here only. Who
 * comes from another replica, or fell out of the window, is told the {@link #difference}.
 *
 * <p>One writer, any reader.
 */
public final class RecentChanges {
    private static final int CHANGES_MAX = 8_192;
    private static final long BYTES_MAX = 8L << 20;
    /** A place between two bookmarks is told a little again elsewhere. */
    private static final int CHANGES_PER_BOOKMARK = 64;

    private static final int MAX_DROPPED_TOMBSTONES = 8_192;
    /** Who lacks more writes had better read everything. */
    private static final long MAX_MISSING_WRITES = 100_000;

    private final Map<Long, Change> changes = new HashMap<>();
    private final NavigableMap<Long, Bookmark> bookmarks = new TreeMap<>();
    /** Tombstones that the replica dropped lately, by key. */
    private final Map<String, Revision> dropped = new LinkedHashMap<>();

    private RecordState state;
    /** What these deleted may be gone without a trace. */
    private VersionVector forgotten;

    private long head;
    private long bytes;

    /** @param number of the last change that was seen, of those that this object counts */
    public record Place(long number, Bookmark bookmark) {}

    /** What follows a place, and the place after it. */
    public record Part(List<Change> changes, Place next) {
        public Part {
            changes = List.copyOf(changes);
        }
    }

    /** Whether somebody who comes with a bookmark can be told what he lacks. */
    public enum Reach {
        YES,
        /** Something that he has seen is not here, or the replica is in the middle of a transfer. */
        NOT_YET,
        /** He lacks too much, or deletions of which there is no trace any more. */
        TOO_FAR
    }

    /** @param now of the replica, before the first change that is added */
    public RecentChanges(RecordState now) {
        this.state = now;
        this.forgotten = now.collected();
        bookmarks.put(0L, Bookmark.of(now));
    }

    /* --------------- writing --------------- */

    /** What was committed after the batch before. */
    public synchronized void add(RecordBatch batch) {
        VersionVector traced = state.collected();
        for (Change change : batch.changes()) {
            if (isVisibleToReaders(change)) {
                append(change);
            }
            Revision before = change.before();
            dropped.remove(change.key());
            if (change.after() == null && before != null && !before.live()) {
                dropped.put(change.key(), before.withContext(VersionVector.EMPTY));
                traced = traced.with(before.dot());
            }
        }
        state = batch.after();
        if (!traced.covers(state.collected())) {
            dropped.clear(); // learnt from another replica, without the tombstones
            forgotten = state.collected();
        }
        forgetOldest();
        updateBookmarks();
    }

    /** Readers do not see tombstones, and what only learnt what it knew is the same as before. */
    private static boolean isVisibleToReaders(Change change) {
        Revision before = live(change.before());
        Revision after = live(change.after());
        return before == null ? after != null : after == null || !after.dot().equals(before.dot());
    }

    private static @Nullable Revision live(@Nullable Revision revision) {
        return revision != null && revision.live() ? revision : null;
    }

    private void append(Change change) {
        head++;
        changes.put(head, change);
        bytes += size(change);
        while (changes.size() > CHANGES_MAX || (bytes > BYTES_MAX && changes.size() > 1)) {
            Change oldest = changes.remove(oldest() + 1);
            bytes -= oldest == null ? 0 : size(oldest);
        }
    }

    /** The changes after this one are here. */
    private long oldest() {
        return head - changes.size();
    }

    private static long size(Change change) {
        return 200L + size(change.before()) + size(change.after());
    }

    private static long size(@Nullable Revision revision) {
        byte[] value = revision == null ? null : revision.value();
        return value == null ? 0 : value.length;
    }

    private void forgetOldest() {
        while (dropped.size() > MAX_DROPPED_TOMBSTONES) {
            Revision oldest = dropped.values().iterator().next();
            forgotten = forgotten.with(oldest.dot());
            dropped.remove(oldest.key());
        }
    }

    private void updateBookmarks() {
        long last = bookmarks.lastKey();
        Long previous = bookmarks.lowerKey(last);
        if (previous != null && last - previous < CHANGES_PER_BOOKMARK) {
            bookmarks.remove(last);
        }
        bookmarks.put(head, Bookmark.of(state));
        bookmarks
                .headMap(bookmarks.floorKey(Math.max(oldest(), bookmarks.firstKey())), false)
                .clear();
    }

    /* --------------- reading --------------- */

    /** Of the replica after the last change that was added. */
    public synchronized RecordState state() {
        return state;
    }

    /** Of who has seen everything. */
    public synchronized Place last() {
        return place(head);
    }

    private Place place(long number) {
        Bookmark before = bookmarks.floorEntry(number).getValue();
        Bookmark after = bookmarks.ceilingEntry(number).getValue();
        return new Place(number, before == after ? before : new Bookmark(before.seen(), after.perhaps()));
    }

    /**
     * The changes after a number.
     *
     * @param wanted which keys
     * @param max at most so many
     * @return null if some are not here any more, or never were
     */
    public synchronized @Nullable Part after(long number, Predicate<String> wanted, int max) {
        if (number < oldest() || number > head) {
            return null;
        }
        List<Change> found = new ArrayList<>();
        long next = number;
        while (next < head && found.size() < max) {
            next++;
            Change change = changes.get(next);
            if (change != null && wanted.test(change.key())) {
                found.add(change);
            }
        }
        return new Part(found, place(next));
    }

    public synchronized Reach reach(Bookmark from) {
        if (!state.exact() || !state.vector().covers(from.perhaps())) {
            return Reach.NOT_YET;
        }
        long writes = 0;
        for (Map.Entry<Origin, Long> entry : state.vector().seqs().entrySet()) {
            writes += Math.max(0, entry.getValue() - from.seen().seq(entry.getKey()));
        }
        return writes <= MAX_MISSING_WRITES && from.seen().covers(forgotten) ? Reach.YES : Reach.TOO_FAR;
    }

    /**
     * What somebody lacks to have what the replica has now.
     *
     * @param from within {@link Reach#YES}
     * @param now the replica's store as the last change that was added left it; closed with what is returned
     */
    public synchronized Difference difference(Bookmark from, RecordSnapshot now) {
        List<Revision> missedDeletions = dropped.values().stream()
                .filter(tombstone -> !from.seen().covers(tombstone.dot()))
                .toList();
        return new Difference(from, missedDeletions, now, place(head));
    }
}
