package io.nexus.statemachine.storage;

import io.nexus.crdt.Digest;
import io.nexus.crdt.Position;

/**
 * Totals computed by reading all of a segment's rows. Unlike the incremental digest, they reveal corruption on disk.
 *
 * @param position the position stored with the rows
 * @param rows the number of rows of all kinds
 * @param bytes the size of their keys and values
 * @param digest the digest of the rows as read
 * @param live the number of allocations
 */
public record Recount(Position position, long rows, long bytes, Digest digest, long live) {

    /** Returns true if digest and allocation count match the position. */
    public boolean intact() {
        return digest.equals(position.digest()) && live == position.live();
    }
}
