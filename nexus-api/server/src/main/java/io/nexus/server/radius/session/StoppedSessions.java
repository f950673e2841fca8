package io.nexus.server.radius.session;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Tracks the sessions that recently stopped on this node, so that their records can be deleted once no late report is
 * expected. The list is not persistent: after a restart, a stopped record stays until the subscriber's next session.
 * Thread-safe, never blocks.
 */
final class StoppedSessions {
    /** A BNG may retransmit a report for minutes. */
    private static final long RETENTION_MILLIS = 600_000;
    /** Beyond this number, the oldest record is deleted early. */
    private static final int SESSIONS_MAX = 32_768;
    /** Spreads out the deletions after many sessions have stopped at once. */
    private static final int DELETIONS_PER_STOP_MAX = 2;

    private final Deque<Stopped> sessions = new ArrayDeque<>(); // oldest first; guarded by this

    /**
     * A stopped session.
     *
     * @param version the version of its session record
     */
    record Stopped(String subscriber, String version, long atMillis) {}

    /** Adds a stopped session and returns the sessions whose records can be deleted now. */
    synchronized List<Stopped> add(Stopped latest) {
        sessions.addLast(latest);
        return takeDue(latest.atMillis, DELETIONS_PER_STOP_MAX);
    }

    /** Removes and returns up to {@code max} sessions whose records can be deleted now. */
    synchronized List<Stopped> takeDue(long nowMillis, int max) {
        List<Stopped> due = new ArrayList<>();
        while (due.size() < max && !sessions.isEmpty() && isDue(sessions.getFirst(), nowMillis)) {
            due.add(sessions.removeFirst());
        }
        return due;
    }

    private boolean isDue(Stopped oldest, long nowMillis) {
        return sessions.size() > SESSIONS_MAX || nowMillis - oldest.atMillis > RETENTION_MILLIS;
    }
}
