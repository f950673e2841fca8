package io.nexus.server.service.allocation;

import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.cluster.error.Problem;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.RequestValidator;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.lookup.PoolGroupReader;
import io.nexus.server.service.pool.PoolCommands;
import io.nexus.statemachine.command.BindingCommand;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.AllocationRow;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs one <em>reclaim</em>, a renewal with {@code in_use}, whose pool may belong to pool groups. The pool's segment decides alone,
 * so that a running session does not depend on a group's home segment. This class adds two steps, both from the local replica:
 *
 * <ol>
 *   <li>It refuses the reclaim if the group has since given the holder an address in another pool.
 *   <li>It points the holder's binding at the reclaimed lease, so that calls through the group find that lease.
 * </ol>
 *
 * <p>A lagging replica can therefore leave a holder with two addresses, but never an address with two holders.
 */
record PoolGroupReclaim(
        PoolGroupAccess access,
        Identity holder,
        RenewalSpec spec,
        io.nexus.api.v1.Allocation inUse,
        CallContext context) {
    private record InGroup(GroupEntry group, PoolGroupReader.HolderState state) {}

    /** Submits the reclaim. If the request names a pool group, the pool is the member that {@code in_use} names. */
    CompletableFuture<PoolCommands.Result> submit(@Nullable GroupEntry named, long commandId) {
        String poolId = named != null && named.pools().contains(inUse.getPoolId()) ? inUse.getPoolId() : spec.poolId();
        return Futures.all(context.resolver().groupsOf(poolId).stream()
                        .map(group -> access.reader()
                                .holderState(group, holder, context)
                                .thenApply(state -> new InGroup(group, state)))
                        .toList())
                .thenCompose(groups -> requireNewestSession(poolId, groups)
                        .thenCompose(checked -> access.commands()
                                .submitOnce(
                                        poolId,
                                        commandId,
                                        spec.idempotency(),
                                        pool -> spec.command(pool, holder, 0),
                                        context))
                        .thenCompose(result -> Futures.all(groups.stream()
                                        .map(in -> rebind(in, result))
                                        .toList())
                                .thenApply(bound -> result)));
    }

    /** Leaves an address that has a lease to its segment, which renews that lease or records the address conflict. */
    private CompletableFuture<?> requireNewestSession(String poolId, List<InGroup> groups) {
        Allocation newer = groups.stream()
                .flatMap(this::boundLeases)
                .filter(lease -> !lease.poolId().equals(poolId)
                        && inUse.getLastRenewed() > 0
                        && TimeUnit.MILLISECONDS.toSeconds(lease.allocatedAtMillis()) > inUse.getLastRenewed())
                .findFirst()
                .orElse(null);
        PoolEntry pool = context.directory().byId(poolId);
        if (newer == null || pool == null) {
            return CompletableFuture.completedFuture(null);
        }
        Prefix address = RequestValidator.requested(inUse.getIp(), pool.spec());
        OptionalLong unit = address == null
                ? OptionalLong.empty()
                : AddressPlan.of(pool.spec()).unit(address);
        if (unit.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return access.reader().unit(pool, unit.getAsLong()).thenAccept(stored -> {
            if (!(stored.isPresent()
                    && stored.get().row() instanceof AllocationRow lease
                    && !lease.stage().isOffer())) {
                throw Problem.of(
                                Reason.ADDRESS_TAKEN,
                                "Subscriber %s has a newer session with %s in pool %s. End this session.",
                                holder.subscriber(),
                                newer.prefix(),
                                newer.poolId())
                        .exception();
            }
        });
    }

    private Stream<Allocation> boundLeases(InGroup in) {
        Allocation bound = in.state().bound();
        return in.state().allocations().stream().filter(lease -> {
            PoolEntry pool = context.directory().byInstance(lease.instance());
            return (pool != null && pool.segment() == in.group().home())
                    || (bound != null && PoolGroupAccess.isBound(bound, lease));
        });
    }

    /**
     * Replaces a binding to an earlier lease in the same pool. That lease has ended, because a holder has one lease in a pool. If
     * this step fails, the next allocate or reclaim repeats it.
     */
    private CompletableFuture<Boolean> rebind(InGroup in, PoolCommands.Result result) {
        Allocation lease = result.accepted().allocations().get(0);
        Allocation bound = in.state().bound();
        boolean isOutdated = bound == null
                ? in.state().allocations().isEmpty()
                : bound.instance() == lease.instance()
                        && bound.generation() < lease.generation()
                        && !PoolGroupAccess.isBound(bound, lease);
        if (!isOutdated
                || result.isReplay()
                || result.pool().segment() == in.group().home()) {
            return CompletableFuture.completedFuture(false);
        }
        CallContext step = context.withDeadline(TargetPins.deadline(Idempotency.NONE, context.deadlineNanos()));
        return Futures.guarded(() -> access.resolve(in.group(), step))
                .thenCompose(group -> access.claim(
                        group, holder, bound == null ? null : BindingCommand.Holding.of(bound), lease, step))
                .handle((response, thrown) -> thrown == null);
    }
}
