package io.nexus.api.replication;

/** Hears of copies on this node whose rows are not what their position says. Any thread; must not block. */
@FunctionalInterface
public interface CorruptionListener {
    void foundWrong(int segment);
}
