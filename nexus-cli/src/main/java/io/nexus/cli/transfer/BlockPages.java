package io.nexus.cli.transfer;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.ListBlocksRequest;
import io.nexus.api.v1.ListBlocksResponse;
import io.nexus.cli.common.Responses;

/** Reads every page of a list of blocks, the prefixes of a pool that are bound to BNGs. */
public final class BlockPages {
    private static final int PAGE_SIZE = 10_000;

    private BlockPages() {}

    /** Returns the blocks of all pages, with the freshness of the last page. Waits for the responses. */
    public static ListBlocksResponse readAll(NexusClient client, ListBlocksRequest request) {
        ListBlocksResponse.Builder all = ListBlocksResponse.newBuilder();
        do {
            ListBlocksRequest page = request.toBuilder()
                    .setPageSize(PAGE_SIZE)
                    .setPageToken(all.getNextPageToken())
                    .build();
            all.clearNextPageToken()
                    .clearAsOf()
                    .mergeFrom(Responses.await(client.blocks().list(page)));
        } while (!all.getNextPageToken().isEmpty());
        return all.build();
    }
}
