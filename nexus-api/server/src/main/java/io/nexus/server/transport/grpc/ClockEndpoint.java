package io.nexus.server.transport.grpc;

import io.grpc.stub.StreamObserver;
import io.nexus.api.v1.ClockServiceGrpc;
import io.nexus.api.v1.ConfirmClockRequest;
import io.nexus.api.v1.ConfirmClockResponse;
import io.nexus.server.service.cluster.ClockService;
import java.util.concurrent.CompletableFuture;

/** Serves {@code nexus.v1.ClockService}. */
public final class ClockEndpoint extends ClockServiceGrpc.ClockServiceImplBase {
    private final ClockService clocks;

    public ClockEndpoint(ClockService clocks) {
        this.clocks = clocks;
    }

    @Override
    public void confirmClock(ConfirmClockRequest request, StreamObserver<ConfirmClockResponse> observer) {
        UnaryCalls.respond(
                observer,
                context -> CompletableFuture.completedFuture(clocks.confirm(request.getDate())),
                step -> ConfirmClockResponse.newBuilder().setStepMs(step).build());
    }
}
