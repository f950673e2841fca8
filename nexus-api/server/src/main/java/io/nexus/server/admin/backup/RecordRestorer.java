package io.nexus.server.admin.backup;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.Problems;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.cluster.replication.records.RecordWrite;
import io.nexus.cluster.replication.records.Records;
import io.nexus.crdt.records.Revision;
import io.nexus.server.admin.backup.PoolRestorer.Conflict;
import io.nexus.server.service.Outcomes;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.record.RecordService;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.RestoreCommand.NoteRecords;
import io.nexus.statemachine.model.Reason;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Restores subscriber, session and device records from a backup. This node writes each record with its original
 * timestamp, so any later write wins. A record that was deleted since comes back unless its tombstone still exists; a
 * tombstone is dropped once all nodes have it. The catalogue tracks which backups have been restored. Thread-safe and
 * non-blocking.
 */
public final class RecordRestorer {
    private final Records records;
    private final CommandRouter router;
    private final Executor readers;

    /**
     * @param readers runs the reads that may block on disk
     */
    public RecordRestorer(Records records, CommandRouter router, Executor readers) {
        this.records = records;
        this.router = router;
        this.readers = readers;
    }

    /**
     * The result of restoring a batch of records.
     *
     * @param alreadyRestored true if the backup's records had been restored before, so nothing was written
     * @param count the number of records that now match the backup
     */
    public record Restored(boolean alreadyRestored, int count, List<Conflict> conflicts) {
        public Restored {
            conflicts = List.copyOf(conflicts);
        }
    }

    /**
     * Restores one batch of records.
     *
     * @param revisions revisions of live records
     * @param complete true for the last batch of the backup
     * @param again true to write even if the backup was restored before, because nodes may have lost the records since
     */
    public CompletableFuture<Restored> restore(
            long backup, List<Revision> revisions, boolean complete, boolean again, CallContext context) {
        return registerRestore(backup, false, context).thenCompose(isNew -> {
            if (!isNew && !again) {
                return CompletableFuture.completedFuture(new Restored(true, 0, List.of()));
            }
            CompletableFuture<Restored> written = CompletableFuture.supplyAsync(() -> startWrites(revisions), readers)
                    .thenCompose(RecordRestorer::collectResults);
            return complete
                    ? written.thenCompose(
                            done -> registerRestore(backup, true, context).thenApply(ignored -> done))
                    : written;
        });
    }

    /**
     * Registers the restore in the catalogue. The result is false if the backup's records were completely restored
     * before.
     */
    private CompletableFuture<Boolean> registerRestore(long backup, boolean complete, CallContext context) {
        return router.submit(META_SEGMENT, context.ids().next(), new NoteRecords(backup, complete), context)
                .thenApply(result -> {
                    if (result.outcome() instanceof Outcome.Rejected rejected) {
                        throw Outcomes.problem(rejected);
                    }
                    return ((Outcome.Accepted) result.outcome()).changed();
                });
    }

    /** Starts the writes. Returns one future per revision, which yields null if the record now matches the backup. */
    private List<CompletableFuture<@Nullable Conflict>> startWrites(List<Revision> revisions) {
        List<CompletableFuture<@Nullable Conflict>> writes = new ArrayList<>();
        for (Revision backupRevision : revisions) {
            RecordService.View view = RecordService.view(backupRevision);
            Revision current = records.get(backupRevision.key());
            boolean isSame = current != null && Arrays.equals(current.value(), backupRevision.value());
            writes.add(isSame ? CompletableFuture.completedFuture(null) : write(backupRevision, view));
        }
        return writes;
    }

    private CompletableFuture<@Nullable Conflict> write(Revision backupRevision, RecordService.View view) {
        return records.write(
                        new RecordWrite(backupRevision.key(), backupRevision.hlc(), before -> backupRevision.value()))
                .handle((written, thrown) -> {
                    Problem problem = thrown == null ? null : Problems.of(thrown);
                    if (problem == null) {
                        return null;
                    }
                    if (problem.reason() != Reason.VERSION_MISMATCH) {
                        throw problem.exception();
                    }
                    return new Conflict(
                            view.kind().displayName() + " " + view.id(),
                            "",
                            "the record was changed or deleted after the backup");
                });
    }

    private static CompletableFuture<Restored> collectResults(List<CompletableFuture<@Nullable Conflict>> writes) {
        return CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new)).thenApply(done -> {
            List<Conflict> conflicts = new ArrayList<>();
            for (CompletableFuture<@Nullable Conflict> write : writes) {
                Conflict conflict = write.join();
                if (conflict != null) {
                    conflicts.add(conflict);
                }
            }
            return new Restored(false, writes.size() - conflicts.size(), conflicts);
        });
    }
}
