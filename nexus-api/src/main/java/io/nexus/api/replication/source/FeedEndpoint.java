package io.nexus.api.replication.source;

import static io.nexus.api.peer.FlowControlledStream.status;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.nexus.api.common.concurrent.Threads;
import io.nexus.api.peer.FlowControlledStream;
import io.nexus.api.peer.v1.CatchUpChunk;
import io.nexus.api.peer.v1.CatchUpRequest;
import io.nexus.api.peer.v1.FeedServiceGrpc;
import io.nexus.api.peer.v1.RepairReply;
import io.nexus.api.peer.v1.RepairRequest;
import io.nexus.api.peer.v1.TailBatch;
import io.nexus.api.peer.v1.TailRequest;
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
    private static final int SESSIONS_MAX = 64;
    private static final int BULK_THREADS = 3;
    private static final long KEEP_ALIVE_TICK_MILLIS = 500;
    private static final long CLOSE_SECONDS = 5;
    /**
     * How long the change sets after a snapshot are retained once it has been sent. The receiver needs this time to
     * write and verify the rows before it subscribes.
     */
    private static final long KEPT_SECONDS = 60;

    private static final String STOPPING = "The node is stopping.";

    private final FeedHub hub;
    private final FanoutLimiter fanout;
    private final Supplier<String> clusterId;
    private final Set<TailSender> sessions = ConcurrentHashMap.newKeySet();
    private @Nullable ScheduledExecutorService serving;
    private @Nullable ExecutorService bulk;
    private volatile boolean closed;

    /**
     * Creates the endpoint without starting it.
     *
     * @param clusterId requests with another cluster id are rejected
     * @param fanOut the number of nodes that may follow one stream here, at least 1. Further nodes are redirected to
     *     these.
     */
    public FeedEndpoint(FeedHub hub, Supplier<String> clusterId, int fanOut) {
        this.hub = hub;
        this.fanout = new FanoutLimiter(fanOut);
        this.clusterId = clusterId;
    }

    /** Starts the threads. Call it before the server accepts calls. */
    public synchronized void start() {
        ScheduledThreadPoolExecutor tails = Threads.named("feed-serve").scheduler();
        tails.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        ScheduledFuture<?> unused = tails.scheduleWithFixedDelay(
                () -> sessions.forEach(this::keepAlive),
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
        tails.execute(() -> sessions.forEach(session -> session.fail(status(Status.UNAVAILABLE, STOPPING))));
        tails.shutdown();
        senders.shutdownNow(); // Senders hold snapshots of a store that is about to be closed.
        Threads.awaitTermination(tails, CLOSE_SECONDS, "feed-serve");
        Threads.awaitTermination(senders, CLOSE_SECONDS, "feed-bulk");
    }

    @Override
    public StreamObserver<TailRequest> tail(StreamObserver<TailBatch> responses) {
        ServerCallStreamObserver<TailBatch> out = (ServerCallStreamObserver<TailBatch>) responses;
        ScheduledExecutorService executor = started(serving);
        out.disableAutoRequest();
        TailSender session = new TailSender(hub, fanout, out, executor);
        out.setOnReadyHandler(session::wake);
        out.setOnCancelHandler(() -> end(session, executor));
        if (closed || sessions.size() >= SESSIONS_MAX) {
            out.onError(
                    closed
                            ? status(Status.UNAVAILABLE, STOPPING)
                            : status(Status.RESOURCE_EXHAUSTED, "This node has too many feed followers."));
            return new Refused();
        }
        sessions.add(session);
        out.request(1);
        return new Requests(session, out, executor);
    }

    @Override
    public void catchUp(CatchUpRequest request, StreamObserver<CatchUpChunk> responses) {
        ServerCallStreamObserver<CatchUpChunk> out = (ServerCallStreamObserver<CatchUpChunk>) responses;
        if (!clusterId.get().equals(request.getClusterId())) {
            out.onError(otherCluster());
            return;
        }
        try {
            sendCopy(request.getStream(), new CatchUpSender(hub, request, new FlowControlledStream<>(out)));
        } catch (RejectedExecutionException e) {
            out.onError(status(
                    Status.RESOURCE_EXHAUSTED,
                    "This node is busy with other transfers. Retry later, or use another node."));
        }
    }

    @Override
    public StreamObserver<RepairRequest> repair(StreamObserver<RepairReply> responses) {
        return new FirstQuestion((ServerCallStreamObserver<RepairReply>) responses);
    }

    /** Handles the requests of a Repair call. The first names the stream, and the rest go to the sender. */
    private final class FirstQuestion implements StreamObserver<RepairRequest> {
        private final ServerCallStreamObserver<RepairReply> out;
        private @Nullable RepairSender sender;

        private FirstQuestion(ServerCallStreamObserver<RepairReply> out) {
            this.out = out;
            out.setOnCancelHandler(this::end);
        }

        @Override
        public void onNext(RepairRequest question) {
            if (sender != null) {
                sender.onNext(question);
            } else if (!clusterId.get().equals(question.getClusterId())) {
                out.onError(otherCluster());
            } else {
                RepairSender starting = new RepairSender(question.getStream(), hub, out);
                try {
                    sendCopy(question.getStream(), starting);
                    sender = starting;
                } catch (RejectedExecutionException e) {
                    out.onError(status(
                            Status.RESOURCE_EXHAUSTED,
                            "This node is busy with other transfers. Retry later, or use another node."));
                }
            }
        }

        @Override
        public void onError(Throwable broken) {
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
    private void sendCopy(int stream, Runnable sender) {
        ScheduledExecutorService executor = started(serving);
        started(bulk).execute(() -> {
            Runnable letGo = hub.keepWhatFollows(stream);
            try {
                sender.run();
            } finally {
                onServing(executor, KEPT_SECONDS, letGo);
            }
        });
    }

    private void keepAlive(TailSender session) {
        try {
            session.keepAlive();
        } catch (RuntimeException e) {
            LOG.atWarn().setCause(e).log("Dropped a feed follower after an unexpected failure");
            sessions.remove(session);
            session.close();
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

    private void end(TailSender session, ScheduledExecutorService executor) {
        sessions.remove(session);
        onServing(executor, session::close);
    }

    private static <T> T started(@Nullable T executor) {
        if (executor == null) {
            throw status(Status.UNAVAILABLE, "The node is starting.");
        }
        return executor;
    }

    private static StatusRuntimeException otherCluster() {
        return status(Status.FAILED_PRECONDITION, "This node belongs to another cluster.");
    }

    /** Passes the requests of a Tail call to the serving thread, one at a time. */
    private final class Requests implements StreamObserver<TailRequest> {
        private final TailSender session;
        private final ServerCallStreamObserver<TailBatch> out;
        private final ScheduledExecutorService executor;

        private Requests(
                TailSender session, ServerCallStreamObserver<TailBatch> out, ScheduledExecutorService executor) {
            this.session = session;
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
                session.handle(request);
                out.request(1);
            });
        }

        private void fail(StatusRuntimeException why) {
            sessions.remove(session);
            onServing(executor, () -> session.fail(why));
        }

        @Override
        public void onError(Throwable broken) {
            end(session, executor);
        }

        @Override
        public void onCompleted() {
            sessions.remove(session);
            onServing(executor, session::complete);
        }
    }

    /** Ignores the requests of a rejected call. */
    private static final class Refused implements StreamObserver<TailRequest> {
        @Override
        public void onNext(TailRequest request) {}

        @Override
        public void onError(Throwable broken) {}

        @Override
        public void onCompleted() {}
    }
}
