package io.nexus.cluster.replication.records;

import static io.nexus.cluster.peer.FlowControlledStream.status;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.cluster.peer.FlowControlledStream;
import io.nexus.cluster.peer.v1.RecordCatchUp;
import io.nexus.cluster.peer.v1.RecordChunk;
import io.nexus.cluster.peer.v1.RecordFollow;
import io.nexus.cluster.peer.v1.RecordFrame;
import io.nexus.cluster.peer.v1.RecordSyncServiceGrpc;
import io.nexus.crdt.CorruptBytesException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the local records to peers. One thread serves all Follow calls, and at most two serve bulk transfers. */
public final class RecordSyncEndpoint extends RecordSyncServiceGrpc.RecordSyncServiceImplBase implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RecordSyncEndpoint.class);
    private static final int MAX_FOLLOWERS = 64;
    private static final int BULK_THREADS = 2;
    private static final long TICK_MILLIS = 250;
    private static final long CLOSE_TIMEOUT_SECONDS = 5;

    private final Records records;
    private final RecordSettings settings;
    private final Set<RecordTailSender> senders = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService serving =
            Threads.named("records-serve").scheduler();
    private final ExecutorService bulk = Threads.named("records-bulk").onDemandPool(BULK_THREADS);

    public RecordSyncEndpoint(Records records, RecordSettings settings) {
        this.records = records;
        this.settings = settings;
    }

    /** Starts the periodic state reports and keep-alives. Call it before the server accepts calls. */
    public void start() {
        ScheduledFuture<?> unused =
                serving.scheduleWithFixedDelay(this::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    @SuppressWarnings("ModifyCollectionInEnhancedForLoop") // The collection is concurrent.
    private void tick() {
        for (RecordTailSender sender : senders) {
            try {
                sender.tick();
            } catch (RuntimeException e) {
                LOG.atWarn().setCause(e).log("Dropped a record follower after an unexpected failure");
                senders.remove(sender);
                sender.close();
            }
        }
    }

    @Override
    public StreamObserver<RecordFollow> follow(StreamObserver<RecordFrame> responses) {
        ServerCallStreamObserver<RecordFrame> out = (ServerCallStreamObserver<RecordFrame>) responses;
        FollowRequests requests = new FollowRequests(out);
        out.setOnReadyHandler(requests::ready);
        out.setOnCancelHandler(requests::end);
        out.setOnCloseHandler(requests::end); // Also runs when this node ends the call.
        return requests;
    }

    /**
     * Handles the requests of one Follow call. The first opens the stream, and each later one is a probe. Called on one
     * gRPC thread at a time.
     */
    private final class FollowRequests implements StreamObserver<RecordFollow> {
        private final ServerCallStreamObserver<RecordFrame> out;
        private @Nullable RecordTailSender sender;

        FollowRequests(ServerCallStreamObserver<RecordFrame> out) {
            this.out = out;
        }

        @Override
        public void onNext(RecordFollow request) {
            RecordTailSender open = sender;
            if (open != null) {
                open.onProbe();
            } else if (senders.size() >= MAX_FOLLOWERS || serving.isShutdown()) {
                out.onError(status(Status.UNAVAILABLE, "This node has too many record followers, or it is stopping."));
            } else {
                open(request);
            }
        }

        private void open(RecordFollow first) {
            try {
                RecordTailSender opened = new RecordTailSender(
                        records, RecordSyncMapper.vector(first.getVector()), out, serving, settings);
                sender = opened;
                senders.add(opened);
                opened.open();
            } catch (CorruptBytesException e) {
                out.onError(status(Status.INVALID_ARGUMENT, "The version vector is corrupt: " + e.getMessage()));
            }
        }

        void ready() {
            RecordTailSender open = sender;
            if (open != null) {
                open.wake();
            }
        }

        void end() {
            RecordTailSender open = sender;
            if (open != null) {
                RecordSyncEndpoint.this.end(open);
            }
        }

        @Override
        public void onError(Throwable cause) {
            end();
        }

        @Override
        public void onCompleted() {
            end();
        }
    }

    /** Returns the number of open Follow calls. */
    int followers() {
        return senders.size();
    }

    private void end(RecordTailSender sender) {
        senders.remove(sender);
        try {
            serving.execute(sender::close);
        } catch (RejectedExecutionException e) {
            LOG.atDebug().log("A record follower disconnected while the node was stopping");
        }
    }

    @Override
    public void catchUp(RecordCatchUp request, StreamObserver<RecordChunk> responses) {
        ServerCallStreamObserver<RecordChunk> out = (ServerCallStreamObserver<RecordChunk>) responses;
        try {
            bulk.execute(new RecordSender(records, request, new FlowControlledStream<>(out)));
        } catch (RejectedExecutionException e) {
            out.onError(status(
                    Status.RESOURCE_EXHAUSTED,
                    "This node is busy with other record transfers. Retry later, or use another node."));
        }
    }

    /** Ends all calls and stops the threads. Call it before closing the records. Idempotent. */
    @Override
    public void close() {
        if (serving.isShutdown()) {
            return;
        }
        serving.execute(
                () -> senders.forEach(sender -> sender.fail(status(Status.UNAVAILABLE, "The node is stopping."))));
        serving.shutdown();
        bulk.shutdownNow(); // Transfers hold snapshots of a store that is about to be closed.
        Threads.awaitTermination(serving, CLOSE_TIMEOUT_SECONDS, "records-serve");
        Threads.awaitTermination(bulk, CLOSE_TIMEOUT_SECONDS, "records-bulk");
    }
}
