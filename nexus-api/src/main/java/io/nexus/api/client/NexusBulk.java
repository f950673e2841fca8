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
 * What is done to all that a subscriber or a gateway has. Calls, futures and threads are those of {@link NexusClient}, to
 * which this belongs; nothing of its own has to be closed.
 */
public final class NexusBulk {
    private final NexusClient client;

    NexusBulk(NexusClient client) {
        this.client = client;
    }

    /**
     * Releases everything that the subscriber holds. Not retried automatically after an unknown outcome, because a cluster
     * at feature level 0 would also free what was given since.
     *
     * @param pool only in this pool or group; empty: in all
     */
    public CompletableFuture<ReleaseResponse> releaseSubscriber(String subscriber, String pool) {
        return releaseSubscriber(ReleaseAllRequest.newBuilder()
                .setSubscriberId(subscriber)
                .setPoolId(pool)
                .build());
    }

    /** The same with a request id of the caller's, to send it again after an unknown outcome. */
    public CompletableFuture<ReleaseResponse> releaseSubscriber(ReleaseAllRequest request) {
        return client.once(AllocationServiceGrpc.getReleaseAllMethod(), request);
    }

    /** Extends every lease of the subscriber. */
    public CompletableFuture<RenewAllResponse> renewSubscriber(RenewAllRequest request) {
        return client.ask(AllocationServiceGrpc.getRenewAllMethod(), request);
    }

    /** Releases everything that was given through a gateway, under the request's id or a new one. */
    public CompletableFuture<ReleaseGatewayResponse> releaseGateway(ReleaseGatewayRequest request) {
        return client.ask(GatewayServiceGrpc.getReleaseGatewayMethod(), request);
    }
}
