package io.nexus.crdt.records;

import java.util.List;

/** A store at one moment. One thread at a time; holds resources until it is closed. */
public interface RecordSnapshot extends AutoCloseable {
    RecordState state();

    /** All revisions in the order of their keys. */
    Cursor all();

    /** Returns the revisions not covered by {@code known}, including those ahead of this store's own vector. */
    Cursor beyond(VersionVector known);

    @Override
    void close();

    /** Goes over revisions once; not to be used after its snapshot is closed. */
    interface Cursor {
        /** Returns the next page of about {@code bytesMax} bytes; empty only at the end. */
        List<Revision> next(int bytesMax);
    }
}
