package io.nexus.cluster.raft.election;

import io.nexus.cluster.peer.v1.OwnerGoneRequest;
import io.nexus.cluster.peer.v1.SuccessionClaim;
import io.nexus.cluster.raft.election.CandidateSelector.Claim;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Stores recent notices that a leader's process has died, by dead node and sender. A notice expires after two seconds,
 * because the dead node may soon restart. Survivors that have not agreed by then wait for the election timeout. Confined to one thread.
 */
final class FailoverNotices {
    private static final long NOTICE_TTL_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Map<Key, Received> notices = new HashMap<>();

    private record Key(String deadNode, String sender) {}

    private record Received(OwnerGoneRequest notice, long receivedNanos) {}

    void add(OwnerGoneRequest notice, long nowNanos) {
        notices.values().removeIf(old -> nowNanos - old.receivedNanos > NOTICE_TTL_NANOS);
        notices.put(new Key(notice.getGone(), notice.getFrom()), new Received(notice, nowNanos));
    }

    boolean has(String deadNode, String sender, long nowNanos) {
        Received known = notices.get(new Key(deadNode, sender));
        return known != null && nowNanos - known.receivedNanos <= NOTICE_TTL_NANOS;
    }

    /** Returns the unexpired claims for one segment that the dead node led, by sender. */
    Map<String, Claim> claims(String deadNode, int segment, long nowNanos) {
        Map<String, Claim> claims = new HashMap<>();
        notices.forEach((key, value) -> {
            if (key.deadNode.equals(deadNode) && nowNanos - value.receivedNanos <= NOTICE_TTL_NANOS) {
                value.notice.getClaimsList().stream()
                        .filter(claim -> claim.getSegment() == segment)
                        .forEach(claim -> claims.put(key.sender, claim(claim)));
            }
        });
        return claims;
    }

    private static Claim claim(SuccessionClaim claim) {
        return new Claim(claim.getLastTerm(), claim.getLastIndex(), claim.getWilling());
    }
}
