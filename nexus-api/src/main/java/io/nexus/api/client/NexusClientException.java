package io.nexus.api.client;

import io.grpc.Status;
import io.nexus.api.client.call.Failure;
import io.nexus.api.client.call.Failure.Kind;
import java.time.Duration;
import java.util.Optional;

/**
 * The failure of a client call. {@link #kind} says whether a write may have been applied, and {@link #reason}
 * identifies the cause. The message is for people and may change between releases.
 */
public final class NexusClientException extends RuntimeException {
    private final transient Failure failure;
    private final String requestId;

    NexusClientException(Failure failure, String requestId) {
        super(failure.message(), failure.cause());
        this.failure = failure;
        this.requestId = requestId;
    }

    /** Returns the gRPC status code of the attempt that this exception reports. */
    public Status.Code code() {
        return failure.code();
    }

    /**
     * Returns REJECTED if the cluster refused the request, NOT_DONE if the call had no effect and can be retried, or
     * UNKNOWN if a write may have been applied. A read never fails as UNKNOWN.
     */
    public Kind kind() {
        return failure.kind();
    }

    /**
     * Returns a reason from {@code docs/reference/errors.md}, CLIENT_BUSY or CLIENT_CLOSED. Empty for a transport
     * failure.
     */
    public String reason() {
        return failure.reason();
    }

    /** Returns the name of the invalid request field, or an empty string. */
    public String field() {
        return failure.field();
    }

    /** Returns the delay that the node suggested before a retry, if any. */
    public Optional<Duration> retryAfter() {
        return Optional.ofNullable(failure.retryAfter());
    }

    /** Returns the request id with which to resend the request, or an empty string if the call has none. */
    public String requestId() {
        return requestId;
    }
}
