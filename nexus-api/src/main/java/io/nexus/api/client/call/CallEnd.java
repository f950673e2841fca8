package io.nexus.api.client.call;

import io.nexus.api.client.node.NodeLink;

/** Receives the result of a call: exactly one method is called once, unless the call is cancelled. Must not block. */
public interface CallEnd<R> {
    /**
     * Receives the response.
     *
     * @param by the node that responded
     */
    void answered(R value, NodeLink by);

    void failed(Failure failure);
}
