package io.nexus.api.client;

import io.nexus.api.v1.Consistency;
import java.time.Duration;

/**
 * The consistency that a read requires. Immutable.
 *
 * @param token a consistency token whose write the read must reflect, or empty for none
 * @param maxStalenessMillis the maximum staleness, or 0 for no bound
 * @param owner whether the read must be linearizable, which requires the segment's leader
 */
public record ReadAt(String token, long maxStalenessMillis, boolean owner) {
    /** Reads the responding node's replica, which may be stale. Works even if no leader is reachable. */
    public static final ReadAt LOCAL = new ReadAt("", 0, false);

    /** A linearizable read, which fails if the segment's leader is unreachable. */
    public static final ReadAt OWNER = new ReadAt("", 0, true);

    /** Returns a consistency that reflects at least the write that returned this consistency token. */
    public static ReadAt atLeast(String token) {
        return new ReadAt(token, 0, false);
    }

    /**
     * Returns a consistency with bounded staleness of at least one millisecond. The read fails with STALE_READ if no
     * node can meet the bound.
     */
    public static ReadAt atMostStale(Duration age) {
        return new ReadAt("", Math.max(1, age.toMillis()), false);
    }

    /**
     * Converts this value for the {@code consistency} field of a lookup, list, pool, pool group, ISP or history
     * request.
     */
    public Consistency consistency() {
        return Consistency.newBuilder()
                .setToken(token)
                .setMaxStalenessMs(maxStalenessMillis)
                .setOwner(owner)
                .build();
    }
}
