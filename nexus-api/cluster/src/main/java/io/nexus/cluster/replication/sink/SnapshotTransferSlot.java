package io.nexus.cluster.replication.sink;

import io.grpc.Channel;
import io.nexus.cluster.peer.InboundStream;
import io.nexus.cluster.peer.v1.CatchUpChunk;
import io.nexus.cluster.peer.v1.CatchUpRequest;
import io.nexus.crdt.Effect;
import io.nexus.crdt.Position;
import io.nexus.crdt.RowChange;
import io.nexus.statemachine.storage.DigestMismatchException;
import io.nexus.statemachine.storage.SegmentStore;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the snapshot transfer of one read replica and installs its rows in a new store generation. A replica has at most
 * one transfer, which is running or waiting for a permit. Writer thread only.
 */
final class SnapshotTransferSlot {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotTransferSlot.class);
    private static final long IDLE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(SnapshotReceiver.IDLE_TIMEOUT_SECONDS);

    private final int stream;
    private final SegmentStore store;
    private final FollowContext context;
    private final Events events;
    private @Nullable Transfer transfer;
    private Effect.@Nullable StartCatchUp waiting;

    /** Called on the writer thread until the transfer is finished or abandoned. */
    interface Events {
        void onChunk(long transferId, CatchUpChunk chunk);

        /** The call has ended. {@code cause} is null if the peer completed it normally. */
        void onTransferEnded(long transferId, @Nullable Throwable cause);
    }

    /** A running transfer and the store generation that it fills. */
    private record Transfer(
            long transferId, SegmentStore.Install install, InboundStream<CatchUpRequest, CatchUpChunk> call) {}

    SnapshotTransferSlot(int stream, SegmentStore store, FollowContext context, Events events) {
        this.stream = stream;
        this.store = store;
        this.context = context;
        this.events = events;
    }

    /**
     * Starts the transfer, or leaves it to {@link #startIfWaiting} if the node is at its limit of concurrent transfers.
     * Returns false if the peer has left the cluster.
     */
    boolean start(Effect.StartCatchUp start) {
        Channel channel = context.peers().bulk(start.peer());
        if (channel == null) {
            return false;
        }
        if (!context.transferPermits().tryAcquire()) {
            waiting = start;
            return true;
        }
        waiting = null;
        long transferId = start.session();
        SegmentStore.Install install = store.install();
        LOG.atInfo()
                .addKeyValue("stream", stream)
                .addKeyValue("peer", start.peer())
                .log("Snapshot transfer started");
        CatchUpRequest request = SnapshotReceiver.request(
                        context.clusterId().get(), context.peers().selfId(), stream)
                .build();
        InboundStream<CatchUpRequest, CatchUpChunk> call = SnapshotReceiver.start(
                channel,
                request,
                context.writer(),
                chunk -> events.onChunk(transferId, chunk),
                cause -> events.onTransferEnded(transferId, cause));
        transfer = new Transfer(transferId, install, call);
        return true;
    }

    /** Tries to start a waiting transfer. Returns its id if its peer has left the cluster, and otherwise nothing. */
    OptionalLong startIfWaiting() {
        Effect.StartCatchUp start = waiting;
        return start == null || start(start) ? OptionalLong.empty() : OptionalLong.of(start.session());
    }

    /** Returns the id of the running transfer if its peer has exceeded the idle timeout. */
    OptionalLong timedOut(long nowNanos) {
        Transfer current = transfer;
        return current != null && nowNanos - current.call().lastReceivedNanos() > IDLE_TIMEOUT_NANOS
                ? OptionalLong.of(current.transferId())
                : OptionalLong.empty();
    }

    void put(List<RowChange> rows) {
        if (transfer != null) {
            SnapshotReceiver.putRows(transfer.install(), rows);
        }
    }

    /**
     * Makes the received rows the segment's contents, blocking on the flush. Returns null on success, or the reason why
     * the store refused them. The caller must then abandon the transfer.
     */
    @Nullable
    RuntimeException finish(Position position) {
        Transfer finishing = transfer;
        if (finishing == null) {
            return new IllegalStateException("No snapshot transfer is in progress.");
        }
        try {
            finishing.install().finish(position);
            finishing.call().detach();
            finishing.install().close();
        } catch (DigestMismatchException | IllegalArgumentException e) {
            return e;
        }
        transfer = null;
        context.transferPermits().release();
        LOG.atInfo()
                .addKeyValue("stream", stream)
                .addKeyValue("seq", position.seq())
                .log("Snapshot transfer finished");
        return null;
    }

    void abandon() {
        waiting = null;
        Transfer abandoned = transfer;
        if (abandoned != null) {
            transfer = null;
            abandoned.call().cancel(SnapshotReceiver.CANCEL_REASON);
            abandoned.install().close();
            context.transferPermits().release();
        }
    }
}
