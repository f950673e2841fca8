package io.nexus.api.raft;

import java.time.InstantSource;
import java.util.OptionalLong;

/**
 * Supplies the timestamps that a leader writes into its log entries, and by which leases start and expire. Timestamps
 * may go backwards, because the state machine uses the largest one that it has applied. Thread-safe and non-blocking.
 */
@FunctionalInterface
public interface TimestampSource {
    /**
     * Returns milliseconds since the epoch, or empty while this node cannot verify its clock. The node proposes nothing
     * during that time.
     */
    OptionalLong millis();

    /** Returns a source that trusts the given clock without verification. */
    static TimestampSource of(InstantSource clock) {
        return () -> OptionalLong.of(clock.millis());
    }
}
