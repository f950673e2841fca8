package io.nexus.server.service.allocation;

import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.ReadConsistency;
import io.nexus.server.service.RequestValidator;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.directory.IspPools;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.pool.PoolCommands;
import io.nexus.server.service.read.ConsistencyWaiter;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.StaticCommand;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.IspEntry;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.UserNames;
import io.nexus.statemachine.rows.ReservationRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Moves and ends {@linkplain StaticOrigin static addresses}. It finds them in the local replicas, and their leaders check
 * each change again. Thread-safe; never blocks.
 *
 * <p>A variant of the name takes the address over with its lease and origin, and any other name makes the origin a reply. Before a
 * login is refused with ADDRESS_RESERVED, the replica catches up and the move is tried once more. If it does not catch up in time,
 * a later login moves the address.
 */
public final class StaticAddressService {
    private final PoolGroupAccess access;
    private final ConsistencyWaiter replicas;
    private volatile MoveListener moveListener = (pool, address, successor) -> {};

    /** Learns of the moves that this node makes. Must not block. */
    public interface MoveListener {
        void moved(PoolEntry pool, Prefix address, String successor);
    }

    /** A static address, the user name that has it, and since when. */
    public record StaticAddress(PoolEntry pool, long unit, String subscriber, long sinceMillis) {
        Command end(PoolEntry current, StaticCommand.Cause cause) {
            return new StaticCommand.End(current.instance(), prefix(), subscriber, sinceMillis, cause);
        }

        public Prefix prefix() {
            return AddressPlan.prefix(pool.spec(), unit);
        }
    }

    StaticAddressService(PoolGroupAccess access, ConsistencyWaiter replicas) {
        this.access = access;
        this.replicas = replicas;
    }

    public void onMove(MoveListener listener) {
        moveListener = listener;
    }

    /** Returns the static addresses of the name, in every spelling that a lookup accepts. */
    public List<StaticAddress> of(String subscriber, CallContext context) {
        List<StaticAddress> found = new ArrayList<>();
        for (String spelling : Ids.spellings(subscriber)) {
            for (PoolDirectory.PoolUnit unit : context.directory().staticsOf(spelling)) {
                PoolEntry pool = context.directory().byInstance(unit.instance());
                ReservationRow row = context.directory().staticAt(unit);
                if (pool != null && row != null) {
                    found.add(new StaticAddress(pool, unit.unit(), spelling, row.sinceMillis()));
                }
            }
        }
        return found;
    }

    /** Returns the static address if it belongs to another name of the successor's tenant, or else null. */
    public @Nullable StaticAddress movableTo(String successor, String poolId, Prefix prefix, CallContext context) {
        PoolEntry pool = context.directory().byId(poolId);
        if (pool == null) {
            return null;
        }
        long unit = AddressPlan.unitContaining(pool.spec(), prefix).orElse(-1);
        ReservationRow row = context.directory().staticAt(new PoolDirectory.PoolUnit(pool.instance(), unit));
        if (row == null) {
            return null;
        }
        String holder = row.claimant().name();
        return holder.equals(successor) || !haveSameTenant(holder, successor, poolId, context)
                ? null
                : new StaticAddress(pool, unit, holder, row.sinceMillis());
    }

    /**
     * Waits until the pool's local replica has every acknowledged write, for at most half of the call's remaining time. Never
     * fails, because the caller can go on with the replica as it is.
     */
    public CompletableFuture<?> catchUp(String poolId, CallContext context) {
        PoolEntry pool = context.directory().byId(poolId);
        return pool == null
                ? CompletableFuture.completedFuture(false)
                : replicas.awaitConsistency(
                                ReadConsistency.LINEARIZABLE,
                                () -> Set.of(pool.segment()),
                                Futures.partialDeadline(context.deadlineNanos(), 2))
                        .handle((caughtUp, thrown) -> thrown == null);
    }

    /** A name without an ISP's realm belongs to the pool's only ISP. In a pool of several, it may only gain a realm. */
    private static boolean haveSameTenant(String holder, String successor, String poolId, CallContext context) {
        IspPools isps = context.resolver().ispPools();
        IspEntry from = isps.catalogue().ispOfRealm(Ids.realm(holder));
        IspEntry to = isps.catalogue().ispOfRealm(Ids.realm(successor));
        if (Objects.equals(from, to) || isps.belongsToOtherIsp(poolId, holder)) {
            return true;
        }
        return (from == null || to == null)
                && !isps.belongsToOtherIsp(poolId, successor)
                && (isps.usersOf(List.of(poolId)).size() <= 1
                        || (from == null && UserNames.areRelated(holder, successor)));
    }

    /** Moves the address, unless another user's session or an allocation of the API has it. */
    public CompletableFuture<Void> move(StaticAddress address, String successor, CallContext context) {
        return submit(
                        address,
                        pool -> new StaticCommand.Move(
                                pool.instance(), address.prefix(), address.subscriber(), successor),
                        context)
                .thenAccept(result -> {
                    if (result.accepted().changed()) {
                        moveListener.moved(address.pool(), address.prefix(), successor);
                    }
                });
    }

    public CompletableFuture<PoolCommands.Result> end(
            StaticAddress address, StaticCommand.Cause cause, CallContext context) {
        return submit(address, pool -> address.end(pool, cause), context);
    }

    /**
     * Prepares the release of the subscriber's static addresses.
     *
     * @param poolId a pool or pool group; null for all pools
     * @param ip empty for any address
     */
    StaticRelease release(
            String subscriber, @Nullable String poolId, String ip, Idempotency idempotency, CallContext context) {
        return new StaticRelease(access, () -> select(subscriber, poolId, ip, context), idempotency, context);
    }

    private List<StaticAddress> select(String subscriber, @Nullable String poolId, String ip, CallContext context) {
        GroupEntry group = poolId == null ? null : context.resolver().localGroup(poolId);
        Predicate<String> isSelected = id -> poolId == null
                || id.equals(poolId)
                || (group != null && group.pools().contains(id));
        return of(subscriber, context).stream()
                .filter(address -> isSelected.test(address.pool().spec().id()))
                .filter(address -> ip.isEmpty() || address.prefix().contains(RequestValidator.address(ip)))
                .toList();
    }

    private CompletableFuture<PoolCommands.Result> submit(
            StaticAddress address, Function<PoolEntry, Command> command, CallContext context) {
        return Futures.guarded(() -> access.commands()
                .submit(address.pool().spec().id(), context.ids().next(), command, context));
    }
}
