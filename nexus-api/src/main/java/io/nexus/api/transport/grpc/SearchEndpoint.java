package io.nexus.api.transport.grpc;

import io.grpc.stub.StreamObserver;
import io.nexus.api.mapping.ProtoMapper;
import io.nexus.api.mapping.QueryMapper;
import io.nexus.api.service.search.SearchService;
import io.nexus.api.v1.SearchRequest;
import io.nexus.api.v1.SearchResponse;
import io.nexus.api.v1.SearchServiceGrpc;

/** Serves {@code nexus.v1.SearchService}. */
public final class SearchEndpoint extends SearchServiceGrpc.SearchServiceImplBase {
    private final SearchService search;

    public SearchEndpoint(SearchService search) {
        this.search = search;
    }

    @Override
    public void search(SearchRequest request, StreamObserver<SearchResponse> observer) {
        UnaryCalls.respond(
                observer,
                context -> search.search(request.getQ(), ProtoMapper.freshness(request.getConsistency()), context),
                QueryMapper::response);
    }
}
