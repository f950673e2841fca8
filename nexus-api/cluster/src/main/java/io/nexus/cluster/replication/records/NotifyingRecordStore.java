package io.nexus.cluster.replication.records;

import io.nexus.crdt.records.Conflict;
import io.nexus.crdt.records.Hlc;
import io.nexus.crdt.records.RecordBatch;
import io.nexus.crdt.records.RecordSnapshot;
import io.nexus.crdt.records.RecordState;
import io.nexus.crdt.records.RecordStore;
import io.nexus.crdt.records.Revision;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wraps the record store to count and log the conflicts of each commit and to notify a listener. */
final class NotifyingRecordStore implements RecordStore {
    private static final Logger LOG = LoggerFactory.getLogger(NotifyingRecordStore.class);

    private final RecordStore store;
    private final RecordMetrics metrics;
    private final RecordListener listener;

    NotifyingRecordStore(RecordStore store, RecordMetrics metrics, RecordListener listener) {
        this.store = store;
        this.metrics = metrics;
        this.listener = listener;
    }

    @Override
    public void commit(RecordBatch batch, boolean durable) {
        store.commit(batch, durable);
        metrics.conflicts(batch.conflicts().size());
        batch.conflicts().forEach(NotifyingRecordStore::log);
        listener.changed(batch);
    }

    /** Logs every conflict, because conflicts are rare and each one overwrites a client's write. */
    private static void log(Conflict conflict) {
        Revision loser = conflict.loser();
        LOG.atInfo()
                .addKeyValue("record", loser.key())
                .addKeyValue("kept", Hlc.millis(conflict.winnerHlc()))
                .addKeyValue("kept_from", conflict.winner().origin().node())
                .addKeyValue("lost", Hlc.millis(loser.hlc()))
                .addKeyValue("lost_from", loser.dot().origin().node())
                .log("A record was written concurrently on two nodes; run `nexus conflicts` for details");
    }

    @Override
    public RecordState state() {
        return store.state();
    }

    @Override
    public @Nullable Revision get(String key) {
        return store.get(key);
    }

    @Override
    public List<Revision> range(String after, @Nullable String before, int max) {
        return store.range(after, before, max);
    }

    @Override
    public List<Revision> tombstones(String after, int max) {
        return store.tombstones(after, max);
    }

    @Override
    public RecordSnapshot snapshot() {
        return store.snapshot();
    }
}
