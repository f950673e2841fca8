package io.nexus.cli.backup;

import com.google.protobuf.ByteString;
import io.nexus.api.v1.BackupRow;
import io.nexus.api.v1.RestoreConflict;
import io.nexus.api.v1.RestorePoolRequest;
import io.nexus.api.v1.RestorePoolResponse;
import io.nexus.api.v1.RestoreRowsRequest;
import io.nexus.api.v1.RestoreRowsResponse;
import io.nexus.api.v1.RestoreServiceGrpc.RestoreServiceBlockingStub;
import io.nexus.api.v1.RestoreStage;
import io.nexus.crdt.RowChange;
import io.nexus.crdt.RowCodec;
import io.nexus.statemachine.codec.PoolEntryCodec;
import io.nexus.statemachine.model.PoolEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Sends the rows of one pool to the cluster in ordered batches, and skips those that an interrupted restore has already
 * sent. Not thread-safe; blocks on the network.
 */
final class ReturningPool {
    private static final int ROWS_AT_ONCE = 200;
    private static final int BYTES_AT_ONCE = 48 << 10;

    private final Target target;
    private final PoolEntry from;
    private final RestorePoolResponse placed;
    private final Consumer<RestoreConflict> conflicts;
    private final List<RowChange> batch = new ArrayList<>();
    private int bytes;
    private long told;
    private long entered;
    private long leftOut;
    private RestoreStage reached = RestoreStage.RESTORE_FILLING;

    /**
     * Creates the pool in the cluster, or finds it there.
     *
     * @param share the pool's counters and history bounds in the backup
     * @param conflicts receives each item that is not restored
     */
    ReturningPool(
            Target target,
            PoolEntry from,
            BackedSegment.Share share,
            boolean ended,
            boolean mustBeNew,
            Consumer<RestoreConflict> conflicts) {
        this.target = target;
        this.from = from;
        this.conflicts = conflicts;
        AtomicBoolean repeated = new AtomicBoolean();
        this.placed = target.callOnce(
                () -> RestorePoolRequest.newBuilder()
                        .setOrigin(target.origin())
                        .setBackup(target.backup())
                        .setPool(ByteString.copyFrom(PoolEntryCodec.encode(from)))
                        .setCounters(ByteString.copyFrom(share.counters().encode()))
                        .setHistoryFromMs(share.historyFromMillis())
                        .setEnded(ended)
                        .setMustBeNew(mustBeNew)
                        .setRepeated(repeated.getAndSet(true))
                        .build(),
                RestoreServiceBlockingStub::restorePool);
        this.entered = placed.getEntered();
        this.leftOut = placed.getLeftOut();
        if (placed.getDiffers() && !isComplete()) {
            conflicts.accept(RestoreConflict.newBuilder()
                    .setWhat("pool " + from.spec().id())
                    .setWhy("the pool exists with different settings, which are kept")
                    .build());
        }
    }

    String id() {
        return from.spec().id();
    }

    /** Returns whether an earlier run fully restored this pool from the same backup. */
    boolean isComplete() {
        return placed.getStage() == RestoreStage.RESTORE_COMPLETE;
    }

    void add(RowChange row) {
        told++;
        if (isComplete() || told <= entered) {
            return;
        }
        batch.add(row);
        bytes += RowCodec.size(row);
        if (batch.size() >= ROWS_AT_ONCE || bytes >= BYTES_AT_ONCE) {
            send(RestoreStage.RESTORE_FILLING);
        }
    }

    /** Sends the remaining rows and moves the pool to the given stage. */
    void reach(RestoreStage stage) {
        if (!isComplete() && reached.compareTo(stage) < 0) {
            send(stage);
            reached = stage;
        }
    }

    private void send(RestoreStage then) {
        RestoreRowsRequest.Builder request = RestoreRowsRequest.newBuilder()
                .setBackup(target.backup())
                .setFrom(ByteString.copyFrom(PoolEntryCodec.encode(from)))
                .setPool(placed.getPool())
                .setFirst(entered)
                .setThen(then);
        for (RowChange row : batch) {
            request.addRows(BackupRow.newBuilder()
                    .setKey(ByteString.copyFrom(row.key()))
                    .setValue(ByteString.copyFrom(Objects.requireNonNull(row.value()))));
        }
        RestoreRowsResponse response = target.call(node -> node.restoreRows(request.build()));
        response.getConflictsList().forEach(conflicts);
        leftOut += response.getConflictsCount();
        entered += batch.size();
        batch.clear();
        bytes = 0;
    }

    /** Returns the number of rows that this run and earlier runs restored without a conflict. */
    long returned() {
        return entered - leftOut;
    }

    /** Returns the number of conflicts that earlier runs reported. */
    long leftOutBefore() {
        return placed.getLeftOut();
    }
}
