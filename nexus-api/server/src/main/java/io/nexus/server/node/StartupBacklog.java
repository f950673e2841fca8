package io.nexus.server.node;

import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * Delays a node's first readiness until it has answered the RADIUS requests that BNGs sent during its start. The node drops new
 * requests behind them, so it should not attract more. Thread-safe.
 */
final class StartupBacklog {
    static final int PENDING_MAX = 512;

    /** A reconnect storm or a silent AAA server also keeps requests pending, and must not keep the node out of service. */
    static final long DELAY_NANOS_MAX = TimeUnit.SECONDS.toNanos(15);

    private final IntSupplier pendingRequests;
    private final LongSupplier nanos;
    private boolean hasBegun;
    private long beginNanos;
    private boolean isOver;

    StartupBacklog(IntSupplier pendingRequests, LongSupplier nanos) {
        this.pendingRequests = pendingRequests;
        this.nanos = nanos;
    }

    /** Call it only if the node is otherwise ready. Once it has returned false, it always does. */
    synchronized boolean delaysReadiness() {
        if (!hasBegun) {
            hasBegun = true;
            beginNanos = nanos.getAsLong();
        }
        isOver = isOver
                || pendingRequests.getAsInt() <= PENDING_MAX
                || nanos.getAsLong() - beginNanos >= DELAY_NANOS_MAX;
        return !isOver;
    }
}
