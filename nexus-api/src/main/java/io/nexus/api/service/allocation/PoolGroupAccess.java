package io.nexus.api.service.allocation;

import io.nexus.api.error.Problem;
import io.nexus.api.raft.CommandRouter;
import io.nexus.api.service.CommandIds;
import io.nexus.api.service.Idempotency;
import io.nexus.api.service.Outcomes;
import io.nexus.api.service.RequestValidator;
import io.nexus.api.service.directory.PoolResolver;
import io.nexus.api.service.lookup.PoolGroupReader;
import io.nexus.api.service.pool.PoolCommands;
import io.nexus.crdt.Token;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.SeatCommand.ClaimSeat;
import io.nexus.statemachine.command.SeatCommand.GroupView;
import io.nexus.statemachine.command.SeatCommand.Holding;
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

/** What calls to pool groups are made of: the group's home, its pools, and what this node knows. Thread-safe, never blocks. */
public record PoolGroupAccess(
        PoolResolver poolResolver,
        PoolCommands commands,
        CommandRouter router,
        CommandIds ids,
        PoolGroupReader reader) {
    /** Somebody else is at the same owner's seat, or the group changes: the next look will find it so. */
    static final int ROUNDS_MAX = 12;

    private static final Set<Reason> GONE =
            EnumSet.of(Reason.NO_SUCH_ALLOCATION, Reason.GENERATION_CHANGED, Reason.POOL_SEALED, Reason.NO_SUCH_POOL);

    /**
     * A group with its pools as they were found for one call.
     *
     * @param pools in the group's order
     */
    public record Found(GroupEntry entry, List<PoolEntry> pools) {
        public Found {
            pools = List.copyOf(pools);
        }

        public boolean isHome(PoolEntry pool) {
            return pool.segment() == entry.home();
        }

        /** Null: the pool is not in the group, or not any more. */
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
         * The pools that come into question, in the order in which they are asked; of a certain address only the one that
         * has it.
         *
         * @param ip empty: any address
         * @param length a wish; 0: none
         */
        List<PoolEntry> candidates(String ip, int length) {
            if (ip.isEmpty()) {
                return PrefixLengthOrder.first(pools, length);
            }
            Prefix address = RequestValidator.address(ip);
            List<PoolEntry> having =
                    pools.stream().filter(pool -> pool.spec().contains(address)).toList();
            if (having.isEmpty()) {
                throw Problem.field("ip", "%s is in no pool of group %s", ip, entry.id())
                        .exception();
            }
            return having;
        }

        GroupView view() {
            return new GroupView(
                    entry.instance(),
                    entry.revision(),
                    pools.stream().filter(this::isHome).map(PoolEntry::instance).toList());
        }
    }

    public CompletableFuture<Found> resolve(GroupEntry group, long deadlineNanos) {
        CompletableFuture<List<PoolEntry>> all = CompletableFuture.completedFuture(new ArrayList<>());
        for (String id : group.pools()) {
            all = all.thenCombine(poolResolver.resolvePool("pool_id", id, deadlineNanos), (list, pool) -> {
                list.add(pool);
                return list;
            });
        }
        return all.thenApply(list -> new Found(group, list));
    }

    /** The group as it is now, by the word of the catalogue's owner. */
    CompletableFuture<Found> again(GroupEntry group, long deadlineNanos) {
        return poolResolver.fetchGroup(group.id(), deadlineNanos).thenCompose(now -> {
            if (now.isEmpty()) {
                throw new Problem(Reason.NO_SUCH_POOL, "group " + group.id() + " is gone", "pool_id", null).exception();
            }
            return resolve(now.get(), deadlineNanos);
        });
    }

    /**
     * A seat with the position at which it is in the state.
     *
     * @param isReplay the home gave this answer to an earlier attempt
     */
    public record Told(Optional<Allocation> seat, Token token, boolean isReplay) {}

    /** Asks or tells the home; fails with POOL_CHANGED if the group is another by now. */
    CompletableFuture<Told> home(Found group, long commandId, Command command, long deadlineNanos) {
        return router.submit(group.entry.home(), commandId, command, deadlineNanos)
                .thenApply(decided -> {
                    List<Allocation> seats = ((Outcome.Accepted) Outcomes.accepted(decided)).allocations();
                    return new Told(seats.stream().findFirst(), decided.token(), Outcomes.isReplay(decided));
                });
    }

    /** The seat by the word of the home. */
    CompletableFuture<Told> seat(Found group, Identity owner, long deadlineNanos) {
        return home(group, ids.next(), new ClaimSeat(group.view(), owner, null, null, false), deadlineNanos);
    }

    /** The same, and whoever repeats the command is told of the same seat. */
    CompletableFuture<Told> seatOnce(
            Found group, Identity owner, long commandId, Idempotency idempotency, long deadlineNanos) {
        Command question = idempotency.once(router, new ClaimSeat(group.view(), owner, null, null, true));
        return home(group, commandId, question, deadlineNanos);
    }

    public CompletableFuture<Told> claim(
            Found group, Identity owner, @Nullable Holding expected, @Nullable Allocation next, long deadlineNanos) {
        return home(group, ids.next(), new ClaimSeat(group.view(), owner, expected, next, false), deadlineNanos);
    }

    /** True if what was meant has ended, or its pool has. */
    static boolean isGone(Problem problem) {
        return GONE.contains(problem.reason());
    }
}
