package io.nexus.server.simulation;

import java.util.HashMap;
import java.util.Map;

/**
 * Finds the <em>apparent interval</em> of a BNG whose accounting fails at regular times. If only every fourth report of a session
 * arrives, twice in a row, the BNG seems to report at four times its interval, and a server can no longer see the outages.
 */
final class ApparentIntervals {
    /** A shorter gap may lie between two transmissions of one report. */
    private static final int GAP_MILLIS_MIN = 45_000;

    private record Gap(long millis, long endedMillis) {}

    private final Map<String, Gap> latestBySession = new HashMap<>();
    private final Map<Bng, Gap> repeatedByBng = new HashMap<>();
    private final Map<AccessLine, Long> heardMillis = new HashMap<>();

    void committed(Packet update, long nowMillis) {
        heardMillis.put(update.line(), nowMillis);
        Gap previous = latestBySession.putIfAbsent(update.session(), new Gap(0, nowMillis));
        if (previous == null || nowMillis - previous.endedMillis < GAP_MILLIS_MIN) {
            return;
        }
        Gap gap = new Gap(nowMillis - previous.endedMillis, nowMillis);
        latestBySession.put(update.session(), gap);
        if (gap.millis > update.bng().longestIntervalMillis() * 3 / 2
                && Math.abs(gap.millis - previous.millis) <= gap.millis / 4) {
            repeatedByBng.put(update.bng(), gap);
        }
    }

    /** True if the connection has lost two reports in a row by an apparent interval that its BNG has kept meanwhile. */
    boolean hasLostTwoReports(Connection connection, long nowMillis) {
        long sinceMillis = Math.max(connection.sinceMillis(), heardMillis.getOrDefault(connection.line(), 0L));
        Gap repeated = repeatedByBng.get(connection.bng());
        return repeated != null
                && repeated.endedMillis - sinceMillis > repeated.millis
                && nowMillis - sinceMillis > 2 * repeated.millis;
    }
}
