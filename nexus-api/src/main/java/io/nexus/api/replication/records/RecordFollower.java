package io.nexus.api.replication.records;

import io.grpc.Channel;
import io.nexus.api.peer.InboundStream;
import io.nexus.api.peer.v1.RecordFollow;
import io.nexus.api.peer.v1.RecordFrame;
import io.nexus.api.peer.v1.RecordSyncServiceGrpc;
import io.nexus.crdt.records.Origin;
import io.nexus.crdt.records.RevisionCodec;
import io.nexus.crdt.records.Statement;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The Follow call to one peer. Frames are handed to the writer thread one by one; each asks for one more when it is
 * taken, so a slow disk here costs the peer nothing. Twice a second the peer is asked what it has, one question at a time.
 * Used by the writer thread; only callbacks come from gRPC.
 */
final class RecordFollower {
    private static final int IN_FLIGHT = 8;
    private static final long QUESTION_NANOS = TimeUnit.MILLISECONDS.toNanos(450);

    private final String peer;

    private final Events events;
    private final InboundStream<RecordFollow, RecordFrame> call;
    private @Nullable Origin origin;
    private @Nullable Statement said;
    private long askedNanos;
    private boolean asked;

    /** Called on the writer thread. */
    interface Events {
        void frame(RecordFollower from, RecordFrame frame);

        /** @param cause null if the peer ended the call in good order */
        void ended(RecordFollower from, @Nullable Throwable cause);
    }

    RecordFollower(String peer, RecordThread thread, Events events) {
        this.peer = peer;
        this.events = events;
        this.call = new InboundStream<>(IN_FLIGHT, 1, thread::offer, this::take, cause -> events.ended(this, cause));
    }

    String peer() {
        return peer;
    }

    /** When the peer last said anything, of {@link System#nanoTime}. */
    long heardNanos() {
        return call.lastReceivedNanos();
    }

    /** Whose writes come in here; null before the first frame and after the end. */
    @Nullable
    Origin origin() {
        return call.isClosed() ? null : origin;
    }

    /** What the peer has, by its last word; null if that is not to be trusted. */
    @Nullable
    Statement said() {
        return said;
    }

    void said(@Nullable Statement statement) {
        said = statement;
    }

    /** When the question was sent that the frame at hand answers, of {@link System#nanoTime}. */
    long askedNanos() {
        return askedNanos;
    }

    void open(Channel channel, RecordFollow request) {
        asked = true;
        askedNanos = System.nanoTime();
        RecordSyncServiceGrpc.newStub(channel).follow(call).onNext(request);
    }

    /** Asks what the peer has, unless it was asked a moment ago. */
    void ask() {
        long now = System.nanoTime();
        if (!call.isClosed() && !asked && now - askedNanos >= QUESTION_NANOS) {
            asked = true;
            askedNanos = now;
            call.send(RecordFollow.getDefaultInstance());
        }
    }

    void close(String why) {
        call.cancel(why);
    }

    private void take(RecordFrame frame) {

        origin = RevisionCodec.decodeOrigin(frame.getOrigin().toByteArray());
        asked &= !frame.getAnswers();
        events.frame(this, frame);
    }
}
