package io.nexus.cli.backup;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.nexus.api.client.call.Failure;
import io.nexus.api.client.call.RetryFields;
import io.nexus.api.v1.ClusterServiceGrpc;
import io.nexus.api.v1.HashringRequest;
import io.nexus.api.v1.HashringResponse;
import io.nexus.api.v1.RestoreServiceGrpc.RestoreServiceBlockingStub;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The cluster that a backup is restored into. Calls are idempotent and retried, so an election does not end a restore.
 *
 * @param origin a hash of the source cluster's id
 * @param backup the id of the backup
 */
record RestoreTarget(RestoreServiceBlockingStub node, long origin, long backup) {
    private static final long RETRY_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final long RETRY_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int CALL_TIMEOUT_SECONDS = 30;

    /**
     * Makes a call, and retries it for up to a minute while the cluster is unavailable or limits the rate. Other failures are thrown at
     * once.
     */
    <R> R call(Function<RestoreServiceBlockingStub, R> call) {
        long deadlineNanos = System.nanoTime() + RETRY_TIMEOUT_NANOS;
        while (true) {
            try {
                return call.apply(node.withDeadlineAfter(CALL_TIMEOUT_SECONDS, TimeUnit.SECONDS));
            } catch (StatusRuntimeException e) {
                Status.Code code = e.getStatus().getCode();
                boolean isTransient =
                        code == Status.Code.UNAVAILABLE || code == Status.Code.DEADLINE_EXCEEDED || isRateLimited(e);
                if (!isTransient || System.nanoTime() - deadlineNanos > 0) {
                    throw e;
                }
                LockSupport.parkNanos(RETRY_DELAY_NANOS);
            }
        }
    }

    /** Like {@link #call}, for a message with a request id: all attempts share one id, and a retry states its age. */
    <Q, R> R callOnce(Supplier<Q> request, BiFunction<RestoreServiceBlockingStub, Q, R> call) {
        String requestId = UUID.randomUUID().toString();
        long start = System.nanoTime();
        AtomicBoolean isRetry = new AtomicBoolean();
        return call(stub -> {
            Q identified = RetryFields.withRequestId(request.get(), requestId);
            return call.apply(
                    stub,
                    isRetry.getAndSet(true)
                            ? RetryFields.withRetryAge(identified, System.nanoTime() - start)
                            : identified);
        });
    }

    HashringResponse ring() {
        return call(stub -> ClusterServiceGrpc.newBlockingStub(stub.getChannel())
                .withDeadline(stub.getCallOptions().getDeadline())
                .getHashring(HashringRequest.getDefaultInstance()));
    }

    /** Returns whether the failure is a rejection that a retry would not change. */
    static boolean isRejection(StatusRuntimeException failure) {
        return switch (failure.getStatus().getCode()) {
            case ALREADY_EXISTS, FAILED_PRECONDITION, INVALID_ARGUMENT, RESOURCE_EXHAUSTED -> !isRateLimited(failure);
            default -> false;
        };
    }

    private static boolean isRateLimited(StatusRuntimeException failure) {
        return Failure.of(failure, true).reason().equals(Failure.RATE_LIMITED);
    }
}
