package io.nexus.statemachine.codec;

/**
 * Signals input that cannot be decoded: it is truncated, has an unknown version or type, or has a value out of range. A
 * reader of the log or the store must stop; a reader of a peer's message drops the connection.
 */
public final class MalformedBytesException extends RuntimeException {
    public MalformedBytesException(String message) {
        super(message);
    }

    public MalformedBytesException(String message, Throwable cause) {
        super(message, cause);
    }
}
