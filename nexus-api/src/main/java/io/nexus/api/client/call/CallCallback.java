package io.nexus.api.client.call;

import io.nexus.api.client.node.NodeLink;

/** Receives the result of a call: exactly one method is called once, unless the call is cancelled. Must not block. */
public interface CallCallback<R> {
    /**
     * Receives the response.
     *
     * @param responder the node that responded
     */
    void onResponse(R value, NodeLink responder);

    void onFailure(Failure failure);
}
