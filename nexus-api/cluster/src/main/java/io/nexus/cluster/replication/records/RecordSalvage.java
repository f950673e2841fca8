package io.nexus.cluster.replication.records;

import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.Problems;
import io.nexus.crdt.CorruptBytesException;
import io.nexus.crdt.records.RecordSnapshot;
import io.nexus.crdt.records.Revision;
import io.nexus.statemachine.files.DurableFile;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.storage.RecordDisk;
import io.nexus.statemachine.storage.StorageFailureException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes again the records that only a replaced, corrupt record store has. A node acknowledges a record before any peer
 * has it, so the peers cannot supply what the node accepted during a partition.
 *
 * <p>The salvage waits until the new store has caught up with the peers, and then reads only the revisions that its
 * version vector does not cover. A later write wins. Marker files in the corrupt store keep the state across restarts.
 */
public final class RecordSalvage implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RecordSalvage.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final String PENDING = "salvage-pending";
    private static final String INCOMPLETE = "salvage-incomplete";

    private final Records records;
    private final Function<Path, RecordDisk> opener;
    private final ScheduledExecutorService thread =
            Threads.daemons("record-salvage").scheduler();

    public RecordSalvage(Records records, Function<Path, RecordDisk> opener) {
        this.records = records;
        this.opener = opener;
    }

    /** Marks the directory of a corrupt record store for {@link #start}. */
    public static void markPending(Path store) throws IOException {
        DurableFile.replace(store.resolve(PENDING), new byte[0]);
    }

    /** Returns true until the salvage of a marked directory has succeeded. */
    public static boolean mayHoldUniqueWrites(Path store) {
        return Files.exists(store.resolve(PENDING)) || Files.exists(store.resolve(INCOMPLETE));
    }

    /** Salvages the directory in the background, if it is marked. */
    public void start(Path store) {
        if (Files.exists(store.resolve(PENDING))) {
            var unused = thread.schedule(() -> attempt(store), POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private void attempt(Path store) {
        try {
            if (records.freshness().complete() && Files.exists(store.resolve(PENDING))) {
                salvage(store);
            }
        } catch (IOException | CompletionException e) {
            LOG.atWarn().log("The salvage of {} failed and will be retried: {}", store, e.getMessage());
        }
        start(store);
    }

    private void salvage(Path store) throws IOException {
        long count = 0;
        try (RecordDisk source = opener.apply(store);
                RecordSnapshot snapshot = source.snapshot()) {
            RecordSnapshot.Cursor cursor = snapshot.beyond(records.state().vector());
            // Each page has one revision, so that a corrupt block does not discard the revisions before it.
            for (List<Revision> page = cursor.next(1); !page.isEmpty(); page = cursor.next(1)) {
                page.forEach(this::writeUnlessSuperseded);
                count += page.size();
            }
        } catch (StorageFailureException | CorruptBytesException e) {
            LOG.atError()
                    .setCause(e)
                    .log("The salvage of {} ended after {} record writes; others may be lost", store, count);
            DurableFile.rename(store.resolve(PENDING), store.resolve(INCOMPLETE));
            return;
        }
        Files.delete(store.resolve(PENDING));
        LOG.atInfo().log("Salvaged the {} record writes that only {} had", count, store);
    }

    private void writeUnlessSuperseded(Revision revision) {
        long timestamp = revision.live() ? revision.hlc() : RecordWrite.NEW;
        RecordWrite write = new RecordWrite(revision.key(), timestamp, current -> {
            if (current == null ? !revision.live() : current.hlc() >= revision.hlc()) {
                throw Problem.of(Reason.VERSION_MISMATCH, "The record has a later write.")
                        .exception();
            }
            return revision.value();
        });
        try {
            records.write(write).join();
        } catch (CompletionException e) {
            if (Problems.of(e).reason() != Reason.VERSION_MISMATCH) {
                throw e;
            }
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
