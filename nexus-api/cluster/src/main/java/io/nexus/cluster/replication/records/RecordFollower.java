package io.nexus.cluster.replication.records;

import io.grpc.Channel;
import io.nexus.cluster.peer.InboundStream;
import io.nexus.cluster.peer.v1.RecordFollow;
import io.nexus.cluster.peer.v1.RecordFrame;
import io.nexus.cluster.peer.v1.RecordSyncServiceGrpc;
import io.nexus.crdt.CorruptBytesException;
import io.nexus.crdt.records.Origin;
import io.nexus.crdt.records.RevisionCodec;
import io.nexus.crdt.records.Statement;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The client side of the Follow call, which streams one peer's own record writes to this node.
 *
 * <p>About twice a second it also sends a probe that asks for the peer's state. At most one probe is in flight, and its
 * send time bounds the staleness of the local replica (see {@link RecordFreshness}). Writer thread only.
 */
final class RecordFollower {
    private static final int WINDOW_FRAMES = 8;
    private static final long PROBE_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(450);

    private final String peer;
    private final Events events;
    private final InboundStream<RecordFollow, RecordFrame> call;
    private @Nullable Origin origin;
    private @Nullable Statement reportedState;
    private long probeSentNanos;
    private boolean probeInFlight;

    /** Called on the writer thread. */
    interface Events {
        void onFrame(RecordFollower from, RecordFrame frame);

        void onCorruptFrame(RecordFollower from, CorruptBytesException cause);

        /** The call has ended. {@code cause} is null if the peer completed it normally. */
        void onEnded(RecordFollower from, @Nullable Throwable cause);
    }

    RecordFollower(String peer, RecordThread thread, Events events) {
        this.peer = peer;
        this.events = events;
        this.call = new InboundStream<>(
                WINDOW_FRAMES, 1, thread::offer, this::onFrame, cause -> events.onEnded(this, cause));
    }

    String peer() {
        return peer;
    }

    /** Returns the {@link System#nanoTime} of the peer's last frame. */
    long lastReceivedNanos() {
        return call.lastReceivedNanos();
    }

    /**
     * Returns the writer whose writes this call delivers, or null before the first frame and after the call has ended.
     */
    @Nullable
    Origin origin() {
        return call.isClosed() ? null : origin;
    }

    /**
     * Returns the state that the peer last reported, or null if there is none or it diverges from the local replica.
     */
    @Nullable
    Statement reportedState() {
        return reportedState;
    }

    void reportedState(@Nullable Statement statement) {
        reportedState = statement;
    }

    /** Returns the {@link System#nanoTime} at which the latest probe was sent. */
    long probeSentNanos() {
        return probeSentNanos;
    }

    void open(Channel channel, RecordFollow request) {
        probeInFlight = true;
        probeSentNanos = System.nanoTime();
        RecordSyncServiceGrpc.newStub(channel).follow(call).onNext(request);
    }

    /** Sends a probe, unless one is in flight or was sent recently. */
    void probe() {
        long now = System.nanoTime();
        if (!call.isClosed() && !probeInFlight && now - probeSentNanos >= PROBE_INTERVAL_NANOS) {
            probeInFlight = true;
            probeSentNanos = now;
            call.send(RecordFollow.getDefaultInstance());
        }
    }

    void close(String reason) {
        call.cancel(reason);
    }

    private void onFrame(RecordFrame frame) {
        try {
            origin = RevisionCodec.decodeOrigin(frame.getOrigin().toByteArray());
        } catch (CorruptBytesException e) {
            events.onCorruptFrame(this, e);
            return;
        }
        probeInFlight &= !frame.getAnswers();
        events.onFrame(this, frame);
    }
}
