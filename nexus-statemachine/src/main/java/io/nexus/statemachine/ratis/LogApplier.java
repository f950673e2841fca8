package io.nexus.statemachine.ratis;

import io.nexus.crdt.Branches;
import io.nexus.crdt.Branches.Branch;
import io.nexus.crdt.Position;
import io.nexus.crdt.RowChange;
import io.nexus.crdt.Step;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.Command.BeginIncarnation;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.engine.Applied;
import io.nexus.statemachine.engine.Engine;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.BranchesRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.RowUpdate;
import io.nexus.statemachine.storage.SegmentStore;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies log entries: runs the engine, commits its updates and publishes the change set. It does not depend on Ratis.
 * Single-threaded, except for {@link #incarnationStarted} and {@link #ensureLoaded}.
 *
 * <p>A log belongs to one incarnation. Until its {@link BeginIncarnation} entry is applied, the rows belong to an older
 * incarnation, whose term and index mean nothing in this log. Only a replica exactly at the fork point can apply that
 * entry; any other must be pulled from a node that did.
 */
public final class LogApplier {
    private final SegmentStore store;
    private final Position genesis;
    private final int incarnation;
    private final Engine engine;
    private final StepListener changeSetListener;
    private volatile boolean loaded;
    private volatile boolean hasEverLoaded;

    /**
     * @param genesis the stream's position before its first entry, identical on all replicas
     * @param incarnation the stream incarnation to which the log belongs
     */
    public LogApplier(
            SegmentStore store, Position genesis, int incarnation, Engine engine, StepListener changeSetListener) {
        Invariant.check(
                genesis.stream() == store.segment(),
                "genesis position %s does not belong to segment %s",
                genesis,
                store.segment());
        this.store = store;
        this.genesis = genesis;
        this.incarnation = incarnation;
        this.engine = engine;
        this.changeSetListener = changeSetListener;
    }

    Position position() {
        Position stored = store.position();
        return stored == null ? genesis : stored;
    }

    /** Returns true if the rows belong to this log's incarnation. Any thread. */
    boolean incarnationStarted() {
        return position().incarnation() >= incarnation;
    }

    /** Returns the index of the last entry of this log that the rows reflect, or -1 if there is none. */
    long lastAppliedIndex() {
        Position position = position();
        Invariant.check(position.incarnation() <= incarnation, "%s is past incarnation %s", position, incarnation);
        return incarnationStarted() ? position.index() : -1;
    }

    /** Forces the engine to reload before the next entry. Called after the rows were replaced. */
    synchronized void invalidate() {
        loaded = false;
    }

    boolean isLoaded() {
        return loaded;
    }

    boolean hasEverLoaded() {
        return hasEverLoaded;
    }

    /** Loads the engine once. Any thread may call this, and a second caller waits for the first. */
    synchronized void ensureLoaded() {
        if (!loaded) {
            engine.load(store, store.position());
            loaded = true;
            hasEverLoaded = true;
        }
    }

    /** Applies a batch. Returns null, with no effect, if the rows must be pulled from a node at or past this index. */
    public BatchMessage.@Nullable Result apply(long term, long index, Batch batch) {
        long startNanos = System.nanoTime();
        ensureLoaded();
        List<Outcome> outcomes =
                incarnationStarted() ? applyBatch(term, index, batch) : beginIncarnation(term, index, batch);
        return outcomes == null
                ? null
                : new BatchMessage.Result(outcomes, position().token(), startNanos, System.nanoTime());
    }

    private List<Outcome> applyBatch(long term, long index, Batch batch) {
        Position before = position();
        Applied applied = runEngine(batch, before.incarnation(), before.seq() + 1);
        if (applied.updates().isEmpty()) {
            advance(term, index, applied.clockMillis());
        } else {
            commit(next(before, term, index, applied.clockMillis()), applied.updates());
        }
        return applied.outcomes();
    }

    private Applied runEngine(Batch batch, int batchIncarnation, long seq) {
        Applied applied = engine.apply(batch, batchIncarnation, seq);
        Invariant.check(
                applied.outcomes().size() == batch.commands().size(),
                "the engine returned %s outcomes for %s commands",
                applied.outcomes().size(),
                batch.commands().size());
        return applied;
    }

    private @Nullable List<Outcome> beginIncarnation(long term, long index, Batch batch) {
        Envelope first = batch.commands().stream()
                .filter(this::startsThisIncarnation)
                .findFirst()
                .orElse(null);
        if (first == null) {
            return rejectAllExcept(batch, null);
        }
        Incarnation next = ((BeginIncarnation) first.command()).incarnation();
        Position before = position();
        if (!next.beginsAt(before)) {
            return null;
        }
        Applied applied = runEngine(new Batch(batch.stampMillis(), List.of(first)), incarnation, before.seq() + 1);
        Branches table = BranchesRow.of(store).with(new Branch(incarnation, next.nonce(), before.seq()));
        List<RowUpdate> updates = new ArrayList<>(applied.updates());
        updates.add(new RowUpdate(RowKeys.branches(), store.get(RowKeys.branches()), BranchesRow.encode(table)));
        Position after = new Position(
                before.stream(),
                incarnation,
                next.nonce(),
                before.seq() + 1,
                term,
                index,
                applied.clockMillis(),
                before.digest(),
                before.live());
        commit(after, updates);
        return rejectAllExcept(batch, first);
    }

    private boolean startsThisIncarnation(Envelope envelope) {
        return envelope.command() instanceof BeginIncarnation begin
                && begin.incarnation().number() == incarnation;
    }

    /** Rejects every command of the batch except {@code accepted}, which may be null. */
    @SuppressWarnings("ReferenceEquality") // A batch may hold two equal envelopes.
    private List<Outcome> rejectAllExcept(Batch batch, @Nullable Envelope accepted) {
        Outcome rejection =
                Outcome.Rejected.because(Reason.SEGMENT_RECOVERING, "segment %d is being rebuilt", store.segment());
        List<Outcome> outcomes = new ArrayList<>(batch.commands().size());
        for (Envelope each : batch.commands()) {
            outcomes.add(each == accepted ? Outcome.Accepted.CHANGED : rejection);
        }
        return outcomes;
    }

    /** Advances the position over an entry that contains no batch. */
    public void skip(long term, long index) {
        if (incarnationStarted()) {
            advance(term, index, position().clockMillis());
        }
    }

    private void advance(long term, long index, long clockMillis) {
        if (store.position() == null) {
            store.commit(genesis.atLog(term, index, clockMillis), List.of());
        } else {
            store.advance(term, index, clockMillis);
        }
    }

    private void commit(Position after, List<RowUpdate> updates) {
        Position stored = store.commit(after, updates);
        List<RowChange> changes = new ArrayList<>(updates.size());
        for (RowUpdate update : updates) {
            changes.add(new RowChange(update.key(), update.after()));
        }
        changeSetListener.onStep(new Step(stored, changes));
    }

    private static Position next(Position p, long term, long index, long clockMillis) {
        return new Position(
                p.stream(), p.incarnation(), p.nonce(), p.seq() + 1, term, index, clockMillis, p.digest(), p.live());
    }
}
