package io.nexus.api.replication.records;

import io.nexus.crdt.records.Revision;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A write of one record, decided on the writer thread.
 *
 * @param stamp of the write that a backup has, which loses against whatever is newer; {@value #NEW}: it is a new one
 * @param value of the record as it stands, null if it does not exist, to what it shall be: null deletes it. What it throws
 *     is the answer, and nothing is written.
 */
public record RecordWrite(String key, long stamp, Function<@Nullable Revision, byte @Nullable []> value) {
    /** A new one. */
    public RecordWrite(String key, Function<@Nullable Revision, byte @Nullable []> value) {
        this(key, NEW, value);
    }

    static final long NEW = 0;
}
