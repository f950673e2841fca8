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
public final class StreamedCalls implements Calls {
    private static final int OPEN_MAX = 100_000;

    private final List<NodeStream> streams;
    private final UnaryCalls single;
    private final long timeoutNanos;
    private final AtomicInteger next = new AtomicInteger();

    /**
     * @param connections owned by the caller; closing them also ends the streams
     */
    public StreamedCalls(List<? extends Channel> connections, Duration timeout) {
        this.streams = connections.stream()
                .map(connection -> new NodeStream(connection, OPEN_MAX))
                .toList();
        this.single = new UnaryCalls(connections, timeout);
        this.timeoutNanos = timeout.toNanos();
    }

    @Override
    public void allocate(AllocateRequest request, Consumer<AllocateResponse> onAnswer, Consumer<Throwable> onFailure) {
        call(Call.newBuilder().setAllocate(request), Reply::getAllocated, onAnswer, onFailure);
    }

    @Override
    public void release(ReleaseRequest request, Consumer<ReleaseResponse> onAnswer, Consumer<Throwable> onFailure) {
        call(Call.newBuilder().setRelease(request), Reply::getReleased, onAnswer, onFailure);
    }

    @Override
    public void renew(RenewRequest request, Consumer<RenewResponse> onAnswer, Consumer<Throwable> onFailure) {
        call(Call.newBuilder().setRenew(request), Reply::getRenewed, onAnswer, onFailure);
    }

    @Override
    public void lookup(LookupRequest request, Consumer<LookupResponse> onAnswer, Consumer<Throwable> onFailure) {
        call(Call.newBuilder().setLookupBySubscriber(request), Reply::getLookedUp, onAnswer, onFailure);
    }

    @Override
    public void lookupByIp(
            LookupByIPRequest request, Consumer<LookupResponse> onAnswer, Consumer<Throwable> onFailure) {
        call(Call.newBuilder().setLookupByIp(request), Reply::getLookedUp, onAnswer, onFailure);
    }

    @Override
    public void whoHad(WhoHadRequest request, Consumer<WhoHadResponse> onAnswer, Consumer<Throwable> onFailure) {
        single.whoHad(request, onAnswer, onFailure);
    }

    private <R> void call(
            Call.Builder call, Function<Reply, R> answer, Consumer<R> onAnswer, Consumer<Throwable> onFailure) {
        NodeStream stream = streams.get(Math.floorMod(next.getAndIncrement(), streams.size()));
        call.setTimeoutMs((int) Math.min(Integer.MAX_VALUE, timeoutNanos / 1_000_000));
        boolean taken = stream.call(
                call,
                new ReplySink() {
                    @Override
                    public void replied(Reply reply) {
                        if (reply.hasError()) {
                            onFailure.accept(StatusProto.toStatusRuntimeException(reply.getError()));
                        } else {
                            onAnswer.accept(answer.apply(reply));
                        }
                    }

                    @Override
                    public void lost(Throwable why, boolean sent) {
                        onFailure.accept(why);
                    }
                },
                System.nanoTime() + timeoutNanos);
        if (!taken) {
            onFailure.accept(Status.RESOURCE_EXHAUSTED
                    .withDescription("The benchmark client has too many calls in flight")
                    .asRuntimeException());
        }
    }
}
