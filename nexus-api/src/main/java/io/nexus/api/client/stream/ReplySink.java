package io.nexus.api.client.stream;

import io.nexus.api.v1.Reply;

/** Receives the result of a streamed call: exactly one method is called, once. Must not block. */
public interface ReplySink {
    /** Receives the node's reply, which may be an error for this call alone. */
    void onReply(Reply reply);

    /**
     * Reports that the stream ended or the call timed out before a reply arrived.
     *
     * @param sent false if the call had no effect, because it was never sent or the node refused to open the stream
     */
    void onFailure(Throwable cause, boolean sent);
}
