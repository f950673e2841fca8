package io.nexus.crdt.records;

import java.util.List;

/** A point-in-time view of a record store. It holds resources until it is closed. Not thread-safe. */
public interface RecordSnapshot extends AutoCloseable {
    RecordState state();

    /** Returns a cursor over all revisions in key order. */
    Cursor all();

    /** Returns the revisions not covered by {@code known}, including those ahead of this store's own vector. */
    Cursor beyond(VersionVector known);

    @Override
    void close();

    /** Iterates over revisions once. A cursor must not be used after its snapshot is closed. */
    interface Cursor {
        /** Returns the next page of about {@code bytesMax} bytes; empty only at the end. */
        List<Revision> next(int bytesMax);
    }
}
