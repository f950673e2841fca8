package io.nexus.crdt.records;

/**
 * A reader's progress through the record changes. The reader can resume on any replica that has at least these writes.
 *
 * @param seen the reader has seen all of these writes or their replacements
 * @param perhaps {@code seen} plus every other write that the reader may have seen
 */
public record Bookmark(VersionVector seen, VersionVector perhaps) {

    /** Returns the bookmark of a reader that has seen exactly this state. */
    static Bookmark of(RecordState state) {
        return new Bookmark(state.vector(), state.vector().join(state.ahead()));
    }
}
