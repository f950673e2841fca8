package io.nexus.server.service.allocation;

import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.RenewRequest;
import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.Problems;
import io.nexus.server.service.RequestValidator;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.lookup.PoolGroupReader;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.AddressConflict;
import io.nexus.statemachine.model.AddressConflict.Party;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.UnitRow;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/**
 * Reports the address conflicts of BNGs on the API. A <em>reclaim</em> is a renewal with {@code in_use}, so its refusal with
 * ADDRESS_TAKEN shows two sessions on one address. A session table can show the same. Thread-safe; never blocks.
 */
public final class ReclaimConflicts {
    private final PoolGroupReader reader;
    private volatile BiConsumer<String, AddressConflict> listeners;

    ReclaimConflicts(PoolGroupReader reader, BiConsumer<String, AddressConflict> listener) {
        this.reader = reader;
        this.listeners = listener;
    }

    /** Adds a listener, which gets the pool id and the conflict. */
    public synchronized void addListener(BiConsumer<String, AddressConflict> listener) {
        listeners = listeners.andThen(listener);
    }

    /** Returns the renewal's own result, after reporting any conflict that it shows. */
    <T> CompletableFuture<T> observe(RenewRequest request, CompletableFuture<T> renewal, CallContext context) {
        return !request.hasInUse()
                ? renewal
                : renewal.exceptionallyCompose(thrown -> {
                    Problem problem = Problems.of(thrown);
                    return problem.reason() == Reason.ADDRESS_TAKEN && "in_use".equals(problem.field())
                            ? Futures.guarded(() -> report(request, context))
                                    .handle((done, failure) -> true)
                                    .thenCompose(done -> renewal)
                            : renewal;
                });
    }

    /** Reports the sessions that a BNG's table lists on addresses of other subscribers, one at a time. Never fails. */
    public CompletableFuture<Void> reportListed(
            String gateway, List<SyncCommand.Ending> sessions, CallContext context) {
        CompletableFuture<Void> reported = CompletableFuture.completedFuture(null);
        for (SyncCommand.Ending session : sessions) {
            PoolEntry pool = context.directory().byInstance(session.instance());
            if (pool != null) {
                reported = reported.thenCompose(done -> report(
                        List.of(pool.spec().id()),
                        session.address(),
                        new Party(session.holder().subscriber(), gateway, ""),
                        context));
            }
        }
        return reported.exceptionally(thrown -> null);
    }

    private CompletableFuture<Void> report(RenewRequest request, CallContext context) {
        Allocation inUse = request.getInUse();
        Party reporter = new Party(
                request.getSubscriberId(),
                request.getGatewayId().isEmpty() ? inUse.getGatewayId() : request.getGatewayId(),
                "");
        GroupEntry group = context.resolver().localGroup(request.getPoolId());
        return report(
                group == null ? List.of(request.getPoolId()) : group.pools(),
                RequestValidator.address(inUse.getIp()),
                reporter,
                context);
    }

    /** The outcome does not name the holder, so the local replica does. */
    private CompletableFuture<Void> report(List<String> poolIds, Prefix address, Party reporter, CallContext context) {
        for (String poolId : poolIds) {
            PoolEntry pool = context.directory().byId(poolId);
            OptionalLong unit = pool == null ? OptionalLong.empty() : AddressPlan.unitContaining(pool.spec(), address);
            if (pool != null && unit.isPresent()) {
                return reader.unit(pool, unit.getAsLong())
                        .thenAccept(stored -> listeners.accept(
                                poolId,
                                new AddressConflict(
                                        AddressPlan.prefix(pool.spec(), unit.getAsLong()),
                                        stored.map(found -> holder(found.row())).orElse(new Party("", "", "")),
                                        reporter)));
            }
        }
        return CompletableFuture.completedFuture(null);
    }

    private static Party holder(UnitRow row) {
        return row instanceof AllocationRow lease
                ? Party.holder(
                        row.holder().subscriber(),
                        lease.attachment(),
                        lease.usage().latestUser())
                : new Party(row.holder().subscriber(), "", "");
    }
}
