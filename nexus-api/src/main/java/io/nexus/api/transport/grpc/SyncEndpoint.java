package io.nexus.api.transport.grpc;

import io.grpc.stub.StreamObserver;
import io.nexus.api.service.sync.SyncService;
import io.nexus.api.v1.SyncGatewayRequest;
import io.nexus.api.v1.SyncGatewayResponse;
import io.nexus.api.v1.SyncServiceGrpc;

/** Serves {@code nexus.v1.SyncService}, which keeps a BNG's leases and compares them with its session table. */
public final class SyncEndpoint extends SyncServiceGrpc.SyncServiceImplBase {
    private final SyncService sync;

    public SyncEndpoint(SyncService sync) {
        this.sync = sync;
    }

    @Override
    public void syncGateway(SyncGatewayRequest request, StreamObserver<SyncGatewayResponse> observer) {
        UnaryCalls.respond(observer, context -> sync.sync(request, context), response -> response);
    }
}
