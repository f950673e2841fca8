package io.nexus.api.client.gateway;

import io.nexus.api.client.SubscriberIds;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.SessionEnd;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Holds a BNG's running sessions and pending requests under one lock, so that a reading misses neither. Thread-safe. */
final class SessionTable {
    private static final int SUBSCRIBER_BYTES_MAX = 256;

    private final Map<String, List<AddressUse>> byAddress = new HashMap<>();
    private final Map<String, List<Pending>> bySubscriber = new HashMap<>();
    private long started;

    /** A request that awaits its answer. */
    record Pending(String subscriber, CompletableFuture<Boolean> finished) {}

    /** A session, and the number of sessions that started before it. */
    private record Running(SessionLease lease, long number) {}

    /** One holder's sessions on one address. The cluster has one claim for them all, which the latest grant identifies. */
    private static final class AddressUse {
        final List<Running> sessions = new ArrayList<>(1);
        SessionLease latest;

        AddressUse(SessionLease latest) {
            this.latest = latest;
        }
    }

    synchronized Pending begin(String subscriber) {
        Pending request = new Pending(subscriber, new CompletableFuture<>());
        bySubscriber
                .computeIfAbsent(normalized(subscriber), id -> new ArrayList<>(1))
                .add(request);
        return request;
    }

    /** Ends a request. The caller has already added its session, if there is one. */
    void finish(Pending request) {
        synchronized (this) {
            removeFrom(bySubscriber, normalized(request.subscriber), request);
        }
        request.finished.complete(true);
    }

    /** Returns a future that completes after the requests that the subscriber has pending now. */
    synchronized CompletableFuture<Void> afterPending(String subscriber) {
        return CompletableFuture.allOf(bySubscriber.getOrDefault(normalized(subscriber), List.of()).stream()
                .map(Pending::finished)
                .toArray(CompletableFuture<?>[]::new));
    }

    synchronized SessionLease add(SessionLease lease) {
        AddressUse use = find(lease.allocation());
        if (use == null) {
            use = new AddressUse(lease);
            byAddress
                    .computeIfAbsent(lease.allocation().getIp(), ip -> new ArrayList<>(1))
                    .add(use);
        }
        use.latest = lease;
        use.sessions.add(new Running(lease, started++));
        return lease;
    }

    /** The offer of a running session's lease is a repeated grant, so the release has to quote its token. */
    synchronized Allocation noteOffer(SessionLease offer) {
        AddressUse use = find(offer.allocation());
        if (use != null
                && use.latest.allocation().getGeneration() == offer.allocation().getGeneration()) {
            use.latest = new SessionLease(use.latest.allocation(), offer.token());
        }
        return offer.allocation();
    }

    /** Removes a session. Returns the latest grant of its address, or null if the table lacks the session. */
    synchronized @Nullable SessionLease remove(SessionLease lease) {
        AddressUse use = find(lease.allocation());
        if (use == null || !use.sessions.removeIf(session -> session.lease.equals(lease))) {
            return null;
        }
        if (use.sessions.isEmpty()) {
            removeFrom(byAddress, lease.allocation().getIp(), use);
        }
        return use.latest;
    }

    synchronized boolean isInUse(Allocation allocation) {
        return find(allocation) != null;
    }

    /** Counts the sessions that have ever started. */
    synchronized long started() {
        return started;
    }

    /** Returns the sessions that the entry names, among those that were up when {@link #started} had this value. */
    synchronized List<SessionLease> named(SessionEnd end, long startedBefore) {
        AddressUse use = find(
                end.getIp(),
                new Holder(normalized(end.getSubscriberId()), end.getPoolId(), end.getDuid(), end.getIaid()));
        return use == null
                ? List.of()
                : use.sessions.stream()
                        .filter(session -> session.number < startedBefore)
                        .map(Running::lease)
                        .toList();
    }

    synchronized List<SessionLease> leases() {
        return byAddress.values().stream()
                .flatMap(List::stream)
                .flatMap(use -> use.sessions.stream())
                .map(Running::lease)
                .toList();
    }

    /** Reads the pending subscribers and the sessions on the asked addresses, or all sessions if the list is empty. */
    synchronized TablePages read(String token, List<String> asked) {
        Stream<List<AddressUse>> uses = asked.isEmpty()
                ? byAddress.values().stream()
                : asked.stream().distinct().map(ip -> byAddress.getOrDefault(ip, List.of()));
        return new TablePages(
                token,
                uses.flatMap(List::stream).map(use -> use.latest.allocation()).toList(),
                bySubscriber.values().stream()
                        .flatMap(List::stream)
                        .map(Pending::subscriber)
                        .filter(SessionTable::isValidId)
                        .toList());
    }

    /** An invalid subscriber id gets no grant, and would make the cluster reject the whole page. */
    private static boolean isValidId(String id) {
        return !id.isEmpty()
                && id.getBytes(StandardCharsets.UTF_8).length <= SUBSCRIBER_BYTES_MAX
                && id.chars().noneMatch(Character::isISOControl);
    }

    private @Nullable AddressUse find(Allocation allocation) {
        return find(allocation.getIp(), holderOf(allocation));
    }

    private @Nullable AddressUse find(String ip, Holder holder) {
        return byAddress.getOrDefault(ip, List.of()).stream()
                .filter(use -> holderOf(use.latest.allocation()).equals(holder))
                .findFirst()
                .orElse(null);
    }

    private static Holder holderOf(Allocation allocation) {
        String stored = allocation.getStoredSubscriberId();
        return new Holder(
                normalized(stored.isEmpty() ? allocation.getSubscriberId() : stored),
                allocation.getPoolId(),
                allocation.getDuid(),
                allocation.getIaid());
    }

    /** Returns one spelling for all ids that can reach the same lease, such as ann@ISP.net and ann@isp.net. */
    private static String normalized(String id) {
        int realm = id.lastIndexOf('@');
        return realm < 0
                ? SubscriberIds.canonical(id)
                : id.substring(0, realm) + id.substring(realm).toLowerCase(Locale.ROOT);
    }

    private static <V> void removeFrom(Map<String, List<V>> map, String key, V value) {
        map.computeIfPresent(key, (same, values) -> values.remove(value) && values.isEmpty() ? null : values);
    }
}
