package io.nexus.api.client.gateway;

import io.nexus.api.client.SubscriberIds;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.ReleaseRequest;

/**
 * Identifies the holder of an allocation. A holder has at most one allocation in a pool. Immutable.
 *
 * @param subscriber the subscriber id, normalized with {@link SubscriberIds#kept}
 * @param pool the id of the pool, or of the pool group in the request
 * @param duid the DHCPv6 DUID in any notation, normalized to hex digits; empty if there is none
 * @param iaid the DHCPv6 identity association id, or 0
 */
public record Holder(String subscriber, String pool, String duid, int iaid) {
    public Holder {
        subscriber = SubscriberIds.kept(subscriber);
        duid = duid.isEmpty() ? duid : SubscriberIds.bareHex(duid);
    }

    /** Returns the holder for a subscriber without a DUID or IAID. */
    public static Holder of(String subscriber, String pool) {
        return new Holder(subscriber, pool, "", 0);
    }

    /** Returns a copy for another pool or pool group. */
    Holder withPool(String poolOrGroup) {
        return new Holder(subscriber, poolOrGroup, duid, iaid);
    }

    /** Returns a holder that is equal for every notation of a subscriber id that is a MAC address. */
    Holder canonical() {
        String id = SubscriberIds.canonical(subscriber);
        return id.equals(subscriber) ? this : new Holder(id, pool, duid, iaid);
    }

    static Holder of(Allocation allocation) {
        return new Holder(
                allocation.getSubscriberId(), allocation.getPoolId(), allocation.getDuid(), allocation.getIaid());
    }

    static Holder of(AllocateRequest request) {
        return new Holder(request.getSubscriberId(), request.getPoolId(), request.getDuid(), request.getIaid());
    }

    static Holder of(ReleaseRequest request) {
        return new Holder(request.getSubscriberId(), request.getPoolId(), request.getDuid(), request.getIaid());
    }
}
