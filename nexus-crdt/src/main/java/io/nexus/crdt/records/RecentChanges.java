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
 * A bounded buffer of a replica's recent changes in commit order. Each reader keeps a {@link Place}. Replicas apply the
 * same writes in different orders, so a place's number is valid only here. A reader that comes from another replica or
 * has fallen out of the buffer receives a {@link #difference}.
 *
 * <p>One thread writes and any thread may read.
 */
public final class RecentChanges {
    private static final int CHANGES_MAX = 8_192;
    private static final long BYTES_MAX = 8L << 20;
    /**
     * The spacing of bookmarks. A reader that stops between two bookmarks and resumes on another replica receives a few
     * changes twice.
     */
    private static final int CHANGES_PER_BOOKMARK = 64;

    private static final int MAX_DROPPED_TOMBSTONES = 8_192;
    /** A reader that lacks more writes than this must read everything again. */
    private static final long MAX_MISSING_WRITES = 100_000;

    private final Map<Long, Change> changes = new HashMap<>();
    private final NavigableMap<Long, Bookmark> bookmarks = new TreeMap<>();
    /** The tombstones that the replica dropped recently, by key. */
    private final Map<String, Revision> dropped = new LinkedHashMap<>();

    private RecordState state;
    /** Deletions in this vector may have left no tombstone. */
    private VersionVector forgotten;

    private long head;
    private long bytes;

    /**
     * A reader's position.
     *
     * @param number the last change that the reader has seen, as numbered by this buffer
     */
    public record Place(long number, Bookmark bookmark) {}

    /** A page of changes and the place after it. */
    public record Part(List<Change> changes, Place next) {
        public Part {
            changes = List.copyOf(changes);
        }
    }

    /** Whether a reader can resume from a bookmark on this replica. */
    public enum Reach {
        YES,
        /** This replica lacks a write that the reader has seen, or is in the middle of a transfer. */
        NOT_YET,
        /** The reader lacks too many writes, or deletions whose tombstones are gone. */
        TOO_FAR
    }

    /**
     * @param now the replica's state before the first added change
     */
    public RecentChanges(RecordState now) {
        this.state = now;
        this.forgotten = now.collected();
        bookmarks.put(0L, Bookmark.of(now));
    }

    /* --------------- writing --------------- */

    /** Adds a committed batch. Batches must be added in commit order. */
    public synchronized void add(RecordBatch batch) {
        VersionVector accountedFor = state.collected();
        for (Change change : batch.changes()) {
            if (isVisibleToReaders(change)) {
                append(change);
            }
            Revision before = change.before();
            dropped.remove(change.key());
            if (change.after() == null && before != null && !before.live()) {
                dropped.put(change.key(), before.withContext(VersionVector.EMPTY));
                accountedFor = accountedFor.with(before.dot());
            }
        }
        state = batch.after();
        if (!accountedFor.covers(state.collected())) {
            dropped.clear(); // another replica reported these deletions without their tombstones
            forgotten = state.collected();
        }
        forgetOldest();
        updateBookmarks();
    }

    /** Readers see neither tombstones nor changes that affect only the causal context. */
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

    /** Returns the number after which all changes are buffered. */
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

    /** Returns the replica's state after the last added change. */
    public synchronized RecordState state() {
        return state;
    }

    /** Returns the place of a reader that has seen every change. */
    public synchronized Place last() {
        return place(head);
    }

    @SuppressWarnings("ReferenceEquality") // Identity only saves an allocation.
    private Place place(long number) {
        Bookmark before = bookmarks.floorEntry(number).getValue();
        Bookmark after = bookmarks.ceilingEntry(number).getValue();
        return new Place(number, before == after ? before : new Bookmark(before.seen(), after.perhaps()));
    }

    /**
     * Returns up to {@code max} changes that follow the given change number.
     *
     * @param keyFilter selects the keys to return
     * @return null if the number is outside the buffer
     */
    public synchronized @Nullable Part after(long number, Predicate<String> keyFilter, int max) {
        if (number < oldest() || number > head) {
            return null;
        }
        List<Change> found = new ArrayList<>();
        long next = number;
        while (next < head && found.size() < max) {
            next++;
            Change change = changes.get(next);
            if (change != null && keyFilter.test(change.key())) {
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
     * Returns the revisions that a reader needs to catch up with the replica.
     *
     * @param from a bookmark for which {@link #reach} returns {@link Reach#YES}
     * @param snapshot a snapshot taken after the last added change; closed together with the result
     */
    public synchronized Difference difference(Bookmark from, RecordSnapshot snapshot) {
        List<Revision> missedDeletions = dropped.values().stream()
                .filter(tombstone -> !from.seen().covers(tombstone.dot()))
                .toList();
        return new Difference(from, missedDeletions, snapshot, place(head));
    }
}
