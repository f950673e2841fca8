package io.nexus.api.client.gateway;

import io.nexus.api.v1.Allocation;
import org.jspecify.annotations.Nullable;

/**
 * The cached state of one address. Immutable.
 *
 * @param instance the pool instance, or 0 if unknown; responses do not include it
 * @param snapshotNumber the number of the snapshot during or after which the entry was last updated
 * @param group the pool group through which the holder last got the address; empty if none or unknown
 * @param createdHere whether an allocate of this gateway created the allocation; otherwise it may belong to another BNG
 * @param respondedNanos when a response last reported the allocation, or 0 if only the watch did
 * @param grant the latest request of this gateway that started or renewed the lease; null if there was none
 */
record CacheEntry(
        Allocation allocation,
        int instance,
        long snapshotNumber,
        String group,
        boolean createdHere,
        long respondedNanos,
        @Nullable Grant grant) {
    Holder holder() {
        return Holder.of(allocation);
    }

    Holder holderInGroup() {
        return group.isEmpty() ? holder() : holder().withPool(group);
    }

    /** Returns this entry as of no snapshot and no pool instance, because a restored pool may have any instance. */
    CacheEntry unconfirmed() {
        return new CacheEntry(allocation, 0, -1, group, createdHere, respondedNanos, grant);
    }

    /** Returns true if this entry shows the same allocation as the cached entry for its address, with no earlier expiry. */
    boolean confirms(CacheEntry existing) {
        return holder().equals(existing.holder())
                && allocation.getGeneration() == existing.allocation.getGeneration()
                && isNewer(allocation, existing.allocation);
    }

    /** Merges this incoming entry with the cached entry for the same address. */
    CacheEntry merge(CacheEntry existing) {
        CacheEntry newer = isNewer(existing) ? this : existing;
        boolean sameHolder = holder().equals(existing.holder());
        boolean isSameGeneration = compareInstances(instance, existing.instance) == 0
                && allocation.getGeneration() == existing.allocation.getGeneration();
        return new CacheEntry(
                newer.allocation,
                newer.instance == 0 ? existing.instance : newer.instance,
                snapshotNumber,
                sameHolder && group.isEmpty() ? existing.group : sameHolder ? group : newer.group,
                isSameGeneration ? createdHere || existing.createdHere : newer.createdHere,
                respondedNanos == 0 ? existing.respondedNanos : respondedNanos,
                isSameGeneration && sameHolder ? Grant.latest(grant, existing.grant) : newer.grant);
    }

    /** Returns true if this allocation is newer than the same holder's allocation of another address. */
    boolean isLater(CacheEntry other) {
        int instanceOrder = compareInstances(instance, other.instance);
        return instanceOrder > 0
                || (instanceOrder == 0 && allocation.getGeneration() > other.allocation.getGeneration());
    }

    boolean isNewer(CacheEntry existing) {
        int instanceOrder = compareInstances(instance, existing.instance);
        return instanceOrder == 0 ? isNewer(allocation, existing.allocation) : instanceOrder > 0;
    }

    private static boolean isNewer(Allocation incoming, Allocation existing) {
        if (incoming.getGeneration() != existing.getGeneration()) {
            return incoming.getGeneration() > existing.getGeneration();
        }
        return incoming.getExpiresAt() == 0
                || (existing.getExpiresAt() != 0 && incoming.getExpiresAt() >= existing.getExpiresAt());
    }

    /** Compares two pool instances. An unknown instance (0) equals any other. */
    static int compareInstances(int one, int other) {
        return one == 0 || other == 0 ? 0 : Integer.compareUnsigned(one, other);
    }
}
