package io.nexus.api.transport.radius;

import io.nexus.api.service.allocation.BngReleaseService;
import io.nexus.api.transport.radius.packet.RadiusPacket;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Handles Accounting-On and Accounting-Off at feature level 0 by releasing the BNG's leases. {@link BngRestarts}
 * replaces this class once the upgrade is finalized.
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
    private static final long REPEATED_WITHIN_MILLIS = 600_000;
    /** If more BNGs have a pending restart, the oldest entry is dropped. */
    private static final int WAITING_MAX = 1_024;

    private static final long MILLIS_PER_SECOND = 1_000;

    private final BngReleaseService gateways;
    private final InstantSource clock;

    private final Map<String, Waiting> waiting = new LinkedHashMap<>() { // by BNG id; guarded by itself
                @Override
                protected boolean removeEldestEntry(Map.Entry<String, Waiting> eldest) {
                    return size() > WAITING_MAX;
                }
            };

    BaseLevelRestarts(BngReleaseService gateways, InstantSource clock) {
        this.gateways = gateways;
        this.clock = clock;
    }

    /** A restart whose sessions have not all been released yet. */
    private record Waiting(long restartedMillis, long reportedMillis) {}

    /** Releases the leases that the BNG's subscribers had before the restart and have not renewed since. */
    CompletableFuture<Void> report(RadiusPacket packet, long deadlineNanos) {
        long now = clock.millis();
        long delaySeconds = Math.min(packet.whole("Acct-Delay-Time"), now / MILLIS_PER_SECOND);
        long reported = packet.receivedMillis(now) - delaySeconds * MILLIS_PER_SECOND;
        long first = delaySeconds > 0 ? reported : first(packet.gateway(), reported, now);
        boolean isJustNow = now - first < MILLIS_PER_SECOND;
        long restarted = Math.max(1, isJustNow ? first : first - SLACK_MILLIS);
        return gateways.releaseIdle(packet.gateway(), restarted, deadlineNanos)
                .thenAccept(released -> done(packet.gateway()));
    }

    private long first(String gateway, long restartedMillis, long now) {
        synchronized (waiting) {
            Waiting known = waiting.get(gateway);
            boolean isRepeated = known != null && now - known.reportedMillis < REPEATED_WITHIN_MILLIS;
            long first =
                    isRepeated && known != null ? Math.min(known.restartedMillis, restartedMillis) : restartedMillis;
            waiting.put(gateway, new Waiting(first, now));
            return first;
        }
    }

    private void done(String gateway) {
        synchronized (waiting) {
            waiting.remove(gateway);
        }
    }
}
