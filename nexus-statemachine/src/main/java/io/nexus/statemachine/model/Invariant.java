package io.nexus.statemachine.model;

import org.jspecify.annotations.Nullable;

/** Assertions that stay enabled in production. A violation stops the segment on this node. */
public final class Invariant {
    private Invariant() {}

    public static void check(boolean condition, String format, Object... args) {
        if (!condition) {
            throw violation(format, args);
        }
    }

    /** Returns the value, or throws {@link InvariantBrokenException} if it is null. */
    public static <T> T present(@Nullable T value, String format, Object... args) {
        if (value == null) {
            throw violation(format, args);
        }
        return value;
    }

    @SuppressWarnings("AnnotateFormatMethod") // This module does not depend on Error Prone's annotations.
    private static InvariantBrokenException violation(String format, Object... args) {
        return new InvariantBrokenException(String.format(format, args));
    }

    /** Signals a violated invariant. Catch it only to stop and report, never to continue. */
    public static final class InvariantBrokenException extends IllegalStateException {
        InvariantBrokenException(String message) {
            super("Invariant violated: " + message);
        }
    }
}
