package io.nexus.api.client;

import io.nexus.api.v1.AllocationServiceGrpc;
import io.nexus.api.v1.GatewayServiceGrpc;
import io.nexus.api.v1.ReleaseAllRequest;
import io.nexus.api.v1.ReleaseGatewayRequest;
import io.nexus.api.v1.ReleaseGatewayResponse;
import io.nexus.api.v1.ReleaseResponse;
import io.nexus.api.v1.RenewAllRequest;
import io.nexus.api.v1.RenewAllResponse;
import java.util.concurrent.CompletableFuture;

/**
 * Operations on all allocations of a subscriber or a BNG. Thread-safe. Timeouts, failures and threading are those of
 * the {@link NexusClient} that returned this object, which needs no closing.
 */
public final class NexusBulk {
    private final NexusClient client;

    NexusBulk(NexusClient client) {
        this.client = client;
    }

    /**
     * Releases all of a subscriber's allocations, and fails with NO_SUCH_ALLOCATION if there are none. The client does
     * not retry after an unknown outcome, and leaves that decision to the application.
     *
     * @param pool the pool or pool group to release in, or empty for all pools
     */
    public CompletableFuture<ReleaseResponse> releaseSubscriber(String subscriber, String pool) {
        return releaseSubscriber(ReleaseAllRequest.newBuilder()
                .setSubscriberId(subscriber)
                .setPoolId(pool)
                .build());
    }

    /**
     * Like {@link #releaseSubscriber(String, String)}, but the request can carry a request id, so that the application
     * can resend it after an unknown outcome.
     */
    public CompletableFuture<ReleaseResponse> releaseSubscriber(ReleaseAllRequest request) {
        return client.writeAtMostOnce(AllocationServiceGrpc.getReleaseAllMethod(), request);
    }

    /** Extends all of a subscriber's leases, and fails with NO_SUCH_ALLOCATION if there are none. */
    public CompletableFuture<RenewAllResponse> renewSubscriber(RenewAllRequest request) {
        return client.ask(AllocationServiceGrpc.getRenewAllMethod(), request);
    }

    /**
     * Releases all allocations and offers made through a BNG. The client generates a request id if the request has
     * none.
     */
    public CompletableFuture<ReleaseGatewayResponse> releaseGateway(ReleaseGatewayRequest request) {
        return client.ask(GatewayServiceGrpc.getReleaseGatewayMethod(), request);
    }
}
