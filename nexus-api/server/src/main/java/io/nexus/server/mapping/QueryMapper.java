package io.nexus.server.mapping;

import io.nexus.api.v1.ListAllocationsRequest;
import io.nexus.api.v1.ListAllocationsResponse;
import io.nexus.api.v1.PoolRelease;
import io.nexus.api.v1.ReleaseGatewayResponse;
import io.nexus.api.v1.SearchResponse;
import io.nexus.server.service.allocation.BngReleaseService.Released;
import io.nexus.server.service.query.AllocationFilter;
import io.nexus.server.service.query.AllocationQueryService.Listing;
import io.nexus.server.service.search.SearchService;

/**
 * Converts allocation queries and BNG release results between {@code nexus.v1} messages and service values. Stateless.
 */
public final class QueryMapper {
    private QueryMapper() {}

    public static AllocationFilter filter(ListAllocationsRequest request) {
        return AllocationFilter.of(
                        request.getPoolId(),
                        request.getGatewayId(),
                        request.getCircuitId(),
                        request.getExpiringWithinSeconds())
                .withPrefix(request.getPrefix())
                .with(
                        request.getIncludeSuspect()
                                ? AllocationFilter.Suspects.INCLUDED
                                : AllocationFilter.Suspects.OMITTED);
    }

    public static ListAllocationsResponse response(Listing listing) {
        ListAllocationsResponse.Builder response = ListAllocationsResponse.newBuilder()
                .setNextPageToken(listing.next())
                .setAnsweredBy(listing.answeredBy());
        listing.allocations().forEach(view -> response.addAllocations(ProtoMapper.allocation(view)));
        listing.asOf().forEach(asOf -> response.addAsOf(ProtoMapper.asOf(asOf)));
        return response.build();
    }

    public static SearchResponse response(SearchService.Result result) {
        return result.response().toBuilder()
                .addAllAsOf(result.asOf().stream().map(ProtoMapper::asOf).toList())
                .build();
    }

    public static ReleaseGatewayResponse response(Released released) {
        ReleaseGatewayResponse.Builder response = ReleaseGatewayResponse.newBuilder()
                .setReleased(released.total())
                .setKeptReleased(released.kept());
        released.pools()
                .forEach(pool -> response.addPools(PoolRelease.newBuilder()
                        .setPoolId(pool.poolId())
                        .setReleased(pool.released())
                        .setKeptReleased(pool.kept())
                        .setToken(pool.token().encode())));
        return response.build();
    }
}
