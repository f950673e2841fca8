package io.nexus.server.service.read;

import io.nexus.crdt.Token;
import io.nexus.server.service.directory.PoolSet;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import org.jspecify.annotations.Nullable;

/**
 * The subject of a read: a subscriber's allocations, the allocation that contains an address, or neither.
 *
 * @param anySpelling whether to try the other spellings of the subscriber id if there is no exact match
 * @param poolId restricts the query to one pool; null for all pools
 * @param space the address space of {@code address}
 * @param token a write that the result must include; null for none
 * @param visiblePools the pools of the caller's scope; null for all pools
 */
public record LookupQuery(
        @Nullable String subscriber,
        boolean anySpelling,
        @Nullable String poolId,
        @Nullable String space,
        @Nullable Prefix address,
        @Nullable Token token,
        @Nullable PoolSet visiblePools) {
    /** Reads no rows; it only asks for the positions of the segments. */
    static final LookupQuery POSITION = new LookupQuery(null, false, null, null, null, null, null);

    public static LookupQuery bySubscriber(String subscriber, @Nullable String poolId) {
        return new LookupQuery(subscriber, false, poolId, null, null, null, null);
    }

    public static LookupQuery byAnySpelling(String subscriber, @Nullable String poolId) {
        return new LookupQuery(subscriber, true, poolId, null, null, null, null);
    }

    public static LookupQuery byAddress(String space, Prefix address) {
        return new LookupQuery(null, false, null, space, address, null, null);
    }

    LookupQuery withToken(@Nullable Token newToken) {
        return new LookupQuery(subscriber, anySpelling, poolId, space, address, newToken, visiblePools);
    }

    public LookupQuery restrictedTo(@Nullable PoolSet pools) {
        return new LookupQuery(subscriber, anySpelling, poolId, space, address, token, pools);
    }

    /** Returns whether the query covers the pool. */
    boolean covers(PoolEntry pool) {
        return (poolId == null || poolId.equals(pool.spec().id()))
                && (visiblePools == null || visiblePools.contains(pool));
    }

    /** Returns whether the query could find an allocation in the pool. */
    boolean mayMatch(PoolEntry pool) {
        return covers(pool)
                && (address == null
                        || (pool.spec().space().equals(space)
                                && pool.spec().everOwned().overlaps(address)));
    }

    /** Returns whether an allocation that another node returned belongs to the queried pool. */
    boolean matchesPool(Allocation allocation) {
        return poolId == null || poolId.equals(allocation.poolId());
    }

    boolean isPositionOnly() {
        return subscriber == null && address == null;
    }
}
