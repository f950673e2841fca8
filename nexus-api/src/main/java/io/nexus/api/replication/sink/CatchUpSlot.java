package io.nexus.api.replication.sink;

import io.grpc.Channel;
import io.nexus.api.peer.InboundStream;
import io.nexus.api.peer.v1.CatchUpChunk;
import io.nexus.api.peer.v1.CatchUpRequest;
import io.nexus.crdt.Effect;
import io.nexus.crdt.Position;
import io.nexus.crdt.RowChange;
import io.nexus.statemachine.storage.DigestMismatch;
import io.nexus.statemachine.storage.SegmentStore;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The catch-up that a followed stream has under way, or is waiting to start; at most one. Writer thread only. */
final class CatchUpSlot {
    private static final Logger LOG = LoggerFactory.getLogger(CatchUpSlot.class);
    private static final long IDLE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(SnapshotReceiver.IDLE_TIMEOUT_SECONDS);

    private final int stream;
    private final SegmentStore store;
    private final FollowContext node;
    private final Events events;
    private @Nullable Transfer fetch;
    private Effect.@Nullable StartCatchUp waiting;

    /** Called on the writer thread until the transfer is finished or abandoned. */
    interface Events {
        void chunk(long session, CatchUpChunk chunk);

        /** The call has ended. {@code cause} is null if the peer completed it normally. */
        void ended(long session, @Nullable Throwable cause);
    }

    /** A running transfer and the store generation that it fills. */
    private record Transfer(
            long session, SegmentStore.Install install, InboundStream<CatchUpRequest, CatchUpChunk> call) {}

    CatchUpSlot(int stream, SegmentStore store, FollowContext node, Events events) {
        this.stream = stream;
        this.store = store;
        this.node = node;
        this.events = events;
    }

    /** Starts now, or in a later {@link #startIfWaiting} if enough others are under way. False: the peer is gone. */
    boolean start(Effect.StartCatchUp start) {
        Channel channel = node.peers().bulk(start.peer());
        if (channel == null) {
            return false;
        }
        if (!node.fetches().take()) {
            waiting = start;
            return true;
        }
        waiting = null;
        long session = start.session();
        SegmentStore.Install install = store.install();
        LOG.atInfo()
                .addKeyValue("stream", stream)
                .addKeyValue("peer", start.peer())
                .log("catch-up started");
        CatchUpRequest request = SnapshotReceiver.request(
                        node.clusterId().get(), node.peers().selfId(), stream)
                .build();
        InboundStream<CatchUpRequest, CatchUpChunk> call = SnapshotReceiver.start(
                channel,
                request,
                node.writer(),
                chunk -> events.chunk(session, chunk),
                cause -> events.ended(session, cause));
        fetch = new Transfer(session, install, call);
        return true;
    }

    /** The session that cannot be started any more; empty if all is well. */
    OptionalLong startIfWaiting() {
        Effect.StartCatchUp start = waiting;
        return start == null || start(start) ? OptionalLong.empty() : OptionalLong.of(start.session());
    }

    /** The session whose peer has not said anything for too long. */
    OptionalLong silent(long nowNanos) {
        Transfer current = fetch;
        return current != null && nowNanos - current.call().lastReceivedNanos() > IDLE_TIMEOUT_NANOS
                ? OptionalLong.of(current.session())
                : OptionalLong.empty();
    }

    void put(List<RowChange> rows) {
        if (fetch != null) {
            SnapshotReceiver.putRows(fetch.install(), rows);
        }
    }

    /** Blocks on the flush. Null if the rows became the segment; else why they cannot. */
    @Nullable
    RuntimeException finish(Position position) {
        Transfer finishing = fetch;
        if (finishing == null) {
            return new IllegalStateException("no catch-up is under way");
        }
        try {
            finishing.install().finish(position);
            finishing.call().detach();
            finishing.install().close();
        } catch (DigestMismatch | IllegalArgumentException e) {
            return e;
        }
        fetch = null;
        node.fetches().giveBack();
        LOG.atInfo()
                .addKeyValue("stream", stream)
                .addKeyValue("seq", position.seq())
                .log("catch-up finished");
        return null;
    }

    void abandon() {
        waiting = null;
        Transfer abandoned = fetch;
        if (abandoned != null) {
            fetch = null;
            abandoned.call().cancel(SnapshotReceiver.CANCEL_REASON);
            abandoned.install().close();
            node.fetches().giveBack();
        }
    }
}
