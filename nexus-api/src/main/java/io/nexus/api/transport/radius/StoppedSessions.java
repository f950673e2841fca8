package io.nexus.api.transport.radius;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * The sessions that ended here not long ago: their records are deleted when no report of them comes any more. A node that
 * restarts has forgotten them; such a record stays until the subscriber's next session. Thread-safe, never blocks.
 */
final class StoppedSessions {
    /** Gateways repeat a report for minutes. */
    private static final long KEPT_MILLIS = 600_000;
    /** Of more the oldest is let go before its time. */
    private static final int KEPT_MAX = 32_768;
    /** What ended together is not deleted together. */
    private static final int DUE_MAX = 2;

    private final Deque<Stopped> kept = new ArrayDeque<>(); // the oldest first; guarded by this

    /** @param version of its record */
    record Stopped(String subscriber, String version, long atMillis) {}

    /** Takes one more; those of which the records can be deleted now. */
    synchronized List<Stopped> add(Stopped latest) {
        kept.addLast(latest);
        List<Stopped> due = new ArrayList<>();
        while (due.size() < DUE_MAX && isDue(kept.getFirst(), latest.atMillis)) {
            due.add(kept.removeFirst());
        }
        return due;
    }

    private boolean isDue(Stopped oldest, long nowMillis) {
        return kept.size() > KEPT_MAX || nowMillis - oldest.atMillis > KEPT_MILLIS;
    }
}
