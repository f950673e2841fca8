package io.nexus.statemachine.storage;

import io.nexus.crdt.Position;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Writes a new generation of a segment's rows beside the current one. Single-threaded. */
final class RocksInstall implements SegmentStore.Install {
    private static final long BATCH_BYTES = 256 << 10;

    private final RocksSegmentStore segment;
    private final RocksNodeStore node;
    private final RocksColumns columns;
    private final int prefix;
    private final RowTotals totals;
    private final RowBatch batch;
    private byte @Nullable [] lastKey;
    private boolean open = true;
    private boolean finished;

    RocksInstall(RocksSegmentStore segment, RocksNodeStore node, int prefix) {
        this.segment = segment;
        this.node = node;
        this.columns = node.columns();
        this.prefix = prefix;
        this.totals = new RowTotals(node.rule(), null);
        this.batch = new RowBatch(columns, prefix, totals);
    }

    @Override
    public void put(byte[] key, byte[] value) {
        checkActive();
        byte[] before = lastKey;
        if (before != null && Arrays.compareUnsigned(before, key) >= 0) {
            throw new IllegalArgumentException("installed rows are not in ascending key order");
        }
        lastKey = key;
        columns.enter();
        try {
            batch.change(key, null, value);
            if (batch.bytes() >= BATCH_BYTES) {
                batch.write();
            }
        } finally {
            columns.leave();
        }
    }

    @Override
    public void finish(Position position) {
        checkActive();
        Position validated = PositionValidator.checkInstall(segment.segment(), segment.position(), position);
        StoredPosition installed = new StoredPosition(prefix & 0xffff, totals.verify(validated));
        columns.enter();
        try {
            batch.position(installed);
            batch.write();
            node.flush();
            int old = node.swap(segment, installed);
            finished = true;
            node.sweep(old);
        } finally {
            columns.leave();
        }
    }

    private void checkActive() {
        if (!open || finished) {
            throw new IllegalStateException("the install is already finished or closed");
        }
    }

    @Override
    public void close() {
        if (!open) {
            return;
        }
        open = false;

        try {
            // If the store was closed first, the rows are swept when it is opened again.
            if (!finished && columns.tryEnter()) {
                try {
                    node.sweep(prefix);
                } finally {
                    columns.leave();
                }
            }
        } finally {
            segment.installEnded();
        }
    }
}
