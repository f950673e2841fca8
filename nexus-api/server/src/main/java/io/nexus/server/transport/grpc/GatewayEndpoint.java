package io.nexus.server.transport.grpc;

import io.grpc.stub.StreamObserver;
import io.nexus.api.v1.GatewayServiceGrpc;
import io.nexus.api.v1.ReleaseGatewayRequest;
import io.nexus.api.v1.ReleaseGatewayResponse;
import io.nexus.server.mapping.QueryMapper;
import io.nexus.server.service.allocation.BngReleaseService;

/** Serves {@code nexus.v1.GatewayService}, which releases the allocations of a BNG. */
public final class GatewayEndpoint extends GatewayServiceGrpc.GatewayServiceImplBase {
    private final BngReleaseService bngReleases;

    public GatewayEndpoint(BngReleaseService bngReleases) {
        this.bngReleases = bngReleases;
    }

    @Override
    public void releaseGateway(ReleaseGatewayRequest request, StreamObserver<ReleaseGatewayResponse> observer) {
        UnaryCalls.respond(
                observer,
                context -> bngReleases.release(
                        request.getGatewayId(),
                        request.getPoolId(),
                        request.getRequestId(),
                        request.getRetryAgeMs(),
                        context),
                QueryMapper::response);
    }
}
