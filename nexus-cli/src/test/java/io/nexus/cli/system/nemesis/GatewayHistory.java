package io.nexus.cli.system.nemesis;

import io.nexus.api.client.gateway.SessionLease;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Records the sessions of all {@link SyncingBng}s, and counts what the BNGs have done. Thread-safe. */
final class GatewayHistory {
    static final String SESSIONS = "sessions";
    static final String ADDRESSES_PASSED = "addresses that passed to another subscriber";
    static final String MOVES = "sessions told to end after a move";

    private final Map<SessionLease, GatewaySession> sessions = new LinkedHashMap<>();
    /** Kept apart from the sessions, because an order can arrive before the start of its session is recorded. */
    private final Map<SessionLease, Map<String, Long>> orders = new HashMap<>();

    private final Map<String, String> lastSubscriberByAddress = new HashMap<>();
    private final Map<String, Integer> counts = new TreeMap<>();

    synchronized void started(String bng, String subscriber, SessionLease lease, long requestedNanos) {
        String address = lease.allocation().getIp();
        sessions.put(
                lease,
                new GatewaySession(
                        bng, subscriber, address, requestedNanos, System.nanoTime(), GatewaySession.RUNNING, Map.of()));
        count(SESSIONS);
        String previous = lastSubscriberByAddress.put(address, subscriber);
        if (previous != null && !previous.equals(subscriber)) {
            count(ADDRESSES_PASSED);
        }
    }

    synchronized void ended(SessionLease lease) {
        sessions.put(lease, Objects.requireNonNull(sessions.get(lease)).endedAt(System.nanoTime()));
    }

    synchronized void toldToEnd(SessionLease lease, String reason) {
        Long earlier = orders.computeIfAbsent(lease, key -> new HashMap<>()).putIfAbsent(reason, System.nanoTime());
        if (earlier == null && reason.equals(GatewayChecker.MOVED)) {
            count(MOVES);
        }
    }

    synchronized boolean wasToldToEnd(SessionLease lease) {
        return orders.containsKey(lease);
    }

    /** Returns all sessions so far, in the order in which they started. */
    synchronized List<GatewaySession> sessions() {
        return sessions.entrySet().stream()
                .map(entry -> entry.getValue().withOrders(orders.getOrDefault(entry.getKey(), Map.of())))
                .toList();
    }

    synchronized void count(String event) {
        counts.merge(event, 1, Integer::sum);
    }

    synchronized int countOf(String event) {
        return counts.getOrDefault(event, 0);
    }

    synchronized Map<String, Integer> counts() {
        return new TreeMap<>(counts);
    }
}
