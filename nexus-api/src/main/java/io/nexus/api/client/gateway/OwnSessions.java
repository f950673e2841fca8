package io.nexus.api.client.gateway;

import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.ReleaseRequest;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Remembers what the cluster last granted to each session of this BNG. The {@link AllocationCache} cannot tell that, because it
 * follows a lease to the subscriber's next BNG. Thread-safe.
 */
final class OwnSessions {
    /** The time after a lease's expiry in which the BNG may still release it. */
    private static final long RETENTION_SECONDS = 600;

    private final String gatewayId;
    private final AllocationCache cache;
    private final Map<Holder, Session> byHolder = new ConcurrentHashMap<>();

    /**
     * One session's view of its lease.
     *
     * @param bng the gateway id under which the session runs; empty for none
     * @param token the token of the latest response; empty if there is none, or a later allocate may have been applied
     * @param isKept whether {@link Gateway#keep} has been called for this session
     */
    record Session(Allocation allocation, String bng, String token, boolean isKept) {}

    OwnSessions(String gatewayId, AllocationCache cache) {
        this.gatewayId = gatewayId;
        this.cache = cache;
    }

    /** Returns the configured id of the BNG, or an empty string. */
    String gatewayId() {
        return gatewayId;
    }

    @Nullable
    Session find(Holder holder) {
        return byHolder.get(cache.inPool(holder));
    }

    /** Returns the first of the configured id, the id that a request states, and the session's id that is not empty. */
    String bngOf(Holder holder, String stated) {
        String named = gatewayId.isEmpty() ? stated : gatewayId;
        Session session = named.isEmpty() ? find(holder) : null;
        return session == null ? named : session.bng;
    }

    /** Returns true if the allocation names a BNG other than this one. */
    static boolean isElsewhere(Allocation allocation, String bng) {
        return !allocation.getGatewayId().isEmpty()
                && !allocation.getGatewayId().equals(bng);
    }

    /** Drops the token. If the allocate's response is lost, the cluster would take it for that of an earlier session. */
    void onAllocating(Holder holder) {
        byHolder.computeIfPresent(
                cache.inPool(holder),
                (key, session) -> new Session(session.allocation, session.bng, "", session.isKept));
    }

    void onAllocated(Allocation allocation, String stated, String token) {
        Holder holder = key(allocation);
        byHolder.put(holder, new Session(allocation, bngOf(holder, stated), token, false));
    }

    /** Notes that the BNG has a session on this allocation, which it may have from before a restart or from a failed BNG. */
    void onKept(Allocation allocation) {
        byHolder.compute(
                key(allocation),
                (key, session) -> session != null
                                && isSame(session.allocation, allocation)
                                && session.allocation.getGatewayId().equals(allocation.getGatewayId())
                        ? new Session(session.allocation, session.bng, session.token, true)
                        : new Session(
                                allocation, gatewayId.isEmpty() ? allocation.getGatewayId() : gatewayId, "", true));
    }

    /** Stores the response to a renewal, unless the session has changed since that was sent. */
    void onRenewed(Session sender, Allocation allocation, String token) {
        byHolder.replace(key(allocation), sender, new Session(allocation, sender.bng, token, true));
    }

    void onReleased(Holder holder) {
        byHolder.remove(cache.inPool(holder));
    }

    /** Forgets the sessions that were never released, once their holders have no lease. */
    void prune(long nowSeconds) {
        byHolder.entrySet()
                .removeIf(entry -> entry.getValue().allocation.getExpiresAt() + RETENTION_SECONDS < nowSeconds
                        && cache.entry(entry.getKey()) == null);
    }

    /**
     * Completes a release so that it can end only this BNG's session. It names the pool, because generations are comparable only
     * within a pool. A release that names no BNG gets no generation of a BNG's lease.
     */
    ReleaseRequest pin(ReleaseRequest original, String requestId, @Nullable CacheEntry cached) {
        Session session = find(Holder.of(original));
        String bng = bngOf(Holder.of(original), original.getGatewayId());
        ReleaseRequest.Builder request =
                original.toBuilder().setRequestId(requestId).setGatewayId(bng);
        Allocation granted = session != null && !bng.isEmpty() && session.bng.equals(bng) ? session.allocation : null;
        Allocation target = cached == null || isElsewhere(cached.allocation(), bng) ? granted : cached.allocation();
        if (target != null && (original.getGeneration() == 0 || original.getGeneration() == target.getGeneration())) {
            request.setPoolId(target.getPoolId()).setGeneration(target.getGeneration());
            if (session != null
                    && isSame(session.allocation, target)
                    && original.getToken().isEmpty()) {
                request.setToken(session.token);
            }
        }
        return request.build();
    }

    private static boolean isSame(Allocation one, Allocation other) {
        return one.getGeneration() == other.getGeneration() && one.getIp().equals(other.getIp());
    }

    private static Holder key(Allocation allocation) {
        return Holder.of(AllocationCache.asStored(allocation));
    }
}
