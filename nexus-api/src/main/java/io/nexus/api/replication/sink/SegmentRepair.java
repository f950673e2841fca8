package io.nexus.api.replication.sink;

import io.grpc.Channel;
import io.nexus.api.peer.v1.RepairReply;
import io.nexus.api.peer.v1.RepairRequest;
import io.nexus.api.replication.ReadRateLimiter;
import io.nexus.api.replication.repair.RepairCall;
import io.nexus.api.replication.repair.RepairMapper;
import io.nexus.api.replication.repair.SnapshotRows;
import io.nexus.crdt.Branches;
import io.nexus.crdt.CorruptBytes;
import io.nexus.crdt.Position;
import io.nexus.crdt.RepairFailure;
import io.nexus.crdt.RowChange;
import io.nexus.crdt.repair.KeyRange;
import io.nexus.crdt.repair.RangePrint;
import io.nexus.crdt.repair.RepairPlan;
import io.nexus.crdt.repair.RepairPlan.Next;
import io.nexus.statemachine.rows.BranchesRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.Recount;
import io.nexus.statemachine.storage.SegmentStore;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the rows in which the local replica differs from a peer's. Both sides recompute their digest from disk, and
 * then the {@link RepairPlan} narrows down the differing key ranges. Runs and blocks on the repair thread, and reports
 * its results on the writer thread.
 */
final class SegmentRepair implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentRepair.class);

    private static final long DECISION_SECONDS = 30;

    private final long session;
    private final SegmentStore store;
    private final Channel channel;
    private final RepairRequest first;
    private final FollowContext node;
    private final Events events;
    private final RepairCall call = new RepairCall();
    private final CompletableFuture<Void> decision = new CompletableFuture<>();
    private volatile @Nullable Recount found;
    private volatile boolean over;

    /** Called on the writer thread until the repair is abandoned. */
    interface Events {
        void repairOffered(long session, Position of);

        void repairFound(long session, Position of, boolean ownIntact, List<RowChange> changes);

        /** Reports the result of verifying the rows after the corrections. */
        void repairVerified(long session, Position of, boolean intact);

        void repairFailed(long session, RepairFailure failure, boolean ownIntact);
    }

    SegmentRepair(
            long session, SegmentStore store, Channel channel, RepairRequest first, FollowContext node, Events events) {
        this.session = session;
        this.store = store;
        this.channel = channel;
        this.first = first;
        this.node = node;
        this.events = events;
    }

    /** Returns the recomputed digest and counts of the local replica, or null until they are computed. */
    @Nullable
    Recount found() {
        return found;
    }

    /** Lets the repair continue after the writer thread has accepted the peer's snapshot position. */
    void proceed() {
        decision.complete(null);
    }

    /** Cancels the repair. No event is delivered afterwards. */
    void abandon() {
        over = true;
        decision.cancel(false);
        call.cancel();
    }

    @Override
    public void run() {
        if (over) {
            return;
        }
        try (SegmentStore.StoreSnapshot snapshot = store.snapshot()) {
            if (snapshot == null) {
                throw new IOException("The segment has no local rows to repair.");
            }
            Recount own = snapshot.recount(new ReadRateLimiter(SnapshotRows.BYTES_PER_SECOND));
            found = own;
            call.start(channel);
            reconcile(snapshot, own);
        } catch (IOException | CorruptBytes | ExecutionException | TimeoutException e) {
            boolean wrong = e instanceof IOException io && RepairCall.sourceIsWrong(io);
            LOG.atInfo()
                    .addKeyValue("stream", store.segment())
                    .addKeyValue("sourceWrong", wrong)
                    .setCause(e)
                    .log("Repair failed");
            failed(wrong ? RepairFailure.SOURCE_WRONG : RepairFailure.BROKEN);
        } catch (InterruptedException | ReadRateLimiter.Interrupted e) {
            Thread.currentThread().interrupt(); // The node is stopping.
        } catch (IllegalStateException e) {
            if (!over) {
                throw e;
            }
            LOG.atDebug().addKeyValue("stream", store.segment()).log("Repair was abandoned while it waited");
        } finally {
            call.cancel();
        }
    }

    private void reconcile(SegmentStore.StoreSnapshot snapshot, Recount own)
            throws IOException, InterruptedException, ExecutionException, TimeoutException {
        RepairReply offer = call.ask(first);
        Position theirs = RepairMapper.position(offer);
        RangePrint goal = RepairMapper.whole(offer);
        tell(() -> events.repairOffered(session, theirs));
        decision.get(DECISION_SECONDS, TimeUnit.SECONDS);
        if (!theirs.sameBranch(snapshot.position())) {
            node.listener().onLeaving(snapshot, branches());
            if (Thread.interrupted()) {
                throw new InterruptedException(
                        "Interrupted while saving the changes of the old branch; some may be unsaved.");
            }
        }
        RangePrint before = new RangePrint(KeyRange.ALL, own.rows(), own.digest());
        RepairPlan plan = new RepairPlan(
                new SnapshotRows(snapshot, new ReadRateLimiter(SnapshotRows.BYTES_PER_SECOND)), before, goal);
        Next next = plan.next();
        while (true) {
            if (next instanceof Next.Expand expand) {
                next = plan.expanded(RepairMapper.expansions(ask(RepairMapper.question(expand))));
            } else if (next instanceof Next.Fetch fetch) {
                next = plan.fetched(RepairMapper.rows(ask(RepairMapper.question(fetch))));
            } else {
                break;
            }
        }
        if (next instanceof Next.Correct correct) {
            tell(() -> events.repairFound(session, theirs, own.intact(), correct.changes()));
        } else {
            failed(next instanceof Next.TooMuch ? RepairFailure.TOO_MUCH : RepairFailure.MISFIT);
        }
    }

    /** Fetches the fork table of the peer's replica. */
    private Branches branches() throws IOException, InterruptedException {
        Next.Fetch row = new Next.Fetch(List.of(RowKeys.branches()));
        byte[] value = RepairMapper.rows(ask(RepairMapper.question(row))).get(0).value();
        return value == null ? Branches.NONE : BranchesRow.decode(value);
    }

    private RepairReply ask(RepairRequest question) throws IOException, InterruptedException {
        RepairReply reply = call.ask(question);
        node.metrics().repairBytes((long) question.getSerializedSize() + reply.getSerializedSize());
        return reply;
    }

    /** Verifies the rows after the corrections were applied. Runs on the repair thread. */
    void verify(Position of) {
        try (SegmentStore.StoreSnapshot snapshot = store.snapshot()) {
            boolean intact = snapshot != null
                    && snapshot.recount(new ReadRateLimiter(SnapshotRows.BYTES_PER_SECOND))
                            .intact();
            tell(() -> events.repairVerified(session, of, intact));
        } catch (ReadRateLimiter.Interrupted e) {
            Thread.currentThread().interrupt(); // The node is stopping.
        }
    }

    private void failed(RepairFailure failure) {
        Recount own = found;
        boolean intact = own != null && own.intact();
        tell(() -> events.repairFailed(session, failure, intact));
    }

    private void tell(Runnable event) {
        node.writer().execute(() -> {
            if (!over) {
                event.run();
            }
        });
    }
}
