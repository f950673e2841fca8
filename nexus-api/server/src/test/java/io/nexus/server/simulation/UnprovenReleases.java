package io.nexus.server.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Records the releases that may end the claim of a running session on the API, as docs/reference/known-limits.md admits.
 * The record comes from the requests that the BNGs have sent, so a claim that Nexus has ended by mistake cannot excuse itself.
 */
final class UnprovenReleases {
    private record Release(String address, ApiChannel.Attempt attempt, long appliedMillis) {}

    private final List<Release> releases = new ArrayList<>();

    /** Notes that the attempt has changed the row of the address. */
    void applied(ApiChannel.Attempt attempt, String address, long nowMillis) {
        ApiRequest.Type type = attempt.request().type();
        if (type == ApiRequest.Type.RELEASE_WITHOUT_TOKEN
                || type == ApiRequest.Type.RELEASE_WITHOUT_ID
                || type == ApiRequest.Type.RELEASE_OF_BNG) {
            releases.add(new Release(address, attempt, nowMillis));
        }
    }

    /** True if a release may have ended the session's claim between its last renewal and the given time. */
    boolean mayHaveHit(ApiSession session, long untilMillis) {
        return typesThatHit(session, untilMillis).findAny().isPresent();
    }

    /** Returns the limit under which such a release lets a full pool reuse the address before the session's deadline, or null. */
    @Nullable
    Exemption limitOf(ApiSession session, long untilMillis) {
        if (typesThatHit(session, untilMillis).anyMatch(type -> type != ApiRequest.Type.RELEASE_OF_BNG)) {
            return Exemption.LATE_RELEASE;
        }
        return session.isPermanent() && mayHaveHit(session, untilMillis) ? Exemption.RELEASED_WITHOUT_DEADLINE : null;
    }

    private Stream<ApiRequest.Type> typesThatHit(ApiSession session, long untilMillis) {
        return releases.stream()
                .filter(release -> release.address.equals(session.address)
                        && release.appliedMillis >= session.renewedMillis
                        && release.appliedMillis <= untilMillis
                        && mayPassForReleaseOf(session, release.attempt))
                .map(release -> release.attempt.request().type());
    }

    /**
     * Either the failed BNG has released all its leases while its standby has the session, or the subscriber has redialled. A
     * release without a gateway id can hit the subscriber's session at any BNG.
     */
    private static boolean mayPassForReleaseOf(ApiSession session, ApiChannel.Attempt release) {
        if (release.request().type() == ApiRequest.Type.RELEASE_WITHOUT_ID) {
            return session.subscriber.equals(release.line());
        }
        if (!release.gateway().equals(session.allocation().getGatewayId())) {
            return false;
        }
        return release.request().type() == ApiRequest.Type.RELEASE_OF_BNG
                ? !session.bng.id.equals(release.gateway()) || session.takenOverMillis >= release.sentMillis()
                : session.subscriber.equals(release.line()) && release.sentMillis() <= session.requestedMillis;
    }
}
