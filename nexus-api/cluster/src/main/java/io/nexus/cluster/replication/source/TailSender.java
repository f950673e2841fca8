package io.nexus.cluster.replication.source;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.stub.ServerCallStreamObserver;
import io.nexus.cluster.peer.LiveStreamSender;
import io.nexus.cluster.peer.v1.StreamPosition;
import io.nexus.cluster.peer.v1.TailBatch;
import io.nexus.cluster.peer.v1.TailRequest;
import io.nexus.cluster.replication.FeedMapper;
import io.nexus.crdt.Cursor;
import io.nexus.crdt.FeedRing;
import io.nexus.crdt.Verdict;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The server side of one Tail call. It keeps a cursor for each subscribed stream and sends the change sets after it, in
 * batches of about 64 KiB at most.
 *
 * <p>A cursor that is ahead of the local replica is refused only after a second, because the follower may come from a
 * node that received the latest change sets slightly earlier. All methods except {@link #wake} run on the serving
 * thread.
 */
final class TailSender extends LiveStreamSender<TailBatch> {
    private static final int BATCH_BYTES = 64 << 10;
    private static final long BEHIND_GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final FeedHub hub;
    private final FanoutLimiter fanout;
    private final Map<Integer, Subscription> subscriptions = new TreeMap<>();
    private final Runnable wakeCallback = this::wake;
    private String follower = "";

    TailSender(
            FeedHub hub,
            FanoutLimiter fanout,
            ServerCallStreamObserver<TailBatch> out,
            ScheduledExecutorService serving) {
        super(out, serving);
        this.hub = hub;
        this.fanout = fanout;
    }

    private static final class Subscription {
        private final long subscribedNanos = System.nanoTime();
        private Cursor cursor;
        private boolean confirmed;

        private Subscription(Cursor cursor) {
            this.cursor = cursor;
        }
    }

    void handle(TailRequest request) {
        if (isClosed()) {
            return;
        }
        follower = request.getFrom();
        for (int stream : request.getUnsubscribeList()) {
            unsubscribe(stream);
        }
        for (StreamPosition from : request.getSubscribeList()) {
            subscribe(FeedMapper.cursor(from));
        }
        long now = System.nanoTime();
        for (StreamPosition applied : request.getAppliedList()) {
            hub.acknowledged(applied.getStream(), applied.getSeq(), now);
        }
        flush();
    }

    private void subscribe(Cursor from) {
        boolean subscribed = subscriptions.containsKey(from.stream());
        if (!subscribed && !fanout.admit(from.stream(), follower)) {
            hub.redirected();
            emit(TailBatch.newBuilder()
                    .setStream(from.stream())
                    .setVerdict(TailBatch.Verdict.FULL)
                    .addAllInstead(fanout.alternatives(from.stream()))
                    .build());
            return;
        }
        if (subscriptions.put(from.stream(), new Subscription(from)) == null) {
            hub.addWakeCallback(from.stream(), wakeCallback);
        }
    }

    @Override
    protected void sendAvailable() {
        boolean more = true;
        while (more && canSend()) {
            more = false;
            for (Subscription subscription : List.copyOf(subscriptions.values())) {
                more |= canSend() && send(subscription);
            }
        }
    }

    /** Sends one batch or verdict. Returns true if there may be more. */
    private boolean send(Subscription subscription) {
        FeedRing.Window window = hub.read(subscription.cursor, BATCH_BYTES);
        int stream = subscription.cursor.stream();
        boolean withinGrace = System.nanoTime() - subscription.subscribedNanos < BEHIND_GRACE_NANOS;
        if (window.verdict() == Verdict.BEHIND && withinGrace) {
            return false;
        }
        if (window.verdict() != Verdict.STEPS) {
            unsubscribe(stream);
            emit(TailBatch.newBuilder()
                    .setStream(stream)
                    .setVerdict(FeedMapper.verdict(window.verdict()))
                    .build());
            return false;
        }
        if (window.steps().isEmpty() && subscription.confirmed) {
            return false;
        }
        subscription.cursor = window.next();
        subscription.confirmed = true;
        emit(batch(stream, window.steps()));
        return true;
    }

    /**
     * Sends an empty batch if the call is idle, so that the follower can tell a quiet stream from a dead connection.
     */
    void keepAlive() {
        flush(); // Also refuses cursors that have been ahead of the replica for too long.
        if (isKeepAliveDue() && !subscriptions.isEmpty()) {
            Subscription any = subscriptions.values().iterator().next();
            if (any.confirmed) {
                emit(batch(any.cursor.stream(), List.of()));
            }
        }
    }

    @Override
    protected void onClose() {
        for (int stream : List.copyOf(subscriptions.keySet())) {
            unsubscribe(stream);
        }
    }

    private void unsubscribe(int stream) {
        if (subscriptions.remove(stream) != null) {
            fanout.leave(stream, follower);
            hub.removeWakeCallback(stream, wakeCallback);
        }
    }

    private TailBatch batch(int stream, List<byte[]> steps) {
        List<ByteString> frames =
                steps.stream().map(UnsafeByteOperations::unsafeWrap).toList();
        return TailBatch.newBuilder()
                .setStream(stream)
                .addAllSteps(frames)
                .addAllVia(hub.via(stream))
                .build();
    }
}
