package io.nexus.api.client.gateway;

import io.nexus.api.client.SubscriberIds;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.ReleaseRequest;

/**
 * Who holds something in a pool: what makes an allocation one's own.
 *
 * @param pool or the group by whose id it was asked for
 */
public record Holder(String subscriber, String pool, String duid, int iaid) {
    public Holder {
        subscriber = SubscriberIds.kept(subscriber);
        duid = duid.isEmpty() ? duid : SubscriberIds.bareHex(duid);
    }

    /** A subscriber that is known by its id alone. */
    public static Holder of(String subscriber, String pool) {
        return new Holder(subscriber, pool, "", 0);
    }

    /** The same with another pool or group. */
    Holder in(String other) {
        return new Holder(subscriber, other, duid, iaid);
    }

    /** The same holder for every notation of a subscriber id that is a MAC address. */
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
