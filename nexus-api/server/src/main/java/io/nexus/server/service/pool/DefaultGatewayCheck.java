package io.nexus.server.service.pool;

import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.cluster.error.Problem;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.ReadConsistency;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.lookup.Lookups;
import io.nexus.server.service.read.LookupResult;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Allows a pool's default gateway to change only to an address that no subscriber holds. Otherwise all other
 * subscribers of the pool would lose their default route. The check reserves the address until the pool's segment has
 * applied the change, so it cannot be allocated in between. Thread-safe; never blocks.
 */
final class DefaultGatewayCheck {

    /**
     * Errors after which the pool is certainly unchanged. After any other error the change may still be applied, so the
     * reservation stays; its claimant name explains it to the operator.
     */
    private static final Set<Reason> DEFINITE_REJECTIONS = Set.of(
            Reason.INVALID_FIELD,
            Reason.NO_SUCH_POOL,
            Reason.POOL_CHANGED,
            Reason.POOL_OVERLAPS,
            Reason.POOL_IN_USE,
            Reason.POOL_SEALED,
            Reason.UNSAFE_CHANGE);

    private final Lookups lookups;
    private final PoolCommands commands;

    DefaultGatewayCheck(Lookups lookups, PoolCommands commands) {
        this.lookups = lookups;
        this.commands = commands;
    }

    /**
     * Runs a pool update while the new default gateway is reserved. Fails with ADDRESS_TAKEN or ADDRESS_RESERVED, and
     * changes nothing, if that address is allocated or reserved.
     *
     * @param change completes when the pool's segment has applied the update
     */
    <T> CompletableFuture<T> withGatewayReserved(
            PoolEntry pool, PoolSpec changed, CallContext context, Supplier<CompletableFuture<T>> change) {
        PoolSpec current = pool.spec();
        Prefix gateway = changed.assumedGateway();
        if (gateway == null || gateway.equals(current.assumedGateway())) {
            return change.get();
        }
        if (!current.contains(gateway)) {
            return requireFreeInOtherPool(changed, context).thenCompose(free -> change.get());
        }
        AddressPlan plan = AddressPlan.of(current);
        long unit = plan.unitContaining(gateway).orElseThrow();
        if (plan.isWithheld(unit)) {
            return change.get();
        }
        Prefix gatewayUnit = plan.prefix(unit);
        // The name is stored with the reservation, and a retry of the update must produce the same one.
        Claimant claimant = Claimant.subscriber("gateway " + gateway.address() + " of pool " + current.id());
        Function<PoolEntry, Command> reserve = entry -> new Command.Reserve(entry.instance(), gatewayUnit, claimant);
        Function<PoolEntry, Command> unreserve = entry -> new Command.Unreserve(entry.instance(), gatewayUnit);
        return requireFree(gateway, changed, context)
                .thenCompose(free ->
                        commands.submitOnce(current.id(), context.ids().next(), Idempotency.NONE, reserve, context))
                .thenCompose(reserved -> Futures.either(
                        change.get(),
                        done -> commands.submitOnce(
                                        current.id(), context.ids().next(), Idempotency.NONE, unreserve, context)
                                .handle((unreserved, ignored) -> done),
                        problem -> (DEFINITE_REJECTIONS.contains(problem.reason())
                                        ? commands.submitOnce(
                                                current.id(),
                                                context.ids().next(),
                                                Idempotency.NONE,
                                                unreserve,
                                                context)
                                        : CompletableFuture.completedFuture(null))
                                .handle((unreserved, ignored) -> {
                                    throw problem.exception();
                                })));
    }

    /**
     * Fails with ADDRESS_TAKEN if the pool's default gateway lies in another pool, and a subscriber has had it since before that pool
     * excluded it.
     */
    CompletableFuture<Void> requireFreeInOtherPool(PoolSpec pool, CallContext context) {
        Prefix gateway = pool.outsideGateway();
        PoolEntry other = gateway == null ? null : context.directory().containing(pool.space(), gateway);
        if (gateway == null || other == null) {
            return CompletableFuture.completedFuture(null);
        }
        // The other pool's segment must know the exclusion first, or it could allocate the address after the lookup.
        return commands.open(other, context).thenCompose(opened -> requireFree(gateway, pool, context));
    }

    private CompletableFuture<Void> requireFree(Prefix gateway, PoolSpec pool, CallContext context) {
        return lookups.byAddress(pool.space(), gateway, ReadConsistency.LINEARIZABLE, context)
                .thenAccept(answer -> {
                    if (!answer.allocations().isEmpty()) {
                        throw addressTaken(gateway, pool, answer);
                    }
                });
    }

    private static RuntimeException addressTaken(Prefix gateway, PoolSpec pool, LookupResult answer) {
        return Problem.of(
                        Reason.ADDRESS_TAKEN,
                        "Address %s would become the default gateway of pool %s, but subscriber %s holds it."
                                + " Release it first, or choose another gateway.",
                        gateway.address(),
                        pool.id(),
                        answer.allocations().get(0).holder().subscriber())
                .exception();
    }
}
