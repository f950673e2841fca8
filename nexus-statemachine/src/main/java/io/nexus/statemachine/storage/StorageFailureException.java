package io.nexus.statemachine.storage;

/** Thrown when the store cannot read or write. The node must stop, because continuing could skip a write. */
public final class StorageFailureException extends RuntimeException {
    public StorageFailureException(String message) {
        super(message);
    }

    public StorageFailureException(String message, Throwable cause) {
        super(message, cause);
    }
}
