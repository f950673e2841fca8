package io.nexus.server.transport.grpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.nexus.api.v1.ListAllocationsRequest;
import io.nexus.api.v1.ListAllocationsResponse;
import io.nexus.api.v1.QueryServiceGrpc;
import io.nexus.cluster.error.GrpcErrors;
import io.nexus.cluster.error.ProblemException;
import io.nexus.cluster.error.Problems;
import io.nexus.server.mapping.ProtoMapper;
import io.nexus.server.mapping.QueryMapper;
import io.nexus.server.service.query.AllocationQueryService;
import io.nexus.server.service.query.AllocationQueryService.Listing;
import io.nexus.server.service.query.AllocationStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code nexus.v1.QueryService}. A stream reads its next page only when the transport has accepted the previous
 * one.
 */
public final class QueryEndpoint extends QueryServiceGrpc.QueryServiceImplBase {
    private final AllocationQueryService queries;

    public QueryEndpoint(AllocationQueryService queries) {
        this.queries = queries;
    }

    @Override
    public void listAllocations(ListAllocationsRequest request, StreamObserver<ListAllocationsResponse> observer) {
        UnaryCalls.respond(
                observer,
                context -> queries.list(
                        QueryMapper.filter(request),
                        new AllocationQueryService.PageRequest(request.getPageSize(), request.getPageToken()),
                        ProtoMapper.freshness(request.getConsistency()),
                        context),
                QueryMapper::response);
    }

    @Override
    public void streamAllocations(ListAllocationsRequest request, StreamObserver<ListAllocationsResponse> observer) {
        ServerCallStreamObserver<ListAllocationsResponse> out =
                (ServerCallStreamObserver<ListAllocationsResponse>) observer;
        AtomicReference<@Nullable PageSender> sender = new AtomicReference<>();
        out.setOnReadyHandler(() -> ifPresent(sender.get(), PageSender::sendPages));
        out.setOnCancelHandler(() -> ifPresent(sender.get(), PageSender::close));
        CompletableFuture<AllocationStream> opened;
        try {
            opened = queries.stream(
                    QueryMapper.filter(request),
                    request.getPageToken(),
                    ProtoMapper.freshness(request.getConsistency()),
                    AccessInterceptor.context());
        } catch (ProblemException e) {
            opened = CompletableFuture.failedFuture(e);
        }
        // The handler starts the sending, so the resulting future is not needed.
        var unused = opened.handle((stream, thrown) -> {
            if (stream != null) {
                PageSender open = new PageSender(stream, out);
                sender.set(open);
                open.sendPages(); // closes the stream if the client has cancelled in the meantime
            } else if (!out.isCancelled() && thrown != null) {
                out.onError(GrpcErrors.of(Problems.of(thrown)));
            }
            return null;
        });
    }

    private static void ifPresent(@Nullable PageSender sender, java.util.function.Consumer<PageSender> action) {
        if (sender != null) {
            action.accept(sender);
        }
    }

    /** Sends the pages of a stream to the client, one at a time. */
    private static final class PageSender {
        private final AllocationStream stream;
        private final ServerCallStreamObserver<ListAllocationsResponse> out;
        private final AtomicBoolean busy = new AtomicBoolean();

        PageSender(AllocationStream stream, ServerCallStreamObserver<ListAllocationsResponse> out) {
            this.stream = stream;
            this.out = out;
        }

        /** Sends pages while the transport is ready. Called again whenever it becomes ready. */
        void sendPages() {
            boolean more = true;
            while (more) {
                more = false;
                if (out.isCancelled()) {
                    close();
                } else if (out.isReady() && busy.compareAndSet(false, true)) {
                    CompletableFuture<Listing> next = stream.next();
                    if (next.isDone()) { // loop, because recursion over many pools could overflow the stack
                        more = next.handle(this::sendPage).join();
                    } else {
                        // The thread that completes the page sends it and continues.
                        var unused = next.handle(this::sendPage).thenAccept(hasNext -> {
                            if (hasNext) {
                                sendPages();
                            }
                        });
                    }
                }
            }
        }

        /** Sends a page or the error. Returns true if another page follows. */
        private boolean sendPage(@Nullable Listing page, @Nullable Throwable thrown) {
            if (page == null) {
                close();
                if (!out.isCancelled() && thrown != null) {
                    out.onError(GrpcErrors.of(Problems.of(thrown)));
                }
                return false;
            }
            out.onNext(QueryMapper.response(page));
            boolean isLast = page.next().isEmpty();
            if (isLast) {
                close();
                out.onCompleted();
            } else {
                busy.set(false);
            }
            return !isLast;
        }

        void close() {
            stream.close();
        }
    }
}
