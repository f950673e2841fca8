package io.nexus.cluster.common.concurrent;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes the parts of a component in a fixed order. If a part fails to close, the failure is logged and the remaining
 * parts are still closed. A failure therefore cannot skip a part: the Raft groups, for example, are always closed
 * before the store that they write to.
 *
 * <p>Not thread-safe: all calls of {@link #register} must happen before {@link #close}.
 */
public final class ShutdownSequence implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ShutdownSequence.class);

    private final Deque<AutoCloseable> parts = new ArrayDeque<>();

    /** Adds a part that will be closed before all parts registered so far, and returns it. */
    public <T extends AutoCloseable> T register(T part) {
        parts.push(part);
        return part;
    }

    /** Closes the registered parts, the newest first. Idempotent. */
    @Override
    public void close() {
        while (!parts.isEmpty()) {
            closeAndLogFailure(parts.pop());
        }
    }

    /**
     * Closes the parts from first to last, for components whose shutdown order is not the reverse of their construction
     * order. A null stands for a part that was never created, and is skipped.
     */
    public static void closeInOrder(@Nullable AutoCloseable... parts) {
        for (AutoCloseable part : parts) {
            if (part != null) {
                closeAndLogFailure(part);
            }
        }
    }

    private static void closeAndLogFailure(AutoCloseable part) {
        try {
            part.close();
        } catch (Exception e) {
            LOG.atWarn()
                    .addKeyValue("part", part.getClass().getSimpleName())
                    .setCause(e)
                    .log("Failed to close a component; continuing the shutdown");
        }
    }
}
