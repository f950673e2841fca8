package io.nexus.api.admin.backup;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.api.admin.backup.PoolRestorer.Conflict;
import io.nexus.api.error.Problem;
import io.nexus.api.error.Problems;
import io.nexus.api.raft.CommandRouter;
import io.nexus.api.replication.records.RecordWrite;
import io.nexus.api.replication.records.Records;
import io.nexus.api.service.CommandIds;
import io.nexus.api.service.Outcomes;
import io.nexus.api.service.record.RecordService;
import io.nexus.crdt.records.Revision;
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
 * Brings records back from a backup, as writes of this node under the time that they have there: what anybody wrote since
 * stays. What was deleted since comes back, unless a node still lacks the deletion: one that all have is forgotten. The
 * catalogue remembers which backups are back. Thread-safe, never blocks.
 */
public final class RecordRestorer {
    private final Records records;
    private final CommandRouter router;
    private final CommandIds ids;
    private final Executor readers;

    /** @param readers may block on disk */
    public RecordRestorer(Records records, CommandRouter router, CommandIds ids, Executor readers) {
        this.records = records;
        this.router = router;
        this.ids = ids;
        this.readers = readers;
    }

    /**
     * What became of some records.
     *
     * @param known all of the backup were restored before: nothing was done
     * @param count are as in the backup now
     */
    public record Restored(boolean known, int count, List<Conflict> conflicts) {
        public Restored {
            conflicts = List.copyOf(conflicts);
        }
    }

    /**
     * Writes some of them.
     *
     * @param revisions of records that exist
     * @param complete there are no more of this backup
     * @param again also if all of the backup were restored before: this node, or all, may have lost them since
     */
    public CompletableFuture<Restored> restore(
            long backup, List<Revision> revisions, boolean complete, boolean again, long deadlineNanos) {
        return note(backup, false, deadlineNanos).thenCompose(isNew -> {
            if (!isNew && !again) {
                return CompletableFuture.completedFuture(new Restored(true, 0, List.of()));
            }
            CompletableFuture<Restored> written = CompletableFuture.supplyAsync(() -> start(revisions), readers)
                    .thenCompose(RecordRestorer::all);
            return complete
                    ? written.thenCompose(
                            done -> note(backup, true, deadlineNanos).thenApply(noted -> done))
                    : written;
        });
    }

    /** True if they were not all restored before. */
    private CompletableFuture<Boolean> note(long backup, boolean complete, long deadlineNanos) {
        return router.submit(META_SEGMENT, ids.next(), new NoteRecords(backup, complete), deadlineNanos)
                .thenApply(decided -> {
                    if (decided.outcome() instanceof Outcome.Rejected rejected) {
                        throw Outcomes.problem(rejected);
                    }
                    return ((Outcome.Accepted) decided.outcome()).changed();
                });
    }

    /** One for each revision: null where it is so now. */
    private List<CompletableFuture<@Nullable Conflict>> start(List<Revision> revisions) {
        List<CompletableFuture<@Nullable Conflict>> writes = new ArrayList<>();
        for (Revision backed : revisions) {
            RecordService.View view = RecordService.view(backed);
            Revision here = records.get(backed.key());
            boolean isSame = here != null && Arrays.equals(here.value(), backed.value());
            writes.add(isSame ? CompletableFuture.completedFuture(null) : write(backed, view));
        }
        return writes;
    }

    private CompletableFuture<@Nullable Conflict> write(Revision backed, RecordService.View view) {
        return records.write(new RecordWrite(backed.key(), backed.hlc(), before -> backed.value()))
                .handle((written, thrown) -> {
                    Problem problem = thrown == null ? null : Problems.of(thrown);
                    if (problem == null) {
                        return null;
                    }
                    if (problem.reason() != Reason.VERSION_MISMATCH) {
                        throw problem.exception();
                    }
                    return new Conflict(
                            view.kind().displayName() + " " + view.id(), "", "it was changed or deleted since");
                });
    }

    private static CompletableFuture<Restored> all(List<CompletableFuture<@Nullable Conflict>> writes) {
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
