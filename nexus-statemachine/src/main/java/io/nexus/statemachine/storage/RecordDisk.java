package io.nexus.statemachine.storage;

import io.nexus.crdt.records.Conflict;
import io.nexus.crdt.records.RecordStore;
import java.util.List;

/** A {@link RecordStore} that also persists conflicts and the state of the node's last run. */
public interface RecordDisk extends RecordStore, AutoCloseable {
    /** Returns the last saved run state. If none was saved, the incarnation is 0 and both flags are false. */
    RecordLife life();

    /** Saves the run state durably. Call before an incarnation's first write and at a clean shutdown. */
    void keep(RecordLife life);

    /** Returns up to {@code max} conflicts, newest first. */
    List<Conflict> conflicts(int max);

    /** Waits for readers, then closes. Idempotent. */
    @Override
    void close();
}
