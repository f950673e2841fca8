package io.nexus.statemachine.ratis;

import io.nexus.crdt.Position;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.Command.BeginIncarnation;
import io.nexus.statemachine.engine.Engine;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.SegmentStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Ratis state machine of one Raft group on this node. It applies the log to the segment's rows in the node's store.
 *
 * <p>A Ratis snapshot is only a marker that records how far the store is durable; rows never pass through Ratis. When a
 * replica needs entries that the leader has purged, the leader pushes a marker, and the replica then pulls the rows
 * from any other node (see {@link SegmentCatchUp}). Until the rows arrive, the replica is {@link #installing} and must
 * not serve requests, although it may vote, append entries and even be elected.
 *
 * <p>Ratis applies entries, takes snapshots and reinitializes on the group's updater thread. Events arrive on any
 * thread, some under the group's lock.
 *
 * <p>A broken invariant stops only this group. A failure of the log or the store is fatal for the node.
 */
public final class StoreStateMachine extends LogOnlyStateMachine {
    private static final Logger LOG = LoggerFactory.getLogger(StoreStateMachine.class);
    private static final CompletableFuture<Message> DONE = CompletableFuture.completedFuture(Message.EMPTY);

    private final int segment;
    private final NodeStore store;
    private final SegmentStore rows;
    private final Engine engine;
    private final GroupHooks hooks;
    private final BatchDecoder decoder;
    private final LogApplier applier;
    private final SegmentCatchUp catchUp;
    private final MarkerSnapshots markers = new MarkerSnapshots();
    private final EngineTurns turns;
    /** The last entry that Ratis delivered, applied or skipped; behind the store's position after a pull. */
    private volatile TermIndex lastDelivered = TermIndex.INITIAL_VALUE;

    private volatile @Nullable StoreAheadFlag storeAhead;
    private volatile long configurationTerm;
    private volatile boolean paused;

    /**
     * @param genesis the stream's position before its first entry, identical on all replicas
     * @param incarnation the stream incarnation to which the group's log belongs
     * @param engine an engine that only this group uses
     * @param source supplies the rows when the log lacks entries that the store needs
     */
    public StoreStateMachine(
            int segment,
            NodeStore store,
            Position genesis,
            int incarnation,
            Engine engine,
            GroupHooks hooks,
            SegmentSource source,
            BatchDecoder decoder) {
        super(segment, hooks);
        this.segment = segment;
        this.store = store;
        this.rows = store.segment(segment);
        this.engine = engine;
        this.hooks = hooks;
        this.decoder = decoder;
        this.applier = new LogApplier(rows, genesis, incarnation, engine, hooks);
        this.catchUp = new SegmentCatchUp(
                segment,
                incarnation,
                rows,
                source,
                () -> storeAhead().set(),
                store::flush,
                cause -> hooks.fatal(segment, cause));
        this.turns = new EngineTurns(engine, rows, applier, () -> installing() || stopped());
    }

    /* --------------- for the node --------------- */

    /** Returns the engine. Callers outside the state machine may only call {@link Engine#due}. */
    public Engine engine() {
        return engine;
    }

    /** Returns true while the rows are behind the start of the log and must not be served. Does not block. */
    public boolean installing() {
        return pulling() || !applier.incarnationStarted();
    }

    /** Returns true while the replica waits for rows from another node. Does not block. */
    public boolean pulling() {
        return paused || catchUp.pending();
    }

    /**
     * Loads the engine before an entry needs it, unless the rows are missing. Blocks; any thread may call it. If it throws,
     * the next entry repeats the load and handles the failure.
     *
     * <p>It does not take the lock of {@link EngineTurns}, because {@link #reinitialize} must not wait. If a pull replaces
     * the rows meanwhile, the updater thread discards the loaded state.
     */
    public void preload() {
        if (rows.position() != null && !installing() && !stopped()) {
            applier.ensureLoaded();
        }
    }

    /**
     * True until the engine's first load, and then while it {@linkplain Engine#hasOutdatedRules has outdated rules}. A pending reload
     * does not count, because only the next entry starts it. Any thread may call this method.
     */
    public boolean mayHaveOutdatedRules() {
        return !applier.hasEverLoaded() || engine().hasOutdatedRules();
    }

    /** Marks the rows as corrupt, so that they are pulled again before the next entry is applied. Any thread. */
    public void renew() {
        catchUp.markCorrupt();
    }

    /** Returns the lock through which an auditor inspects the engine or stops the group between entries. */
    public EngineTurns turns() {
        return turns;
    }

    /**
     * Cancels any running pull, for which Ratis would wait forever, and marks the shutdown as intentional. Call this
     * before asking Ratis to close or remove the group; afterwards the group can only be closed. Blocks for up to ten
     * seconds until the pull has ended. Idempotent.
     */
    public void prepareClose() {
        expectClose();
        catchUp.close();
    }

    /* --------------- lifecycle --------------- */

    /** Fails only on permanent errors, because Ratis does not start the server if one group fails. */
    @Override
    public void initialize(RaftServer raftServer, RaftGroupId id, RaftStorage storage) throws IOException {
        try {
            super.initialize(raftServer, id, storage);
            lifeCycle().startAndTransition(() -> recover(storage));
        } catch (IOException | RuntimeException e) {
            stop();
            hooks.fatal(segment, e);
            throw e;
        }
    }

    private void recover(RaftStorage storage) throws IOException {
        markers.init(storage);
        lastDelivered = markers.newest();
        long logStart = MarkerSnapshots.logStart(storage);
        if (logStart > lastDelivered.getIndex() + 1) {
            // Ratis would search for the missing entries forever and could not even be closed.
            throw new IOException("the log of segment " + segment + " starts at " + logStart
                    + ", past the newest marker " + lastDelivered + ": the node's data is damaged, replace the node");
        }
        storeAhead = new StoreAheadFlag(storage.getStorageDir().getRoot().toPath());
        if (logStart < 0 && rows.position() != null) {
            storeAhead().set(); // The rows of a new voting replica come from the feed.
        }
        if (lastDelivered.getIndex() >= 0) {
            catchUp.require(lastDelivered.getIndex());
        }
    }

    private StoreAheadFlag storeAhead() {
        return Objects.requireNonNull(storeAhead, "the state machine is not initialized");
    }

    /** Called just before Ratis installs a pushed marker, and again if another arrives before reinitialization. */
    @Override
    public void pause() {
        paused = true;
        if (lifeCycle().compareAndTransition(LifeCycle.State.RUNNING, LifeCycle.State.PAUSING)) {
            lifeCycle().transition(LifeCycle.State.PAUSED);
        }
    }

    /**
     * Adopts a pushed marker without waiting for the rows; the next log entry waits for them instead. This method must
     * return quickly: if another marker arrives while it runs, Ratis forgets that marker and waits for entries that are
     * purged.
     */
    @Override
    public void reinitialize() {
        logRestarted();
        try {
            TermIndex marker = markers.awaitInstalledMarker();
            lastDelivered = marker; // the log resumes after the marker, even if the store is further ahead
            turns.replace(() -> catchUp.require(marker.getIndex()));
            LOG.atInfo()
                    .addKeyValue("segment", segment)
                    .addKeyValue("marker", marker)
                    .addKeyValue("position", rows.position())
                    .log("Installed a snapshot marker");
        } catch (IOException | RuntimeException e) {
            failed(e);
        }
        paused = false;
        lifeCycle().transition(LifeCycle.State.STARTING);
        lifeCycle().transition(LifeCycle.State.RUNNING);
    }

    @Override
    public void close() {
        catchUp.close();
        lifeCycle()
                .checkStateAndClose(() -> LOG.atInfo()
                        .addKeyValue("segment", segment)
                        .addKeyValue("position", rows.position())
                        .log("Closed the Raft group"));
    }

    /* --------------- the log --------------- */

    @Override
    @Nullable
    String rejectionReason(Batch batch) {
        boolean beginsIncarnation = batch.commands().get(0).command() instanceof BeginIncarnation;
        return (beginsIncarnation ? pulling() : installing()) || stopped()
                ? "segment " + segment + " is not ready on this node"
                : null;
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext context) {
        LogEntryProto entry = Objects.requireNonNull(context.getLogEntry());
        BatchMessage localMessage = context.getStateMachineContext() instanceof BatchMessage message ? message : null;
        onEntry(entry.getTerm(), entry.getIndex(), () -> {
            ByteString data = entry.getStateMachineLogEntry().getLogData();
            Batch batch = localMessage != null ? localMessage.batch() : decoder.decode(data.asReadOnlyByteBuffer());
            BatchMessage.Result result = applier.apply(entry.getTerm(), entry.getIndex(), batch);
            if (localMessage != null && result != null) {
                localMessage.setResult(result);
            }
            return result != null;
        });
        return DONE;
    }

    /** Advances the stored position over a configuration or metadata entry, so that it keeps up with the log. */
    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        onEntry(term, index, () -> {
            applier.skip(term, index);
            return true;
        });
    }

    /**
     * Processes one log entry, skipping it if the store already contains it.
     *
     * @param work applies the entry, or returns false if the rows must first be pulled from another node
     */
    private void onEntry(long term, long index, BooleanSupplier work) {
        try {
            if (!ready()) {
                return;
            }
            // After a restart or a pull, the store may be ahead of the index at which Ratis resumes.
            long stored = applier.lastAppliedIndex();
            boolean synced = isSynced(index);
            if (index > stored) {
                if (!synced) {
                    storeAhead().set();
                }
                if (!applier.incarnationStarted()) {
                    store.flush(); // the new log cannot recreate the rows that it starts from
                } else {
                    Invariant.check(index == stored + 1, "the log has a gap: entry %s follows entry %s", index, stored);
                }
                if (!turns.run(work)) {
                    turns.replace(() -> catchUp.require(index));
                    if (!ready()) {
                        return;
                    }
                }
            }
            lastDelivered = TermIndex.valueOf(term, index);
            if (synced && index >= applier.lastAppliedIndex()) {
                storeAhead().clear();
            }
        } catch (Throwable t) {
            failed(t);
        }
    }

    /**
     * Waits for a running pull. Returns false if the group closes or stops first. Entries are then skipped so that
     * Ratis' updater can end; they are not recorded as applied and are replayed after a restart.
     */
    private boolean ready() {
        if (stopped()) {
            return false;
        }
        turns.replaceIf(() -> catchUp.replaceIfCorrupt(applier.lastAppliedIndex()));
        if (catchUp.pending() && !catchUp.await(this::isClosing)) {
            stop();
            return false;
        }
        turns.finishReplacement(markers::sync);
        return true;
    }

    /* --------------- snapshots --------------- */

    /** Flushes all segments of the store, and stops the node if that fails. Blocks; any thread may call it. */
    public void flush() {
        try {
            store.flush();
        } catch (RuntimeException e) {
            failed(e);
        }
    }

    /**
     * Writes a marker at the flushed position. The group waits meanwhile, so this method flushes only if the flushed
     * position is not past the newest marker, or at shutdown so that the next start replays nothing.
     */
    @Override
    public long takeSnapshot() throws IOException {
        Position applied = rows.position();
        if (applied == null || installing() || stopped() || applied.index() > lastDelivered.getIndex()) {
            return RaftLog.INVALID_LOG_INDEX;
        }
        Position flushed = rows.flushedPosition();
        boolean flushedPastMarker =
                flushed != null && flushed.sameBranch(applied) && markers.endBefore(flushed.index());
        if (!applied.equals(flushed) && (!flushedPastMarker || isClosing())) {
            flush();
        }
        Position durable = rows.flushedPosition();
        if (durable == null || stopped()) {
            return RaftLog.INVALID_LOG_INDEX;
        }
        markers.write(TermIndex.valueOf(durable.term(), durable.index()), durable.toString());
        return durable.index();
    }

    /**
     * Flushes the store and writes a marker at a segment's position, so that the Raft group needs no earlier log entry.
     * The group must not be running. Blocks.
     *
     * @param group the directory of the Raft group
     */
    public static void snapshotBeforeStart(NodeStore store, int segment, Path group) throws IOException {
        store.flush();
        Position durable = Objects.requireNonNull(store.segment(segment).flushedPosition());
        MarkerSnapshots markers = new MarkerSnapshots();
        markers.open(group.resolve("sm"), group.resolve("tmp"));
        markers.write(TermIndex.valueOf(durable.term(), durable.index()), durable.toString());
        markers.sync();
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return markers;
    }

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        return markers.getLatestSnapshot();
    }

    @Override
    public TermIndex getLastAppliedTermIndex() {
        return lastDelivered;
    }

    /* --------------- events --------------- */

    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto configuration) {
        configurationTerm = term;
        boolean soleVoter = configuration.getPeersCount() == 1 && configuration.getOldPeersCount() == 0;
        if (!soleVoter && replacesAppliedEntry(term, index)) {
            failed(new IOException("entry " + index + " of term " + term + " replaces an entry that segment " + segment
                    + " has applied, up to " + applier.position() + ": a disk has lost part of a synced Raft log."
                    + " This replica cannot follow its group; replace the node"));
        }
    }

    /**
     * Every term begins with a configuration entry, and terms never decrease along a log. So a newer term at an index
     * that the store covers means that a committed entry was lost, and skipping the new entry would let the replicas
     * diverge. A sole voter may skip it: its store is the only authority.
     */
    private boolean replacesAppliedEntry(long term, long index) {
        Position applied = applier.position();
        return applier.incarnationStarted() && index <= applied.index() && term > applied.term();
    }

    /** Called on the updater thread just before the first entry of this leader's term is delivered. */
    @Override
    public void notifyLeaderReady() {
        try {
            if (ready()) {
                turns.run(() -> {
                    applier.ensureLoaded();
                    return true;
                });
                hooks.leaderReady(segment, configurationTerm);
            }
        } catch (Throwable t) {
            failed(t);
        }
    }
}
