package io.nexus.api.admin.recovery;

import io.grpc.BindableService;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.nexus.api.admin.recovery.replay.RecoveryFiles;
import io.nexus.api.error.GrpcErrors;
import io.nexus.api.error.Problem;
import io.nexus.api.error.Problems;
import io.nexus.api.v1.RecoverEvent;
import io.nexus.api.v1.RecoverRequest;
import io.nexus.api.v1.RecoveryServiceGrpc;
import io.nexus.statemachine.model.Reason;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code nexus.v1.RecoveryService}: one recovery at a time on this node, on a thread of its own. It goes on to its end
 * if the caller hangs up.
 */
public final class RecoveryEndpoint extends RecoveryServiceGrpc.RecoveryServiceImplBase implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RecoveryEndpoint.class);
    private static final Duration RETRY_AFTER = Duration.ofSeconds(2);

    private final RecoveryFiles files;
    private final SecureRandom random = new SecureRandom();
    private final ThreadPoolExecutor thread = new ThreadPoolExecutor(
            0, 1, 30, TimeUnit.SECONDS, new SynchronousQueue<>(), task -> new Thread(task, "recovery"));
    private volatile @Nullable RecoveryContext ports;

    public RecoveryEndpoint(RecoveryFiles files) {
        this.files = files;
    }

    public RecoveryFiles files() {
        return files;
    }

    /** The node is in a cluster. */
    public void open(RecoveryContext running) {
        ports = running;
    }

    /** For the other nodes, to be served on the peer port. */
    public static BindableService forPeers(RecoveryContext ports) {
        return new RecoveryPeerEndpoint(ports);
    }

    @Override
    public void recover(RecoverRequest request, StreamObserver<RecoverEvent> observer) {
        RecoveryContext running = ports;
        if (observer instanceof ServerCallStreamObserver<RecoverEvent> server) {
            // What is said to a caller who hung up is dropped, not thrown.
            server.setOnCancelHandler(() -> {});
        }
        if (running == null) {
            observer.onError(GrpcErrors.of(
                    Problem.retry(Reason.NODE_STARTING, RETRY_AFTER, "this node is not in a cluster yet")));
            return;
        }
        try {
            thread.execute(() -> run(running, request, observer));
        } catch (RejectedExecutionException e) {
            observer.onError(GrpcErrors.of(
                    Problem.retry(Reason.OVERLOADED, RETRY_AFTER, "a recovery is under way on this node")));
        }
    }

    private void run(RecoveryContext running, RecoverRequest request, StreamObserver<RecoverEvent> observer) {
        try {
            new RecoveryRun(running, request, observer::onNext, random).run();
            observer.onCompleted();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            observer.onError(GrpcErrors.of(
                    Problem.retry(Reason.NODE_STOPPING, RETRY_AFTER, "this node is stopping: ask another one")));
        } catch (RuntimeException e) {
            LOG.atWarn().setCause(e).log("recovery broke off");
            observer.onError(GrpcErrors.of(Problems.of(e)));
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
