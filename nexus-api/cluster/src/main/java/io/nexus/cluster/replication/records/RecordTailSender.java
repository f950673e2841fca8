package io.nexus.cluster.replication.records;

import com.google.protobuf.UnsafeByteOperations;
import io.grpc.stub.ServerCallStreamObserver;
import io.nexus.cluster.peer.LiveStreamSender;
import io.nexus.cluster.peer.v1.RecordFrame;
import io.nexus.crdt.records.OwnTail;
import io.nexus.crdt.records.RecordState;
import io.nexus.crdt.records.RevisionCodec;
import io.nexus.crdt.records.VersionVector;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;

/**
 * The server side of one Follow call. It streams this node's own record writes from a cursor, reports the replica's
 * state periodically, and responds to probes. All methods except {@link #wake}, {@link #open} and {@link #onProbe} run on
 * the serving thread.
 */
final class RecordTailSender extends LiveStreamSender<RecordFrame> {
    private static final int FRAME_BYTES = 64 << 10;

    private final Records records;
    private final VersionVector peerVector;
    private final long reportIntervalNanos;
    private final Runnable wakeCallback = this::wake;
    private volatile boolean probePending = true;
    private long lastReportNanos;
    private RecordState lastReported = RecordState.EMPTY;
    private boolean hasReported;
    private OwnTail tail;
    private long cursor;

    RecordTailSender(
            Records records,
            VersionVector peerVector,
            ServerCallStreamObserver<RecordFrame> out,
            ScheduledExecutorService serving,
            RecordSettings settings) {
        super(out, serving);
        this.records = records;
        this.peerVector = peerVector;
        this.reportIntervalNanos = settings.syncInterval().toNanos();
        this.tail = records.tail();
        this.cursor = peerVector.seq(tail.origin());
    }

    void open() {
        records.addWakeCallback(wakeCallback);
        wake();
    }

    /** Registers a probe from the peer, which sends no other until it gets the response. Any thread; does not block. */
    void onProbe() {
        probePending = true;
        wake();
    }

    @Override
    protected void sendAvailable() {
        while (canSend() && sendWrites()) {
            // Continue until the transport is full or all writes are sent.
        }
        reportIfDue();
    }

    /** Sends one frame of writes. Returns true if there may be more. */
    private boolean sendWrites() {
        OwnTail current = records.tail();
        if (current != tail) {
            tail = current;
            cursor = peerVector.seq(current.origin());
        }
        List<byte[]> writes = tail.read(cursor, FRAME_BYTES);
        if (writes == null) {
            emit(frame().setTooOld(true).build());
            complete();
            return false;
        }
        if (writes.isEmpty()) {
            return false;
        }
        RecordFrame.Builder frame = frame().setPrev(cursor);
        RecordSyncMapper.put(frame, writes);
        cursor += writes.size();
        emit(frame.build());
        return true;
    }

    @SuppressWarnings("ReferenceEquality") // A changed state is a new object.
    private void reportIfDue() {
        if (!canSend()) {
            return;
        }
        long now = System.nanoTime();
        boolean respondsToProbe = probePending;
        boolean complete = records.freshness().complete();
        RecordState state = records.state(); // Read after the probe flag, to include all writes acknowledged before it.
        boolean reportsState = !hasReported
                || (respondsToProbe && state != lastReported)
                || now - lastReportNanos >= reportIntervalNanos;
        if (!reportsState && !respondsToProbe) {
            return;
        }
        RecordFrame.Builder frame = frame().setAnswers(respondsToProbe).setComplete(complete);
        if (reportsState) {
            hasReported = true;
            lastReportNanos = now;
            lastReported = state;
            frame.setState(RecordSyncMapper.bytes(state));
        }
        if (respondsToProbe) {
            probePending = false;
        }
        emit(frame.build());
    }

    /** Sends a state report if one is due, or else a keep-alive. */
    void tick() {
        flush();
        if (isKeepAliveDue()) {
            emit(frame().build());
        }
    }

    private RecordFrame.Builder frame() {
        return RecordFrame.newBuilder().setOrigin(UnsafeByteOperations.unsafeWrap(RevisionCodec.encode(tail.origin())));
    }

    @Override
    protected void onClose() {
        records.removeWakeCallback(wakeCallback);
    }
}
