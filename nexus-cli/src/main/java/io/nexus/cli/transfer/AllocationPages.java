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
    private static final int PAGE_SIZE = 1_000;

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
    public ListAllocationsResponse forEach(ListAllocationsRequest filter, long limit, Consumer<Allocation> visitor) {
        return forEach(filter, limit, fetch(firstRequest(filter, limit)), visitor);
    }

    /** Starts to read all matching allocations, for a later {@link #forEach} without a limit. */
    public CompletableFuture<ListAllocationsResponse> firstPage(ListAllocationsRequest filter) {
        return fetch(firstRequest(filter, 0));
    }

    private static ListAllocationsRequest.Builder firstRequest(ListAllocationsRequest filter, long limit) {
        return filter.toBuilder().setPageSize(limit == 0 ? PAGE_SIZE : (int) Math.min(PAGE_SIZE, limit));
    }

    /** Goes on from a first page that is already under way. */
    public ListAllocationsResponse forEach(
            ListAllocationsRequest filter,
            long limit,
            CompletableFuture<ListAllocationsResponse> firstPage,
            Consumer<Allocation> visitor) {
        ListAllocationsRequest.Builder request = firstRequest(filter, limit);
        CompletableFuture<ListAllocationsResponse> pending = firstPage;
        long visited = 0;
        while (true) {
            ListAllocationsResponse page = Responses.await(pending);
            long remaining = limit == 0 ? Long.MAX_VALUE : limit - visited;
            boolean isLast = page.getNextPageToken().isEmpty() || page.getAllocationsCount() >= remaining;
            if (!isLast) {
                pending = fetch(request.setPageToken(page.getNextPageToken()));
            }
            page.getAllocationsList().stream().limit(remaining).forEach(visitor);
            visited += Math.min(remaining, page.getAllocationsCount());
            if (isLast) {
                return page;
            }
        }
    }

    private CompletableFuture<ListAllocationsResponse> fetch(ListAllocationsRequest.Builder request) {
        return client.ask(QueryServiceGrpc.getListAllocationsMethod(), request.build());
    }
}
