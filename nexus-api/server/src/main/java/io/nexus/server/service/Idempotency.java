package io.nexus.server.service;

import io.nexus.cluster.error.Problem;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DedupCommand;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The request id and retry age of one mutating call. It wraps the call's commands so that a retry has no second effect.
 * Immutable.
 */
public final class Idempotency {
    /** A call without a request id. Only the router's own retries of it are recognised. */
    public static final Idempotency NONE = new Idempotency(null, 0, 0);

    /** Any larger age is treated as this one, which is far beyond the window and cannot overflow. */
    private static final long AGE_MILLIS_MAX = TimeUnit.DAYS.toMillis(365);

    private final @Nullable String requestId;
    private final long retryAgeMillis;
    private final long receivedNanos;

    private Idempotency(@Nullable String requestId, long retryAgeMillis, long receivedNanos) {
        this.requestId = requestId;
        this.retryAgeMillis = retryAgeMillis;
        this.receivedNanos = receivedNanos;
    }

    /**
     * Throws a {@code ProblemException} that names an invalid field.
     *
     * @param requestId empty: none
     * @param retryAgeMillis time since the caller sent the first attempt; 0: this is the first attempt
     */
    public static Idempotency of(String requestId, long retryAgeMillis) {
        String id = RequestValidator.requestId(requestId);
        if (retryAgeMillis < 0) {
            throw Problem.field("retry_age_ms", "The value must not be negative, but is %d.", retryAgeMillis)
                    .exception();
        }
        if (id == null && retryAgeMillis > 0) {
            throw Problem.field("retry_age_ms", "A retry must carry the request_id of the first attempt.")
                    .exception();
        }
        return id == null ? NONE : new Idempotency(id, Math.min(retryAgeMillis, AGE_MILLIS_MAX), System.nanoTime());
    }

    public @Nullable String requestId() {
        return requestId;
    }

    public boolean isRetry() {
        return retryAgeMillis > 0;
    }

    /** True if the caller gave a request id, under which the state machines store a receipt. */
    public boolean hasReceipts() {
        return requestId != null;
    }

    /**
     * Wraps a command that the state machine does not remember by itself.
     *
     * @param request the values that must be equal in a retry, of the types that {@link RequestFingerprint} knows
     */
    public Command once(Command command, @Nullable Object... request) {
        return withAge(new DedupCommand.Once(command, RequestFingerprint.of(request)));
    }

    /** Adds the age of a retry to a command, so that the state machine can refuse a retry whose receipt it may have dropped. */
    public Command withAge(Command command) {
        if (!isRetry()) {
            return command;
        }
        long ageMillis = retryAgeMillis + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - receivedNanos);
        return new DedupCommand.Retry(command, ageMillis, retryAgeMillis);
    }
}
