package io.nexus.statemachine.storage;

/** Thrown when the store cannot read or write. The node must stop, because continuing could skip a write. */
public final class StorageFailure extends RuntimeException {
    public StorageFailure(String message) {
        super(message);
    }

    public StorageFailure(String message, Throwable cause) {
        super(message, cause);
    }
}
