package io.nexus.server.radius.transport;

import io.nexus.server.radius.transport.codec.Attribute;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Orders the requests that wait for a call to the cluster. After a start or an election, thousands of them are reports that the
 * node has acknowledged already. The queue <em>postpones</em> those, so that they delay no request that a BNG still waits for.
 *
 * <p>Requests with the same User-Name, or without one the same Acct-Session-Id, keep their order. An Accounting-On or
 * Accounting-Off overtakes nothing. The dispatcher limits the size. Not thread-safe.
 */
final class DecisionQueue {
    /** Postponed reports get at least one of this many turns, so that a reconnect storm does not starve them. */
    private static final int TURNS_PER_POSTPONED = 4;

    private final Deque<PendingRequest> requests = new ArrayDeque<>();

    /** By {@link #orderKey}, oldest first. */
    private final Map<Attribute, PendingRequest> postponed = new LinkedHashMap<>();

    private int logins;
    private int turns;

    void add(PendingRequest request) {
        requests.addLast(request);
        logins += request.packet.isAccounting() ? 0 : 1;
    }

    /** Removes the request whose turn it is. The queue must not be empty. */
    PendingRequest remove() {
        boolean isTurnOfPostponed = ++turns % TURNS_PER_POSTPONED == 0;
        while (!requests.isEmpty()) {
            Attribute key = orderKey(requests.getFirst().packet);
            if (!postponed.isEmpty()) {
                if (key == null || isTurnOfPostponed) {
                    break;
                }
                PendingRequest earlier = postponed.remove(key);
                if (earlier != null) {
                    return earlier;
                }
            }
            PendingRequest next = requests.removeFirst();
            if (key == null || !next.isEnded || !next.isDispensable) {
                logins -= next.packet.isAccounting() ? 0 : 1;
                return next;
            }
            postponed.put(key, next);
        }
        Iterator<PendingRequest> reports = postponed.values().iterator();
        PendingRequest oldest = reports.next();
        reports.remove();
        return oldest;
    }

    /** Returns null for a request that may concern any session. */
    private static @Nullable Attribute orderKey(ClientPacket packet) {
        if (packet.isAccountingOnOrOff()) {
            return null;
        }
        Attribute user = packet.message().first(Attribute.USER_NAME);
        return user != null ? user : packet.message().first(Attribute.ACCT_SESSION_ID);
    }

    /** Returns how long the oldest request has queued, apart from the postponed ones. */
    long delayNanos(long nowNanos) {
        PendingRequest oldest = requests.peekFirst();
        return oldest == null ? 0 : nowNanos - oldest.queuedNanos;
    }

    boolean hasPostponed() {
        return !postponed.isEmpty();
    }

    int size() {
        return requests.size() + postponed.size();
    }

    boolean isEmpty() {
        return size() == 0;
    }

    int logins() {
        return logins;
    }
}
