package io.nexus.cli.transfer.export;

import io.nexus.api.v1.AllocType;
import io.nexus.api.v1.Allocation;
import java.util.Optional;

/**
 * Finds the {@code lease_duration} that sqlippool needs for the running sessions. A session's next report replaces the expiry time
 * of its row, even of a pinned one, so a duration below its interval frees an address in use.
 *
 * <p>The advice is the longest time for which Nexus itself has extended a lease. A BNG's observed interval would not be safe,
 * because each session keeps the interval of its own login.
 */
public final class LeaseDurationAdvice {
    private final ReportedSessions sessions;
    private long longestMinutes;

    public LeaseDurationAdvice(ReportedSessions sessions) {
        this.sessions = sessions;
    }

    public void add(Allocation lease) {
        if (lease.getAllocType() != AllocType.ALLOC_TYPE_PERMANENT && sessions.mayRunOn(lease)) {
            // The API rounds the deadline up and the renewal down, which can add a second.
            long seconds = lease.getExpiresAt() - lease.getLastRenewed() - 1;
            longestMinutes = Math.max(longestMinutes, (seconds + 59) / 60);
        }
    }

    /** Returns the advice, unless no lease has a RADIUS session. */
    public Optional<String> text() {
        return longestMinutes == 0
                ? Optional.empty()
                : Optional.of("Set lease_duration = " + 60 * longestMinutes
                        + " in mods-available/sqlippool, or at least three times the longest interim interval"
                        + " of the running sessions. Otherwise their rows can expire in use.");
    }
}
