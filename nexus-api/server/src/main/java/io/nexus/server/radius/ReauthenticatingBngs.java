package io.nexus.server.radius;

import io.nexus.server.radius.plan.LoginPlan;
import io.nexus.server.radius.session.SessionEvidence;
import io.nexus.statemachine.model.Bng;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Remembers the BNGs that have re-authenticated a session with a request that looked like a new login. After a restore, the
 * sessions that the backup has thus protect those that it lacks. Only this node's memory has the list. Thread-safe.
 */
final class ReauthenticatingBngs {
    private static final int ENTRIES_MAX = 16_384;
    private static final long MEMORY_MILLIS = Duration.ofDays(1).toMillis();

    /** The least recently used entry comes first. */
    private final Map<Key, Long> seenAtMillis = new LinkedHashMap<>(16, 0.75f, true);

    /** The pool or pool group keeps tenants apart, because their BNGs may have equal names. */
    private record Key(Bng bng, String sourceId) {}

    void observe(LoginPlan.Request request) {
        if (SessionEvidence.isUnmarkedReauthentication(request.packet(), request.identity(), request.subscriber())) {
            keys(request).forEach(key -> remember(key, request.nowMillis()));
        }
    }

    /** Returns whether the request's BNG has re-authenticated a session of the same pool or pool group within a day. */
    synchronized boolean includes(LoginPlan.Request request) {
        return keys(request).stream()
                .map(seenAtMillis::get)
                .anyMatch(seenAt -> seenAt != null && request.nowMillis() - seenAt < MEMORY_MILLIS);
    }

    private synchronized void remember(Key key, long nowMillis) {
        seenAtMillis.put(key, nowMillis);
        if (seenAtMillis.size() > ENTRIES_MAX) {
            seenAtMillis.remove(seenAtMillis.keySet().iterator().next());
        }
    }

    /** PPP has no renewals, so a repeated session id there more probably comes from a BNG that has restarted. */
    private static List<Key> keys(LoginPlan.Request request) {
        if (!request.packet().text("Framed-Protocol").isEmpty()) {
            return List.of();
        }
        return request.policy().sources().stream()
                .map(source -> new Key(request.identity().bng(), source.id()))
                .toList();
    }
}
