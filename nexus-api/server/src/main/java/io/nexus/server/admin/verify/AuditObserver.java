package io.nexus.server.admin.verify;

import io.nexus.cluster.error.Problem;
import org.jspecify.annotations.Nullable;

/** Receives the responses of an audit or a verification. The audit threads call it, never concurrently. */
interface AuditObserver<T> {
    void onResponse(T response);

    /**
     * Ends the stream; no call follows.
     *
     * @param failure null if all responses were delivered
     */
    void onFinished(@Nullable Problem failure);
}
