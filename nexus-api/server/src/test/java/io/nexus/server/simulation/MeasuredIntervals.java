package io.nexus.server.simulation;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Tracks whether each session of one lease has stopped or shown its interval. Otherwise silence is no evidence against it. */
final class MeasuredIntervals {
    /** The 60 s of RFC 2869, less the time in the network. */
    private static final int GAP_MILLIS_MIN = 60_000 - Faults.TRANSIT_MILLIS_MAX;

    private final long gapMillisMax;
    private final Map<String, Long> committedMillis = new HashMap<>();
    private final Set<String> unmeasured = new HashSet<>();

    MeasuredIntervals(Isp isp) {
        gapMillisMax = isp.shortestLeaseMillis() / 3 + Faults.TRANSIT_MILLIS_MAX;
    }

    void reported(Packet report, long nowMillis, boolean isCommitted) {
        String session = report.session();
        if (report.isStop()) {
            // With a reused id or a wrong clock, the Stop may seem to be that of an earlier session.
            if (isCommitted
                    && !report.bng().hasReusedSessionIds()
                    && report.bng().clock.isAlwaysRight()) {
                unmeasured.remove(session);
            }
            committedMillis.remove(session);
            return;
        }
        Long previous = isCommitted ? committedMillis.put(session, nowMillis) : committedMillis.get(session);
        if (previous == null || !report.isInterimUpdate()) {
            unmeasured.add(session);
        } else if (isCommitted && nowMillis - previous >= GAP_MILLIS_MIN && nowMillis - previous <= gapMillisMax) {
            unmeasured.remove(session);
        }
    }

    boolean areAllKnown() {
        return unmeasured.isEmpty();
    }
}
