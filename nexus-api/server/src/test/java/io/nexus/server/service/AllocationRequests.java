package io.nexus.server.service;

import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.RenewRequest;

/** Starts the request messages that tests pass to the allocation service. */
public final class AllocationRequests {
    private AllocationRequests() {}

    public static AllocateRequest.Builder allocate(String subscriber, String poolId) {
        return AllocateRequest.newBuilder().setSubscriberId(subscriber).setPoolId(poolId);
    }

    public static RenewRequest.Builder renew(String subscriber, String poolId) {
        return RenewRequest.newBuilder().setSubscriberId(subscriber).setPoolId(poolId);
    }

    public static ReleaseRequest.Builder release(String subscriber, String poolId) {
        return ReleaseRequest.newBuilder().setSubscriberId(subscriber).setPoolId(poolId);
    }
}
