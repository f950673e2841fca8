package io.nexus.api.transport.grpc;

import io.grpc.stub.StreamObserver;
import io.nexus.api.mapping.BngMapper;
import io.nexus.api.mapping.ProtoMapper;
import io.nexus.api.service.bng.BngQueryService;
import io.nexus.api.v1.BngServiceGrpc;
import io.nexus.api.v1.ListBngsRequest;
import io.nexus.api.v1.ListBngsResponse;

/** Serves {@code nexus.v1.BngService}, which lists the BNGs that have RADIUS sessions. */
public final class BngEndpoint extends BngServiceGrpc.BngServiceImplBase {
    private final BngQueryService bngs;

    public BngEndpoint(BngQueryService bngs) {
        this.bngs = bngs;
    }

    @Override
    public void listBngs(ListBngsRequest request, StreamObserver<ListBngsResponse> observer) {
        UnaryCalls.respond(
                observer,
                context ->
                        bngs.list(request.getNameOrAddress(), ProtoMapper.freshness(request.getConsistency()), context),
                BngMapper::response);
    }
}
