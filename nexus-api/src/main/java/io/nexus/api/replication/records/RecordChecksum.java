package io.nexus.api.replication.records;

import io.nexus.crdt.Digest;
import io.nexus.crdt.records.RecordReplica;
import io.nexus.crdt.records.RecordSnapshot;
import io.nexus.crdt.records.RecordState;
import io.nexus.crdt.records.Revision;
import io.nexus.crdt.records.RevisionCodec;
import java.util.List;
import java.util.function.IntConsumer;

/** What the revisions come to that were read from a disk, to be held against what was kept as they were written. One thread. */
public final class RecordChecksum {
    private static final int PAGE_BYTES = 64 << 10;

    private Digest digest = Digest.ZERO;
    private long live;

    /**
     * Of all revisions of a snapshot. Fails with {@link io.nexus.crdt.CorruptBytes} if one cannot be read.
     *
     * @param read hears how many bytes were read
     */
    static RecordChecksum of(RecordSnapshot snapshot, IntConsumer read) {
        RecordChecksum sum = new RecordChecksum();
        RecordSnapshot.Cursor all = snapshot.all();
        for (List<Revision> page = all.next(PAGE_BYTES); !page.isEmpty(); page = all.next(PAGE_BYTES)) {
            for (Revision revision : page) {
                read.accept(RevisionCodec.encode(revision).length);
                sum.add(revision);
            }
        }
        return sum;
    }

    public void add(Revision revision) {
        if (revision.live()) {
            digest = digest.plus(revision.digest());
            live++;
        }
    }

    /** True if nothing is missing, too much or changed. Ask when all have been added. */
    public boolean isThatOf(RecordState state) {
        return digest.equals(state.digest()) && live == state.live();
    }

    /** Has the replica, which may have gone on since, keep the sums that its rows had then. */
    void replace(RecordState then, RecordReplica replica) {
        replica.recounted(digest.minus(then.digest()), live - then.live());
    }
}
