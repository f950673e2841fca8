package io.nexus.server.service.cluster;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.membership.clock.LeaseClock;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.function.Supplier;

/**
 * Lets the operator confirm a wall time that is ahead of the log. The operator states the date, because the caller's machine
 * may have the same wrong clock as the nodes. Thread-safe; never blocks.
 */
public final class ClockService {
    private final Supplier<LeaseClock> leaseClock;

    public ClockService(Supplier<LeaseClock> leaseClock) {
        this.leaseClock = leaseClock;
    }

    /** Returns by how many milliseconds the lease clock stepped, or throws a {@code ProblemException}. */
    public long confirm(String date) {
        LeaseClock clock = leaseClock.get();
        if (clock.publishedMillis() == 0) {
            throw Problem.retry(
                            Reason.NODE_STARTING,
                            Duration.ofSeconds(1),
                            "This node has not compared its clock with the other nodes yet. Retry in a second.")
                    .exception();
        }
        long wallMillis = clock.clusterWallMillis().orElse(0);
        String today = LocalDate.ofInstant(Instant.ofEpochMilli(wallMillis), ZoneOffset.UTC)
                .toString();
        if (!today.equals(date)) {
            throw Problem.field(
                            "date",
                            "The nodes' clocks show %s in UTC. If that is not today's date, correct them first.",
                            today)
                    .exception();
        }
        return clock.confirm(wallMillis);
    }
}
