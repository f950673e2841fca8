package io.nexus.server.transport.grpc;

import io.grpc.stub.StreamObserver;
import io.nexus.api.v1.ExplainRequest;
import io.nexus.api.v1.ExplainResponse;
import io.nexus.api.v1.HistoryServiceGrpc;
import io.nexus.api.v1.WhoHadRequest;
import io.nexus.api.v1.WhoHadResponse;
import io.nexus.cluster.error.Problem;
import io.nexus.server.mapping.HistoryMapper;
import io.nexus.server.mapping.ProtoMapper;
import io.nexus.server.service.Requests;
import io.nexus.server.service.allocation.DryRunService;
import io.nexus.server.service.lookup.LookupService;

/** Serves {@code nexus.v1.HistoryService}. */
public final class HistoryEndpoint extends HistoryServiceGrpc.HistoryServiceImplBase {
    private final LookupService lookups;
    private final DryRunService dryRuns;

    public HistoryEndpoint(LookupService lookups, DryRunService dryRuns) {
        this.lookups = lookups;
        this.dryRuns = dryRuns;
    }

    @Override
    public void whoHad(WhoHadRequest request, StreamObserver<WhoHadResponse> observer) {
        UnaryCalls.respond(
                observer,
                context -> lookups.history(
                        new Requests.HistoryRequest(
                                request.getIp(), request.getSpace(), request.getFromMs(), request.getToMs()),
                        ProtoMapper.freshness(request.getConsistency()),
                        context),
                HistoryMapper::response);
    }

    @Override
    public void explain(ExplainRequest request, StreamObserver<ExplainResponse> observer) {
        UnaryCalls.respond(
                observer,
                context -> {
                    if (!request.getPoolId().isEmpty()) {
                        return dryRuns.predict(request, context)
                                .thenCombine(
                                        lookups.explainSubscriber(request.getSubscriberId(), context),
                                        (predictions, explained) -> explained.withDryRuns(predictions));
                    }
                    if (request.getIp().isEmpty() == request.getSubscriberId().isEmpty()) {
                        throw Problem.field("ip", "Specify exactly one of ip and subscriber_id.")
                                .exception();
                    }
                    return request.getIp().isEmpty()
                            ? lookups.explainSubscriberAndConflicts(request.getSubscriberId(), context)
                            : lookups.explainAddress(request.getIp(), request.getSpace(), context);
                },
                HistoryMapper::response);
    }
}
