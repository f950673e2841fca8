package io.nexus.api.transport.radius;

import io.nexus.api.service.allocation.BngReleaseService;
import io.nexus.api.transport.radius.packet.RadiusPacket;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * BNG restarts at feature level 0; {@link BngRestarts} replaces this class once the upgrade is finalized.
 *
 * <p>Gateways that restarted, or are about to: their sessions are over. A report is repeated until it is answered, and the
 * gateway has new sessions by then, so what counts is when it restarted: Acct-Delay-Time says so, from the time when the
 * RADIUS server got the report, which asks one node after the other. For a gateway that does not send that, or sends the
 * same packet with 0 again, it is the time of the first report, which this node remembers until it has done what was asked.
 * Thread-safe, never blocks.
 */
final class BaseLevelRestarts {
    /** More than one second of Acct-Delay-Time may be, and what clocks of nodes differ. */
    private static final long SLACK_MILLIS = 5_000;
    /** Whoever reports nothing for so long reports another restart. */
    private static final long REPEATED_WITHIN_MILLIS = 600_000;
    /** Of more gateways that wait at one time the oldest is forgotten. */
    private static final int WAITING_MAX = 1_024;

    private static final long MILLIS_PER_SECOND = 1_000;

    private final BngReleaseService gateways;
    private final InstantSource clock;

    private final Map<String, Waiting> waiting = new LinkedHashMap<>() { // by gateway; guarded by itself
                @Override
                protected boolean removeEldestEntry(Map.Entry<String, Waiting> eldest) {
                    return size() > WAITING_MAX;
                }
            };

    BaseLevelRestarts(BngReleaseService gateways, InstantSource clock) {
        this.gateways = gateways;
        this.clock = clock;
    }

    /** A restart of which not every session is ended yet. */
    private record Waiting(long restartedMillis, long reportedMillis) {}

    /** Releases what the gateway's subscribers had before, and do not use again since. */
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
