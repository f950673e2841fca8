package io.nexus.cluster.replication.source;

import static io.nexus.cluster.peer.FlowControlledStream.status;

import io.grpc.Status;
import io.nexus.cluster.peer.FlowControlledStream;
import io.nexus.cluster.peer.v1.CatchUpChunk;
import io.nexus.cluster.peer.v1.CatchUpRequest;
import io.nexus.cluster.replication.FeedMapper;
import io.nexus.crdt.Position;
import io.nexus.crdt.RowChange;
import io.nexus.crdt.RowCodec;
import io.nexus.statemachine.storage.SegmentStore;
import java.util.ArrayList;
import java.util.List;

/** Sends a peer the snapshot of one segment, in key order. Runs on a bulk thread. */
final class SnapshotSender implements Runnable {
    private static final int CHUNK_BYTES = 64 << 10;

    private final FeedHub hub;
    private final CatchUpRequest request;
    private final FlowControlledStream<CatchUpChunk> out;
    private final List<RowChange> pending = new ArrayList<>();
    private int pendingBytes;

    SnapshotSender(FeedHub hub, CatchUpRequest request, FlowControlledStream<CatchUpChunk> out) {
        this.hub = hub;
        this.request = request;
        this.out = out;
    }

    @Override
    public void run() {
        out.run(this::send);
    }

    private void send() throws InterruptedException {
        try (SegmentStore.StoreSnapshot snapshot = hub.snapshot(request.getStream())) {
            if (snapshot == null) {
                throw status(
                        Status.NOT_FOUND, "This node has no usable replica of segment " + request.getStream() + ".");
            }
            Position position = snapshot.position();
            if (position.incarnation() < request.getMinIncarnation()) {
                throw status(
                        Status.FAILED_PRECONDITION,
                        "This node's replica is only at incarnation " + position.incarnation() + ".");
            }
            if (position.index() < request.getMinLogIndex()) {
                throw status(
                        Status.FAILED_PRECONDITION,
                        "This node's replica is at log index " + position.index() + ", but the request needs "
                                + request.getMinLogIndex() + ".");
            }
            if (!FeedMapper.requesterHasRows(request, position)) {
                snapshot.scan(new byte[0], this::addRow);
                flush();
            }
            out.send(FeedMapper.lastChunk(position));
        } catch (UncheckedInterruptedException e) {
            throw e.cause;
        }
    }

    private void addRow(byte[] key, byte[] value) {
        RowChange row = new RowChange(key.clone(), value.clone());
        pending.add(row);
        pendingBytes += RowCodec.size(row);
        if (pendingBytes >= CHUNK_BYTES) {
            try {
                flush();
            } catch (InterruptedException e) {
                throw new UncheckedInterruptedException(e);
            }
        }
    }

    private void flush() throws InterruptedException {
        if (!pending.isEmpty()) {
            out.send(FeedMapper.chunk(pending));
            pending.clear();
            pendingBytes = 0;
        }
    }

    /** Carries an interrupt through the store's scan callback, which cannot throw checked exceptions. */
    private static final class UncheckedInterruptedException extends RuntimeException {
        private static final long serialVersionUID = 1;
        private final InterruptedException cause;

        private UncheckedInterruptedException(InterruptedException cause) {
            super(cause);
            this.cause = cause;
        }
    }
}
