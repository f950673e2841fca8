package io.nexus.crdt;

/** Thrown when bytes from the network or the disk cannot be decoded or fail a consistency check. */
public final class CorruptBytesException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public CorruptBytesException(String message) {
        super(message);
    }
}
