package io.nexus.server.simulation;

import java.util.HashMap;
import java.util.Map;

/** Records for each BNG since when Interim-Updates of any of its sessions have reached the cluster in every interval. */
final class HeardBngs implements Observer {
    /** Two Interim-Updates of a healthy BNG are at most this much further apart than its interval. */
    private static final int JITTER_MILLIS = 2_000;

    private record Period(long sinceMillis, long untilMillis) {}

    private final Run run;
    private final Map<Bng, Period> periods = new HashMap<>();

    HeardBngs(Run run) {
        this.run = run;
    }

    @Override
    public void answered(Packet packet, Answer answer) {
        if (packet.isInterimUpdate() && answer.refusal() == null && !packet.isThroughSecondProxy()) {
            long now = run.loop().now();
            Bng bng = packet.bng();
            periods.put(
                    bng, new Period(isHeardSince(bng, now) ? periods.get(bng).sinceMillis() : now, now));
        }
    }

    boolean isHeardSince(Bng bng, long millis) {
        Period period = periods.get(bng);
        return period != null
                && period.sinceMillis() <= millis
                && run.loop().now() - period.untilMillis() <= bng.shortestIntervalMillis() + JITTER_MILLIS;
    }

    /** Like {@link #isHeardSince}, and a server need not have learnt the BNG's own interval to know that. */
    boolean isRegularSince(Bng bng, long millis) {
        return isHeardSince(bng, millis)
                && bng.longestIntervalMillis() <= run.isp().shortestLeaseMillis() / 3;
    }
}
