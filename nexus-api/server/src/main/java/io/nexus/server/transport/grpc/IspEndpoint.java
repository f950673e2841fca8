package io.nexus.server.transport.grpc;

import io.grpc.stub.StreamObserver;
import io.nexus.api.v1.DeleteIspRequest;
import io.nexus.api.v1.DeleteIspResponse;
import io.nexus.api.v1.GetIspRequest;
import io.nexus.api.v1.GetIspResponse;
import io.nexus.api.v1.IspServiceGrpc;
import io.nexus.api.v1.ListIspsRequest;
import io.nexus.api.v1.ListIspsResponse;
import io.nexus.api.v1.PutIspRequest;
import io.nexus.api.v1.PutIspResponse;
import io.nexus.server.mapping.CatalogueMapper;
import io.nexus.server.mapping.ProtoMapper;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.pool.IspService;
import io.nexus.server.service.read.IdPage;

/** Serves {@code nexus.v1.IspService}. */
public final class IspEndpoint extends IspServiceGrpc.IspServiceImplBase {
    private final IspService isps;

    public IspEndpoint(IspService isps) {
        this.isps = isps;
    }

    @Override
    public void putIsp(PutIspRequest request, StreamObserver<PutIspResponse> observer) {
        UnaryCalls.respond(
                observer,
                context -> isps.put(
                        CatalogueMapper.request(request.getIsp()),
                        request.hasIfRevision() ? Integer.valueOf(request.getIfRevision()) : null,
                        Idempotency.of(request.getRequestId(), request.getRetryAgeMs()),
                        context.withForce(request.getForce())),
                written -> PutIspResponse.newBuilder()
                        .setIsp(CatalogueMapper.isp(written.entry()))
                        .addAllWarnings(written.warnings())
                        .setCreated(written.created())
                        .setToken(written.token().encode())
                        .build());
    }

    @Override
    public void getIsp(GetIspRequest request, StreamObserver<GetIspResponse> observer) {
        UnaryCalls.respond(
                observer,
                context -> isps.get(request.getId(), ProtoMapper.freshness(request.getConsistency()), context),
                read -> GetIspResponse.newBuilder()
                        .setIsp(CatalogueMapper.isp(read.entry()))
                        .setAsOf(ProtoMapper.asOf(read.asOf()))
                        .setAnsweredBy(read.answeredBy())
                        .build());
    }

    @Override
    public void listIsps(ListIspsRequest request, StreamObserver<ListIspsResponse> observer) {
        UnaryCalls.respond(
                observer,
                context -> isps.list(
                        IdPage.of(Integer.toUnsignedLong(request.getPageSize()), request.getPageToken()),
                        ProtoMapper.freshness(request.getConsistency()),
                        context),
                listed -> ListIspsResponse.newBuilder()
                        .setNextPageToken(listed.next())
                        .addAllIsps(listed.entries().stream()
                                .map(CatalogueMapper::isp)
                                .toList())
                        .setAsOf(ProtoMapper.asOf(listed.asOf()))
                        .setAnsweredBy(listed.answeredBy())
                        .build());
    }

    @Override
    public void deleteIsp(DeleteIspRequest request, StreamObserver<DeleteIspResponse> observer) {
        UnaryCalls.respond(
                observer,
                context -> isps.delete(
                        request.getId(),
                        request.hasIfRevision() ? Integer.valueOf(request.getIfRevision()) : null,
                        Idempotency.of(request.getRequestId(), request.getRetryAgeMs()),
                        context.withForce(request.getForce())),
                token -> DeleteIspResponse.newBuilder().setToken(token.encode()).build());
    }
}
