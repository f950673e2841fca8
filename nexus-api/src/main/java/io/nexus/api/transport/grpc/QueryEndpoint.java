package io.nexus.api.transport.grpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.nexus.api.error.GrpcErrors;
import io.nexus.api.error.ProblemException;
import io.nexus.api.error.Problems;
import io.nexus.api.mapping.ProtoMapper;
import io.nexus.api.mapping.QueryMapper;
import io.nexus.api.service.query.AllocationStream;
import io.nexus.api.service.query.Queries;
import io.nexus.api.service.query.Queries.Listing;
import io.nexus.api.v1.ListAllocationsRequest;
import io.nexus.api.v1.ListAllocationsResponse;
import io.nexus.api.v1.QueryServiceGrpc;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** {@code nexus.v1.QueryService}. A stream reads the next page when the transport has taken the last one. */
public final class QueryEndpoint extends QueryServiceGrpc.QueryServiceImplBase {
    private final Queries queries;

    public QueryEndpoint(Queries queries) {
        this.queries = queries;
    }

    @Override
    public void listAllocations(ListAllocationsRequest request, StreamObserver<ListAllocationsResponse> observer) {
        long deadline = DeadlineInterceptor.deadlineNanos();
        Calls.answer(
                observer,
                () -> queries.list(
                        QueryMapper.filter(request),
                        new Queries.Place(request.getPageSize(), request.getPageToken()),
                        ProtoMapper.freshness(request.getConsistency()),
                        deadline),
                QueryMapper::response);
    }

    @Override
    public void streamAllocations(ListAllocationsRequest request, StreamObserver<ListAllocationsResponse> observer) {
        ServerCallStreamObserver<ListAllocationsResponse> out =
                (ServerCallStreamObserver<ListAllocationsResponse>) observer;
        AtomicReference<@Nullable Pump> pump = new AtomicReference<>();
        out.setOnReadyHandler(() -> with(pump.get(), Pump::go));
        out.setOnCancelHandler(() -> with(pump.get(), Pump::close));
        CompletableFuture<AllocationStream> opened;
        try {
            opened = queries.stream(
                    QueryMapper.filter(request),
                    request.getPageToken(),
                    ProtoMapper.freshness(request.getConsistency()),
                    DeadlineInterceptor.deadlineNanos());
        } catch (ProblemException e) {
            opened = CompletableFuture.failedFuture(e);
        }
        // What was opened is sent by whoever opens it: nobody waits for the end of the chain.
        var unused = opened.handle((stream, thrown) -> {
            if (stream != null) {
                Pump open = new Pump(stream, out);
                pump.set(open);
                open.go(); // closes it if the caller hung up in the meantime
            } else if (!out.isCancelled() && thrown != null) {
                out.onError(GrpcErrors.of(Problems.of(thrown)));
            }
            return null;
        });
    }

    private static void with(@Nullable Pump pump, java.util.function.Consumer<Pump> action) {
        if (pump != null) {
            action.accept(pump);
        }
    }

    /** Moves pages from a stream to a caller, one at a time. */
    private static final class Pump {
        private final AllocationStream stream;
        private final ServerCallStreamObserver<ListAllocationsResponse> out;
        private final AtomicBoolean busy = new AtomicBoolean();

        Pump(AllocationStream stream, ServerCallStreamObserver<ListAllocationsResponse> out) {
            this.stream = stream;
            this.out = out;
        }

        /** Called again whenever the transport has room. */
        void go() {
            boolean more = true;
            while (more) {
                more = false;
                if (out.isCancelled()) {
                    close();
                } else if (out.isReady() && busy.compareAndSet(false, true)) {
                    CompletableFuture<Listing> next = stream.next();
                    if (next.isDone()) { // read on this thread: a list of many pools must not become a tower of calls
                        more = next.handle(this::sent).join();
                    } else {
                        // The page is sent by whoever completes it: nobody waits for the end of the chain.
                        var unused = next.handle(this::sent).thenAccept(goesOn -> {
                            if (goesOn) {
                                go();
                            }
                        });
                    }
                }
            }
        }

        /** True if there is a next page. */
        private boolean sent(@Nullable Listing page, @Nullable Throwable thrown) {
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
