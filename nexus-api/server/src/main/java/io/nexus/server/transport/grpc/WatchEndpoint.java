package io.nexus.server.transport.grpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.nexus.api.v1.WatchRequest;
import io.nexus.api.v1.WatchResponse;
import io.nexus.api.v1.WatchServiceGrpc;
import io.nexus.cluster.error.GrpcErrors;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.ProblemException;
import io.nexus.server.watch.WatchEvent;
import io.nexus.server.watch.WatchSink;
import io.nexus.server.watch.Watches;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code nexus.v1.WatchService}. Events that a slow client has not accepted stay in the shared change buffer, so
 * a watch needs no queue of its own.
 */
public final class WatchEndpoint extends WatchServiceGrpc.WatchServiceImplBase {
    private final Watches watches;

    public WatchEndpoint(Watches watches) {
        this.watches = watches;
    }

    @Override
    public void watch(WatchRequest request, StreamObserver<WatchResponse> responses) {
        ServerCallStreamObserver<WatchResponse> out = (ServerCallStreamObserver<WatchResponse>) responses;
        AtomicReference<Watches.@Nullable Watch> watch = new AtomicReference<>();
        out.setOnReadyHandler(() -> {
            Watches.Watch open = watch.get();
            if (open != null) {
                open.ready();
            }
        });
        out.setOnCancelHandler(() -> {
            Watches.Watch open = watch.get();
            if (open != null) {
                open.cancel();
            }
        });
        try {
            Watches.Watch open =
                    watches.open(WatchMapper.request(request), AccessInterceptor.scope(), new Sink(out), "grpc");
            watch.set(open);
            // The handlers ignore signals that arrive before the watch is set, so check the state now.
            if (out.isCancelled()) {
                open.cancel();
            } else {
                open.ready();
            }
        } catch (ProblemException e) {
            out.onError(GrpcErrors.of(e.problem()));
        }
    }

    private record Sink(ServerCallStreamObserver<WatchResponse> out) implements WatchSink {
        @Override
        public boolean ready() {
            return out.isReady();
        }

        @Override
        public void send(WatchEvent event, String token) {
            out.onNext(WatchMapper.response(event, token));
        }

        @Override
        public void end(@Nullable Problem problem) {
            if (problem == null) {
                out.onCompleted();
            } else {
                out.onError(GrpcErrors.of(problem));
            }
        }
    }
}
