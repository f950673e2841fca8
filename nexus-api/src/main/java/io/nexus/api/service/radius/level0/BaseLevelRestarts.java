package io.nexus.api.service.radius.level0;

import io.nexus.api.service.access.CallContext;
import io.nexus.api.service.allocation.BngReleaseService;
import io.nexus.api.service.radius.packet.RadiusPacket;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Handles Accounting-On and Accounting-Off at feature level 0 by releasing the BNG's leases.
 *
 * <p>A BNG retransmits the report until it is answered, and may have new sessions by then. So only leases from before
 * the restart may be released. The restart time is the time at which the RADIUS server received the report, minus
 * Acct-Delay-Time; the server may have tried other nodes since. If the BNG omits Acct-Delay-Time or repeats it as 0,
 * the time of the first report counts, which this node remembers until the release has succeeded.
 *
 * <p>Thread-safe, never blocks.
 */
final class BaseLevelRestarts {
    /** Covers the one-second resolution of Acct-Delay-Time and the clock skew between nodes. */
    private static final long SLACK_MILLIS = 5_000;
    /** A report after a longer silence is about a new restart. */
    private static final long RETRANSMISSION_WINDOW_MILLIS = 600_000;
    /** If more BNGs have a pending restart, the oldest entry is dropped. */
    private static final int PENDING_RESTARTS_MAX = 1_024;

    private static final long MILLIS_PER_SECOND = 1_000;

    private final BngReleaseService bngReleases;
    private final InstantSource clock;

    private final Map<String, PendingRestart> pending = new LinkedHashMap<>() { // by BNG id; guarded by itself
                @Override
                protected boolean removeEldestEntry(Map.Entry<String, PendingRestart> eldest) {
                    return size() > PENDING_RESTARTS_MAX;
                }
            };

    BaseLevelRestarts(BngReleaseService bngReleases, InstantSource clock) {
        this.bngReleases = bngReleases;
        this.clock = clock;
    }

    /** A restart whose sessions have not all been released yet. */
    private record PendingRestart(long restartedMillis, long reportedMillis) {}

    /** Releases the leases that the BNG's subscribers had before the restart and have not renewed since. */
    CompletableFuture<Void> report(RadiusPacket packet, CallContext context) {
        long now = clock.millis();
        long delaySeconds = Math.min(packet.integer("Acct-Delay-Time"), now / MILLIS_PER_SECOND);
        long reported = packet.receivedMillis(now) - delaySeconds * MILLIS_PER_SECOND;
        long earliest = delaySeconds > 0 ? reported : earliestRestart(packet.bngId(), reported, now);
        boolean isJustNow = now - earliest < MILLIS_PER_SECOND;
        long restarted = Math.max(1, isJustNow ? earliest : earliest - SLACK_MILLIS);
        return bngReleases
                .releaseIdle(packet.bngId(), restarted, context)
                .thenAccept(released -> clearPending(packet.bngId()));
    }

    private long earliestRestart(String bngId, long restartedMillis, long now) {
        synchronized (pending) {
            PendingRestart known = pending.get(bngId);
            boolean isRetransmission = known != null && now - known.reportedMillis < RETRANSMISSION_WINDOW_MILLIS;
            long earliest = isRetransmission && known != null
                    ? Math.min(known.restartedMillis, restartedMillis)
                    : restartedMillis;
            pending.put(bngId, new PendingRestart(earliest, now));
            return earliest;
        }
    }

    private void clearPending(String bngId) {
        synchronized (pending) {
            pending.remove(bngId);
        }
    }
}
