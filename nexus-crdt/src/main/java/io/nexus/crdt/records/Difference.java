package io.nexus.crdt.records;

import java.util.List;

/**
 * What a reader lacks to have what a replica had at one moment: for each record that differs, how it was then. One thread
 * at a time; holds the store's snapshot until it is closed.
 */
public final class Difference implements AutoCloseable {
    private final RecordSnapshot snapshot;
    private final RecordSnapshot.Cursor remaining;
    private final Bookmark during;
    private final RecentChanges.Place end;
    private List<Revision> droppedTombstones;

    Difference(Bookmark from, List<Revision> droppedTombstones, RecordSnapshot snapshot, RecentChanges.Place end) {
        this.snapshot = snapshot;
        this.remaining = snapshot.beyond(from.seen());
        this.during = new Bookmark(from.seen(), end.bookmark().perhaps());
        this.end = end;
        this.droppedTombstones = droppedTombstones;
    }

    /** The next ones, tombstones among them: at least one, then about as many as fit in so many bytes; empty at the end. */
    public List<Revision> next(int bytesMax) {
        if (!droppedTombstones.isEmpty()) {
            List<Revision> first = droppedTombstones;
            droppedTombstones = List.of();
            return first;
        }
        return remaining.next(bytesMax);
    }

    /** Of who was told a part of it. */
    public Bookmark during() {
        return during;
    }

    /** Of who was told all of it. */
    public RecentChanges.Place end() {
        return end;
    }

    @Override
    public void close() {
        snapshot.close();
    }
}
