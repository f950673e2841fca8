package io.nexus.server.admin.recovery.replay;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.cluster.raft.LogEntry;
import io.nexus.crdt.Branches;
import io.nexus.crdt.Position;
import io.nexus.crdt.RowChange;
import io.nexus.statemachine.allocator.LeaseHold;
import io.nexus.statemachine.allocator.SegmentEngine;
import io.nexus.statemachine.catalogue.CatalogueEngine;
import io.nexus.statemachine.codec.BatchCodec;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.engine.Engine;
import io.nexus.statemachine.model.Invariant.InvariantBrokenException;
import io.nexus.statemachine.model.Orphan;
import io.nexus.statemachine.ratis.LogApplier;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.BranchesRow;
import io.nexus.statemachine.rows.NexusIndexRule;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.DigestMismatchException;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.RocksNodeStore;
import io.nexus.statemachine.storage.RowUpdate;
import io.nexus.statemachine.storage.Rows;
import io.nexus.statemachine.storage.SegmentStore;
import io.nexus.statemachine.storage.StoreOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A private copy of one segment, in a RocksDB of its own, to which recovery applies log entries whose commit is unknown.
 * No lookup reads it. The entries are applied exactly as their leader applied them, so every acknowledged allocation
 * gets the same address again. Single-threaded; blocks on disk.
 */
public final class ScratchCopy implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ScratchCopy.class);
    private static final StoreOptions OPTIONS = new StoreOptions(8L << 20, 16L << 20, 2, null, true);

    private final Path directory;
    private final NodeStore store;
    private final SegmentStore rows;
    private final Position base;
    private final Engine engine;
    private final EndedLeases ended;
    /** The row changes of the commit that {@link #recordEndedLeases} has not seen yet. */
    private final List<RowUpdate> committed = new ArrayList<>();

    private @Nullable LogApplier applier;

    /** The rows to start from, in key order. */
    @FunctionalInterface
    public interface RowSource {
        /** Null after the last row. */
        @Nullable
        RowChange next() throws IOException, InterruptedException;
    }

    private ScratchCopy(Path directory, Position base) {
        this.directory = directory;
        this.store = openStore(directory);
        this.rows = store.segment(base.stream());
        this.base = base;
        this.engine = base.stream() == META_SEGMENT ? new CatalogueEngine() : new SegmentEngine(base.stream());
        this.ended = new EndedLeases(store.segment(base.stream() + 1));
        store.listen((after, updates) -> {
            if (after.stream() == base.stream() && base.stream() != META_SEGMENT) {
                committed.addAll(updates);
            }
        });
    }

    static NodeStore openStore(Path directory) {
        return RocksNodeStore.open(directory, new NexusIndexRule(), OPTIONS);
    }

    /**
     * Copies rows into an empty directory, which {@link #close} deletes.
     *
     * @throws IOException if the rows are not those of the position, because their node applied more entries meanwhile
     */
    public static ScratchCopy of(Path directory, Position base, RowSource source)
            throws IOException, InterruptedException {
        ScratchCopy copy = new ScratchCopy(directory, base);
        boolean copied = false;
        try (SegmentStore.Install install = copy.rows.install()) {
            for (RowChange row = source.next(); row != null; row = source.next()) {
                install.put(row.key(), Objects.requireNonNull(row.value()));
            }
            install.finish(base);
            copied = true;
        } catch (DigestMismatchException e) {
            throw new IOException("the rows of segment " + base.stream() + " changed while they were copied", e);
        } finally {
            if (!copied) {
                copy.close();
            }
        }
        return copy;
    }

    public Rows rows() {
        return rows;
    }

    public Position position() {
        return Objects.requireNonNull(rows.position());
    }

    /**
     * Applies the entries of one log that follow the rows, up to an index. An entry that breaks an invariant stopped the
     * Raft group too, so it and all later entries were never acknowledged: the replay ends before it.
     *
     * @return false if the replay ended at such an entry
     * @throws IOException if the log no longer matches its summary, because a leader changed it meanwhile
     */
    public boolean replay(LogSummary summary, LogReader log, long lastIndex) throws IOException, InterruptedException {
        if (applier == null) {
            applier = new LogApplier(rows, base, summary.incarnation(), engine, step -> {});
        }
        LogApplier applying = applier;
        long next = summary.indexAfter(position());
        while (next <= lastIndex) {
            List<LogEntry> page = log.read(next);
            if (page.isEmpty()) {
                throw new IOException("the log of segment " + base.stream() + " lost entry " + next + " meanwhile");
            }
            for (LogEntry entry : page.subList(0, (int) Math.min(page.size(), lastIndex - next + 1))) {
                if (entry.index() != next || entry.term() != summary.termAt(next)) {
                    throw new IOException("entry " + next + " of segment " + base.stream() + " changed meanwhile");
                }
                if (!apply(applying, entry)) {
                    return false;
                }
                next++;
            }
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
        }
        return true;
    }

    private boolean apply(LogApplier applying, LogEntry entry) throws IOException {
        try {
            if (entry.batch().isEmpty()) {
                applying.skip(entry.term(), entry.index());
            } else if (applying.apply(
                            entry.term(),
                            entry.index(),
                            BatchCodec.decode(entry.batch().asReadOnlyByteBuffer()))
                    == null) {
                throw new IOException("the log of segment " + base.stream() + " does not start from " + base);
            }
        } catch (InvariantBrokenException e) {
            LOG.atError()
                    .addKeyValue("segment", base.stream())
                    .addKeyValue("index", entry.index())
                    .setCause(e)
                    .log("Replay stopped before an entry that violates an invariant");
            return false;
        }
        recordEndedLeases();
        return true;
    }

    private void recordEndedLeases() {
        ended.record(committed, position().clockMillis());
        committed.clear();
    }

    /**
     * Passes on every allocation that the replay made or changed after a position: first the current ones, then those
     * that it ended again and whose address is unallocated now.
     */
    public void allocationsAfter(Position since, Consumer<OrphanSearch.Candidate> consumer) {
        rows.scan(RowKeys.allOf(RowKeys.ALLOCATION), (key, value) -> {
            if (UnitRow.decode(value) instanceof AllocationRow row && isAfter(row, since)) {
                consumer.accept(found(RowKeys.instance(key), RowKeys.unit(key), row));
            }
        });
        ended.forEachPage(page -> {
            for (LeaseHold hold : page) {
                byte[] now = rows.get(RowKeys.allocation(hold.instance(), hold.unit()));
                if (isAfter(hold.lease(), since) && (now == null || !UnitRow.isAllocation(now))) {
                    consumer.accept(found(hold.instance(), hold.unit(), hold.lease()));
                }
            }
        });
    }

    private static boolean isAfter(AllocationRow row, Position since) {
        return row.incarnation() > since.incarnation()
                || (row.incarnation() == since.incarnation() && row.seq() > since.seq());
    }

    private static OrphanSearch.Candidate found(int instance, long unit, AllocationRow row) {
        return new OrphanSearch.Candidate(new Orphan(instance, unit, row.encode()), row.holder());
    }

    /**
     * Ends the replay: holds the addresses of the leases that it ended, and makes the rows an incarnation of their own.
     * That incarnation forks where the committed rows ended. The lost replicas may have committed other entries under
     * the same sequence numbers, and neither their rows nor their consistency tokens may pass for these.
     */
    public Position fork(int incarnation, long nonce) {
        Position replayed = position();
        if (engine instanceof SegmentEngine allocator) {
            allocator.load(rows, replayed);
            finishGatewayReleases(allocator, incarnation);
            ended.forEachPage(
                    page -> commit(allocator.hold(page, incarnation, position().seq() + 1)));
        }
        // The first change set of an incarnation follows from the recovery decision alone, so it counts as committed.
        long forkSeq = base.seq() + (replayed.incarnation() > base.incarnation() ? 1 : 0);
        Branches table = BranchesRow.of(rows).with(new Branches.Branch(incarnation, nonce, forkSeq));
        Position now = position();
        return rows.commit(
                new Position(
                        now.stream(),
                        incarnation,
                        nonce,
                        now.seq() + 1,
                        replayed.term(),
                        replayed.index(),
                        now.clockMillis(),
                        now.digest(),
                        now.live()),
                List.of(new RowUpdate(RowKeys.branches(), rows.get(RowKeys.branches()), BranchesRow.encode(table))));
    }

    /** The release of a large BNG takes several entries. Its remaining leases need a hold like the first ones. */
    private void finishGatewayReleases(SegmentEngine allocator, int incarnation) {
        List<Integer> pools = new ArrayList<>();
        rows.scan(RowKeys.allOf(RowKeys.CUTOFFS), (key, value) -> pools.add(RowKeys.instance(key)));
        for (int pool : pools) {
            Batch batch = new Batch(0, List.of(new Envelope(0, new Command.FinishRelease(pool))));
            while (commit(
                    allocator.apply(batch, incarnation, position().seq() + 1).updates())) {
                recordEndedLeases();
            }
        }
    }

    /** False if there is nothing to commit. */
    private boolean commit(List<RowUpdate> updates) {
        committed.clear();
        if (updates.isEmpty()) {
            return false;
        }
        Position now = position();
        rows.commit(
                new Position(
                        now.stream(),
                        now.incarnation(),
                        now.nonce(),
                        now.seq() + 1,
                        now.term(),
                        now.index() + 1,
                        now.clockMillis(),
                        now.digest(),
                        now.live()),
                updates);
        return true;
    }

    /** Closes the store and moves it, durably, to {@code parent/name}. */
    void saveAs(Path parent, String name) throws IOException {
        store.flush();
        store.close();
        Directories.move(directory, parent, name);
    }

    @Override
    public void close() throws IOException {
        store.close();
        Directories.delete(directory);
    }
}
