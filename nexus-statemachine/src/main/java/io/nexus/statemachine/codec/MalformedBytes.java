package io.nexus.statemachine.codec;

/**
 * Signals input that cannot be decoded: it is truncated, has an unknown version or type, or has a value out of range. A
 * reader of the log or the store must stop; a reader of a peer's message drops the connection.
 */
public final class MalformedBytes extends RuntimeException {
    public MalformedBytes(String message) {
        super(message);
    }

    public MalformedBytes(String message, Throwable cause) {
        super(message, cause);
    }
}
