package io.nexus.server.transport.grpc;

import io.grpc.stub.StreamObserver;
import io.nexus.api.v1.SearchRequest;
import io.nexus.api.v1.SearchResponse;
import io.nexus.api.v1.SearchServiceGrpc;
import io.nexus.server.mapping.ProtoMapper;
import io.nexus.server.mapping.QueryMapper;
import io.nexus.server.service.search.SearchService;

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
