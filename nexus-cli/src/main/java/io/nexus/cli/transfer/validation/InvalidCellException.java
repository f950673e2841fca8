package io.nexus.cli.transfer.validation;

import io.nexus.statemachine.model.Parsed;
import org.jspecify.annotations.Nullable;

/** Reports an invalid cell. It carries no stack trace. */
public final class InvalidCellException extends RuntimeException {
    private final String field;
    private final boolean needsOption;

    InvalidCellException(String field, String message) {
        this(field, message, false);
    }

    InvalidCellException(String field, String message, boolean needsOption) {
        super(message, null, false, false);
        this.field = field;
        this.needsOption = needsOption;
    }

    /** Returns whether the value is well formed, and an option such as {@code --zone} must say what it means. */
    boolean needsOption() {
        return needsOption;
    }

    String field() {
        return field;
    }

    /** Throws unless the problem is null. */
    static void reject(String field, @Nullable String problem) {
        if (problem != null) {
            throw new InvalidCellException(field, problem);
        }
    }

    /** Returns the parsed value, or throws its problem. */
    static <T> T require(String field, Parsed<T> parsed) {
        reject(field, parsed.problem());
        return parsed.get();
    }
}
