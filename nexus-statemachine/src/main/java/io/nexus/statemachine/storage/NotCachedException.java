package io.nexus.statemachine.storage;

/** Signals that a non-blocking read needs the disk or too many rows. It is not a failure and has no stack trace. */
public final class NotCachedException extends RuntimeException {
    NotCachedException() {
        super("not in memory", null, false, false);
    }
}
