package io.nexus.server.transport.grpc;

import io.grpc.stub.StreamObserver;
import io.nexus.api.v1.AddressMap;
import io.nexus.api.v1.GetAddressMapRequest;
import io.nexus.api.v1.GetUsageRequest;
import io.nexus.api.v1.Usage;
import io.nexus.api.v1.UsageServiceGrpc;
import io.nexus.server.mapping.ProtoMapper;
import io.nexus.server.mapping.UsageMapper;
import io.nexus.server.service.usage.UsageQueryService;

/** Serves {@code nexus.v1.UsageService}: the utilization history and the address map of a pool or pool group. */
public final class UsageEndpoint extends UsageServiceGrpc.UsageServiceImplBase {
    private final UsageQueryService usage;

    public UsageEndpoint(UsageQueryService usage) {
        this.usage = usage;
    }

    @Override
    public void getUsage(GetUsageRequest request, StreamObserver<Usage> observer) {
        UnaryCalls.respond(
                observer,
                context -> usage.usage(request.getId(), ProtoMapper.freshness(request.getConsistency()), context),
                UsageMapper::usage);
    }

    @Override
    public void getAddressMap(GetAddressMapRequest request, StreamObserver<AddressMap> observer) {
        UnaryCalls.respond(
                observer,
                context -> usage.map(
                        request.getId(), request.getPrefix(), ProtoMapper.freshness(request.getConsistency()), context),
                UsageMapper::map);
    }
}
