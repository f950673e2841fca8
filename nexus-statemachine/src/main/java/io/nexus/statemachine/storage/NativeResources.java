package io.nexus.statemachine.storage;

import java.util.ArrayDeque;
import java.util.Deque;

/** The resources of one RocksDB, closed in the reverse order of their creation. Not thread-safe. */
final class NativeResources {
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final String name;

    /**
     * @param name the database's name in error messages
     */
    NativeResources(String name) {
        this.name = name;
    }

    <T extends AutoCloseable> T add(T resource) {
        resources.push(resource);
        return resource;
    }

    /** Closes every resource even if one fails, so that a failed final sync does not leave the database locked. */
    void close() {
        StorageFailureException failure = null;
        while (!resources.isEmpty()) {
            try {
                resources.pop().close();
            } catch (Exception e) {
                if (failure == null) {
                    failure = new StorageFailureException("cannot close " + name, e);
                } else {
                    failure.addSuppressed(e);
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
    }
}
