package io.nexus.api.replication.sink;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Avoids upstream peers that failed recently. The backoff doubles with each consecutive failure on the stream, from 1
 * to 32 seconds. Writer thread only.
 */
final class PeerBackoff {
    private static final long FIRST_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int DOUBLINGS_MAX = 5;

    private final Map<String, Long> until = new HashMap<>();
    private int failures;

    void add(String peer, long nowNanos) {
        until.put(peer, nowNanos + (FIRST_NANOS << Math.min(failures, DOUBLINGS_MAX)));
        failures++;
    }

    boolean allows(String peer, long nowNanos) {
        Long end = until.get(peer);
        return end == null || nowNanos - end >= 0;
    }

    /** Resets the backoff, so that the next failure gets the initial delay. */
    void succeeded() {
        failures = 0;
    }
}
