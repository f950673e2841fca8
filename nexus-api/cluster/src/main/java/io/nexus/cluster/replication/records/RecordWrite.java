package io.nexus.cluster.replication.records;

import io.nexus.crdt.records.Revision;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A write of one record. Its value is computed on the writer thread.
 *
 * @param timestamp the original timestamp of a write restored from a backup, which loses against any newer write;
 *     {@value #NEW} for a new write
 * @param value maps the current revision (null if the record does not exist) to the new value (null to delete the
 *     record). If it throws a {@code ProblemException}, the write fails with it and nothing is written.
 */
public record RecordWrite(String key, long timestamp, Function<@Nullable Revision, byte @Nullable []> value) {
    /** Creates a new write, which gets the current timestamp. */
    public RecordWrite(String key, Function<@Nullable Revision, byte @Nullable []> value) {
        this(key, NEW, value);
    }

    static final long NEW = 0;
}
