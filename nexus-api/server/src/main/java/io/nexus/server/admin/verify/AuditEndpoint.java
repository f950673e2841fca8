package io.nexus.server.admin.verify;

import io.grpc.Context;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.nexus.api.v1.AuditRequest;
import io.nexus.api.v1.AuditResponse;
import io.nexus.api.v1.AuditServiceGrpc;
import io.nexus.api.v1.DigestsRequest;
import io.nexus.api.v1.DigestsResponse;
import io.nexus.api.v1.VerifyRequest;
import io.nexus.api.v1.VerifyResponse;
import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.cluster.error.GrpcErrors;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.ProblemException;
import io.nexus.cluster.error.Problems;
import io.nexus.cluster.replication.ReadRateLimiter;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code nexus.v1.AuditService} on the public port and the peer port, once the node has joined a cluster. It
 * runs at most one cluster-wide verification and two local audits at a time, on its own threads.
 */
public final class AuditEndpoint extends AuditServiceGrpc.AuditServiceImplBase implements AutoCloseable {
    private static final int MAX_CONCURRENT_AUDITS = 2;
    private static final long CLOSE_TIMEOUT_SECONDS = 5;
    /** Far above the number of nodes in a cluster; the semaphores are the effective limit. */
    private static final int MAX_THREADS = 4_096;

    /** Uses one thread for each running request, and one for each node that a verification is waiting for. */
    private final ExecutorService executor = Threads.daemons("audit").onDemandPool(MAX_THREADS);

    private final Semaphore verifications = new Semaphore(1);
    private final Semaphore audits = new Semaphore(MAX_CONCURRENT_AUDITS);
    private volatile @Nullable ClusterAudit cluster;

    /** Starts accepting requests. Called when the node has joined a cluster. */
    public void open(ClusterAudit running) {
        cluster = running;
    }

    /**
     * Starts a verification in the background.
     *
     * @param segments the segments to verify; empty for all
     * @throws ProblemException if the verification cannot start, in which case the observer is not called
     */
    void verify(List<Integer> segments, AuditObserver<VerifyResponse> observer) {
        submit(
                segments,
                verifications,
                observer,
                (running, requested) -> running.verify(requested, executor, observer::onResponse));
    }

    @Override
    public void verify(VerifyRequest request, StreamObserver<VerifyResponse> responses) {
        GrpcObserver<VerifyResponse> out = new GrpcObserver<>(responses);
        startOrReject(out, () -> verify(request.getSegmentsList(), out));
    }

    @Override
    public void audit(AuditRequest request, StreamObserver<AuditResponse> responses) {
        GrpcObserver<AuditResponse> out = new GrpcObserver<>(responses);
        startOrReject(
                out,
                () -> submit(
                        request.getSegmentsList(),
                        audits,
                        out,
                        (running, segments) -> running.auditLocalReplicas(
                                segments,
                                audit -> out.onResponse(AuditResponse.newBuilder()
                                        .setAudit(audit)
                                        .build()))));
    }

    @Override
    public void digests(DigestsRequest request, StreamObserver<DigestsResponse> responses) {
        ClusterAudit running = cluster;
        if (running == null) {
            responses.onError(GrpcErrors.of(nodeStarting().problem()));
        } else {
            responses.onNext(running.digests(request));
            responses.onCompleted();
        }
    }

    @FunctionalInterface
    private interface AuditTask {
        void run(ClusterAudit running, Collection<Integer> segments);
    }

    private static void startOrReject(AuditObserver<?> observer, Runnable start) {
        try {
            start.run();
        } catch (ProblemException e) {
            observer.onFinished(e.problem());
        }
    }

    private void submit(List<Integer> requested, Semaphore permits, AuditObserver<?> observer, AuditTask task) {
        ClusterAudit running = cluster;
        if (running == null) {
            throw nodeStarting();
        }
        Collection<Integer> segments = segments(running, requested);
        if (!permits.tryAcquire()) {
            throw Problem.retry(
                            Reason.OVERLOADED,
                            Duration.ofSeconds(5),
                            "This node is already running an audit. Retry when it has finished, or use another node.")
                    .exception();
        }
        executor.execute(Context.current().wrap(() -> {
            Problem failure = null;
            try {
                task.run(running, segments);
            } catch (RuntimeException e) {
                failure = problem(e);
            } finally {
                permits.release();
            }
            observer.onFinished(failure);
        }));
    }

    private static Problem problem(RuntimeException failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return cause instanceof ReadRateLimiter.ScanInterruptedException || cause instanceof CancellationException
                ? Problem.of(
                        Reason.NODE_STOPPING, "The audit was aborted because this node is stopping. Use another node.")
                : Problems.of(cause);
    }

    private static Collection<Integer> segments(ClusterAudit running, List<Integer> requested) {
        try {
            return running.segments(requested);
        } catch (IllegalArgumentException e) {
            throw Problem.field("segments", "%s", String.valueOf(e.getMessage()))
                    .exception();
        }
    }

    private static ProblemException nodeStarting() {
        return Problem.retry(
                        Reason.NODE_STARTING,
                        Duration.ofSeconds(1),
                        "This node has not joined a cluster yet, so it has nothing to audit. Run `nexus status` for"
                                + " details.")
                .exception();
    }

    /** Interrupts the running audits and waits up to five seconds for them to stop reading the store. */
    @Override
    public void close() {
        executor.shutdownNow();
        try {
            boolean unused = executor.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Forwards responses to a gRPC stream that the client may cancel. */
    private static final class GrpcObserver<T> implements AuditObserver<T> {
        private final StreamObserver<T> responses;

        GrpcObserver(StreamObserver<T> responses) {
            this.responses = responses;
            if (responses instanceof ServerCallStreamObserver<T> server) {
                // With a cancel handler, gRPC drops late responses instead of throwing. The audit sees the cancellation
                // in its Context.
                server.setOnCancelHandler(() -> {});
            }
        }

        @Override
        public synchronized void onResponse(T response) {
            responses.onNext(response);
        }

        @Override
        public synchronized void onFinished(@Nullable Problem failure) {
            if (failure == null) {
                responses.onCompleted();
            } else {
                responses.onError(GrpcErrors.of(failure));
            }
        }
    }
}
