package io.nexus.crdt;

/** Thrown when bytes from the network or the disk cannot be decoded or fail a consistency check. */
public final class CorruptBytes extends RuntimeException {
    private static final long serialVersionUID = 1;

    public CorruptBytes(String message) {
        super(message);
    }
}
