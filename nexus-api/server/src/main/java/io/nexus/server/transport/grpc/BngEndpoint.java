package io.nexus.server.transport.grpc;

import io.grpc.stub.StreamObserver;
import io.nexus.api.v1.BngServiceGrpc;
import io.nexus.api.v1.GetRadiusReportRequest;
import io.nexus.api.v1.ListBngsRequest;
import io.nexus.api.v1.ListBngsResponse;
import io.nexus.api.v1.ListingRequest;
import io.nexus.api.v1.ListingResponse;
import io.nexus.api.v1.RadiusReport;
import io.nexus.api.v1.RequestTableRequest;
import io.nexus.api.v1.RequestTableResponse;
import io.nexus.server.mapping.BngMapper;
import io.nexus.server.mapping.ProtoMapper;
import io.nexus.server.radius.report.RadiusReportService;
import io.nexus.server.service.bng.BngQueryService;
import io.nexus.server.service.read.IdPage;
import io.nexus.server.service.sync.ListingService;
import io.nexus.server.service.sync.SyncService;

/** Serves {@code nexus.v1.BngService}, which lists the BNGs with sessions, reports on their traffic and requests their tables. */
public final class BngEndpoint extends BngServiceGrpc.BngServiceImplBase {
    private final BngQueryService bngs;
    private final SyncService sync;
    private final ListingService listings;
    private final RadiusReportService reports;

    public BngEndpoint(BngQueryService bngs, SyncService sync, ListingService listings, RadiusReportService reports) {
        this.listings = listings;
        this.sync = sync;
        this.bngs = bngs;
        this.reports = reports;
    }

    @Override
    public void listBngs(ListBngsRequest request, StreamObserver<ListBngsResponse> observer) {
        UnaryCalls.respond(
                observer,
                context -> bngs.list(
                                request.getNameOrAddress(),
                                IdPage.of(Integer.toUnsignedLong(request.getPageSize()), request.getPageToken()),
                                ProtoMapper.freshness(request.getConsistency()),
                                context)
                        .thenApply(listing -> BngMapper.response(listing, request.getNameOrAddress(), context)),
                response -> response);
    }

    @Override
    public void getRadiusReport(GetRadiusReportRequest request, StreamObserver<RadiusReport> observer) {
        UnaryCalls.respond(observer, context -> reports.report(request.getSinceSeconds(), context), report -> report);
    }

    @Override
    public void compareListing(ListingRequest request, StreamObserver<ListingResponse> observer) {
        UnaryCalls.respond(observer, context -> listings.compare(request, context), response -> response);
    }

    @Override
    public void applyListing(ListingRequest request, StreamObserver<ListingResponse> observer) {
        UnaryCalls.respond(observer, context -> listings.apply(request, context), response -> response);
    }

    @Override
    public void requestTable(RequestTableRequest request, StreamObserver<RequestTableResponse> observer) {
        UnaryCalls.respond(
                observer,
                context -> sync.requestTable(request.getGatewayId(), context),
                isKnown ->
                        RequestTableResponse.newBuilder().setRequested(isKnown).build());
    }
}
