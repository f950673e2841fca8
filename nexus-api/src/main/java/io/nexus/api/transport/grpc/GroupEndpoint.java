package io.nexus.api.transport.grpc;

import io.grpc.stub.StreamObserver;
import io.nexus.api.mapping.CatalogueMapper;
import io.nexus.api.mapping.ProtoMapper;
import io.nexus.api.service.Idempotency;
import io.nexus.api.service.access.Scope;
import io.nexus.api.service.access.Scoped;
import io.nexus.api.service.pool.PoolGroupService;
import io.nexus.api.service.pool.PoolGroupService.GroupView;
import io.nexus.api.service.pool.PoolService;
import io.nexus.api.v1.CreateGroupRequest;
import io.nexus.api.v1.DeleteGroupRequest;
import io.nexus.api.v1.DeleteGroupResponse;
import io.nexus.api.v1.GetGroupRequest;
import io.nexus.api.v1.Group;
import io.nexus.api.v1.GroupServiceGrpc;
import io.nexus.api.v1.ListGroupsRequest;
import io.nexus.api.v1.ListGroupsResponse;
import io.nexus.api.v1.UpdateGroupRequest;

/** Serves {@code nexus.v1.GroupService}, which manages pool groups. */
public final class GroupEndpoint extends GroupServiceGrpc.GroupServiceImplBase {
    private static final int ANY_REVISION = -1;

    private final Scoped<PoolGroupService> groups;
    private final Scoped<PoolService> pools;

    public GroupEndpoint(PoolGroupService groups, PoolService pools) {
        this.groups = groups;
        this.pools = pools;
    }

    @Override
    public void createGroup(CreateGroupRequest request, StreamObserver<Group> observer) {
        long deadline = DeadlineInterceptor.deadlineNanos();
        UnaryCalls.respond(
                observer,
                () -> groups.within(AccessInterceptor.scope())
                        .create(
                                request.getId(),
                                request.getPoolsList(),
                                Idempotency.of(request.getRequestId(), request.getRetryAgeMs()),
                                deadline),
                CatalogueMapper::written);
    }

    @Override
    public void getGroup(GetGroupRequest request, StreamObserver<Group> observer) {
        Scope scope = AccessInterceptor.scope(); // the response is built on another thread

        long deadline = DeadlineInterceptor.deadlineNanos();
        UnaryCalls.respond(
                observer,
                () -> groups.within(AccessInterceptor.scope())
                        .get(request.getId(), ProtoMapper.freshness(request.getConsistency()), deadline),
                listing -> {
                    GroupView group = listing.groups().get(0);
                    return CatalogueMapper.group(
                                    group,
                                    pools.within(scope).localPools(group.entry().pools()))
                            .toBuilder()
                            .addAllAsOf(ProtoMapper.asOf(listing.asOf()))
                            .build();
                });
    }

    @Override
    public void listGroups(ListGroupsRequest request, StreamObserver<ListGroupsResponse> observer) {
        long deadline = DeadlineInterceptor.deadlineNanos();
        UnaryCalls.respond(
                observer,
                () -> groups.within(AccessInterceptor.scope())
                        .list(ProtoMapper.freshness(request.getConsistency()), deadline),
                listing -> ListGroupsResponse.newBuilder()
                        .addAllGroups(listing.groups().stream()
                                .map(CatalogueMapper::group)
                                .toList())
                        .addAllAsOf(ProtoMapper.asOf(listing.asOf()))
                        .build());
    }

    @Override
    public void updateGroup(UpdateGroupRequest request, StreamObserver<Group> observer) {
        long deadline = DeadlineInterceptor.deadlineNanos();
        int revision = request.hasIfRevision() ? request.getIfRevision() : ANY_REVISION;
        UnaryCalls.respond(
                observer,
                () -> groups.within(AccessInterceptor.scope())
                        .update(
                                request.getId(),
                                request.getPoolsList(),
                                revision,
                                Idempotency.of(request.getRequestId(), request.getRetryAgeMs()),
                                deadline),
                CatalogueMapper::written);
    }

    @Override
    public void deleteGroup(DeleteGroupRequest request, StreamObserver<DeleteGroupResponse> observer) {
        long deadline = DeadlineInterceptor.deadlineNanos();
        UnaryCalls.respond(
                observer,
                () -> groups.within(AccessInterceptor.scope())
                        .delete(
                                request.getId(),
                                Idempotency.of(request.getRequestId(), request.getRetryAgeMs()),
                                deadline),
                token -> DeleteGroupResponse.newBuilder()
                        .setToken(token.encode())
                        .build());
    }
}
