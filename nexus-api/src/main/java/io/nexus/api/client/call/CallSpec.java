package io.nexus.api.client.call;

import io.grpc.MethodDescriptor;
import io.nexus.api.client.node.NodeLink;
import org.jspecify.annotations.Nullable;

/**
 * What is asked, and what may be done about it.
 *
 * @param repeat what may be sent again
 * @param route null for calls that any node serves alike
 * @param earlier how it went when it was sent before, by other means; null: it was not
 */
public record CallSpec<Q, R>(
        MethodDescriptor<Q, R> method,
        Q request,
        Repeat repeat,
        @Nullable Route route,
        @Nullable Earlier earlier) {
    public CallSpec(MethodDescriptor<Q, R> method, Q request, Repeat repeat, @Nullable Route route) {
        this(method, request, repeat, route, null);
    }

    /**
     * An attempt that was not served.
     *
     * @param sentNanos of {@link System#nanoTime}
     */
    public record Earlier(NodeLink link, Failure failure, long sentNanos) {
        public Earlier(NodeLink link, Failure failure) {
            this(link, failure, System.nanoTime());
        }
    }

    /** It may have been carried out before. */
    boolean perhapsDone() {
        return earlier != null && earlier.failure.kind() == Failure.Kind.UNKNOWN;
    }

    /** What may be sent again. */
    public enum Repeat {
        /** Has no effect: may be sent again, and to two nodes at once. */
        READ,
        /** Named by a request id, or idempotent by its body: a repetition gets the first answer. */
        SAFE,
        /** A repetition would be another request: only where the first surely was not served. */
        IF_NOT_DONE
    }
}
