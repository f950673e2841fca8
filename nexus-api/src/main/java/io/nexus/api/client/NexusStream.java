package io.nexus.api.client;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import io.nexus.api.client.call.CallSpec;
import io.nexus.api.client.call.CallSpec.PriorAttempt;
import io.nexus.api.client.call.CallSpec.RetryMode;
import io.nexus.api.client.call.Caller;
import io.nexus.api.client.call.Failure;
import io.nexus.api.client.call.Route;
import io.nexus.api.client.node.NodeLink;
import io.nexus.api.client.node.NodeSet;
import io.nexus.api.client.route.RingCache;
import io.nexus.api.client.stream.NodeStream;
import io.nexus.api.client.stream.NodeStreams;
import io.nexus.api.client.stream.ReplySink;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.AllocateResponse;
import io.nexus.api.v1.AllocationServiceGrpc;
import io.nexus.api.v1.Call;
import io.nexus.api.v1.ConfirmRequest;
import io.nexus.api.v1.LookupByIPRequest;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.LookupResponse;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.ReleaseResponse;
import io.nexus.api.v1.RenewRequest;
import io.nexus.api.v1.RenewResponse;
import io.nexus.api.v1.Reply;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Batches the most frequent BNG calls on one gRPC stream per node, for applications that make thousands of calls per
 * second. A write goes to its pool's leader if the client knows it. If the stream cannot serve a call, the call is
 * retried as a unary call with the same request id, so responses and failures match those of {@link NexusClient}.
 *
 * <p>Streamed calls count towards the client's limit of calls in flight. A call that is cancelled after it was sent
 * counts until the node responds or the attempt times out.
 *
 * <p>Thread-safe and non-blocking. Futures fail only with {@link NexusClientException}. They complete on a network
 * thread or the client's timer, so continuations must not block. The streams end with {@link #close} or with the
 * client.
 */
public final class NexusStream implements AutoCloseable {

    private static final Duration TIMEOUT_CHECK_INTERVAL = Duration.ofMillis(200);
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final NexusClient client;
    private final NodeSet nodes;
    private final Caller caller;
    private final RingCache ring;
    private final long timeoutNanos;
    private final AtomicBoolean timeoutCheckScheduled = new AtomicBoolean();
    private final NodeStreams streams = new NodeStreams();
    private volatile boolean closed;

    NexusStream(NexusClient client, NodeSet nodes, Caller caller, RingCache ring, Duration timeout) {
        this.client = client;
        this.nodes = nodes;
        this.caller = caller;
        this.ring = ring;
        this.timeoutNanos = timeout.toNanos();
    }

    /** Streamed version of {@link NexusClient#allocate}. */
    public CompletableFuture<AllocateResponse> allocate(AllocateRequest request) {
        String id = client.requestId(request.getRequestId());
        AllocateRequest withId = request.toBuilder().setRequestId(id).build();
        return call(
                Call.newBuilder().setAllocate(withId),
                write(AllocationServiceGrpc.getAllocateMethod(), withId, withId.getPoolId(), id),
                Reply::getAllocated);
    }

    /** Streamed version of {@link NexusClient#offer}. */
    public CompletableFuture<AllocateResponse> offer(AllocateRequest request) {
        String id = client.requestId(request.getRequestId());
        AllocateRequest withId = request.toBuilder().setRequestId(id).build();
        return call(
                Call.newBuilder().setOffer(withId),
                write(AllocationServiceGrpc.getOfferMethod(), withId, withId.getPoolId(), id),
                Reply::getAllocated);
    }

    /** Streamed version of {@link NexusClient#confirm}. */
    public CompletableFuture<RenewResponse> confirm(ConfirmRequest request) {
        String id = client.requestId(request.getRequestId());
        ConfirmRequest withId = request.toBuilder().setRequestId(id).build();
        return call(
                Call.newBuilder().setConfirm(withId),
                write(AllocationServiceGrpc.getConfirmMethod(), withId, withId.getPoolId(), id),
                Reply::getRenewed);
    }

    /** Streamed version of {@link NexusClient#renew}. */
    public CompletableFuture<RenewResponse> renew(RenewRequest request) {
        String id = client.requestId(request.getRequestId());
        RenewRequest withId = request.toBuilder().setRequestId(id).build();
        return call(
                Call.newBuilder().setRenew(withId),
                write(AllocationServiceGrpc.getRenewMethod(), withId, withId.getPoolId(), id),
                Reply::getRenewed);
    }

    /** Streamed version of {@link NexusClient#release}. */
    public CompletableFuture<ReleaseResponse> release(ReleaseRequest request) {
        String id = client.requestId(request.getRequestId());
        ReleaseRequest withId = request.toBuilder().setRequestId(id).build();
        return call(
                Call.newBuilder().setRelease(withId),
                write(AllocationServiceGrpc.getReleaseMethod(), withId, withId.getPoolId(), id),
                Reply::getReleased);
    }

    /** Streamed version of {@link NexusClient#decline}. */
    public CompletableFuture<ReleaseResponse> decline(ReleaseRequest request) {
        String id = client.requestId(request.getRequestId());
        ReleaseRequest withId = request.toBuilder().setRequestId(id).build();
        return call(
                Call.newBuilder().setDecline(withId),
                write(AllocationServiceGrpc.getDeclineMethod(), withId, withId.getPoolId(), id),
                Reply::getReleased);
    }

    /** Streamed version of {@link NexusClient#lookupBySubscriber(LookupRequest)}. */
    public CompletableFuture<LookupResponse> lookupBySubscriber(LookupRequest request) {
        return call(
                Call.newBuilder().setLookupBySubscriber(request),
                new UnaryFallback<>(
                        AllocationServiceGrpc.getLookupBySubscriberMethod(), request, RetryMode.READ, null, ""),
                Reply::getLookedUp);
    }

    /** Streamed version of {@link NexusClient#lookupByIp(LookupByIPRequest)}. */
    public CompletableFuture<LookupResponse> lookupByIp(LookupByIPRequest request) {
        return call(
                Call.newBuilder().setLookupByIp(request),
                new UnaryFallback<>(AllocationServiceGrpc.getLookupByIPMethod(), request, RetryMode.READ, null, ""),
                Reply::getLookedUp);
    }

    /** The unary equivalent of a streamed call, used as its fallback. */
    private record UnaryFallback<Q, R>(
            MethodDescriptor<Q, R> method,
            Q request,
            RetryMode retryMode,
            @Nullable Route route,
            String requestId) {}

    private <Q, R> UnaryFallback<Q, R> write(MethodDescriptor<Q, R> method, Q request, String poolId, String id) {
        return new UnaryFallback<>(method, request, RetryMode.IDEMPOTENT, ring.routeFor(poolId), id);
    }

    /** Closes the streams. Pending and later calls continue as unary calls. Idempotent. */
    @Override
    public void close() {
        closed = true;
        streams.close();
    }

    private <Q, R> CompletableFuture<R> call(
            Call.Builder call, UnaryFallback<Q, R> fallback, Function<Reply, R> extractResponse) {
        ring.refreshIfStale();
        FutureCallback<R> callback = new FutureCallback<>(new CompletableFuture<>(), nodes, fallback.requestId);
        Failure refusal = caller.acquirePermit();
        if (refusal != null) {
            callback.onFailure(refusal);
            return callback.future();
        }
        long now = System.nanoTime();
        long deadline = now + timeoutNanos;
        NodeLink leader = fallback.route == null ? null : fallback.route.preferredNode();
        boolean direct = leader != null && leader.avoidedNanos(now) == 0;
        NodeLink link = direct ? leader : nodes.pick(Set.of(), now);
        if (closed || link == null) {
            continueAsUnary(fallback, null, deadline, callback);
            return callback.future();
        }
        NodeStream stream = streams.to(link, now);
        if (closed) {
            stream.close(); // A concurrent close() may have missed this stream.
        }
        ReplySink sink = new ReplySink() {
            private final long startNanos = System.nanoTime();

            @Override
            public void onReply(Reply reply) {
                link.recordResponse(System.nanoTime() - startNanos);
                if (!reply.hasError()) {
                    caller.releasePermit();
                    callback.onResponse(extractResponse.apply(reply), link);
                    return;
                }
                Failure failure = Failure.of(StatusProto.toStatusRuntimeException(reply.getError()), true);
                if (Failure.isAccessDenied(failure.reason())) {
                    // The stream has the API key from its start, and a unary call has the current one.
                    streams.retire(stream);
                    continueAsUnary(fallback, null, deadline, callback);
                } else if (failure.kind() == Failure.Kind.REJECTED) {
                    caller.releasePermit();
                    callback.onFailure(failure);
                } else {
                    continueAsUnary(fallback, new PriorAttempt(link, failure, startNanos), deadline, callback);
                }
            }

            @Override
            public void onFailure(Throwable cause, boolean sent) {
                Failure failure = Failure.of(cause, sent);
                if (!sent && NodeStream.isUnsupported(failure)) {
                    link.recordAbandoned();
                    stream.close(); // Calls to this node are unary until the stream is retired.
                    continueAsUnary(fallback, null, deadline, callback);
                    return;
                }
                if (closed || failure.kind() == Failure.Kind.REJECTED || failure.concernsCredentials()) {
                    link.recordAbandoned();
                } else {
                    link.recordFailure(System.nanoTime() - startNanos);
                }
                // A node that ends an open stream may have applied the calls that it has not answered.
                if (sent && failure.kind() != Failure.Kind.UNKNOWN) {
                    failure = Failure.of(
                            Status.UNAVAILABLE
                                    .withDescription(failure.message())
                                    .asException(),
                            true);
                }
                // A node that rejects the stream may still accept the unary call.
                boolean countsAsAttempt = failure.kind() != Failure.Kind.REJECTED;
                continueAsUnary(
                        fallback,
                        countsAsAttempt ? new PriorAttempt(link, failure, startNanos) : null,
                        deadline,
                        callback);
            }
        };

        link.recordStart();
        // With several nodes, an unresponsive one must leave time to try the others.
        long attemptNanos =
                nodes.all().size() == 1 ? timeoutNanos : Math.min(timeoutNanos, caller.attemptTimeoutNanos());
        call.setTimeoutMs((int) Math.min(Integer.MAX_VALUE, attemptNanos / NANOS_PER_MILLI));
        if (stream.call(call, sink, now + attemptNanos)) {
            if (fallback.route != null) {
                caller.counters().countStreamedWrite(link.equals(leader));
            }
            scheduleTimeoutCheck();
        } else {
            link.recordAbandoned();
            continueAsUnary(fallback, null, deadline, callback);
        }
        return callback.future();
    }

    /**
     * Continues a call as a unary call, which takes over its in-flight permit.
     *
     * @param priorAttempt the failed attempt on the stream, or null if none counts
     */
    private <Q, R> void continueAsUnary(
            UnaryFallback<Q, R> fallback,
            @Nullable PriorAttempt priorAttempt,
            long deadline,
            FutureCallback<R> callback) {
        if (callback.future().isDone()) {
            caller.releasePermit(); // The application has cancelled the call.
            return;
        }
        long remainingNanos = Math.max(1, deadline - System.nanoTime());
        CallSpec<Q, R> spec =
                new CallSpec<>(fallback.method, fallback.request, fallback.retryMode, fallback.route, priorAttempt);
        callback.cancelWhenDone(caller.callWithPermit(spec, remainingNanos, callback));
    }

    /** Schedules a check for timed-out calls. The check repeats while any call is in flight. */
    private void scheduleTimeoutCheck() {
        if (timeoutCheckScheduled.compareAndSet(false, true)) {
            client.later(this::checkTimeouts, TIMEOUT_CHECK_INTERVAL);
        }
    }

    private void checkTimeouts() {
        streams.expire(System.nanoTime());
        timeoutCheckScheduled.set(false);
        if (!closed && streams.hasCallsInFlight()) {
            scheduleTimeoutCheck();
        }
    }
}
