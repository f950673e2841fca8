package io.nexus.api.client.call;

import io.grpc.MethodDescriptor;
import io.nexus.api.client.node.NodeLink;
import org.jspecify.annotations.Nullable;

/**
 * Describes a unary call and how to route and retry it.
 *
 * @param retryMode when the request may be resent
 * @param route the preferred node, or null if any node serves the call equally well
 * @param priorAttempt a failed attempt on a stream, or null if there was none
 */
public record CallSpec<Q, R>(
        MethodDescriptor<Q, R> method,
        Q request,
        RetryMode retryMode,
        @Nullable Route route,
        @Nullable PriorAttempt priorAttempt) {
    public CallSpec(MethodDescriptor<Q, R> method, Q request, RetryMode retryMode, @Nullable Route route) {
        this(method, request, retryMode, route, null);
    }

    /**
     * A failed attempt that was made before the unary call began.
     *
     * @param sentNanos the {@link System#nanoTime} at which it was sent
     */
    public record PriorAttempt(NodeLink link, Failure failure, long sentNanos) {}

    /** Returns true if the prior attempt may have been applied. */
    boolean possiblyApplied() {
        return priorAttempt != null && priorAttempt.failure.kind() == Failure.Kind.UNKNOWN;
    }

    /** Specifies when a request may be resent. */
    public enum RetryMode {
        /** The request has no effect, so it may be retried and hedged. */
        READ,
        /**
         * The request is idempotent or deduplicated by its request id, so it may be retried after an unknown outcome.
         */
        IDEMPOTENT,
        /** A duplicate could have a second effect, so the request is retried only if it certainly was not applied. */
        AT_MOST_ONCE
    }
}
