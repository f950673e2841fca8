package io.nexus.cluster.replication.sink;

import io.grpc.Channel;
import io.nexus.cluster.peer.InboundStream;
import io.nexus.cluster.peer.v1.FeedServiceGrpc;
import io.nexus.cluster.peer.v1.TailBatch;
import io.nexus.cluster.peer.v1.TailRequest;
import io.nexus.cluster.replication.FeedMapper;
import io.nexus.crdt.Cursor;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The client side of the Tail call to one peer, which carries the change sets of all streams followed there. Writer
 * thread only.
 */
final class PeerTail {
    private static final int WINDOW_BATCHES = 8;
    /** Batches are requested in groups, because each request wakes the connection's thread. */
    private static final int BATCHES_PER_REQUEST = WINDOW_BATCHES / 2;
    /**
     * The minimum interval between acknowledgements. The peer uses them only to sample latency, and acknowledging every
     * batch would cost both sides as much as the batch.
     */
    private static final long ACK_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final String peer;
    private final String selfId;
    private final String clusterId;
    private final InboundStream<TailRequest, TailBatch> call;

    private long lastAckNanos = System.nanoTime() - ACK_INTERVAL_NANOS;

    /** Called on the writer thread. */
    interface Events {
        void onBatch(PeerTail from, TailBatch batch);

        /** The call has ended. {@code cause} is null if the peer completed it normally. */
        void onEnded(PeerTail tail, @Nullable Throwable cause);
    }

    PeerTail(String peer, String selfId, String clusterId, Executor writer, Events events) {
        this.peer = peer;
        this.selfId = selfId;
        this.clusterId = clusterId;
        this.call = new InboundStream<>(
                WINDOW_BATCHES,
                BATCHES_PER_REQUEST,
                writer,
                batch -> events.onBatch(this, batch),
                cause -> events.onEnded(this, cause));
    }

    String peer() {
        return peer;
    }

    /** Returns the {@link System#nanoTime} of the peer's last batch. */
    long lastReceivedNanos() {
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
        if (now - lastAckNanos >= ACK_INTERVAL_NANOS && call.isReady()) {
            lastAckNanos = now;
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
