package io.nexus.server.transport.grpc;

import io.grpc.stub.StreamObserver;
import io.nexus.api.v1.SyncGatewayRequest;
import io.nexus.api.v1.SyncGatewayResponse;
import io.nexus.api.v1.SyncServiceGrpc;
import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.cluster.error.Problem;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.sync.SyncService;
import io.nexus.server.transport.LargeRequestLimit;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;

/**
 * Serves {@code nexus.v1.SyncService}, which keeps a BNG's leases and compares them with its session table. Validating
 * and encoding a full page takes many milliseconds, so a thread of its own does that. On the event loop, each page
 * would delay the calls of other connections, and the pages of many BNGs would wait in their sockets instead of being
 * refused.
 */
public final class SyncEndpoint extends SyncServiceGrpc.SyncServiceImplBase implements AutoCloseable {
    /**
     * The port admits fewer pages than this, but a cancelled call returns its permit while its page is still queued.
     */
    private static final int QUEUED_PAGES_MAX = 2 * LargeRequestLimit.PAGES_MAX;

    private final SyncService sync;
    private final ExecutorService pageWorker =
            Threads.daemons("sync-pages").fixedPool(1, new ArrayBlockingQueue<>(QUEUED_PAGES_MAX));

    public SyncEndpoint(SyncService sync) {
        this.sync = sync;
    }

    @Override
    public void syncGateway(SyncGatewayRequest request, StreamObserver<SyncGatewayResponse> observer) {
        UnaryCalls.respond(observer, context -> start(request, context), response -> response);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // thenCompose flattens the nested future
    private CompletableFuture<SyncGatewayResponse> start(SyncGatewayRequest request, CallContext context) {
        if (request.getSerializedSize() <= LargeRequestLimit.SMALL_SYNC_BYTES_MAX) {
            return sync.sync(request, context);
        }
        try {
            return CompletableFuture.supplyAsync(() -> sync.sync(request, context), pageWorker)
                    .thenCompose(Function.identity());
        } catch (RejectedExecutionException e) {
            throw Problem.retry(
                            Reason.OVERLOADED,
                            Duration.ofSeconds(1),
                            "This node has too many pages queued. Nothing was changed. Retry later.")
                    .exception();
        }
    }

    /** Discards the queued pages. Call it after the server has closed. */
    @Override
    public void close() {
        pageWorker.shutdownNow();
        Threads.awaitTermination(pageWorker, 2, "sync-pages");
    }
}
