package io.nexus.cluster.replication;

/** Notified when the rows of a local replica do not match its position. Called on any thread; must not block. */
@FunctionalInterface
public interface CorruptionListener {
    void onCorruption(int segment);
}
