package io.nexus.crdt.records;

import java.util.List;

/**
 * The revisions that a reader needs to catch up with a snapshot of a replica. Holds the snapshot until closed. Not
 * thread-safe.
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

    /** Returns the next page of about {@code bytesMax} bytes, tombstones included; empty only at the end. */
    public List<Revision> next(int bytesMax) {
        if (!droppedTombstones.isEmpty()) {
            List<Revision> first = droppedTombstones;
            droppedTombstones = List.of();
            return first;
        }
        return remaining.next(bytesMax);
    }

    /** Returns the bookmark of a reader that has received only some pages. */
    public Bookmark during() {
        return during;
    }

    /** Returns the place of a reader that has received all pages. */
    public RecentChanges.Place end() {
        return end;
    }

    @Override
    public void close() {
        snapshot.close();
    }
}
