package io.nexus.api.client.gateway;

import io.nexus.api.v1.Allocation;
import java.util.Objects;

/**
 * One session's use of an address or prefix, which a {@link SyncingGateway} keeps until the BNG releases this object. A BNG
 * whose sessions survive a restart saves {@link #allocation} and {@link #token}.
 *
 * <p>Immutable. Instances are compared by identity, because two sessions of one subscriber can have equal allocations.
 */
public final class SessionLease {
    private final Allocation allocation;
    private final String token;

    /**
     * Restores a saved lease for {@link Gateway#synchronizing}.
     *
     * @param token empty if the BNG has not saved it
     * @throws IllegalArgumentException if the allocation lacks its subscriber id, pool id, address or generation
     */
    public SessionLease(Allocation allocation, String token) {
        if (allocation.getSubscriberId().isEmpty()
                || allocation.getPoolId().isEmpty()
                || allocation.getIp().isEmpty()
                || allocation.getGeneration() == 0) {
            throw new IllegalArgumentException(
                    "A lease needs subscriber_id, pool_id, ip and generation: " + allocation);
        }
        this.allocation = allocation;
        this.token = Objects.requireNonNull(token);
    }

    /** Returns the allocation as the cluster granted it. */
    public Allocation allocation() {
        return allocation;
    }

    /** Returns the consistency token of the grant. */
    public String token() {
        return token;
    }

    @Override
    public String toString() {
        return allocation.getIp() + " of " + allocation.getSubscriberId() + " in " + allocation.getPoolId();
    }
}
