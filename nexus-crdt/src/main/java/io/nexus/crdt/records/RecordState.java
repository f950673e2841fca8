package io.nexus.crdt.records;

import io.nexus.crdt.Digest;

/**
 * A replica's metadata, committed atomically with its revisions.
 *
 * @param vector the replica contains each of these writes or its replacement
 * @param collected tombstones of these writes may have been dropped; a peer that lacks any of them must compare key by
 *     key and treat absent records as deleted
 * @param ahead writes that running or aborted transfers may have applied; contents are comparable only once the vector
 *     covers them
 * @param digest the sum of {@link Revision#digest} over all live revisions
 * @param live the number of existing records
 * @param clock the greatest timestamp issued or observed
 */
public record RecordState(
        VersionVector vector, VersionVector collected, VersionVector ahead, Digest digest, long live, long clock) {
    public static final RecordState EMPTY =
            new RecordState(VersionVector.EMPTY, VersionVector.EMPTY, VersionVector.EMPTY, Digest.ZERO, 0, 0);

    /** Returns true if the vector describes the contents exactly, so equal vectors imply equal digests. */
    public boolean exact() {
        return vector.covers(ahead);
    }
}
