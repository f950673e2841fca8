package io.nexus.api.admin.audit;

import io.grpc.Context;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.nexus.api.error.GrpcErrors;
import io.nexus.api.error.Problem;
import io.nexus.api.error.ProblemException;
import io.nexus.api.error.Problems;
import io.nexus.api.replication.ReadRateLimiter;
import io.nexus.api.v1.AuditRequest;
import io.nexus.api.v1.AuditResponse;
import io.nexus.api.v1.AuditServiceGrpc;
import io.nexus.api.v1.DigestsRequest;
import io.nexus.api.v1.DigestsResponse;
import io.nexus.api.v1.VerifyRequest;
import io.nexus.api.v1.VerifyResponse;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * {@code nexus.v1.AuditService}, on the public port and on the peers': answers once the node is in a cluster. One
 * verification and two audits at a time, on threads of their own.
 */
public final class AuditEndpoint extends AuditServiceGrpc.AuditServiceImplBase implements AutoCloseable {
    private static final int AUDITS_MAX = 2;
    private static final long CLOSE_SECONDS = 5;

    private final AtomicInteger threads = new AtomicInteger();
    /** As many threads as there are audits under way here, and nodes that a verification waits for. */
    private final ExecutorService executor = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "audit-" + threads.incrementAndGet());
        thread.setDaemon(true);
        return thread;
    });

    private final Semaphore verifications = new Semaphore(1);
    private final Semaphore audits = new Semaphore(AUDITS_MAX);
    private volatile @Nullable ClusterAudit cluster;

    /** The node is in a cluster. */
    public void open(ClusterAudit running) {
        cluster = running;
    }

    /**
     * Verifies in the background, for whoever is no gRPC caller.
     *
     * @param segments none: all
     * @throws ProblemException if it cannot begin; the caller hears nothing then
     */
    void verify(List<Integer> segments, AuditCaller<VerifyResponse> caller) {
        begin(segments, verifications, caller, (running, wanted) -> running.verify(wanted, executor, caller::answered));
    }

    @Override
    public void verify(VerifyRequest request, StreamObserver<VerifyResponse> responses) {
        Outlet<VerifyResponse> out = new Outlet<>(responses);
        orRefused(out, () -> verify(request.getSegmentsList(), out));
    }

    @Override
    public void audit(AuditRequest request, StreamObserver<AuditResponse> responses) {
        Outlet<AuditResponse> out = new Outlet<>(responses);
        orRefused(
                out,
                () -> begin(
                        request.getSegmentsList(),
                        audits,
                        out,
                        (running, segments) -> running.auditHere(
                                segments,
                                audit -> out.answered(AuditResponse.newBuilder()
                                        .setAudit(audit)
                                        .build()))));
    }

    @Override
    public void digests(DigestsRequest request, StreamObserver<DigestsResponse> responses) {
        ClusterAudit running = cluster;
        if (running == null) {
            responses.onError(GrpcErrors.of(starting().problem()));
        } else {
            responses.onNext(running.digests(request));
            responses.onCompleted();
        }
    }

    @FunctionalInterface
    private interface Work {
        void run(ClusterAudit running, Collection<Integer> segments);
    }

    private static void orRefused(AuditCaller<?> caller, Runnable start) {
        try {
            start.run();
        } catch (ProblemException e) {
            caller.ended(e.problem());
        }
    }

    private void begin(List<Integer> wanted, Semaphore permits, AuditCaller<?> caller, Work work) {
        ClusterAudit running = cluster;
        if (running == null) {
            throw starting();
        }
        Collection<Integer> segments = segments(running, wanted);
        if (!permits.tryAcquire()) {
            throw Problem.retry(
                            Reason.OVERLOADED,
                            Duration.ofSeconds(5),
                            "this node audits already: come back when it is done, or ask another node")
                    .exception();
        }
        executor.execute(Context.current().wrap(() -> {
            Problem failure = null;
            try {
                work.run(running, segments);
            } catch (RuntimeException e) {
                failure = problem(e);
            } finally {
                permits.release();
            }
            caller.ended(failure);
        }));
    }

    private static Problem problem(RuntimeException failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return cause instanceof ReadRateLimiter.ScanInterruptedException || cause instanceof CancellationException
                ? Problem.of(Reason.NODE_STOPPING, "the audit was broken off: this node is stopping")
                : Problems.of(cause);
    }

    private static Collection<Integer> segments(ClusterAudit running, List<Integer> wanted) {
        try {
            return running.segments(wanted);
        } catch (IllegalArgumentException e) {
            throw Problem.field("segments", "%s", String.valueOf(e.getMessage()))
                    .exception();
        }
    }

    private static ProblemException starting() {
        return Problem.retry(
                        Reason.NODE_STARTING,
                        Duration.ofSeconds(1),
                        "this node is not in a cluster yet, nothing to audit")
                .exception();
    }

    /** Ends what is under way; nothing is read after it returned, or after five seconds. */
    @Override
    public void close() {
        executor.shutdownNow();
        try {
            boolean unused = executor.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** A stream of answers whose reader may be gone. */
    private static final class Outlet<T> implements AuditCaller<T> {
        private final StreamObserver<T> responses;

        Outlet(StreamObserver<T> responses) {
            this.responses = responses;
            if (responses instanceof ServerCallStreamObserver<T> server) {
                // An answer for a caller who hung up is dropped, not thrown; the context tells the audit.
                server.setOnCancelHandler(() -> {});
            }
        }

        @Override
        public synchronized void answered(T answer) {
            responses.onNext(answer);
        }

        @Override
        public synchronized void ended(@Nullable Problem failure) {
            if (failure == null) {
                responses.onCompleted();
            } else {
                responses.onError(GrpcErrors.of(failure));
            }
        }
    }
}
