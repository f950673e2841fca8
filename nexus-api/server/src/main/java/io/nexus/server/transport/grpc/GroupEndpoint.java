package io.nexus.server.transport.grpc;

import io.grpc.stub.StreamObserver;
import io.nexus.api.v1.CreateGroupRequest;
import io.nexus.api.v1.DeleteGroupRequest;
import io.nexus.api.v1.DeleteGroupResponse;
import io.nexus.api.v1.GetGroupRequest;
import io.nexus.api.v1.Group;
import io.nexus.api.v1.GroupServiceGrpc;
import io.nexus.api.v1.ListGroupsRequest;
import io.nexus.api.v1.ListGroupsResponse;
import io.nexus.api.v1.UpdateGroupRequest;
import io.nexus.server.mapping.CatalogueMapper;
import io.nexus.server.mapping.ProtoMapper;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.pool.PoolGroupService;
import io.nexus.server.service.pool.PoolGroupService.GroupView;
import io.nexus.server.service.pool.PoolService;
import io.nexus.server.service.read.IdPage;

/** Serves {@code nexus.v1.GroupService}, which manages pool groups. */
public final class GroupEndpoint extends GroupServiceGrpc.GroupServiceImplBase {
    private static final int ANY_REVISION = -1;

    private final PoolGroupService groups;
    private final PoolService pools;

    public GroupEndpoint(PoolGroupService groups, PoolService pools) {
        this.groups = groups;
        this.pools = pools;
    }

    @Override
    public void createGroup(CreateGroupRequest request, StreamObserver<Group> observer) {
        UnaryCalls.respond(
                observer,
                context -> groups.create(
                        request.getId(),
                        request.getPoolsList(),
                        Idempotency.of(request.getRequestId(), request.getRetryAgeMs()),
                        context),
                CatalogueMapper::written);
    }

    @Override
    public void getGroup(GetGroupRequest request, StreamObserver<Group> observer) {
        CallContext caller = AccessInterceptor.context(); // the response is built on another thread

        UnaryCalls.respond(
                observer,
                context -> groups.get(request.getId(), ProtoMapper.freshness(request.getConsistency()), context),
                listing -> {
                    GroupView group = listing.groups().get(0);
                    return CatalogueMapper.group(
                                    group, pools.localPools(group.entry().pools(), caller))
                            .toBuilder()
                            .addAllAsOf(ProtoMapper.asOf(listing.asOf()))
                            .build();
                });
    }

    @Override
    public void listGroups(ListGroupsRequest request, StreamObserver<ListGroupsResponse> observer) {
        UnaryCalls.respond(
                observer,
                context -> groups.list(
                        IdPage.of(Integer.toUnsignedLong(request.getPageSize()), request.getPageToken()),
                        ProtoMapper.freshness(request.getConsistency()),
                        context),
                listing -> ListGroupsResponse.newBuilder()
                        .setNextPageToken(listing.next())
                        .addAllGroups(listing.groups().stream()
                                .map(CatalogueMapper::group)
                                .toList())
                        .addAllAsOf(ProtoMapper.asOf(listing.asOf()))
                        .build());
    }

    @Override
    public void updateGroup(UpdateGroupRequest request, StreamObserver<Group> observer) {
        int revision = request.hasIfRevision() ? request.getIfRevision() : ANY_REVISION;
        UnaryCalls.respond(
                observer,
                context -> groups.update(
                        request.getId(),
                        request.getPoolsList(),
                        revision,
                        Idempotency.of(request.getRequestId(), request.getRetryAgeMs()),
                        context.withForce(request.getForce())),
                CatalogueMapper::written);
    }

    @Override
    public void deleteGroup(DeleteGroupRequest request, StreamObserver<DeleteGroupResponse> observer) {
        UnaryCalls.respond(
                observer,
                context -> groups.delete(
                        request.getId(),
                        Idempotency.of(request.getRequestId(), request.getRetryAgeMs()),
                        context.withForce(request.getForce())),
                token -> DeleteGroupResponse.newBuilder()
                        .setToken(token.encode())
                        .build());
    }
}
