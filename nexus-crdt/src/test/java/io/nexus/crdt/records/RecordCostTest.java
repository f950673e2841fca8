package io.nexus.crdt.records;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Counts the store operations and the conflicts of writes and bulk transfers. */
class RecordCostTest {
    private static final long NOW = 1_000_000;
    private static final int RECORDS = 1_000;

    private final CountingStore store = new CountingStore();
    private final RecordReplica local = replica(1, store);
    private final RecordReplica peer = replica(2, new HeapRecordStore());

    @Test
    void conditionalWriteReadsTheStoreOnce() {
        assertThat(local.current("k")).isNull();
        Revision written = local.write("k", new byte[1], NOW);
        assertThat(local.current("k")).isEqualTo(written);
        assertThat(store.reads).isOne();
    }

    @Test
    void fullTransferScansOncePerChunk() {
        writeAll(peer, new byte[1]);
        transfer(CatchUp.Kind.ABSENCE, peer, local);
        assertThat(local.state().digest()).isEqualTo(peer.state().digest());
        assertThat(store.scans).as("one chunk and the end").isEqualTo(2);
    }

    @Test
    void fullTransferDeletesALongGapInPages() {
        writeAll(peer, new byte[1]);
        transfer(CatchUp.Kind.NEWS, peer, local);
        writeAll(peer, null);
        assertThat(peer.collect(Set.of(), RECORDS, NOW)).isEqualTo(RECORDS);
        store.largestBatch = 0;
        transfer(CatchUp.Kind.ABSENCE, peer, local);
        assertThat(local.state().live()).isZero();
        assertThat(store.largestBatch).isEqualTo(256);
    }

    @Test
    void returningNodeReportsOnlyTheWriteThatItsPeerHadMissed() {
        writeAll(local, new byte[1]);
        transfer(CatchUp.Kind.NEWS, local, peer);
        peer.heard(local.statement());
        peer.collect(Set.of(local.self().node()), RECORDS, NOW);
        local.write("k7", new byte[2], NOW);
        local.commit(true);
        writeAll(peer, new byte[3]);
        writeAll(peer, new byte[4]);
        transfer(CatchUp.Kind.NEWS, peer, local);
        assertThat(store.conflicts())
                .extracting(conflict -> conflict.loser().key())
                .containsExactly("k7");
    }

    private static void writeAll(RecordReplica replica, byte @Nullable [] value) {
        for (int i = 0; i < RECORDS; i++) {
            replica.write("k" + i, value, NOW);
        }
        replica.commit(true);
    }

    private static void transfer(CatchUp.Kind kind, RecordReplica from, RecordReplica to) {
        CatchUp transfer = to.catchUp(kind, from.state());
        assertThat(transfer.chunk(from.store().range("", null, RECORDS), NOW)).isTrue();
        assertThat(transfer.finish(NOW)).isEmpty();
    }

    private static RecordReplica replica(int number, RecordStore store) {
        return new RecordReplica(new Origin(new UUID(number, number), 1), store, new HybridClock(500, 0));
    }

    private static final class CountingStore extends HeapRecordStore {
        int reads;
        int scans;
        int largestBatch;

        @Override
        public synchronized @Nullable Revision get(String key) {
            reads++;
            return super.get(key);
        }

        @Override
        public synchronized List<Revision> range(String after, @Nullable String before, int max) {
            scans++;
            return super.range(after, before, max);
        }

        @Override
        public synchronized void commit(RecordBatch batch, boolean durable) {
            largestBatch = Math.max(largestBatch, batch.changes().size());
            super.commit(batch, durable);
        }
    }
}
