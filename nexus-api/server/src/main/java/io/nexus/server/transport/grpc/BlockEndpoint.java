package io.nexus.server.transport.grpc;

import io.grpc.stub.StreamObserver;
import io.nexus.api.v1.BindBlockRequest;
import io.nexus.api.v1.BindBlockResponse;
import io.nexus.api.v1.BlockServiceGrpc;
import io.nexus.api.v1.ListBlocksRequest;
import io.nexus.api.v1.ListBlocksResponse;
import io.nexus.api.v1.ReleaseBlocksRequest;
import io.nexus.api.v1.ReleaseBlocksResponse;
import io.nexus.server.mapping.BlockMapper;
import io.nexus.server.mapping.ProtoMapper;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.pool.BlockService;

/** Serves {@code nexus.v1.BlockService}: the prefixes of a pool that are bound to BNGs. */
public final class BlockEndpoint extends BlockServiceGrpc.BlockServiceImplBase {
    private final BlockService blocks;

    public BlockEndpoint(BlockService blocks) {
        this.blocks = blocks;
    }

    @Override
    public void listBlocks(ListBlocksRequest request, StreamObserver<ListBlocksResponse> observer) {
        UnaryCalls.respond(
                observer,
                context -> blocks.list(
                        new BlockService.Filter(request.getPoolId(), request.getGatewayId(), request.getSpace()),
                        Integer.toUnsignedLong(request.getPageSize()),
                        request.getPageToken(),
                        ProtoMapper.freshness(request.getConsistency()),
                        context),
                BlockMapper::list);
    }

    @Override
    public void bindBlock(BindBlockRequest request, StreamObserver<BindBlockResponse> observer) {
        UnaryCalls.respond(
                observer,
                context ->
                        blocks.bind(request, Idempotency.of(request.getRequestId(), request.getRetryAgeMs()), context),
                response -> response);
    }

    @Override
    public void releaseBlocks(ReleaseBlocksRequest request, StreamObserver<ReleaseBlocksResponse> observer) {
        UnaryCalls.respond(
                observer,
                context -> blocks.release(
                        request, Idempotency.of(request.getRequestId(), request.getRetryAgeMs()), context),
                response -> response);
    }
}
