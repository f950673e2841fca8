package io.nexus.api.client;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The result of a call as a value: {@link Success}, {@link Rejected}, {@link NotDone} or {@link Unknown}. The variant
 * alone determines whether and how to retry. Immutable.
 */
public sealed interface Outcome<R> {

    /**
     * The cluster served the call.
     *
     * @param value the response
     */
    record Success<R>(R value) implements Outcome<R> {}

    /**
     * The cluster rejected the request and changed nothing. The client does not retry it, because the same request
     * would be rejected again.
     *
     * @param reason a reason from {@code docs/reference/errors.md}, or empty if the transport rejected the request
     * @param field the name of the invalid request field, or empty
     * @param message a description for people
     */
    record Rejected<R>(String reason, String field, String message) implements Outcome<R> {}

    /**
     * No node served the call in time, and nothing changed. It is safe to retry.
     *
     * @param reason a reason from {@code docs/reference/errors.md}, CLIENT_BUSY or CLIENT_CLOSED; empty for a transport
     *     failure
     * @param message a description for people
     * @param retryAfter the delay that a node suggested before a retry, if any
     */
    record NotDone<R>(String reason, String message, Optional<Duration> retryAfter) implements Outcome<R> {}

    /**
     * The write may have been applied. Within the deduplication window, resending it with the same request id has no
     * second effect and returns the original response. If the reason is RETRY_EXPIRED, read the current state instead.
     *
     * @param reason a reason from {@code docs/reference/errors.md} or CLIENT_CLOSED; empty for a transport failure
     * @param message a description for people
     * @param requestId the id with which to resend the request, or empty if the call has none
     */
    record Unknown<R>(String reason, String message, String requestId) implements Outcome<R> {}

    /**
     * Converts a call's result to an outcome. The returned future fails only if {@code call} is cancelled or fails with
     * an exception other than {@link NexusClientException}.
     */
    static <R> CompletableFuture<Outcome<R>> of(CompletableFuture<R> call) {
        return call.handle(Outcome::of);
    }

    private static <R> Outcome<R> of(@Nullable R value, @Nullable Throwable thrown) {
        if (thrown == null) {
            return new Success<>(java.util.Objects.requireNonNull(value));
        }
        Throwable cause =
                thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
        if (!(cause instanceof NexusClientException failure)) {
            throw new CompletionException(cause);
        }
        return switch (failure.kind()) {
            case REJECTED -> new Rejected<>(failure.reason(), failure.field(), message(failure));
            case NOT_DONE -> new NotDone<>(failure.reason(), message(failure), failure.retryAfter());
            case UNKNOWN -> new Unknown<>(failure.reason(), message(failure), failure.requestId());
        };
    }

    private static String message(NexusClientException failure) {
        return String.valueOf(failure.getMessage());
    }

    /** Applies the function that matches this variant and returns its result. */
    default <T> T fold(
            Function<R, T> success,
            Function<Rejected<R>, T> rejected,
            Function<NotDone<R>, T> notDone,
            Function<Unknown<R>, T> unknown) {
        if (this instanceof Success<R> s) {
            return success.apply(s.value());
        } else if (this instanceof Rejected<R> r) {
            return rejected.apply(r);
        } else if (this instanceof NotDone<R> n) {
            return notDone.apply(n);
        }
        return unknown.apply((Unknown<R>) this);
    }

    /**
     * Returns the response of a successful call.
     *
     * @throws IllegalStateException if this is not a {@link Success}
     */
    default R value() {
        if (this instanceof Success<R> success) {
            return success.value();
        }
        throw new IllegalStateException("The call did not succeed: " + this);
    }
}
