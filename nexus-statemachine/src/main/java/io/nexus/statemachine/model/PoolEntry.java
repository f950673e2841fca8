package io.nexus.statemachine.model;

/**
 * A pool as stored in the catalogue.
 *
 * @param instance distinguishes pools that reuse an id; issued by the catalogue from 1 and never reused
 * @param segment the segment whose Raft group allocates the pool's addresses, from 1
 * @param revision starts at 0 and increases with each change
 * @param returning whether the pool was restored from a backup; its segment allocates nothing in it until the backup's
 *     allocations are loaded
 */
public record PoolEntry(PoolSpec spec, int instance, int segment, int revision, boolean returning) {
    /** Creates the entry of a new pool, at revision 0. */
    public PoolEntry(PoolSpec spec, int instance, int segment) {
        this(spec, instance, segment, 0, false);
    }

    /** Returns the entry after its pending shrink has completed. The revision stays the same. */
    public PoolEntry shrunk() {
        return new PoolEntry(spec.shrunk(), instance, segment, revision, returning);
    }

    /** Returns the next revision of this pool instance, with the given specification. */
    public PoolEntry changed(PoolSpec next) {
        return new PoolEntry(next, instance, segment, revision + 1, returning);
    }
}
