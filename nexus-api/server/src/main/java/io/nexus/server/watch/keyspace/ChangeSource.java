package io.nexus.server.watch.keyspace;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The recent changes of a subtree on this node, read by position. The source keeps a bounded window and no state for
 * its readers.
 *
 * <p>A reader gets in sync by taking the {@link #position}, listing the subtree, and then applying the changes after
 * that position in order. It may read a change that the listing already showed, so each change carries the whole new
 * value rather than a difference.
 *
 * <p>Thread-safe. It must not block, because it is called on a thread that serves all watchers.
 */
public interface ChangeSource {
    /**
     * Returns the current position: 1 to 512 characters from {@code A-Z a-z 0-9 . _ -}, which the source on any node
     * understands.
     */
    String position();

    /**
     * Reads the changes after a position.
     *
     * @param max the maximum number of changes, at least 1. A batch that must stay together may exceed it.
     */
    ReadResult read(String after, int max);

    /** Registers a callback that runs on the writer's thread once a change is readable. It must not block. */
    void addWakeCallback(Runnable callback);

    void removeWakeCallback(Runnable callback);

    /** The result of a read. */
    sealed interface ReadResult {}

    /** The changes in order, or none if there is nothing new. {@code next} is the position after them. */
    record Changes(List<KeyChange> changes, String next) implements ReadResult {
        public Changes {
            changes = List.copyOf(changes);
        }
    }

    /** This node has not reached the position yet, but may do so soon. */
    record Behind() implements ReadResult {}

    /** The changes, or their net effect, can be read only by blocking on disk. */
    record Differs(DifferenceReader reader) implements ReadResult {}

    /**
     * Reads the net effect of the missed changes. One thread at a time calls {@link #next}, which blocks on disk. Any
     * thread may close it.
     */
    interface DifferenceReader extends AutoCloseable {
        /**
         * Returns the next page and the position after it. The page is empty at the end, and null if it cannot be read
         * now.
         */
        @Nullable
        Changes next();

        @Override
        void close();
    }

    /** The changes after the position are unavailable, so the reader must list the subtree again. */
    record Lost(String reason) implements ReadResult {}

    /**
     * The change of one key.
     *
     * @param path the decoded path below the subtree's name
     * @param json the new value, or null if the key was removed
     * @param previous the old value, or null if there was none or it is unknown
     */
    record KeyChange(
            List<String> path,
            @Nullable JsonNode json,
            @Nullable JsonNode previous) {
        public KeyChange {
            path = List.copyOf(path);
        }
    }
}
