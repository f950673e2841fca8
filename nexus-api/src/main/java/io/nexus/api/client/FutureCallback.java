package io.nexus.api.client;

import io.nexus.api.client.call.CallCallback;
import io.nexus.api.client.call.Failure;
import io.nexus.api.client.node.NodeLink;
import io.nexus.api.client.node.NodeSet;
import io.nexus.api.v1.LookupResponse;
import java.util.concurrent.CompletableFuture;

/** Completes the application's future with the result of a call. */
record FutureCallback<R>(CompletableFuture<R> future, NodeSet nodes, String requestId) implements CallCallback<R> {
    @Override
    public void onResponse(R value, NodeLink responder) {
        if (value instanceof LookupResponse lookup) {
            nodes.identify(responder, lookup.getAnsweredBy());
        }
        BlockingNexus.runCallback(() -> future.complete(value));
    }

    @Override
    public void onFailure(Failure failure) {
        NexusClientException exception = new NexusClientException(failure, requestId);
        BlockingNexus.runCallback(() -> future.completeExceptionally(exception));
    }

    /**
     * Runs {@code cancelCall} once the future is done, so that an application that cancels or completes it cancels the
     * call.
     */
    void cancelWhenDone(Runnable cancelCall) {
        var unused = future.whenComplete((value, thrown) -> cancelCall.run());
    }
}
