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
final class PoolRestoreSender {
    private static final int MAX_BATCH_ROWS = 200;
    private static final int MAX_BATCH_BYTES = 48 << 10;

    private final RestoreTarget target;
    private final PoolEntry source;
    private final RestorePoolResponse creation;
    private final Consumer<RestoreConflict> conflicts;
    private final List<RowChange> batch = new ArrayList<>();
    private int bytes;
    private long rowsSeen;
    private long rowsSent;
    private long conflictCount;
    private RestoreStage currentStage = RestoreStage.RESTORE_FILLING;

    /**
     * Creates the pool in the cluster, or finds it there.
     *
     * @param summary the pool's counters and history bounds in the backup
     * @param conflicts receives each item that is not restored
     */
    PoolRestoreSender(
            RestoreTarget target,
            PoolEntry source,
            BackupSegment.PoolSummary summary,
            boolean deleted,
            RestoreRun.Options options,
            Consumer<RestoreConflict> conflicts) {
        this.target = target;
        this.source = source;
        this.conflicts = conflicts;
        AtomicBoolean repeated = new AtomicBoolean();
        this.creation = target.callOnce(
                () -> RestorePoolRequest.newBuilder()
                        .setOrigin(target.origin())
                        .setBackup(target.backup())
                        .setPool(ByteString.copyFrom(PoolEntryCodec.encode(source)))
                        .setCounters(ByteString.copyFrom(summary.counters().encode()))
                        .setHistoryFromMs(summary.historyFromMillis())
                        .setLostSinceMs(summary.backupMillis())
                        .setEnded(deleted)
                        .setMustBeNew(!options.merge())
                        .setWaitSeconds(options.waitSeconds())
                        .setEarlierLosses(summary.avoidedLosses())
                        .setRepeated(repeated.getAndSet(true))
                        .build(),
                RestoreServiceBlockingStub::restorePool);
        this.rowsSent = creation.getEntered();
        this.conflictCount = creation.getLeftOut();
        if (creation.getDiffers() && !isComplete()) {
            conflicts.accept(RestoreConflict.newBuilder()
                    .setWhat("pool " + source.spec().id())
                    .setWhy("the pool exists with different settings, which are kept")
                    .build());
        }
    }

    String id() {
        return source.spec().id();
    }

    /** Returns whether an earlier run fully restored this pool from the same backup. */
    boolean isComplete() {
        return creation.getStage() == RestoreStage.RESTORE_COMPLETE;
    }

    void add(RowChange row) {
        rowsSeen++;
        if (isComplete() || rowsSeen <= rowsSent) {
            return;
        }
        batch.add(row);
        bytes += RowCodec.size(row);
        if (batch.size() >= MAX_BATCH_ROWS || bytes >= MAX_BATCH_BYTES) {
            send(RestoreStage.RESTORE_FILLING);
        }
    }

    /** Sends the remaining rows and moves the pool to the given stage. */
    void advanceTo(RestoreStage stage) {
        if (!isComplete() && currentStage.compareTo(stage) < 0) {
            send(stage);
            currentStage = stage;
        }
    }

    private void send(RestoreStage nextStage) {
        RestoreRowsRequest.Builder request = RestoreRowsRequest.newBuilder()
                .setBackup(target.backup())
                .setFrom(ByteString.copyFrom(PoolEntryCodec.encode(source)))
                .setPool(creation.getPool())
                .setFirst(rowsSent)
                .setThen(nextStage);
        for (RowChange row : batch) {
            request.addRows(BackupRow.newBuilder()
                    .setKey(ByteString.copyFrom(row.key()))
                    .setValue(ByteString.copyFrom(Objects.requireNonNull(row.value()))));
        }
        RestoreRowsResponse response = target.call(node -> node.restoreRows(request.build()));
        response.getConflictsList().forEach(conflicts);
        conflictCount += response.getConflictsCount();
        rowsSent += batch.size();
        batch.clear();
        bytes = 0;
    }

    /** Returns the number of rows that this run and earlier runs restored without a conflict. */
    long restoredRows() {
        return rowsSent - conflictCount;
    }

    /** Returns the number of conflicts that earlier runs reported. */
    long earlierConflicts() {
        return creation.getLeftOut();
    }
}
