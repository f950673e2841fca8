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
 * Serves this node's copies to the others: the live tail of any stream it has, and whole segments. One thread for all
 * tails, at most {@value #BULK_THREADS} for segments; a call too many is refused and comes back.
 */
public final class FeedEndpoint extends FeedServiceGrpc.FeedServiceImplBase implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FeedEndpoint.class);
    private static final int SESSIONS_MAX = 64;
    private static final int BULK_THREADS = 3;
    private static final long KEEP_ALIVE_TICK_MILLIS = 500;
    private static final long CLOSE_SECONDS = 5;
    /** After a copy was sent, its receiver writes it to disk, and reads it again, before it asks for what follows. */
    private static final long KEPT_SECONDS = 60;

    private static final String STOPPING = "the node is stopping";

    private final FeedHub hub;
    private final FanoutLimiter fanout;
    private final Supplier<String> clusterId;
    private final Set<TailSender> sessions = ConcurrentHashMap.newKeySet();
    private @Nullable ScheduledExecutorService serving;
    private @Nullable ExecutorService bulk;
    private volatile boolean closed;

    /**
     * @param clusterId whoever names another cluster is refused
     * @param fanOut nodes that may follow one stream here, at least 1; the others are sent to these
     */
    public FeedEndpoint(FeedHub hub, Supplier<String> clusterId, int fanOut) {
        this.hub = hub;
        this.fanout = new FanoutLimiter(fanOut);
        this.clusterId = clusterId;
    }

    /** Before the server takes calls. */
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

    /** Sends its followers away, so that they need not find out by silence; before the store is closed. Idempotent. */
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
        senders.shutdownNow(); // they hold snapshots of a store that is about to be closed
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
                            : status(Status.RESOURCE_EXHAUSTED, "too many followers"));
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
            out.onError(status(Status.RESOURCE_EXHAUSTED, "busy with other catch-ups: ask another node, or later"));
        }
    }

    @Override
    public StreamObserver<RepairRequest> repair(StreamObserver<RepairReply> responses) {
        return new FirstQuestion((ServerCallStreamObserver<RepairReply>) responses);
    }

    /** The first question names the stream; the rest goes to the sender. */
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
                    out.onError(
                            status(Status.RESOURCE_EXHAUSTED, "busy with other transfers: ask another node, or later"));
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
            LOG.atWarn().setCause(e).log("follower dropped");
            sessions.remove(session);
            session.close();
        }
    }

    /** The sessions belong to the serving thread; after close there is nothing left to do for them. */
    private void onServing(ScheduledExecutorService executor, Runnable task) {
        onServing(executor, 0, task);
    }

    private void onServing(ScheduledExecutorService executor, long delaySeconds, Runnable task) {
        try {
            ScheduledFuture<?> unused = executor.schedule(task, delaySeconds, TimeUnit.SECONDS);
        } catch (RejectedExecutionException e) {
            LOG.atDebug().log("a follower came or went while the node was stopping");
        }
    }

    private void end(TailSender session, ScheduledExecutorService executor) {
        sessions.remove(session);
        onServing(executor, session::close);
    }

    private static <T> T started(@Nullable T executor) {
        if (executor == null) {
            throw status(Status.UNAVAILABLE, "the node is starting");
        }
        return executor;
    }

    private static StatusRuntimeException otherCluster() {
        return status(Status.FAILED_PRECONDITION, "this node belongs to another cluster");
    }

    /** What a follower says, handed to the serving thread one by one. */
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

    /** The other half of a call that was refused. */
    private static final class Refused implements StreamObserver<TailRequest> {
        @Override
        public void onNext(TailRequest request) {}

        @Override
        public void onError(Throwable broken) {}

        @Override
        public void onCompleted() {}
    }
}
