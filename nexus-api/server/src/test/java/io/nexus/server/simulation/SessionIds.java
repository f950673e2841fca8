package io.nexus.server.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The Acct-Session-Ids of one BNG. Every BNG counts from 1, so ids repeat across BNGs. */
final class SessionIds {
    /** Longer than the time in the network, which Acct-Delay-Time omits, and the rounding of a packet's times. */
    private static final int REUSE_AFTER_MILLIS = Faults.TRANSIT_MILLIS_MAX + 4_000;

    private record Freed(String id, long beganMillis, long endedMillis) {}

    private final Run run;
    private final BngClock clock;
    private final List<Freed> freed = new ArrayList<>();
    private int next = 1;

    SessionIds(Run run, BngClock clock) {
        this.run = run;
        this.clock = clock;
    }

    String fresh() {
        return String.format(Locale.ROOT, "%08X", next++);
    }

    /** The id that was freed last and may be reused by now, or else a fresh one. */
    String reusedOrFresh(boolean sendsDelayTime) {
        // A retransmitted Start would mislead the server about a wrong clock.
        int waitMillis = sendsDelayTime || clock.isAlwaysRight() ? REUSE_AFTER_MILLIS : Bng.DRAIN_MILLIS;
        freed.removeIf(session -> clock.hasJumpedSince(session.beganMillis()));
        for (int i = freed.size() - 1; i >= 0; i--) {
            if (run.loop().now() - freed.get(i).endedMillis() >= waitMillis) {
                run.trace().reached(Scenario.SESSION_ID_REUSED);
                return freed.remove(i).id();
            }
        }
        return fresh();
    }

    /** Offers the id of a session that ends now for reuse. */
    void free(String id, long beganMillis) {
        freed.add(new Freed(id, beganMillis, run.loop().now()));
    }

    void reboot(boolean restartsCounter) {
        freed.clear();
        if (restartsCounter) {
            next = 1;
        }
    }
}
