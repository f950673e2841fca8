package io.nexus.server.service.allocation;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.crdt.Token;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.Outcomes;
import io.nexus.server.service.RequestValidator;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.lookup.PoolGroupReader;
import io.nexus.server.service.pool.PoolCommands;
import io.nexus.statemachine.command.BindingCommand.ClaimBinding;
import io.nexus.statemachine.command.BindingCommand.GroupView;
import io.nexus.statemachine.command.BindingCommand.Holding;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The operations that all calls through a pool group share: resolving its pools, and reading or changing a binding in
 * its home segment. A binding is the one allocation that a holder has in the pool group. Thread-safe; never blocks.
 */
public record PoolGroupAccess(PoolCommands commands, CommandRouter router, PoolGroupReader reader) {
    /** Limits how often a call restarts because a concurrent request changed the binding or the pool group. */
    static final int ATTEMPTS_MAX = 12;

    private static final Set<Reason> ALLOCATION_GONE =
            EnumSet.of(Reason.NO_SUCH_ALLOCATION, Reason.GENERATION_CHANGED, Reason.POOL_SEALED, Reason.NO_SUCH_POOL);

    /**
     * A pool group with its pools, as resolved for one call.
     *
     * @param pools in the pool group's order
     */
    public record ResolvedGroup(GroupEntry entry, List<PoolEntry> pools) {
        public ResolvedGroup {
            pools = List.copyOf(pools);
        }

        public boolean isHome(PoolEntry pool) {
            return pool.segment() == entry.home();
        }

        /** Returns null if the pool is not a member of the pool group. */
        @Nullable
        PoolEntry pool(int instance) {
            for (PoolEntry pool : pools) {
                if (pool.instance() == instance) {
                    return pool;
                }
            }
            return null;
        }

        /**
         * Returns the pools to try, in order. For a requested address, that is only the pool that contains it.
         *
         * @param ip empty for any address
         * @param prefixLength a prefix length hint; 0 for none
         */
        List<PoolEntry> candidates(String ip, int prefixLength) {
            if (ip.isEmpty()) {
                return PrefixLengthOrder.sort(pools, prefixLength);
            }
            Prefix address = RequestValidator.address(ip);
            List<PoolEntry> containing =
                    pools.stream().filter(pool -> pool.spec().contains(address)).toList();
            if (containing.isEmpty()) {
                throw Problem.field("ip", "%s is not in any pool of pool group %s.", ip, entry.id())
                        .exception();
            }
            return containing;
        }

        GroupView view() {
            return new GroupView(
                    entry.instance(),
                    entry.revision(),
                    pools.stream().filter(this::isHome).map(PoolEntry::instance).toList());
        }
    }

    public CompletableFuture<ResolvedGroup> resolve(GroupEntry group, CallContext context) {
        CompletableFuture<List<PoolEntry>> all = CompletableFuture.completedFuture(new ArrayList<>());
        for (String id : group.pools()) {
            all = all.thenCombine(context.resolvePool("pool_id", id), (list, pool) -> {
                list.add(pool);
                return list;
            });
        }
        return all.thenApply(list -> new ResolvedGroup(group, list));
    }

    /** Resolves the pool group again, from the leader of the meta group. */
    CompletableFuture<ResolvedGroup> refresh(GroupEntry group, CallContext context) {
        return context.resolver()
                .fetchGroup(group.id(), context.deadlineNanos())
                .thenCompose(current -> {
                    if (current.isEmpty()) {
                        throw new Problem(
                                        Reason.NO_SUCH_POOL,
                                        "Pool group " + group.id() + " has been deleted.",
                                        "pool_id",
                                        null)
                                .exception();
                    }
                    return resolve(current.get(), context);
                });
    }

    /**
     * The home segment's response about a binding.
     *
     * @param binding the bound allocation, if there is one
     * @param isReplay true if the home segment repeats its response to an earlier attempt
     */
    public record BindingResult(Optional<Allocation> binding, Token token, boolean isReplay) {}

    /**
     * Submits a command to the home segment. Fails with POOL_CHANGED if that knows a later revision of the pool group.
     */
    CompletableFuture<BindingResult> submitToHome(
            ResolvedGroup group, long commandId, Command command, CallContext context) {
        return router.submit(group.entry.home(), commandId, command, context).thenApply(result -> {
            List<Allocation> bindings = ((Outcome.Accepted) Outcomes.accepted(result)).allocations();
            return new BindingResult(bindings.stream().findFirst(), result.token(), Outcomes.isReplay(result));
        });
    }

    /** Reads the binding from the home segment. */
    CompletableFuture<BindingResult> readBinding(ResolvedGroup group, Identity holder, CallContext context) {
        return submitToHome(
                group, context.ids().next(), new ClaimBinding(group.view(), holder, null, null, false), context);
    }

    /** Reads the binding from the home segment, which gives the same response to every retry of the command id. */
    CompletableFuture<BindingResult> readBindingOnce(
            ResolvedGroup group, Identity holder, long commandId, Idempotency idempotency, CallContext context) {
        Command read = idempotency.once(new ClaimBinding(group.view(), holder, null, null, true));
        return submitToHome(group, commandId, read, context);
    }

    /**
     * Replaces the holder's claim if it is still {@code expected}, and returns the resulting binding. Null stands for
     * no claim.
     */
    public CompletableFuture<BindingResult> claim(
            ResolvedGroup group,
            Identity holder,
            @Nullable Holding expected,
            @Nullable Allocation next,
            CallContext context) {
        return submitToHome(
                group, context.ids().next(), new ClaimBinding(group.view(), holder, expected, next, false), context);
    }

    /** True if the allocation is the bound lease, whose generation may have risen since by a move between BNGs. */
    static boolean isBound(Allocation binding, Allocation allocation) {
        return binding.instance() == allocation.instance()
                && binding.prefix().equals(allocation.prefix())
                && (binding.generation() == allocation.generation()
                        || (binding.commandId() == allocation.commandId()
                                && (binding.stage().isOffer()
                                        || binding.allocatedAtMillis() == allocation.allocatedAtMillis())));
    }

    /** Returns true if the error means that the allocation has ended or its pool was deleted. */
    static boolean isGone(Problem problem) {
        return ALLOCATION_GONE.contains(problem.reason());
    }
}
