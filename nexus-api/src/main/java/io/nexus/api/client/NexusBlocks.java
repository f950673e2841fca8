package io.nexus.api.client;

import io.nexus.api.v1.BindBlockRequest;
import io.nexus.api.v1.BindBlockResponse;
import io.nexus.api.v1.BlockServiceGrpc;
import io.nexus.api.v1.ListBlocksRequest;
import io.nexus.api.v1.ListBlocksResponse;
import io.nexus.api.v1.ReleaseBlocksRequest;
import io.nexus.api.v1.ReleaseBlocksResponse;
import java.util.concurrent.CompletableFuture;

/**
 * Manages blocks: prefixes of a pool that are bound to one BNG for routing. Thread-safe. Timeouts, failures and threading
 * are those of the {@link NexusClient} that returned this object, which needs no closing.
 */
public final class NexusBlocks {
    private final NexusClient client;

    NexusBlocks(NexusClient client) {
        this.client = client;
    }

    /** Returns one page of blocks from the responding node's replicas. */
    public CompletableFuture<ListBlocksResponse> list(ListBlocksRequest request) {
        return client.read(BlockServiceGrpc.getListBlocksMethod(), request);
    }

    /** Binds a block to a BNG. Fails while another BNG may announce it. Idempotent. */
    public CompletableFuture<BindBlockResponse> bind(BindBlockRequest request) {
        return client.ask(BlockServiceGrpc.getBindBlockMethod(), request);
    }

    /** Releases up to 4,096 blocks. Their subscribers keep their addresses. */
    public CompletableFuture<ReleaseBlocksResponse> release(ReleaseBlocksRequest request) {
        return client.ask(BlockServiceGrpc.getReleaseBlocksMethod(), request);
    }
}
