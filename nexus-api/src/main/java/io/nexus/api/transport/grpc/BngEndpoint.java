package io.nexus.api.transport.grpc;

import io.grpc.stub.StreamObserver;
import io.nexus.api.mapping.BngMapper;
import io.nexus.api.mapping.ProtoMapper;
import io.nexus.api.service.bng.BngQueryService;
import io.nexus.api.service.radius.report.RadiusReportService;
import io.nexus.api.v1.BngServiceGrpc;
import io.nexus.api.v1.GetRadiusReportRequest;
import io.nexus.api.v1.ListBngsRequest;
import io.nexus.api.v1.ListBngsResponse;
import io.nexus.api.v1.RadiusReport;

/** Serves {@code nexus.v1.BngService}, which lists the BNGs that have RADIUS sessions and reports on their traffic. */
public final class BngEndpoint extends BngServiceGrpc.BngServiceImplBase {
    private final BngQueryService bngs;
    private final RadiusReportService reports;

    public BngEndpoint(BngQueryService bngs, RadiusReportService reports) {
        this.bngs = bngs;
        this.reports = reports;
    }

    @Override
    public void listBngs(ListBngsRequest request, StreamObserver<ListBngsResponse> observer) {
        UnaryCalls.respond(
                observer,
                context ->
                        bngs.list(request.getNameOrAddress(), ProtoMapper.freshness(request.getConsistency()), context),
                BngMapper::response);
    }

    @Override
    public void getRadiusReport(GetRadiusReportRequest request, StreamObserver<RadiusReport> observer) {
        UnaryCalls.respond(observer, context -> reports.report(request.getSinceSeconds(), context), report -> report);
    }
}
