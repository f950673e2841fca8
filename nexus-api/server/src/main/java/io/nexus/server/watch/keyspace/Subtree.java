package io.nexus.server.watch.keyspace;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.read.ReadPosition;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The part of the key space under {@code /nexus/{name}/}. It shows the current state of the local store and does not
 * contact other nodes.
 *
 * <p>Paths are decoded and relative to the name: {@code /nexus/subscribers/olt%2F1/config} reaches the subtree
 * {@code subscribers} as {@code ["olt/1", "config"]}. A malformed path causes a
 * {@link io.nexus.cluster.error.ProblemException} that names the field {@code key}.
 *
 * <p>Thread-safe. A read may block on disk, and its work is bounded by the page size.
 */
public interface Subtree {
    /** Returns the subtree's path element, which is unique in the key space. */
    String name();

    /** Returns the value of a key. A directory has no value. */
    Value get(List<String> path);

    /**
     * Lists the direct children of a path in a stable order.
     *
     * @param after the {@link Page#next} token of the previous page, from any node, or "" for the first page
     * @param max the page size, from 1 to 1000. Fewer children may be returned to bound the work.
     */
    Page list(List<String> path, String after, int max);

    /**
     * Returns the position and staleness of data that is stored outside the segments, or null if the subtree has none.
     * Call it before reading.
     */
    default @Nullable ReadPosition asOf() {
        return null;
    }

    /**
     * Returns this subtree as a caller with a limited scope sees it: keys outside the scope do not exist. By default a
     * subtree is closed to such a caller.
     */
    default Subtree within(Scope scope) {
        throw Scope.outside("The path " + KeyPath.of(name()));
    }

    /** Returns whether a watcher of this path gets the changes of session records. */
    default boolean includesSessionRecords(List<String> path) {
        return false;
    }

    /** Returns the subtree's own change source, or null if it has none. */
    default @Nullable ChangeSource changes() {
        return null;
    }

    /**
     * The result of reading a key.
     *
     * @param json the value, or null if the local replica has no such key
     * @param segments the segments that were read, possibly none
     */
    record Value(@Nullable JsonNode json, Set<Integer> segments) {
        public Value {
            segments = Set.copyOf(segments);
        }
    }

    /**
     * One page of the children of a path.
     *
     * @param next the token of the next page, at most 1 KiB, or null after the last page
     * @param segments the segments that were read
     */
    record Page(List<Child> children, @Nullable String next, Set<Integer> segments) {
        public Page {
            children = List.copyOf(children);
            segments = Set.copyOf(segments);
        }
    }

    /**
     * One child of a path.
     *
     * @param name its decoded path element
     * @param directory it has children and no value
     * @param json its value; null for a directory and for a value that is too long for a listing
     */
    record Child(String name, boolean directory, @Nullable JsonNode json) {
        public static Child directory(String name) {
            return new Child(name, true, null);
        }

        public static Child leaf(String name, @Nullable JsonNode json) {
            return new Child(name, false, json);
        }
    }
}
