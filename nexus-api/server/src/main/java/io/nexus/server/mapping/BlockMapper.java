package io.nexus.server.mapping;

import io.nexus.api.v1.ListBlocksResponse;
import io.nexus.server.service.pool.BlockService.Listing;

/** Converts a list of blocks to its {@code nexus.v1} message. Stateless. */
public final class BlockMapper {
    private BlockMapper() {}

    public static ListBlocksResponse list(Listing listing) {
        return ListBlocksResponse.newBuilder()
                .addAllBlocks(listing.blocks())
                .setNextPageToken(listing.next())
                .addAllAsOf(ProtoMapper.asOf(listing.asOf()))
                .setAnsweredBy(listing.answeredBy())
                .build();
    }
}
