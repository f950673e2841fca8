package io.nexus.cluster.replication.records;

import java.time.Duration;

/**
 * The settings of record replication.
 *
 * @param syncInterval the interval at which an idle replica reports its state, and at which tombstones are collected
 * @param clockOffsetMax the maximum offset between the clocks of two nodes. A write whose timestamp is further in the
 *     future is deferred.
 */
public record RecordSettings(Duration syncInterval, Duration clockOffsetMax) {
    /** The maximum number of writes queued for the writer thread. */
    static final int MAX_QUEUED_WRITES = 4_096;
    /** The size of the buffer of recent local writes that peers stream from. */
    static final long TAIL_BYTES = 8L << 20;
}
