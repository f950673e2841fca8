package io.nexus.api.client;

import io.nexus.api.client.call.CallEnd;
import io.nexus.api.client.call.Failure;
import io.nexus.api.client.node.NodeLink;
import io.nexus.api.client.node.NodeSet;
import io.nexus.api.v1.LookupResponse;
import java.util.concurrent.CompletableFuture;

/** Completes the application's future with the result of a call. */
record FutureAnswer<R>(CompletableFuture<R> future, NodeSet nodes, String requestId) implements CallEnd<R> {
    @Override
    public void answered(R value, NodeLink by) {
        if (value instanceof LookupResponse lookup) {
            nodes.identify(by, lookup.getAnsweredBy());
        }
        BlockingNexus.onNetworkThread(() -> future.complete(value));
    }

    @Override
    public void failed(Failure failure) {
        NexusClientException exception = new NexusClientException(failure, requestId);
        BlockingNexus.onNetworkThread(() -> future.completeExceptionally(exception));
    }

    /**
     * Runs {@code giveUp} once the future is done, so that an application that cancels or completes it cancels the
     * call.
     */
    void onEnd(Runnable giveUp) {
        var unused = future.whenComplete((value, thrown) -> giveUp.run());
    }
}
