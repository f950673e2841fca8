package io.nexus.api.replication.records;

import com.google.protobuf.UnsafeByteOperations;
import io.grpc.stub.ServerCallStreamObserver;
import io.nexus.api.peer.LiveStreamSender;
import io.nexus.api.peer.v1.RecordFrame;
import io.nexus.crdt.records.OwnTail;
import io.nexus.crdt.records.RecordState;
import io.nexus.crdt.records.RevisionCodec;
import io.nexus.crdt.records.VersionVector;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;

/**
 * The server side of one Follow call. It streams this node's own record writes from a cursor, reports the replica's
 * state periodically, and responds to probes. All methods except {@link #wake}, {@link #open} and {@link #ask} run on
 * the serving thread.
 */
final class RecordTailSender extends LiveStreamSender<RecordFrame> {
    private static final int FRAME_BYTES = 64 << 10;

    private final Records records;
    private final VersionVector theirs;
    private final long statementNanos;
    private final Runnable wake = this::wake;
    private volatile boolean asked = true;
    private long saidNanos;
    private RecordState said = RecordState.EMPTY;
    private boolean saidOnce;
    private OwnTail tail;
    private long cursor;

    RecordTailSender(
            Records records,
            VersionVector theirs,
            ServerCallStreamObserver<RecordFrame> out,
            ScheduledExecutorService serving,
            RecordSettings settings) {
        super(out, serving);
        this.records = records;
        this.theirs = theirs;
        this.statementNanos = settings.syncInterval().toNanos();
        this.tail = records.tail();
        this.cursor = theirs.seq(tail.origin());
    }

    void open() {
        records.addWake(wake);
        wake();
    }

    /** Registers a probe from the peer, which sends no other until it gets the response. Any thread; does not block. */
    void ask() {
        asked = true;
        wake();
    }

    @Override
    protected void sendAvailable() {
        while (canSend() && sendWrites()) {
            // Continue until the transport is full or all writes are sent.
        }
        sayIfDue();
    }

    /** Sends one frame of writes. Returns true if there may be more. */
    private boolean sendWrites() {
        OwnTail now = records.tail();
        if (now != tail) {
            tail = now;
            cursor = theirs.seq(now.origin());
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

    private void sayIfDue() {
        if (!canSend()) {
            return;
        }
        long now = System.nanoTime();
        boolean answers = asked;
        boolean complete = records.freshness().complete();
        RecordState state = records.state(); // Read after the probe flag, to include all writes acknowledged before it.
        boolean says = !saidOnce || (answers && state != said) || now - saidNanos >= statementNanos;
        if (!says && !answers) {
            return;
        }
        RecordFrame.Builder frame = frame().setAnswers(answers).setComplete(complete);
        if (says) {
            saidOnce = true;
            saidNanos = now;
            said = state;
            frame.setState(RecordSyncMapper.bytes(state));
        }
        if (answers) {
            asked = false;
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
        records.removeWake(wake);
    }
}
