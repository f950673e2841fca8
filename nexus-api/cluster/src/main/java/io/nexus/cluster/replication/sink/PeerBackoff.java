package io.nexus.cluster.replication.sink;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Avoids upstream peers that failed recently. The backoff doubles with each consecutive failure on the stream, from 1
 * to 32 seconds. Writer thread only.
 */
final class PeerBackoff {
    private static final long INITIAL_BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_DOUBLINGS = 5;

    private final Map<String, Long> retryAtNanos = new HashMap<>();
    private int failures;

    void failed(String peer, long nowNanos) {
        retryAtNanos.put(peer, nowNanos + (INITIAL_BACKOFF_NANOS << Math.min(failures, MAX_DOUBLINGS)));
        failures++;
    }

    boolean allows(String peer, long nowNanos) {
        Long retryAt = retryAtNanos.get(peer);
        return retryAt == null || nowNanos - retryAt >= 0;
    }

    /** Resets the backoff, so that the next failure gets the initial delay. */
    void succeeded() {
        failures = 0;
    }
}
