package io.nexus.statemachine.model;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The result of parsing text: either a value or a description of the problem, never both.
 *
 * @param problem a message for the API's caller, which is shown after the field's name
 */
public record Parsed<T>(@Nullable T value, @Nullable String problem) {
    public Parsed {
        if ((value == null) == (problem == null)) {
            throw new IllegalArgumentException("Exactly one of value and problem must be set");
        }
    }

    public static <T> Parsed<T> ok(T value) {
        return new Parsed<>(value, null);
    }

    /** Returns a failed result with a formatted problem. */
    public static <T> Parsed<T> bad(String format, Object... args) {
        return new Parsed<>(null, String.format(Locale.ROOT, format, args));
    }

    /** Converts a failed result to another value type. Must not be called on a successful result. */
    <U> Parsed<U> recast() {
        return new Parsed<>(null, problem);
    }

    public boolean isOk() {
        return problem == null;
    }

    /** Returns the value, or throws an IllegalArgumentException with the problem as its message. */
    public T get() {
        if (value == null) {
            throw new IllegalArgumentException(problem);
        }
        return value;
    }
}
