package io.nexus.cli.bench.fleet;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import io.nexus.api.client.stream.NodeStream;
import io.nexus.api.client.stream.ReplySink;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.AllocateResponse;
import io.nexus.api.v1.Call;
import io.nexus.api.v1.LookupByIPRequest;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.LookupResponse;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.ReleaseResponse;
import io.nexus.api.v1.RenewRequest;
import io.nexus.api.v1.RenewResponse;
import io.nexus.api.v1.Reply;
import io.nexus.api.v1.WhoHadRequest;
import io.nexus.api.v1.WhoHadResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;

/** Sends requests round robin over one stream per connection to a node. Thread-safe. */
public final class StreamedGrpcCalls implements Calls {
    private static final int IN_FLIGHT_MAX = 100_000;

    private final List<NodeStream> streams;
    private final UnaryGrpcCalls unary;
    private final long timeoutNanos;
    private final AtomicInteger next = new AtomicInteger();

    /**
     * @param connections owned by the caller; closing them also ends the streams
     */
    public StreamedGrpcCalls(List<? extends Channel> connections, Duration timeout) {
        this.streams = connections.stream()
                .map(connection -> new NodeStream(connection, IN_FLIGHT_MAX))
                .toList();
        this.unary = new UnaryGrpcCalls(connections, timeout);
        this.timeoutNanos = timeout.toNanos();
    }

    @Override
    public void allocate(
            AllocateRequest request, Consumer<AllocateResponse> onResponse, Consumer<Throwable> onFailure) {
        call(Call.newBuilder().setAllocate(request), Reply::getAllocated, onResponse, onFailure);
    }

    @Override
    public void release(ReleaseRequest request, Consumer<ReleaseResponse> onResponse, Consumer<Throwable> onFailure) {
        call(Call.newBuilder().setRelease(request), Reply::getReleased, onResponse, onFailure);
    }

    @Override
    public void renew(RenewRequest request, Consumer<RenewResponse> onResponse, Consumer<Throwable> onFailure) {
        call(Call.newBuilder().setRenew(request), Reply::getRenewed, onResponse, onFailure);
    }

    @Override
    public void lookup(LookupRequest request, Consumer<LookupResponse> onResponse, Consumer<Throwable> onFailure) {
        call(Call.newBuilder().setLookupBySubscriber(request), Reply::getLookedUp, onResponse, onFailure);
    }

    @Override
    public void lookupByIp(
            LookupByIPRequest request, Consumer<LookupResponse> onResponse, Consumer<Throwable> onFailure) {
        call(Call.newBuilder().setLookupByIp(request), Reply::getLookedUp, onResponse, onFailure);
    }

    @Override
    public void whoHad(WhoHadRequest request, Consumer<WhoHadResponse> onResponse, Consumer<Throwable> onFailure) {
        unary.whoHad(request, onResponse, onFailure);
    }

    private <R> void call(
            Call.Builder call, Function<Reply, R> response, Consumer<R> onResponse, Consumer<Throwable> onFailure) {
        NodeStream stream = streams.get(Math.floorMod(next.getAndIncrement(), streams.size()));
        call.setTimeoutMs((int) Math.min(Integer.MAX_VALUE, timeoutNanos / 1_000_000));
        boolean accepted = stream.call(
                call,
                new ReplySink() {
                    @Override
                    public void onReply(Reply reply) {
                        if (reply.hasError()) {
                            onFailure.accept(StatusProto.toStatusRuntimeException(reply.getError()));
                        } else {
                            onResponse.accept(response.apply(reply));
                        }
                    }

                    @Override
                    public void onFailure(Throwable cause, boolean sent) {
                        onFailure.accept(cause);
                    }
                },
                System.nanoTime() + timeoutNanos);
        if (!accepted) {
            onFailure.accept(Status.RESOURCE_EXHAUSTED
                    .withDescription("The benchmark client has too many calls in flight")
                    .asRuntimeException());
        }
    }
}
