package io.nexus.api.raft.election;

import io.nexus.api.peer.v1.OwnerGoneRequest;
import io.nexus.api.peer.v1.SuccessionClaim;
import io.nexus.api.raft.election.CandidateSelector.Claim;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Stores recent notices that a leader's process has died, by dead node and sender. A notice expires after two seconds:
 * by then the Ratis election timeout has fired, and the dead node may soon restart. Confined to one thread.
 */
final class FailoverNotices {
    private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Map<Key, Heard> heard = new HashMap<>();

    private record Key(String gone, String from) {}

    private record Heard(OwnerGoneRequest notice, long nanos) {}

    void add(OwnerGoneRequest notice, long nowNanos) {
        heard.values().removeIf(old -> nowNanos - old.nanos > VALID_NANOS);
        heard.put(new Key(notice.getGone(), notice.getFrom()), new Heard(notice, nowNanos));
    }

    boolean has(String gone, String from, long nowNanos) {
        Heard known = heard.get(new Key(gone, from));
        return known != null && nowNanos - known.nanos <= VALID_NANOS;
    }

    /** Returns the unexpired claims for one segment that the dead node led, by sender. */
    Map<String, Claim> claims(String gone, int segment, long nowNanos) {
        Map<String, Claim> claims = new HashMap<>();
        heard.forEach((key, value) -> {
            if (key.gone.equals(gone) && nowNanos - value.nanos <= VALID_NANOS) {
                value.notice.getClaimsList().stream()
                        .filter(claim -> claim.getSegment() == segment)
                        .forEach(claim -> claims.put(key.from, claim(claim)));
            }
        });
        return claims;
    }

    private static Claim claim(SuccessionClaim claim) {
        return new Claim(claim.getLastTerm(), claim.getLastIndex(), claim.getWilling());
    }
}
