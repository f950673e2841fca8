package io.nexus.statemachine.storage;

import io.nexus.crdt.Position;

/**
 * Thrown when rows from another node do not match their position, so one of the two stores is corrupt. Nothing was
 * written. Transfer the segment again, from a different node if possible.
 */
public final class DigestMismatchException extends RuntimeException {
    public DigestMismatchException(Position announced, Position computed) {
        super("rows have digest " + computed.digest().hex() + " with " + computed.live()
                + " allocations, but the expected position is " + announced);
    }
}
