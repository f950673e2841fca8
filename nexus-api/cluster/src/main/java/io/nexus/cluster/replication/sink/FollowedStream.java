package io.nexus.cluster.replication.sink;

import io.nexus.cluster.peer.v1.CatchUpChunk;
import io.nexus.cluster.peer.v1.TailBatch;
import io.nexus.cluster.replication.FeedMapper;
import io.nexus.cluster.replication.FollowState;
import io.nexus.crdt.CorruptBytesException;
import io.nexus.crdt.Cursor;
import io.nexus.crdt.Effect;
import io.nexus.crdt.Position;
import io.nexus.crdt.RepairFailure;
import io.nexus.crdt.RowChange;
import io.nexus.crdt.Step;
import io.nexus.crdt.StreamReceiver;
import io.nexus.crdt.Upstream;
import io.nexus.statemachine.model.Invariant.InvariantBrokenException;
import io.nexus.statemachine.rows.BranchesRow;
import io.nexus.statemachine.rows.CausalLengthCheck;
import io.nexus.statemachine.storage.DigestMismatchException;
import io.nexus.statemachine.storage.RowUpdate;
import io.nexus.statemachine.storage.SegmentStore;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives one read replica. It passes events to the {@link StreamReceiver} state machine and executes the effects that
 * the receiver returns. Writer thread only, except for {@link #state}.
 */
final class FollowedStream implements SnapshotTransferSlot.Events, SegmentRepair.Events {
    private static final Logger LOG = LoggerFactory.getLogger(FollowedStream.class);
    /** The reasons for choosing a new upstream that do not put the old one into backoff. */
    private static final Set<Effect.Why> NO_BACKOFF_REASONS =
            EnumSet.of(Effect.Why.TOO_OLD, Effect.Why.DIGEST, Effect.Why.FULL);

    private final int stream;
    private final SegmentStore store;
    private final Position genesis;
    private final FollowContext context;
    private final StreamReceiver receiver;
    private final SnapshotTransferSlot snapshotTransfer;
    private final RepairSlot repair;
    private final StreamReporter reporter;
    private final UpstreamPicker picker;
    private @Nullable String currentUpstream;
    private volatile FollowState state = FollowState.NONE;

    FollowedStream(int stream, SegmentStore store, Position genesis, FollowContext context) {
        this.stream = stream;
        this.store = store;
        this.genesis = genesis;
        this.context = context;
        if (store.position() == null) {
            // A segment without changes sends no change set, but its replica still needs a position to be caught up.
            store.commit(genesis, List.of());
        }
        this.receiver = new StreamReceiver(storedPosition(), BranchesRow::in);
        this.snapshotTransfer = new SnapshotTransferSlot(stream, store, context, this);
        this.repair = new RepairSlot(stream, store, context, this);
        this.reporter = new StreamReporter(stream, context);
        this.picker = new UpstreamPicker(stream, context);
    }

    FollowState state() {
        return state;
    }

    void onBatch(String peer, TailBatch batch) {
        if (batch.getVerdict() != TailBatch.Verdict.STEPS) {
            if (batch.getVerdict() == TailBatch.Verdict.FULL) {
                picker.markFull(peer, batch.getInsteadList(), System.nanoTime());
            }
            handle(receiver.verdict(peer, FeedMapper.verdict(batch.getVerdict())));
        } else if (!acceptPath(peer, batch.getViaList())) {
            LOG.atInfo()
                    .addKeyValue("stream", stream)
                    .addKeyValue("peer", peer)
                    .log("Leaving an upstream whose feed path has a cycle or is too long");
        } else if (batch.getStepsCount() == 0) {
            handle(receiver.accepted(peer));
        } else {
            applyBatch(peer, batch);
        }
        chooseUpstreamIfNone();
    }

    private void applyBatch(String peer, TailBatch batch) {
        try {
            for (var bytes : batch.getStepsList()) {
                handle(receiver.step(peer, FeedMapper.changeSet(stream, bytes)));
            }
        } catch (CorruptBytesException e) {
            reporter.corruptChangeSet(peer, e);
            handle(receiver.disconnected(peer));
        }
        if (peer.equals(receiver.upstream()) && !receiver.catchingUp()) {
            context.tails().acknowledge(peer, Cursor.at(receiver.position()));
        }
    }

    /** Handles the end of the Tail call to a peer. A transfer from that peer has its own call and continues. */
    void onPeerLost(String peer) {
        if (!receiver.catchingUp()) {
            handleAndChooseUpstream(receiver.disconnected(peer));
        }
    }

    @Override
    public void onChunk(long transferId, CatchUpChunk chunk) {
        context.metrics().snapshotBytesReceived(chunk.getRows().size());
        try {
            handle(
                    chunk.getLast()
                            ? receiver.lastChunk(transferId, FeedMapper.position(chunk))
                            : receiver.chunk(transferId, FeedMapper.rows(chunk)));
        } catch (CorruptBytesException e) {
            onTransferEnded(transferId, e);
        }
        chooseUpstreamIfNone();
    }

    @Override
    public void onTransferEnded(long transferId, @Nullable Throwable cause) {
        reporter.snapshotTransferFailed(currentUpstream, cause);
        handleAndChooseUpstream(receiver.catchUpFailed(transferId));
    }

    void onCorruption() {
        handleAndChooseUpstream(receiver.foundWrong());
    }

    @Override
    public void repairOffered(long transferId, Position position) {
        handleAndChooseUpstream(receiver.repairOffered(transferId, position));
    }

    @Override
    public void repairFound(long transferId, Position position, boolean localIntact, List<RowChange> changes) {
        handleAndChooseUpstream(receiver.repairFound(transferId, position, localIntact, changes));
    }

    @Override
    public void repairVerified(long transferId, Position position, boolean intact) {
        if (intact) {
            onReplaced(transferId, position);
        } else {
            repairFailed(transferId, RepairFailure.MISFIT, false);
        }
    }

    @Override
    public void repairFailed(long transferId, RepairFailure failure, boolean localIntact) {
        boolean suspected = receiver.suspect();
        handle(receiver.repairFailed(transferId, failure, localIntact));
        if (suspected && !receiver.suspect()) {
            context.listener().onInstalled(stream); // The replica is trusted again and may be served.
        }
        chooseUpstreamIfNone();
    }

    void tick(long now) {
        String upstream = receiver.upstream();
        if (receiver.catchingUp()) {
            snapshotTransfer.startIfWaiting().ifPresent(transferId -> onTransferEnded(transferId, null));
            snapshotTransfer.timedOut(now).ifPresent(transferId -> onTransferEnded(transferId, null));
        } else if (upstream != null) {
            checkUpstream(upstream, now);
        }
        chooseUpstreamIfNone();
    }

    /** Stops following. After this method returns, another writer may take over the segment. */
    void close() {
        snapshotTransfer.abandon();
        repair.abandon();
        String upstream = receiver.upstream();
        if (upstream != null) {
            context.tails().unsubscribe(upstream, stream);
        }
        picker.clearPath();
    }

    private void checkUpstream(String upstream, long now) {
        switch (picker.checkHealth(upstream, receiver.position(), now)) {
            case SILENT -> handle(receiver.disconnected(upstream));
            case OVERTAKEN, LAGGING -> {
                picker.failed(upstream, now);
                follow(picker.pickReplacement(receiver, now));
            }
            case FINE -> {
                if (picker.hasBetterUpstream(upstream, receiver, now)) {
                    follow(picker.pick(receiver, now));
                }
            }
        }
    }

    private void chooseUpstreamIfNone() {
        if (receiver.upstream() == null) {
            follow(picker.pick(receiver, System.nanoTime()));
        }
    }

    private void follow(Optional<Upstream> chosen) {
        chosen.ifPresent(upstream -> {
            List<Effect> effects = receiver.upstreamChosen(upstream);
            currentUpstream = upstream.peer();
            if (receiver.superseded() && effects.stream().anyMatch(Effect.StartCatchUp.class::isInstance)) {
                reporter.repairAttemptsExhausted(receiver.position());
            }
            handle(effects);
        });
    }

    /**
     * Records the path on which the upstream receives the stream, which every batch carries. Returns false, and
     * disconnects, if the path has a cycle or is too long.
     */
    private boolean acceptPath(String peer, List<String> upstreamPath) {
        if (!peer.equals(receiver.upstream())) {
            return true;
        }
        if (picker.isInvalidPath(upstreamPath)) {
            handle(receiver.disconnected(peer));
            return false;
        }
        picker.setPath(upstreamPath, peer);
        return true;
    }

    private void handleAndChooseUpstream(List<Effect> effects) {
        handle(effects);
        chooseUpstreamIfNone();
    }

    private void handle(List<Effect> effects) {
        for (Effect effect : effects) {
            if (effect instanceof Effect.Apply apply) {
                if (!apply(apply.step())) {
                    break;
                }
            } else if (effect instanceof Effect.Subscribe subscribe) {
                subscribe(subscribe);
            } else if (effect instanceof Effect.Unsubscribe unsubscribe) {
                context.tails().unsubscribe(unsubscribe.peer(), stream);
            } else if (effect instanceof Effect.StartCatchUp start) {
                startCatchUp(start);
            } else if (effect instanceof Effect.StartRepair start) {
                startRepair(start);
            } else if (effect instanceof Effect.ContinueRepair) {
                repair.proceed();
            } else if (effect instanceof Effect.Correct correct) {
                correct(correct);
            } else if (effect instanceof Effect.PutRows put) {
                snapshotTransfer.put(put.rows());
            } else if (effect instanceof Effect.FinishCatchUp finish) {
                finishCatchUp(finish);
            } else if (effect instanceof Effect.AbandonCatchUp) {
                snapshotTransfer.abandon();
                repair.abandon();
            } else {
                report(effect);
            }
        }
        currentUpstream = receiver.upstream();
        if (currentUpstream == null) {
            picker.clearPath();
        }
        state = new FollowState(
                receiver.live(), receiver.suspect(), receiver.superseded(), receiver.catchingUp(), currentUpstream);
    }

    private void report(Effect effect) {
        if (effect instanceof Effect.ChooseUpstream choose) {
            String previous = currentUpstream;
            if (previous != null && !NO_BACKOFF_REASONS.contains(choose.why())) {
                picker.failed(previous, System.nanoTime());
            }
            reporter.upstreamLeft(previous, choose.why());
        } else if (effect instanceof Effect.MarkLive) {
            reporter.live(receiver.upstream(), receiver.position());
        } else if (effect instanceof Effect.MarkSuspect suspect) {
            reporter.suspect(receiver.position(), suspect.why());
        } else if (effect instanceof Effect.MarkSuperseded) {
            reporter.superseded(receiver.position());
        }
    }

    private boolean apply(Step step) {
        try {
            store.commitStep(step, this::checkCausalLengths);
        } catch (DigestMismatchException | InvariantBrokenException e) {
            LOG.atError().addKeyValue("stream", stream).setCause(e).log("The store rejected a change set");
            handle(receiver.digestMismatch(storedPosition()));
            return false;
        }
        picker.succeeded();
        context.listener().onStep(step);
        return true;
    }

    /** A violation does not stop the replica, because it must equal the voters, which have applied the change set. */
    private void checkCausalLengths(Position after, List<RowUpdate> updates) {
        List<CausalLengthCheck.Violation> violations = CausalLengthCheck.violations(after.seq(), updates);
        if (!violations.isEmpty()) {
            reporter.backwardChanges(after, violations);
        }
    }

    private void subscribe(Effect.Subscribe subscribe) {
        if (!context.tails().subscribe(subscribe.peer(), subscribe.from())) {
            handle(receiver.disconnected(subscribe.peer()));
        }
    }

    private void startCatchUp(Effect.StartCatchUp start) {
        context.tails().unsubscribe(start.peer(), stream);
        if (!snapshotTransfer.start(start)) {
            handle(receiver.catchUpFailed(start.session()));
        }
    }

    private void startRepair(Effect.StartRepair start) {
        context.tails().unsubscribe(start.peer(), stream);
        if (!repair.start(start)) {
            handle(receiver.repairFailed(start.session(), RepairFailure.BROKEN, false));
        }
    }

    private void correct(Effect.Correct correct) {
        if (!repair.correct(correct)) {
            handle(receiver.repairFailed(correct.session(), RepairFailure.MISFIT, false));
        }
    }

    private void finishCatchUp(Effect.FinishCatchUp finish) {
        RuntimeException rejection = snapshotTransfer.finish(finish.position());
        if (rejection != null) {
            onTransferEnded(finish.session(), rejection);
            return;
        }
        onReplaced(finish.session(), finish.position());
    }

    private void onReplaced(long transferId, Position position) {
        picker.succeeded();
        context.listener().onInstalled(stream);
        handle(receiver.installed(transferId, position));
    }

    private Position storedPosition() {
        Position stored = store.position();
        return stored == null ? genesis : stored;
    }
}
