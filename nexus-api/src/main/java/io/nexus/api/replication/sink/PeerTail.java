package io.nexus.api.replication.sink;

import io.grpc.Channel;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.nexus.api.peer.v1.FeedServiceGrpc;
import io.nexus.api.peer.v1.TailBatch;
import io.nexus.api.peer.v1.TailRequest;
import io.nexus.api.replication.FeedMapper;
import io.nexus.crdt.Cursor;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The Tail call to one peer, for all streams that are followed there. Answers are handed to the writer one by one; so
 * many are in flight as the writer can take. Used by the writer thread; only the callbacks come from gRPC.
 */
final class PeerTail {
    private static final int IN_FLIGHT = 8;
    /** So many are asked for together: each asking wakes the connection's thread. */
    private static final int ASKED_AT_ONCE = IN_FLIGHT / 2;
    /** The peer times what it hears; hearing of every batch would cost both as much as the batch. */
    private static final long ACKNOWLEDGE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final String peer;
    private final String selfId;
    private final String clusterId;
    private final Executor writer;
    private final Events events;
    private volatile @Nullable ClientCallStreamObserver<TailRequest> call;
    private volatile long heardNanos = System.nanoTime();
    private volatile boolean over;
    // of the writer thread
    private long acknowledgedNanos = System.nanoTime() - ACKNOWLEDGE_NANOS;
    private int taken;

    /** Called on the writer thread. */
    interface Events {
        void batch(PeerTail from, TailBatch batch);

        /** The call is over; {@code cause} is null if the peer ended it in good order. */
        void ended(PeerTail tail, @Nullable Throwable cause);
    }

    PeerTail(String peer, String selfId, String clusterId, Executor writer, Events events) {
        this.peer = peer;
        this.selfId = selfId;
        this.clusterId = clusterId;
        this.writer = writer;
        this.events = events;
    }

    String peer() {
        return peer;
    }

    /** When the peer last sent anything, of {@link System#nanoTime}. */
    long heardNanos() {
        return heardNanos;
    }

    void open(Channel channel) {
        // Batches are handed over where they arrive.
        FeedServiceGrpc.newStub(channel).withExecutor(Runnable::run).tail(new Answers());
    }

    void subscribe(Cursor from) {
        send(request().addSubscribe(FeedMapper.position(from)));
    }

    void unsubscribe(int stream) {
        send(request().addUnsubscribe(stream));
    }

    /** At once, or not at all if the peer heard a moment ago. */
    void acknowledge(Cursor applied) {
        ClientCallStreamObserver<TailRequest> out = call;
        long now = System.nanoTime();
        if (now - acknowledgedNanos >= ACKNOWLEDGE_NANOS && out != null && out.isReady()) {
            acknowledgedNanos = now;
            send(request().addApplied(FeedMapper.position(applied)));
        }
    }

    void close() {
        over = true;
        ClientCallStreamObserver<TailRequest> out = call;
        if (out != null) {
            out.cancel("no stream is followed here any more", null);
        }
    }

    private TailRequest.Builder request() {
        return TailRequest.newBuilder().setClusterId(clusterId).setFrom(selfId);
    }

    private void send(TailRequest.Builder request) {
        ClientCallStreamObserver<TailRequest> out = call;
        if (out != null && !over) {
            out.onNext(request.build());
        }
    }

    private final class Answers implements ClientResponseObserver<TailRequest, TailBatch> {
        @Override
        public void beforeStart(ClientCallStreamObserver<TailRequest> out) {
            out.disableAutoRequestWithInitial(IN_FLIGHT);
            call = out;
        }

        @Override
        public void onNext(TailBatch batch) {
            heardNanos = System.nanoTime();
            writer.execute(() -> take(batch));
        }

        private void take(TailBatch batch) {
            if (over) {
                return;
            }
            events.batch(PeerTail.this, batch);
            ClientCallStreamObserver<TailRequest> out = call;
            if (++taken == ASKED_AT_ONCE && out != null && !over) {
                taken = 0;
                out.request(ASKED_AT_ONCE);
            }
        }

        @Override
        public void onError(Throwable cause) {
            end(cause);
        }

        @Override
        public void onCompleted() {
            end(null);
        }

        private void end(@Nullable Throwable cause) {
            writer.execute(() -> {
                if (!over) {
                    over = true;
                    events.ended(PeerTail.this, cause);
                }
            });
        }
    }
}
