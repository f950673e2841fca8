package io.nexus.api.service.pool;

import io.nexus.api.common.concurrent.Futures;
import io.nexus.api.error.Problem;
import io.nexus.api.service.CommandIds;
import io.nexus.api.service.Idempotency;
import io.nexus.api.service.ReadConsistency;
import io.nexus.api.service.lookup.Lookups;
import io.nexus.api.service.read.LookupResult;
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
 * Lets a pool change the address that gateways take for theirs only while nobody has it: with a subscriber on it, everybody else
 * of the pool would lose the default route. The address is reserved until the pool's segment knows the change: nobody gets it in
 * between. Thread-safe, never blocks.
 */
final class DefaultGatewayCheck {
    private static final ReadConsistency BY_ITS_OWNER = new ReadConsistency(null, 0, true);

    /** The pool is as it was for certain. After anything else it may still change: the reservation stays, and says what it is for. */
    private static final Set<Reason> REFUSED = Set.of(
            Reason.INVALID_FIELD,
            Reason.NO_SUCH_POOL,
            Reason.POOL_CHANGED,
            Reason.POOL_OVERLAPS,
            Reason.POOL_IN_USE,
            Reason.POOL_SEALED);

    private final Lookups lookups;
    private final PoolCommands commands;
    private final CommandIds ids;

    DefaultGatewayCheck(Lookups lookups, PoolCommands commands, CommandIds ids) {
        this.lookups = lookups;
        this.commands = commands;
        this.ids = ids;
    }

    /**
     * Fails with ADDRESS_TAKEN or ADDRESS_RESERVED, and changes nothing, if somebody has or is to have the address that only the
     * changed pool keeps for gateways.
     *
     * @param change done when the pool's segment knows it
     */
    <T> CompletableFuture<T> whileFree(
            PoolEntry pool, PoolSpec changed, long deadlineNanos, Supplier<CompletableFuture<T>> change) {
        PoolSpec now = pool.spec();
        Prefix gateway = changed.assumedGateway();
        if (gateway == null || gateway.equals(now.assumedGateway()) || !now.contains(gateway)) {
            return change.get();
        }
        AddressPlan plan = AddressPlan.of(now);
        long unit = plan.unitContaining(gateway).orElseThrow();
        if (plan.isWithheld(unit)) {
            return change.get();
        }
        Prefix kept = plan.prefix(unit);
        Claimant gateways = Claimant.subscriber("gateway " + gateway.address() + " of pool " + now.id());
        Function<PoolEntry, Command> reserve = of -> new Command.Reserve(of.instance(), kept, gateways);
        Function<PoolEntry, Command> unreserve = of -> new Command.Unreserve(of.instance(), kept);
        return requireFree(gateway, changed, deadlineNanos)
                .thenCompose(
                        free -> commands.submitOnce(now.id(), ids.next(), Idempotency.NONE, reserve, deadlineNanos))
                .thenCompose(reserved -> Futures.either(
                        change.get(),
                        done -> commands.submitOnce(now.id(), ids.next(), Idempotency.NONE, unreserve, deadlineNanos)
                                .handle((ended, late) -> done),
                        problem -> (REFUSED.contains(problem.reason())
                                        ? commands.submitOnce(
                                                now.id(), ids.next(), Idempotency.NONE, unreserve, deadlineNanos)
                                        : CompletableFuture.completedFuture(null))
                                .handle((ended, late) -> {
                                    throw problem.exception();
                                })));
    }

    private CompletableFuture<Void> requireFree(Prefix gateway, PoolSpec pool, long deadlineNanos) {
        return lookups.byAddress(pool.space(), gateway, BY_ITS_OWNER, deadlineNanos)
                .thenAccept(answer -> {
                    if (!answer.allocations().isEmpty()) {
                        throw taken(gateway, pool, answer);
                    }
                });
    }

    private static RuntimeException taken(Prefix gateway, PoolSpec pool, LookupResult answer) {
        return Problem.of(
                        Reason.ADDRESS_TAKEN,
                        "gateways would take %s of pool %s for their own address, and subscriber %s has it: release that"
                                + " first, or name another gateway",
                        gateway.address(),
                        pool.id(),
                        answer.allocations().get(0).owner().subscriber())
                .exception();
    }
}
