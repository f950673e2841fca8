package io.nexus.server.watch;

import io.nexus.cluster.error.Problem;
import org.jspecify.annotations.Nullable;

/**
 * The transport's side of one watch. Called on the serving thread only, and must not block. An implementation notifies
 * the {@link Watches.Watch} when it may be ready again.
 */
public interface WatchSink {
    /** Returns true if the transport accepts another event without queueing it. */
    boolean ready();

    /**
     * Sends an event.
     *
     * @param token the resume token for the position after this event, or "" if there is none yet
     */
    void send(WatchEvent event, String token);

    /** Ends the watch. {@code reason} is null if the last event gave the reason. */
    void end(@Nullable Problem reason);
}
