package io.nexus.cluster.replication.records;

import io.nexus.crdt.records.RecordBatch;

/** Notified on the writer thread after each change to the local records is stored. Must not block or throw. */
@FunctionalInterface
public interface RecordListener {
    void changed(RecordBatch batch);
}
