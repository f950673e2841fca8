package io.nexus.cluster.replication.source;

import static io.nexus.cluster.peer.FlowControlledStream.status;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.cluster.peer.FlowControlledStream;
import io.nexus.cluster.peer.v1.CatchUpChunk;
import io.nexus.cluster.peer.v1.CatchUpRequest;
import io.nexus.cluster.peer.v1.FeedServiceGrpc;
import io.nexus.cluster.peer.v1.RepairReply;
import io.nexus.cluster.peer.v1.RepairRequest;
import io.nexus.cluster.peer.v1.TailBatch;
import io.nexus.cluster.peer.v1.TailRequest;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the local replicas to peers: live change sets (Tail), snapshots (CatchUp) and repairs. One thread serves all
 * Tail calls. At most {@value #BULK_THREADS} threads serve snapshots and repairs; a further call is rejected, and the
 * peer retries.
 */
public final class FeedEndpoint extends FeedServiceGrpc.FeedServiceImplBase implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FeedEndpoint.class);
    private static final int MAX_TAIL_CALLS = 64;
    private static final int BULK_THREADS = 3;
    private static final long KEEP_ALIVE_TICK_MILLIS = 500;
    private static final long CLOSE_TIMEOUT_SECONDS = 5;
    /**
     * The time for which the change sets after a snapshot are retained once it has been sent. The receiver needs this
     * time to write and verify the rows before it subscribes.
     */
    private static final long RETENTION_SECONDS = 60;

    private static final String STOPPING = "The node is stopping.";

    private final FeedHub hub;
    private final FanoutLimiter fanout;
    private final Supplier<String> clusterId;
    private final Set<TailSender> tailSenders = ConcurrentHashMap.newKeySet();
    private @Nullable ScheduledExecutorService serving;
    private @Nullable ExecutorService bulk;
    private volatile boolean closed;

    /**
     * Creates the endpoint without starting it.
     *
     * @param clusterId requests with another cluster id are rejected
     * @param maxFollowers the number of nodes that may follow one stream here, at least 1. Further nodes are redirected to
     *     these.
     */
    public FeedEndpoint(FeedHub hub, Supplier<String> clusterId, int maxFollowers) {
        this.hub = hub;
        this.fanout = new FanoutLimiter(maxFollowers);
        this.clusterId = clusterId;
    }

    /** Starts the threads. Call it before the server accepts calls. */
    public synchronized void start() {
        ScheduledThreadPoolExecutor tails = Threads.named("feed-serve").scheduler();
        tails.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        ScheduledFuture<?> unused = tails.scheduleWithFixedDelay(
                () -> tailSenders.forEach(this::keepAlive),
                KEEP_ALIVE_TICK_MILLIS,
                KEEP_ALIVE_TICK_MILLIS,
                TimeUnit.MILLISECONDS);
        serving = tails;
        bulk = Threads.named("feed-bulk").onDemandPool(BULK_THREADS);
    }

    /** Ends all calls, so that peers need not wait for a timeout. Call it before closing the store. Idempotent. */
    @Override
    public synchronized void close() {
        closed = true;
        ScheduledExecutorService tails = serving;
        ExecutorService senders = bulk;
        if (tails == null || senders == null || tails.isShutdown()) {
            return;
        }
        tails.execute(() -> tailSenders.forEach(tailSender -> tailSender.fail(status(Status.UNAVAILABLE, STOPPING))));
        tails.shutdown();
        senders.shutdownNow(); // Senders hold snapshots of a store that is about to be closed.
        Threads.awaitTermination(tails, CLOSE_TIMEOUT_SECONDS, "feed-serve");
        Threads.awaitTermination(senders, CLOSE_TIMEOUT_SECONDS, "feed-bulk");
    }

    @Override
    public StreamObserver<TailRequest> tail(StreamObserver<TailBatch> responses) {
        ServerCallStreamObserver<TailBatch> out = (ServerCallStreamObserver<TailBatch>) responses;
        ScheduledExecutorService executor = requireStarted(serving);
        out.disableAutoRequest();
        TailSender tailSender = new TailSender(hub, fanout, out, executor);
        out.setOnReadyHandler(tailSender::wake);
        out.setOnCancelHandler(() -> end(tailSender, executor));
        if (closed || tailSenders.size() >= MAX_TAIL_CALLS) {
            out.onError(
                    closed
                            ? status(Status.UNAVAILABLE, STOPPING)
                            : status(Status.RESOURCE_EXHAUSTED, "This node has too many feed followers."));
            return new IgnoredRequests();
        }
        tailSenders.add(tailSender);
        out.request(1);
        return new TailRequests(tailSender, out, executor);
    }

    @Override
    public void catchUp(CatchUpRequest request, StreamObserver<CatchUpChunk> responses) {
        ServerCallStreamObserver<CatchUpChunk> out = (ServerCallStreamObserver<CatchUpChunk>) responses;
        if (!clusterId.get().equals(request.getClusterId())) {
            out.onError(otherCluster());
            return;
        }
        try {
            startBulkTransfer(request.getStream(), new SnapshotSender(hub, request, new FlowControlledStream<>(out)));
        } catch (RejectedExecutionException e) {
            out.onError(status(
                    Status.RESOURCE_EXHAUSTED,
                    "This node is busy with other transfers. Retry later, or use another node."));
        }
    }

    @Override
    public StreamObserver<RepairRequest> repair(StreamObserver<RepairReply> responses) {
        return new RepairRequests((ServerCallStreamObserver<RepairReply>) responses);
    }

    /** Handles the requests of a Repair call. The first names the stream, and the rest go to the sender. */
    private final class RepairRequests implements StreamObserver<RepairRequest> {
        private final ServerCallStreamObserver<RepairReply> out;
        private @Nullable RepairSender sender;

        private RepairRequests(ServerCallStreamObserver<RepairReply> out) {
            this.out = out;
            out.setOnCancelHandler(this::end);
        }

        @Override
        public void onNext(RepairRequest request) {
            if (sender != null) {
                sender.onNext(request);
            } else if (!clusterId.get().equals(request.getClusterId())) {
                out.onError(otherCluster());
            } else {
                RepairSender starting = new RepairSender(request.getStream(), hub, out);
                try {
                    startBulkTransfer(request.getStream(), starting);
                    sender = starting;
                } catch (RejectedExecutionException e) {
                    out.onError(status(
                            Status.RESOURCE_EXHAUSTED,
                            "This node is busy with other transfers. Retry later, or use another node."));
                }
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

        private void end() {
            if (sender != null) {
                sender.onCompleted();
            }
        }
    }

    /** Runs the sender on a bulk thread, and retains the change sets that its receiver will need afterwards. */
    private void startBulkTransfer(int stream, Runnable sender) {
        ScheduledExecutorService executor = requireStarted(serving);
        requireStarted(bulk).execute(() -> {
            Runnable releaseRetention = hub.retainChangeSets(stream);
            try {
                sender.run();
            } finally {
                onServing(executor, RETENTION_SECONDS, releaseRetention);
            }
        });
    }

    private void keepAlive(TailSender tailSender) {
        try {
            tailSender.keepAlive();
        } catch (RuntimeException e) {
            LOG.atWarn().setCause(e).log("Dropped a feed follower after an unexpected failure");
            tailSenders.remove(tailSender);
            tailSender.close();
        }
    }

    /** Runs a task on the serving thread, which owns the Tail senders. After {@link #close} the task is dropped. */
    private void onServing(ScheduledExecutorService executor, Runnable task) {
        onServing(executor, 0, task);
    }

    private void onServing(ScheduledExecutorService executor, long delaySeconds, Runnable task) {
        try {
            ScheduledFuture<?> unused = executor.schedule(task, delaySeconds, TimeUnit.SECONDS);
        } catch (RejectedExecutionException e) {
            LOG.atDebug().log("Dropped a feed task because the node is stopping");
        }
    }

    private void end(TailSender tailSender, ScheduledExecutorService executor) {
        tailSenders.remove(tailSender);
        onServing(executor, tailSender::close);
    }

    private static <T> T requireStarted(@Nullable T executor) {
        if (executor == null) {
            throw status(Status.UNAVAILABLE, "The node is starting.");
        }
        return executor;
    }

    private static StatusRuntimeException otherCluster() {
        return status(Status.FAILED_PRECONDITION, "This node belongs to another cluster.");
    }

    /** Passes the requests of a Tail call to the serving thread, one at a time. */
    private final class TailRequests implements StreamObserver<TailRequest> {
        private final TailSender tailSender;
        private final ServerCallStreamObserver<TailBatch> out;
        private final ScheduledExecutorService executor;

        private TailRequests(
                TailSender tailSender, ServerCallStreamObserver<TailBatch> out, ScheduledExecutorService executor) {
            this.tailSender = tailSender;
            this.out = out;
            this.executor = executor;
        }

        @Override
        public void onNext(TailRequest request) {
            if (!clusterId.get().equals(request.getClusterId())) {
                fail(otherCluster());
                return;
            }
            onServing(executor, () -> {
                tailSender.handle(request);
                out.request(1);
            });
        }

        private void fail(StatusRuntimeException error) {
            tailSenders.remove(tailSender);
            onServing(executor, () -> tailSender.fail(error));
        }

        @Override
        public void onError(Throwable cause) {
            end(tailSender, executor);
        }

        @Override
        public void onCompleted() {
            tailSenders.remove(tailSender);
            onServing(executor, tailSender::complete);
        }
    }

    /** Ignores the requests of a rejected call. */
    private static final class IgnoredRequests implements StreamObserver<TailRequest> {
        @Override
        public void onNext(TailRequest request) {}

        @Override
        public void onError(Throwable cause) {}

        @Override
        public void onCompleted() {}
    }
}
