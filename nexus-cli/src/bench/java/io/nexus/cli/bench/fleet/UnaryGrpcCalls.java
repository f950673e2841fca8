package io.nexus.cli.bench.fleet;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.AllocateResponse;
import io.nexus.api.v1.AllocationServiceGrpc;
import io.nexus.api.v1.HistoryServiceGrpc;
import io.nexus.api.v1.LookupByIPRequest;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.LookupResponse;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.ReleaseResponse;
import io.nexus.api.v1.RenewRequest;
import io.nexus.api.v1.RenewResponse;
import io.nexus.api.v1.WhoHadRequest;
import io.nexus.api.v1.WhoHadResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Sends each request as a unary gRPC call, round robin over the connections to a node. Thread-safe. */
public final class UnaryGrpcCalls implements Calls {
    private final List<? extends Channel> connections;
    private final long timeoutNanos;
    private final AtomicInteger next = new AtomicInteger();

    /**
     * @param connections owned and closed by the caller
     */
    public UnaryGrpcCalls(List<? extends Channel> connections, Duration timeout) {
        this.connections = List.copyOf(connections);
        this.timeoutNanos = timeout.toNanos();
    }

    @Override
    public void allocate(
            AllocateRequest request, Consumer<AllocateResponse> onResponse, Consumer<Throwable> onFailure) {
        call(AllocationServiceGrpc.getAllocateMethod(), request, onResponse, onFailure);
    }

    @Override
    public void release(ReleaseRequest request, Consumer<ReleaseResponse> onResponse, Consumer<Throwable> onFailure) {
        call(AllocationServiceGrpc.getReleaseMethod(), request, onResponse, onFailure);
    }

    @Override
    public void renew(RenewRequest request, Consumer<RenewResponse> onResponse, Consumer<Throwable> onFailure) {
        call(AllocationServiceGrpc.getRenewMethod(), request, onResponse, onFailure);
    }

    @Override
    public void lookup(LookupRequest request, Consumer<LookupResponse> onResponse, Consumer<Throwable> onFailure) {
        call(AllocationServiceGrpc.getLookupBySubscriberMethod(), request, onResponse, onFailure);
    }

    @Override
    public void lookupByIp(
            LookupByIPRequest request, Consumer<LookupResponse> onResponse, Consumer<Throwable> onFailure) {
        call(AllocationServiceGrpc.getLookupByIPMethod(), request, onResponse, onFailure);
    }

    @Override
    public void whoHad(WhoHadRequest request, Consumer<WhoHadResponse> onResponse, Consumer<Throwable> onFailure) {
        call(HistoryServiceGrpc.getWhoHadMethod(), request, onResponse, onFailure);
    }

    /** Calls a unary method of any service. */
    public <Q, R> void call(
            MethodDescriptor<Q, R> method, Q request, Consumer<R> onResponse, Consumer<Throwable> onFailure) {
        Channel connection = connections.get(Math.floorMod(next.getAndIncrement(), connections.size()));
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(timeoutNanos, TimeUnit.NANOSECONDS);
        ClientCalls.asyncUnaryCall(
                connection.newCall(method, options), request, new UnaryObserver<>(onResponse, onFailure));
    }
}
