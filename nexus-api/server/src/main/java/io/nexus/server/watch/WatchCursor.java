package io.nexus.server.watch;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One watcher's cursor in one segment or subtree. Serving thread only, except that its scan is read on a bulk thread.
 */
interface WatchCursor {
    /** Restarts the cursor with a snapshot of the current values. */
    void startSnapshot();

    /** Returns about {@code max} of the next changes in order, or none if there is nothing to send now. */
    List<WatchChange> changes(int max) throws ResyncRequiredException;

    /** Returns the scan that remains to be read, such as the one started by {@link #startSnapshot}, or null. */
    @Nullable
    Scan scan();

    /** Called after all pages of the scan have been sent. */
    void onScanFinished(long seq);

    /**
     * Returns true if the cursor has a resumable position: no snapshot is pending, and this node has reached the
     * position of the resume token.
     */
    boolean isPositioned() throws ResyncRequiredException;

    /**
     * Adds the position up to which the watcher has seen everything. Valid only while the cursor is {@link #isPositioned}.
     */
    void addPositionTo(WatchTokenBuilder token);

    /** Returns the number of change sets that wait to be sent. */
    long lag();

    void close();

    /** Thrown when a cursor cannot continue from its position, so that the watcher must resynchronize. */
    final class ResyncRequiredException extends Exception {
        private static final long serialVersionUID = 1;
        private final WatchEvent.Cause cause;

        ResyncRequiredException(WatchEvent.Cause cause, @Nullable String message) {
            super(message, null, false, false);
            this.cause = cause;
        }

        WatchEvent.Cause resyncCause() {
            return cause;
        }
    }
}
