package io.nexus.api.client.gateway;

import com.google.protobuf.Message;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.AllocateResponse;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.AllocationServiceGrpc;
import io.nexus.api.v1.Change;
import io.nexus.api.v1.Changes;
import io.nexus.api.v1.Entries;
import io.nexus.api.v1.KeyValue;
import io.nexus.api.v1.Progress;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.ReleaseResponse;
import io.nexus.api.v1.RenewRequest;
import io.nexus.api.v1.RenewResponse;
import io.nexus.api.v1.Resync;
import io.nexus.api.v1.SnapshotEnd;
import io.nexus.api.v1.WatchRequest;
import io.nexus.api.v1.WatchResponse;
import io.nexus.api.v1.WatchServiceGrpc;
import io.nexus.cluster.error.GrpcErrors;
import io.nexus.cluster.error.Problem;
import io.nexus.statemachine.model.Reason;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A node on a real socket that does nothing by itself: each write waits until the test answers it, and so does the watch. */
final class ScriptedPools implements AutoCloseable {
    private static final int PATIENCE_SECONDS = 20;

    private final Set<String> away = ConcurrentHashMap.newKeySet();
    private final BlockingQueue<Call> calls = new LinkedBlockingQueue<>();
    private final CompletableFuture<StreamObserver<WatchResponse>> watcher = new CompletableFuture<>();
    private volatile boolean isWatched = true;
    private final Server server;

    /** A write that waits for its answer. */
    record Call(Message request, StreamObserver<Message> observer) {
        void answer(Message answer) {
            observer.onNext(answer);
            observer.onCompleted();
        }

        void refuse(Reason reason) {
            observer.onError(GrpcErrors.of(Problem.of(reason, "no")));
        }
    }

    ScriptedPools() {
        try {
            server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .addService(new Allocations())
                    .addService(new Watches())
                    .build()
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String address() {
        return "127.0.0.1:" + server.getPort();
    }

    /** From now on the pool has no owner. */
    void goesAway(String pool) {
        away.add(pool);
    }

    void isBack(String pool) {
        away.remove(pool);
    }

    /** The next write that came, in their order. */
    Call next() throws InterruptedException {
        Call call = calls.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
        if (call == null) {
            throw new AssertionError("nothing was asked");
        }
        return call;
    }

    boolean isQuiet() {
        return calls.isEmpty();
    }

    /** Tells the watch that this ended. */
    void ended(Allocation allocation) {
        KeyValue previous = KeyValue.newBuilder()
                .setKey("/nexus/allocations/by-pool/" + allocation.getPoolId() + "/" + allocation.getIp())
                .setAllocation(allocation)
                .build();
        Change change = Change.newBuilder()
                .setType(Change.Type.DELETE)
                .setEntry(KeyValue.newBuilder().setKey(previous.getKey()))
                .setPrevious(previous)
                .build();
        watcher.join()
                .onNext(WatchResponse.newBuilder()
                        .setChanges(Changes.newBuilder().addChanges(change))
                        .build());
    }

    /** Sends a new snapshot with these allocations. */
    void resync(Resync.Reason reason, Allocation... allocations) {
        Entries.Builder entries = Entries.newBuilder();
        for (Allocation allocation : allocations) {
            entries.addEntriesBuilder().setAllocation(allocation);
        }
        send(WatchResponse.newBuilder()
                .setResync(Resync.newBuilder().setReason(reason).setSnapshotFollows(true)));
        send(WatchResponse.newBuilder().setSnapshot(entries));
        send(WatchResponse.newBuilder().setSnapshotEnd(SnapshotEnd.getDefaultInstance()));
        progress();
    }

    /** Tells the watch that it is up to date. */
    void progress() {
        send(WatchResponse.newBuilder().setProgress(Progress.getDefaultInstance()));
    }

    private void send(WatchResponse.Builder response) {
        watcher.join().onNext(response.build());
    }

    /** From now on it takes no watchers. */
    void endsTheWatch() {
        isWatched = false;
        watcher.join().onError(Status.UNAVAILABLE.asRuntimeException());
    }

    @Override
    public void close() {
        server.shutdownNow();
    }

    @SuppressWarnings("unchecked")
    private void came(String pool, Message request, StreamObserver<? extends Message> observer) {
        Call call = new Call(request, (StreamObserver<Message>) observer);
        if (away.contains(pool)) {
            // A time that no caller has: it gives up at once.
            observer.onError(GrpcErrors.of(Problem.retry(Reason.NO_LEADER, Duration.ofHours(1), "no owner")));
        } else {
            calls.add(call);
        }
    }

    private final class Allocations extends AllocationServiceGrpc.AllocationServiceImplBase {
        @Override
        public void allocate(AllocateRequest request, StreamObserver<AllocateResponse> observer) {
            came(request.getPoolId(), request, observer);
        }

        @Override
        public void release(ReleaseRequest request, StreamObserver<ReleaseResponse> observer) {
            came(request.getPoolId(), request, observer);
        }

        @Override
        public void renew(RenewRequest request, StreamObserver<RenewResponse> observer) {
            came(request.getPoolId(), request, observer);
        }
    }

    private final class Watches extends WatchServiceGrpc.WatchServiceImplBase {
        @Override
        public void watch(WatchRequest request, StreamObserver<WatchResponse> observer) {
            if (!isWatched) {
                observer.onError(Status.UNAVAILABLE.asRuntimeException());
                return;
            }
            observer.onNext(WatchResponse.newBuilder()
                    .setSnapshotEnd(SnapshotEnd.getDefaultInstance())
                    .build());
            watcher.complete(observer);
        }
    }
}
