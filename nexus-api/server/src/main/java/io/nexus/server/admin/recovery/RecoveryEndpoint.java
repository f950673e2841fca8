package io.nexus.server.admin.recovery;

import io.grpc.BindableService;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.nexus.api.v1.RecoverEvent;
import io.nexus.api.v1.RecoverRequest;
import io.nexus.api.v1.RecoveryServiceGrpc;
import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.cluster.error.GrpcErrors;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.Problems;
import io.nexus.server.admin.recovery.replay.RecoveryFiles;
import io.nexus.statemachine.model.Reason;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@code nexus.v1.RecoveryService}. It runs one recovery at a time, on its own thread. A recovery continues
 * to its end even if the client disconnects.
 */
public final class RecoveryEndpoint extends RecoveryServiceGrpc.RecoveryServiceImplBase implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RecoveryEndpoint.class);
    private static final Duration RETRY_AFTER = Duration.ofSeconds(2);

    private final RecoveryFiles files;
    private final SecureRandom random = new SecureRandom();
    private final ThreadPoolExecutor executor = Threads.named("recovery").onDemandPool(1);
    private volatile @Nullable RecoveryContext context;

    public RecoveryEndpoint(RecoveryFiles files) {
        this.files = files;
    }

    public RecoveryFiles files() {
        return files;
    }

    /** Starts accepting requests. Called when the node has joined a cluster. */
    public void open(RecoveryContext running) {
        context = running;
    }

    /** Returns the service that answers a recovery coordinator on the peer port. */
    public static BindableService forPeers(RecoveryContext context) {
        return new RecoveryPeerEndpoint(context);
    }

    @Override
    public void recover(RecoverRequest request, StreamObserver<RecoverEvent> observer) {
        RecoveryContext running = context;
        if (observer instanceof ServerCallStreamObserver<RecoverEvent> server) {
            // With a cancel handler, gRPC drops events for a disconnected client instead of throwing.
            server.setOnCancelHandler(() -> {});
        }
        if (running == null) {
            observer.onError(GrpcErrors.of(Problem.retry(
                    Reason.NODE_STARTING,
                    RETRY_AFTER,
                    "This node has not joined a cluster yet. Run `nexus status` for details, or use another node.")));
            return;
        }
        try {
            executor.execute(() -> run(running, request, observer));
        } catch (RejectedExecutionException e) {
            observer.onError(GrpcErrors.of(Problem.retry(
                    Reason.OVERLOADED,
                    RETRY_AFTER,
                    "A recovery is already running on this node. Wait for it to finish, then repeat the command.")));
        }
    }

    private void run(RecoveryContext running, RecoverRequest request, StreamObserver<RecoverEvent> observer) {
        try {
            new RecoveryRun(running, request, observer::onNext, random).run();
            observer.onCompleted();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            observer.onError(
                    GrpcErrors.of(
                            Problem.retry(
                                    Reason.NODE_STOPPING,
                                    RETRY_AFTER,
                                    "The recovery was interrupted because this node is stopping. Repeat the command on another node.")));
        } catch (RuntimeException e) {
            LOG.atWarn().setCause(e).log("Recovery failed");
            observer.onError(GrpcErrors.of(Problems.of(e)));
        }
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
