package io.nexus.server.simulation;

import io.nexus.crdt.Position;
import io.nexus.crdt.RowChange;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.IdleOptInsRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.RowUpdate;
import io.nexus.statemachine.storage.SegmentStore;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** All rows of a segment at one position, as a backup or a stopped replica has them. */
record SegmentImage(Position position, NavigableMap<byte[], byte[]> rows) {
    static SegmentImage of(SegmentStore store) {
        NavigableMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
        store.scan(new byte[0], rows::put);
        return new SegmentImage(store.position(), rows);
    }

    static SegmentImage empty(int segment) {
        return new SegmentImage(Position.start(segment, 1, 1).atLog(1, 0, 0), new TreeMap<>(Arrays::compareUnsigned));
    }

    /** Returns the image as the start of a new Raft group. The number also serves as the nonce. */
    SegmentImage inIncarnation(int number) {
        return new SegmentImage(
                new Position(
                        position.stream(),
                        number,
                        number,
                        position.seq(),
                        1,
                        0,
                        position.clockMillis(),
                        position.digest(),
                        position.live()),
                rows);
    }

    /** Returns the image with these changes, and with the digest that they lead to. */
    SegmentImage with(List<RowUpdate> updates) {
        NodeStore scratch = SimulatedCluster.emptyStore();
        installInto(scratch);
        SegmentStore segment = scratch.segment(position.stream());
        segment.commit(
                new Position(
                        position.stream(),
                        position.incarnation(),
                        position.nonce(),
                        position.seq() + 1,
                        position.term(),
                        position.index() + 1,
                        position.clockMillis(),
                        position.digest(),
                        position.live()),
                updates);
        return of(segment);
    }

    List<RowChange> rowsOf(PoolEntry pool, Byte... kinds) {
        return rows.entrySet().stream()
                .filter(row -> List.of(kinds).contains(RowKeys.kind(row.getKey()))
                        && RowKeys.instance(row.getKey()) == pool.instance())
                .map(row -> new RowChange(row.getKey(), row.getValue()))
                .toList();
    }

    /** Returns an OPT_IN row for each BNG that is opted in without having used the pool, as a restore sends it. */
    List<RowChange> idleOptInsOf(PoolEntry pool) {
        return rows.entrySet().stream()
                .filter(row -> RowKeys.kind(row.getKey()) == RowKeys.IDLE_OPT_INS)
                .flatMap(row ->
                        Stream.ofNullable(IdleOptInsRow.decode(row.getValue()).in(pool.instance())))
                .map(optIn -> new RowChange(RowKeys.optIn(pool.instance(), optIn.label()), optIn.encode()))
                .toList();
    }

    void installInto(NodeStore store) {
        try (SegmentStore.Install install = store.segment(position.stream()).install()) {
            rows.forEach(install::put);
            install.finish(position);
        }
    }
}
