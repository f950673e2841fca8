package io.nexus.server.service;

import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.PoolEntry;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * An allocation together with its pool, from which a response takes the default gateway and the DNS servers.
 *
 * @param pool null if this node does not know the pool yet
 * @param subscriber the id that a response shows: the caller's spelling if the request named one, else the stored id
 * @param suspectUntilMillis 0, unless the lease has ended and a session may use its address until this time
 */
public record AllocationView(
        Allocation allocation, @Nullable PoolEntry pool, String subscriber, long suspectUntilMillis) {
    /** An export protects an address without a deadline for this long, which is the default of {@code silent_bng_max}. */
    public static final Duration EXPORTED_LEASE_TIME = Duration.ofDays(7);

    public AllocationView(Allocation allocation, @Nullable PoolEntry pool) {
        this(allocation, pool, allocation.holder().subscriber(), 0);
    }

    /** The stored subscriber id if it differs from {@link #subscriber}, else empty. */
    public String otherStoredSubscriber() {
        String stored = allocation.holder().subscriber();
        return stored.equals(subscriber) ? "" : stored;
    }

    /** The same allocation in a response to a request that named this subscriber id. */
    public AllocationView requestedAs(String id) {
        return subscriber.equals(id)
                ? this
                : new AllocationView(allocation, pool, Ids.subscriber(id), suspectUntilMillis);
    }
}
