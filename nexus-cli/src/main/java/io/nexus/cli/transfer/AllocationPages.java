package io.nexus.cli.transfer;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.ListAllocationsRequest;
import io.nexus.api.v1.ListAllocationsResponse;
import io.nexus.api.v1.QueryServiceGrpc;
import io.nexus.cli.common.Responses;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Iterates over a paged list of allocations. Any node may serve each page, and the next page is prefetched. */
public final class AllocationPages {
    private static final int PAGE = 1_000;

    private final NexusClient client;

    public AllocationPages(NexusClient client) {
        this.client = client;
    }

    /**
     * Visits the matching allocations. Blocks.
     *
     * @param limit the maximum number to visit, or 0 for all
     * @return the last page that was read, which carries its position and staleness
     */
    public ListAllocationsResponse each(ListAllocationsRequest filter, long limit, Consumer<Allocation> visitor) {
        ListAllocationsRequest.Builder request =
                filter.toBuilder().setPageSize(limit == 0 ? PAGE : (int) Math.min(PAGE, limit));
        CompletableFuture<ListAllocationsResponse> asked = ask(request);
        long told = 0;
        while (true) {
            ListAllocationsResponse page = Responses.await(asked);
            long left = limit == 0 ? Long.MAX_VALUE : limit - told;
            boolean isLast = page.getNextPageToken().isEmpty() || page.getAllocationsCount() >= left;
            if (!isLast) {
                asked = ask(request.setPageToken(page.getNextPageToken()));
            }
            page.getAllocationsList().stream().limit(left).forEach(visitor);
            told += Math.min(left, page.getAllocationsCount());
            if (isLast) {
                return page;
            }
        }
    }

    private CompletableFuture<ListAllocationsResponse> ask(ListAllocationsRequest.Builder request) {
        return client.ask(QueryServiceGrpc.getListAllocationsMethod(), request.build());
    }
}
