package io.nexus.cluster.membership.heartbeat;

import java.time.Duration;

/**
 * The timing of heartbeats and failure detection.
 *
 * @param interval the time between two heartbeats to a peer
 * @param timeout the deadline of one heartbeat call, including those sent to confirm leadership
 * @param suspectAfter the number of consecutive failed heartbeats after which a peer is SUSPECT
 * @param ttl the time without a reply after which a peer is DOWN
 */
public record HeartbeatSettings(Duration interval, Duration timeout, int suspectAfter, Duration ttl) {
    public static final HeartbeatSettings DEFAULT =
            new HeartbeatSettings(Duration.ofMillis(500), Duration.ofSeconds(1), 3, Duration.ofSeconds(30));

    public HeartbeatSettings withTtl(Duration newTtl) {
        return new HeartbeatSettings(interval, timeout, suspectAfter, newTtl);
    }
}
