package io.nexus.cluster.error;

import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Describes why a request failed, independently of the transport.
 *
 * @param reason the error code for programs
 * @param message the text for people, which says what is wrong and what to do next
 * @param field the API's name for the invalid request field, or null
 * @param retryAfter the delay before a retry, or null if a retry would not help
 */
public record Problem(
        Reason reason,
        String message,
        @Nullable String field,
        @Nullable Duration retryAfter) {
    public static Problem of(Reason reason, String format, Object... args) {
        return new Problem(reason, String.format(Locale.ROOT, format, args), null, null);
    }

    /** Reports an invalid field. The message is {@code field: text}, so the field is the subject of the text. */
    public static Problem field(String field, String format, Object... args) {
        return new Problem(Reason.INVALID_FIELD, field + ": " + String.format(Locale.ROOT, format, args), field, null);
    }

    public static Problem retry(Reason reason, Duration after, String format, Object... args) {
        return new Problem(reason, String.format(Locale.ROOT, format, args), null, after);
    }

    public ProblemException exception() {
        return new ProblemException(this);
    }
}
