package io.nexus.cluster.replication.records;

import io.nexus.crdt.Digest;
import io.nexus.crdt.records.RecordReplica;
import io.nexus.crdt.records.RecordSnapshot;
import io.nexus.crdt.records.RecordState;
import io.nexus.crdt.records.Revision;
import io.nexus.crdt.records.RevisionCodec;
import java.util.List;
import java.util.function.IntConsumer;

/**
 * Accumulates the digest and count of the live revisions read from disk, for comparison with the totals that were
 * maintained while writing. Not thread-safe.
 */
public final class RecordChecksum {
    private static final int PAGE_BYTES = 64 << 10;

    private Digest digest = Digest.ZERO;
    private long liveCount;

    /**
     * Sums all revisions of a snapshot. Throws {@link io.nexus.crdt.CorruptBytesException} if one cannot be decoded.
     *
     * @param bytesRead receives the size in bytes of each revision
     */
    static RecordChecksum of(RecordSnapshot snapshot, IntConsumer bytesRead) {
        RecordChecksum sum = new RecordChecksum();
        RecordSnapshot.Cursor all = snapshot.all();
        for (List<Revision> page = all.next(PAGE_BYTES); !page.isEmpty(); page = all.next(PAGE_BYTES)) {
            for (Revision revision : page) {
                bytesRead.accept(RevisionCodec.encode(revision).length);
                sum.add(revision);
            }
        }
        return sum;
    }

    public void add(Revision revision) {
        if (revision.live()) {
            digest = digest.plus(revision.digest());
            liveCount++;
        }
    }

    /** Returns true if no revision is missing, extra or altered. Call it after adding all revisions. */
    public boolean matches(RecordState state) {
        return digest.equals(state.digest()) && liveCount == state.live();
    }

    /**
     * Corrects the replica's totals by the difference between this sum and the totals of the snapshot that was summed.
     * The replica may have applied more writes since that snapshot.
     */
    void correctTotals(RecordState snapshotState, RecordReplica replica) {
        replica.recounted(digest.minus(snapshotState.digest()), liveCount - snapshotState.live());
    }
}
