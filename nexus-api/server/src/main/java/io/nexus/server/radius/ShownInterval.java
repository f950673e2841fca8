package io.nexus.server.radius;

import io.nexus.server.radius.packet.PacketIdentity;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.radius.session.LeaseSource;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.statemachine.allocator.session.ReportInterval;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.PoolEntry;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Finds the interval at which a BNG has been seen to send its Interim-Updates. Pure.
 *
 * <p>An interval counts as shown if half of up to 16 recent gaps between two accounting packets of a session agree on it. Each
 * node keeps the result in memory. If the BNG obeys the Access-Accept, only shadow mode shows the BNG's own setting.
 */
final class ShownInterval {
    private ShownInterval() {}

    /** Returns the shortest interval that the login's BNG has shown in the login's pools, or else {@link Long#MAX_VALUE}. */
    static long seconds(RadiusPacket login, List<LeaseSource> sources, PoolDirectory directory) {
        long shortest = Long.MAX_VALUE;
        Bng bng = PacketIdentity.bngOf(login);
        for (LeaseSource source : sources) {
            for (String poolId : source.poolIds()) {
                PoolEntry pool = directory.byId(poolId);
                if (pool != null) {
                    shortest = Math.min(shortest, directory.shownIntervalSeconds(pool.instance(), bng));
                }
            }
        }
        return withoutDelays(shortest);
    }

    /** A retransmitted report shortens the gap to the next one, so a gap a little below the minimum of RFC 2869 counts as that minimum. */
    private static long withoutDelays(long shownSeconds) {
        long minimum = TimeUnit.MILLISECONDS.toSeconds(ReportInterval.STANDARD_MILLIS_MIN);
        return shownSeconds > minimum * 2 / 3 ? Math.max(shownSeconds, minimum) : shownSeconds;
    }
}
