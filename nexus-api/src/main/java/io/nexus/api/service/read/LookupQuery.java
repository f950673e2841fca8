package io.nexus.api.service.read;

import io.nexus.crdt.Token;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Prefix;
import org.jspecify.annotations.Nullable;

/**
 * What is looked for: a subscriber's allocations, the allocation that contains an address, or neither.
 *
 * @param anySpelling without an exact match, the other spellings of the subscriber id are looked for
 * @param poolId only of this pool; null: any
 * @param space of the address
 * @param token a write that the answer should reflect; null: none
 */
public record LookupQuery(
        @Nullable String subscriber,
        boolean anySpelling,
        @Nullable String poolId,
        @Nullable String space,
        @Nullable Prefix address,
        @Nullable Token token) {
    /** Nothing but how far the segments are. */
    static final LookupQuery POSITION = new LookupQuery(null, false, null, null, null, null);

    public static LookupQuery bySubscriber(String subscriber, @Nullable String poolId) {
        return new LookupQuery(subscriber, false, poolId, null, null, null);
    }

    public static LookupQuery byAnySpelling(String subscriber, @Nullable String poolId) {
        return new LookupQuery(subscriber, true, poolId, null, null, null);
    }

    public static LookupQuery byAddress(String space, Prefix address) {
        return new LookupQuery(null, false, null, space, address, null);
    }

    public LookupQuery reflecting(@Nullable Token write) {
        return new LookupQuery(subscriber, anySpelling, poolId, space, address, write);
    }

    /** Whether an allocation that another node found is one that was asked for. */
    boolean wants(Allocation allocation) {
        return poolId == null || poolId.equals(allocation.poolId());
    }
}
