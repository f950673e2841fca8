package io.nexus.api.service.radius.level0;

import io.nexus.api.service.access.CallContext;
import io.nexus.api.service.allocation.AllocationService;
import io.nexus.api.service.allocation.AllocationService.Granted;
import io.nexus.api.service.radius.session.GrantedLease;
import io.nexus.api.service.radius.session.LeaseSource;
import io.nexus.api.service.radius.session.LoginTransaction;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.statemachine.model.Allocation;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A login at feature level 0, which has one lease for each user name and pool. */
record BaseLevelLogin(AllocationService allocations, BaseLevelSessions sessions, BaseLevelSessions.Login login)
        implements LoginTransaction {
    @Override
    public CompletableFuture<Granted> allocate(LeaseSource source, CallContext context) {
        return allocations.allocate(
                BaseLevelLogic.request(login.packet(), source.id(), source.ip(), source.leaseSeconds()), context);
    }

    @Override
    public CompletableFuture<?> rollBack(LeaseSource source, @Nullable Granted granted, CallContext context) {
        if (granted == null || !granted.created()) {
            return CompletableFuture.completedFuture(null);
        }
        Allocation lease = granted.view().allocation();
        return allocations.release(
                ReleaseRequest.newBuilder()
                        .setSubscriberId(lease.holder().subscriber())
                        .setPoolId(lease.poolId())
                        .setIp(lease.prefix().toString())
                        .setGeneration(lease.generation())
                        .setGatewayId(lease.attachment().gateway())
                        .build(),
                context);
    }

    @Override
    public CompletableFuture<String> commit(List<GrantedLease> granted, CallContext context) {
        return sessions.accepted(login, granted, context).thenApply(recorded -> "");
    }

    @Override
    public CompletableFuture<?> abort(CallContext context) {
        return sessions.rejected(login, context);
    }
}
