package io.nexus.api.client;

import io.grpc.MethodDescriptor;
import io.grpc.protobuf.StatusProto;
import io.nexus.api.client.call.CallSpec;
import io.nexus.api.client.call.CallSpec.Earlier;
import io.nexus.api.client.call.CallSpec.Repeat;
import io.nexus.api.client.call.Caller;
import io.nexus.api.client.call.Failure;
import io.nexus.api.client.call.Route;
import io.nexus.api.client.node.NodeLink;
import io.nexus.api.client.node.NodeSet;
import io.nexus.api.client.route.RingCache;
import io.nexus.api.client.stream.NodeStream;
import io.nexus.api.client.stream.ReplySink;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.AllocateResponse;
import io.nexus.api.v1.AllocationServiceGrpc;
import io.nexus.api.v1.Call;
import io.nexus.api.v1.LookupByIPRequest;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.LookupResponse;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.ReleaseResponse;
import io.nexus.api.v1.RenewRequest;
import io.nexus.api.v1.RenewResponse;
import io.nexus.api.v1.Reply;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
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
    private static final int OPEN_MAX = 8_192;
    private static final Duration SWEEP = Duration.ofMillis(200);
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final NexusClient client;
    private final NodeSet nodes;
    private final Caller caller;
    private final RingCache ring;
    private final long timeoutNanos;
    private final AtomicBoolean sweeping = new AtomicBoolean();
    private final Map<NodeLink, NodeStream> streams = new ConcurrentHashMap<>();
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
        AllocateRequest named = request.toBuilder().setRequestId(id).build();
        return call(
                Call.newBuilder().setAllocate(named),
                new Alone<>(
                        AllocationServiceGrpc.getAllocateMethod(), named, Repeat.SAFE, ring.to(named.getPoolId()), id),
                Reply::getAllocated);
    }

    /** Streamed version of {@link NexusClient#renew}. */
    public CompletableFuture<RenewResponse> renew(RenewRequest request) {
        String id = client.requestId(request.getRequestId());
        RenewRequest named = request.toBuilder().setRequestId(id).build();
        return call(
                Call.newBuilder().setRenew(named),
                new Alone<>(AllocationServiceGrpc.getRenewMethod(), named, Repeat.SAFE, ring.to(named.getPoolId()), id),
                Reply::getRenewed);
    }

    /** Streamed version of {@link NexusClient#release}. */
    public CompletableFuture<ReleaseResponse> release(ReleaseRequest request) {
        String id = client.requestId(request.getRequestId());
        ReleaseRequest named = request.toBuilder().setRequestId(id).build();
        return call(
                Call.newBuilder().setRelease(named),
                new Alone<>(
                        AllocationServiceGrpc.getReleaseMethod(), named, Repeat.SAFE, ring.to(named.getPoolId()), id),
                Reply::getReleased);
    }

    /** Streamed version of {@link NexusClient#lookupBySubscriber(LookupRequest)}. */
    public CompletableFuture<LookupResponse> lookupBySubscriber(LookupRequest request) {
        return call(
                Call.newBuilder().setLookupBySubscriber(request),
                new Alone<>(AllocationServiceGrpc.getLookupBySubscriberMethod(), request, Repeat.READ, null, ""),
                Reply::getLookedUp);
    }

    /** Streamed version of {@link NexusClient#lookupByIp(LookupByIPRequest)}. */
    public CompletableFuture<LookupResponse> lookupByIp(LookupByIPRequest request) {
        return call(
                Call.newBuilder().setLookupByIp(request),
                new Alone<>(AllocationServiceGrpc.getLookupByIPMethod(), request, Repeat.READ, null, ""),
                Reply::getLookedUp);
    }

    /** The unary equivalent of a streamed call, used as its fallback. */
    private record Alone<Q, R>(
            MethodDescriptor<Q, R> method,
            Q request,
            Repeat repeat,
            @Nullable Route route,
            String requestId) {}

    /** Closes the streams. Pending and later calls continue as unary calls. Idempotent. */
    @Override
    public void close() {
        closed = true;
        streams.values().forEach(NodeStream::close);
    }

    private <Q, R> CompletableFuture<R> call(Call.Builder call, Alone<Q, R> alone, Function<Reply, R> answer) {
        ring.inUse();
        FutureAnswer<R> end = new FutureAnswer<>(new CompletableFuture<>(), nodes, alone.requestId);
        Failure refusal = caller.enter();
        if (refusal != null) {
            end.failed(refusal);
            return end.future();
        }
        long now = System.nanoTime();
        long deadline = now + timeoutNanos;
        NodeLink owner = alone.route == null ? null : alone.route.first();
        boolean direct = owner != null && owner.avoidedNanos(now) == 0;
        NodeLink link = direct ? owner : nodes.pick(Set.of(), now);
        if (closed || link == null) {
            alone(alone, null, deadline, end);
            return end.future();
        }
        NodeStream stream = streams.computeIfAbsent(link, node -> new NodeStream(node.channel(), OPEN_MAX));
        if (closed) {
            stream.close(); // A concurrent close() may have missed this stream.
        }
        ReplySink sink = new ReplySink() {
            private final long began = System.nanoTime();

            @Override
            public void replied(Reply reply) {
                link.answered(System.nanoTime() - began);
                if (!reply.hasError()) {
                    caller.leave();
                    end.answered(answer.apply(reply), link);
                    return;
                }
                Failure failure = Failure.of(StatusProto.toStatusRuntimeException(reply.getError()), true);
                if (failure.kind() == Failure.Kind.REJECTED) {
                    caller.leave();
                    end.failed(failure);
                } else {
                    alone(alone, new Earlier(link, failure, began), deadline, end);
                }
            }

            @Override
            public void lost(Throwable why, boolean sent) {
                link.failed(System.nanoTime() - began);
                Failure failure = Failure.of(why, sent);
                // A node that rejects the stream may still accept the unary call.
                boolean isOfTheCall = failure.kind() != Failure.Kind.REJECTED;
                alone(alone, isOfTheCall ? new Earlier(link, failure, began) : null, deadline, end);
            }
        };
        call.setTimeoutMs((int) Math.min(Integer.MAX_VALUE, timeoutNanos / NANOS_PER_MILLI));
        link.began();
        // With several nodes, an unresponsive one must leave time to try the others.
        long patience = nodes.all().size() == 1 ? timeoutNanos : Math.min(timeoutNanos, caller.attemptNanos());
        if (stream.call(call, sink, now + patience)) {
            sweepSoon();
        } else {
            link.dropped();
            alone(alone, null, deadline, end);
        }
        return end.future();
    }

    /**
     * Continues a call as a unary call, which takes over its in-flight permit.
     *
     * @param earlier the failed attempt on the stream, or null if none counts
     */
    private <Q, R> void alone(Alone<Q, R> alone, @Nullable Earlier earlier, long deadline, FutureAnswer<R> end) {
        if (end.future().isDone()) {
            caller.leave(); // The application has cancelled the call.
            return;
        }
        long left = Math.max(1, deadline - System.nanoTime());
        CallSpec<Q, R> spec = new CallSpec<>(alone.method, alone.request, alone.repeat, alone.route, earlier);
        end.onEnd(caller.goOn(spec, left, end));
    }

    /** Schedules a check for timed-out calls. The check repeats while any call is in flight. */
    private void sweepSoon() {
        if (sweeping.compareAndSet(false, true)) {
            client.later(this::sweep, SWEEP);
        }
    }

    private void sweep() {
        long now = System.nanoTime();
        streams.values().forEach(stream -> stream.expire(now));
        sweeping.set(false);
        if (!closed && streams.values().stream().anyMatch(stream -> stream.open() > 0)) {
            sweepSoon();
        }
    }
}
