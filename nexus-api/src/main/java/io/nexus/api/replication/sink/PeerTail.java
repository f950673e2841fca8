package io.nexus.api.replication.sink;

import io.grpc.Channel;
import io.nexus.api.peer.InboundStream;
import io.nexus.api.peer.v1.FeedServiceGrpc;
import io.nexus.api.peer.v1.TailBatch;
import io.nexus.api.peer.v1.TailRequest;
import io.nexus.api.replication.FeedMapper;
import io.nexus.crdt.Cursor;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The client side of the Tail call to one peer, which carries the change sets of all streams followed there. Writer
 * thread only.
 */
final class PeerTail {
    private static final int IN_FLIGHT = 8;
    /** Batches are requested in groups, because each request wakes the connection's thread. */
    private static final int ASKED_AT_ONCE = IN_FLIGHT / 2;
    /**
     * The minimum interval between acknowledgements. The peer uses them only to sample latency, and acknowledging every
     * batch would cost both sides as much as the batch.
     */
    private static final long ACKNOWLEDGE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final String peer;
    private final String selfId;
    private final String clusterId;
    private final InboundStream<TailRequest, TailBatch> call;

    private long acknowledgedNanos = System.nanoTime() - ACKNOWLEDGE_NANOS;

    /** Called on the writer thread. */
    interface Events {
        void batch(PeerTail from, TailBatch batch);

        /** The call has ended. {@code cause} is null if the peer completed it normally. */
        void ended(PeerTail tail, @Nullable Throwable cause);
    }

    PeerTail(String peer, String selfId, String clusterId, Executor writer, Events events) {
        this.peer = peer;
        this.selfId = selfId;
        this.clusterId = clusterId;
        this.call = new InboundStream<>(
                IN_FLIGHT,
                ASKED_AT_ONCE,
                writer,
                batch -> events.batch(this, batch),
                cause -> events.ended(this, cause));
    }

    String peer() {
        return peer;
    }

    /** Returns the {@link System#nanoTime} of the peer's last batch. */
    long heardNanos() {
        return call.lastReceivedNanos();
    }

    void open(Channel channel) {
        // The callbacks only hand over to the writer thread, so they can run on the transport's thread.
        FeedServiceGrpc.newStub(channel).withExecutor(Runnable::run).tail(call);
    }

    void subscribe(Cursor from) {
        send(request().addSubscribe(FeedMapper.position(from)));
    }

    void unsubscribe(int stream) {
        send(request().addUnsubscribe(stream));
    }

    /** Sends an acknowledgement now, or skips it if one was sent recently or the transport is full. */
    void acknowledge(Cursor applied) {
        long now = System.nanoTime();
        if (now - acknowledgedNanos >= ACKNOWLEDGE_NANOS && call.isReady()) {
            acknowledgedNanos = now;
            send(request().addApplied(FeedMapper.position(applied)));
        }
    }

    void close() {
        call.cancel("This node no longer follows any stream on the peer.");
    }

    private TailRequest.Builder request() {
        return TailRequest.newBuilder().setClusterId(clusterId).setFrom(selfId);
    }

    private void send(TailRequest.Builder request) {
        call.send(request.build());
    }
}
