package io.nexus.server.watch;

import io.nexus.crdt.Cursor;
import io.nexus.server.watch.WatchEvent.Cause;
import org.jspecify.annotations.Nullable;

/**
 * The serving thread's position in one segment's {@link ChangeRing}. Watchers read no further than this, because only
 * the change sets up to here have been matched against their filters. Serving thread only.
 */
final class DispatchCursor {
    final int stream;
    final ChangeRing ring;

    /** Identifies the current branch. Null while the segment has no position on this node. */
    @Nullable
    Cursor branch;

    long dispatchedSeq;
    private int epoch = -1;

    DispatchCursor(int stream, ChangeRing ring) {
        this.stream = stream;
        this.ring = ring;
    }

    /**
     * Checks whether the ring was reset or has evicted undispatched change sets, and if so skips to its head. Returns
     * the cause of the gap, or null if there is none.
     */
    @Nullable
    Cause detectGap(ChangeRing.View view) {
        Cause cause = epoch != view.epoch() ? Cause.REPLACED : dispatchedSeq < view.oldest() ? Cause.TOO_OLD : null;
        if (cause != null || branch == null) {
            epoch = view.epoch();
            branch = view.head();
            if (cause != null) {
                dispatchedSeq = branch == null ? 0 : branch.seq();
            }
        }
        return cause;
    }
}
