package io.nexus.cluster.replication.sink;

import io.grpc.Channel;
import io.nexus.cluster.peer.v1.RepairReply;
import io.nexus.cluster.peer.v1.RepairRequest;
import io.nexus.cluster.replication.ReadRateLimiter;
import io.nexus.cluster.replication.repair.RepairCall;
import io.nexus.cluster.replication.repair.RepairMapper;
import io.nexus.cluster.replication.repair.SnapshotRows;
import io.nexus.crdt.Branches;
import io.nexus.crdt.CorruptBytesException;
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

    private static final long ACCEPT_TIMEOUT_SECONDS = 30;

    private final long transferId;
    private final SegmentStore store;
    private final Channel channel;
    private final RepairRequest firstRequest;
    private final FollowContext context;
    private final Events events;
    private final RepairCall call = new RepairCall();
    private final CompletableFuture<Void> offerAccepted = new CompletableFuture<>();
    private volatile @Nullable Recount localRecount;
    private volatile boolean abandoned;

    /** Called on the writer thread until the repair is abandoned. */
    interface Events {
        void repairOffered(long transferId, Position position);

        void repairFound(long transferId, Position position, boolean localIntact, List<RowChange> changes);

        /** Reports the result of verifying the rows after the corrections. */
        void repairVerified(long transferId, Position position, boolean intact);

        void repairFailed(long transferId, RepairFailure failure, boolean localIntact);
    }

    SegmentRepair(
            long transferId,
            SegmentStore store,
            Channel channel,
            RepairRequest firstRequest,
            FollowContext context,
            Events events) {
        this.transferId = transferId;
        this.store = store;
        this.channel = channel;
        this.firstRequest = firstRequest;
        this.context = context;
        this.events = events;
    }

    /** Returns the recomputed digest and counts of the local replica, or null until they are computed. */
    @Nullable
    Recount localRecount() {
        return localRecount;
    }

    /** Lets the repair continue after the writer thread has accepted the peer's snapshot position. */
    void proceed() {
        offerAccepted.complete(null);
    }

    /** Cancels the repair. No event is delivered afterwards. */
    void abandon() {
        abandoned = true;
        offerAccepted.cancel(false);
        call.cancel();
    }

    @Override
    public void run() {
        if (abandoned) {
            return;
        }
        try (SegmentStore.StoreSnapshot snapshot = store.snapshot()) {
            if (snapshot == null) {
                throw new IOException("The segment has no local rows to repair.");
            }
            Recount local = snapshot.recount(new ReadRateLimiter(SnapshotRows.BYTES_PER_SECOND));
            localRecount = local;
            call.start(channel);
            reconcile(snapshot, local);
        } catch (IOException | CorruptBytesException | ExecutionException | TimeoutException e) {
            boolean sourceCorrupt = e instanceof IOException io && RepairCall.isSourceCorrupt(io);
            LOG.atInfo()
                    .addKeyValue("stream", store.segment())
                    .addKeyValue("sourceWrong", sourceCorrupt)
                    .setCause(e)
                    .log("Repair failed");
            failed(sourceCorrupt ? RepairFailure.SOURCE_WRONG : RepairFailure.BROKEN);
        } catch (InterruptedException | ReadRateLimiter.ScanInterruptedException e) {
            Thread.currentThread().interrupt(); // The node is stopping.
        } catch (IllegalStateException e) {
            if (!abandoned) {
                throw e;
            }
            LOG.atDebug().addKeyValue("stream", store.segment()).log("Repair was abandoned while it waited");
        } finally {
            call.cancel();
        }
    }

    private void reconcile(SegmentStore.StoreSnapshot snapshot, Recount local)
            throws IOException, InterruptedException, ExecutionException, TimeoutException {
        RepairReply offer = call.exchange(firstRequest);
        Position peerPosition = RepairMapper.position(offer);
        RangePrint target = RepairMapper.segmentFingerprint(offer);
        deliver(() -> events.repairOffered(transferId, peerPosition));
        offerAccepted.get(ACCEPT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        if (!peerPosition.sameBranch(snapshot.position())) {
            context.listener().beforeBranchReplaced(snapshot, branches());
            if (Thread.interrupted()) {
                throw new InterruptedException(
                        "Interrupted while saving the changes of the old branch; some may be unsaved.");
            }
        }
        RangePrint before = new RangePrint(KeyRange.ALL, local.rows(), local.digest());
        RepairPlan plan = new RepairPlan(
                new SnapshotRows(snapshot, new ReadRateLimiter(SnapshotRows.BYTES_PER_SECOND)), before, target);
        Next next = plan.next();
        while (true) {
            if (next instanceof Next.Expand expand) {
                next = plan.expanded(RepairMapper.expansions(exchange(RepairMapper.request(expand))));
            } else if (next instanceof Next.Fetch fetch) {
                next = plan.fetched(RepairMapper.rows(exchange(RepairMapper.request(fetch))));
            } else {
                break;
            }
        }
        if (next instanceof Next.Correct correct) {
            deliver(() -> events.repairFound(transferId, peerPosition, local.intact(), correct.changes()));
        } else {
            failed(next instanceof Next.TooMuch ? RepairFailure.TOO_MUCH : RepairFailure.MISFIT);
        }
    }

    /** Fetches the fork table of the peer's replica. */
    private Branches branches() throws IOException, InterruptedException {
        Next.Fetch row = new Next.Fetch(List.of(RowKeys.branches()));
        List<RowChange> rows = RepairMapper.rows(exchange(RepairMapper.request(row)));
        if (rows.size() != 1 || !RowKeys.isBranches(rows.get(0).key())) {
            throw new CorruptBytesException("The repair source did not send the requested fork table.");
        }
        byte[] value = rows.get(0).value();
        return value == null ? Branches.NONE : BranchesRow.decode(value);
    }

    private RepairReply exchange(RepairRequest request) throws IOException, InterruptedException {
        RepairReply reply = call.exchange(request);
        context.metrics().repairBytes((long) request.getSerializedSize() + reply.getSerializedSize());
        return reply;
    }

    /** Verifies the rows after the corrections were applied. Runs on the repair thread. */
    void verify(Position position) {
        try (SegmentStore.StoreSnapshot snapshot = store.snapshot()) {
            boolean intact = snapshot != null
                    && snapshot.recount(new ReadRateLimiter(SnapshotRows.BYTES_PER_SECOND))
                            .intact();
            deliver(() -> events.repairVerified(transferId, position, intact));
        } catch (ReadRateLimiter.ScanInterruptedException e) {
            Thread.currentThread().interrupt(); // The node is stopping.
        }
    }

    private void failed(RepairFailure failure) {
        Recount local = localRecount;
        boolean intact = local != null && local.intact();
        deliver(() -> events.repairFailed(transferId, failure, intact));
    }

    private void deliver(Runnable event) {
        context.writer().execute(() -> {
            if (!abandoned) {
                event.run();
            }
        });
    }
}
