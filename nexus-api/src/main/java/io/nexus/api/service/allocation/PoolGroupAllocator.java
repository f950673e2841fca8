package io.nexus.api.service.allocation;

import io.nexus.api.common.concurrent.Futures;
import io.nexus.api.error.Problem;
import io.nexus.api.service.AllocationView;
import io.nexus.api.service.CommandIds;
import io.nexus.api.service.RequestValidator;
import io.nexus.api.service.TargetPins;
import io.nexus.api.service.allocation.AllocationService.Granted;
import io.nexus.api.service.allocation.PoolGroupAccess.Found;
import io.nexus.api.service.lookup.PoolGroupReader;
import io.nexus.api.service.pool.PoolCommands;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.SeatCommand;
import io.nexus.statemachine.command.SeatCommand.LeaveSeat;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs one allocate or offer through a pool group, so that the holder ends up with one address although the pools may
 * lie in several segments. The log of the pool group's home segment decides which allocation is the holder's binding.
 *
 * <ol>
 *   <li>The local replica suggests where the holder may already have an allocation. It is only a hint.
 *   <li>In a pool of the home segment, one {@code TakeSeat} command returns the existing binding or allocates.
 *   <li>In any other pool, the allocator obtains a short-lived offer, claims it in the home segment with a
 *       compare-and-set, and confirms it with {@code KeepSeat}. It withdraws an offer whose claim lost.
 * </ol>
 *
 * <p>Only a claimed generation is ever confirmed, and a claim is replaced only after its allocation has ended or its
 * pool has left the pool group. Every step may therefore be repeated, also by a concurrent request of the same holder.
 * An instance has one command in flight at a time, so its fields need no lock.
 *
 * <p>A request with a request id pins its allocation. It sends {@code KeepSeat} only for an allocation that the home
 * segment has named under the same command id, and both segments remember their responses. If that allocation has
 * ended, the allocator continues under the next id ({@link CommandIds#after}). A retry follows the same ids to the
 * first response.
 */
final class PoolGroupAllocator {
    private static final Duration RETRY_AFTER = Duration.ofMillis(100);
    private static final Set<Reason> NEXT =
            EnumSet.of(Reason.POOL_EXHAUSTED, Reason.POOL_DRAINING, Reason.POOL_SEALED, Reason.NO_SUCH_POOL);

    /** These two values record what the first attempt did with the claim that the home segment named. */
    private static final long USED = 0;

    private static final long SKIPPED = 1;

    private final PoolGroupAccess ports;
    private final AllocationSpec spec;
    private final long deadlineNanos;
    private Found group;
    private List<PoolEntry> pools;
    /** The index of the first pool to try. The search wraps around. */
    private int first;

    private int rounds;
    private boolean homeAsked;
    private boolean triedRights;
    /** True if this call created an allocation, even if that did not become the binding. */
    private boolean isNew;

    private boolean onlyDraining = true;

    private final boolean pins;
    private long commandId;
    /** The allocation in another segment that the home segment has named under the current command id. */
    private SeatCommand.@Nullable Holding pinned;

    private PoolGroupAllocator(
            PoolGroupAccess ports, Found group, AllocationSpec spec, long commandId, long deadlineNanos) {
        this.ports = ports;
        this.group = group;
        this.pools = List.of();
        this.spec = spec;
        this.deadlineNanos = deadlineNanos;
        this.pins = spec.idempotency().hasReceipts(ports.router());
        this.commandId = commandId;
    }

    static CompletableFuture<Granted> allocate(
            PoolGroupAccess ports, GroupEntry group, AllocationSpec spec, long commandId, long deadlineNanos) {
        return ports.resolve(group, deadlineNanos).thenCompose(found -> {
            PoolGroupAllocator walk = new PoolGroupAllocator(ports, found, spec, commandId, deadlineNanos);
            walk.choosePools();
            return walk.look();
        });
    }

    private void choosePools() {
        pools = group.candidates(spec.ip(), spec.prefixLength());
        first = 0;
    }

    /* Existing allocations */

    private CompletableFuture<Granted> look() {
        rounds++;
        if (rounds > PoolGroupAccess.ROUNDS_MAX) {
            return CompletableFuture.failedFuture(Problem.retry(
                            Reason.OVERLOADED,
                            RETRY_AFTER,
                            "Concurrent requests keep changing the allocation of subscriber %s in pool group %s. Try again.",
                            spec.holder().subscriber(),
                            group.entry().id())
                    .exception());
        }
        return ports.reader().known(group.entry(), spec.holder()).thenCompose(this::begin);
    }

    /** A pinning request first asks the home segment if the local hints point to another segment. */
    private CompletableFuture<Granted> begin(PoolGroupReader.Known known) {
        boolean isElsewhere = known.claimed() != null
                || known.held().stream().anyMatch(held -> !isInHome(held))
                || known.rights().stream().anyMatch(pool -> !group.isHome(pool));
        if (!pins || !isElsewhere) {
            return follow(known);
        }
        return Futures.either(
                askSeat(pools.get(0), TargetPins.deadline(spec.idempotency(), deadlineNanos)), this::told, problem -> {
                    if (problem.reason() == Reason.NO_SUCH_ALLOCATION) {
                        return follow(new PoolGroupReader.Known(null, known.held(), known.rights()));
                    }
                    Allocation claimed = known.claimed();
                    if (claimed == null
                            || group.pool(claimed.instance()) == null
                            || !TargetPins.maySkip(spec.idempotency(), problem)) {
                        return changed(problem);
                    }
                    pinned = SeatCommand.Holding.of(claimed); // a known claim can be confirmed without the home segment
                    return keep(claimed);
                });
    }

    private boolean isInHome(Allocation allocation) {
        PoolEntry pool = group.pool(allocation.instance());
        return pool != null && group.isHome(pool);
    }

    /**
     * Tries the local hints in order: a claim, an allocation in the home segment, one elsewhere, an address on hold.
     */
    private CompletableFuture<Granted> follow(PoolGroupReader.Known known) {
        Allocation claimed = known.claimed();
        if (claimed != null && group.pool(claimed.instance()) != null) {
            return keep(claimed);
        }
        for (Allocation held : known.held()) {
            PoolEntry pool = group.pool(held.instance());
            if (pool != null && group.isHome(pool)) {
                return from(pool);
            }
        }
        for (Allocation held : known.held()) {
            if (group.pool(held.instance()) != null) {
                return claim(claimed == null ? null : SeatCommand.Holding.of(claimed), held);
            }
        }
        if (!triedRights && spec.acceptsAnyAddress()) {
            triedRights = true;
            for (PoolEntry pool : known.rights()) {
                if (group.pool(pool.instance()) != null && !group.isHome(pool)) {
                    return comeBack(pool);
                }
            }
        }
        return next(0);
    }

    private Allocation given(PoolCommands.Done done) {
        isNew |= done.outcome().changed();
        return done.outcome().allocations().get(0);
    }

    /** Asks a pool for the address that it holds for the subscriber. The local replica may be wrong about the hold. */
    private CompletableFuture<Granted> comeBack(PoolEntry pool) {
        return Futures.either(
                ports.commands()
                        .submit(
                                pool.spec().id(),
                                pins ? ports.ids().next() : commandId,
                                spec.idempotency(),
                                found -> spec.confirmClaim(
                                        found, 0, true, ports.ids().next()),
                                deadlineNanos),
                done -> claim(null, given(done)),
                problem -> PoolGroupAccess.isGone(problem) ? next(0) : failed(problem));
    }

    /* Bindings outside the home segment */

    /**
     * Confirms the claimed allocation. If that has ended, the pool offers the address that it holds for the subscriber,
     * if any.
     */
    private CompletableFuture<Granted> keep(Allocation seat) {
        PoolEntry pool = group.pool(seat.instance());
        if (pins && !SeatCommand.Holding.of(seat).equals(pinned)) {
            return askHome(pools.get(0), () -> next(0));
        }
        if (pool == null) {
            return drop(seat);
        }
        return Futures.either(
                ports.commands()
                        .submit(
                                pool.spec().id(),
                                commandId,
                                found -> wrap(
                                        spec.confirmClaim(
                                                found,
                                                seat.causalLength(),
                                                spec.acceptsAnyAddress(),
                                                ports.ids().next()),
                                        TargetPins.key(seat)),
                                deadlineNanos),
                done -> kept(seat, done),
                problem -> PoolGroupAccess.isGone(problem) ? drop(seat) : failed(problem));
    }

    /**
     * Adds deduplication to a command.
     *
     * @param subject keeps the receipt for one allocation from answering a command about another
     */
    private Command wrap(Command command, Object... subject) {
        return pins
                ? spec.idempotency().once(ports.router(), command, subject)
                : spec.idempotency().withAge(ports.router(), command);
    }

    /** Moves on to the next command id, because the pinned allocation has ended and the step had no effect. */
    private void unpin() {
        if (pins) {
            commandId = CommandIds.after(commandId);
            pinned = null;
            homeAsked = false;
        }
    }

    private CompletableFuture<Granted> kept(Allocation seat, PoolCommands.Done done) {
        Allocation now = done.outcome().allocations().get(0);
        if (!SeatCommand.Holding.of(now).equals(SeatCommand.Holding.of(seat))) {
            unpin();
            Allocation offered = given(done);
            return done.isReplay()
                    ? askHome(pools.get(0), () -> next(0))
                    : claim(SeatCommand.Holding.of(seat), offered);
        }
        Prefix requested = spec.acceptsAnyAddress() ? null : RequestValidator.address(spec.ip());
        if (requested != null && !now.prefix().contains(requested)) {
            return CompletableFuture.failedFuture(Problem.of(
                            Reason.ADDRESS_TAKEN,
                            "Subscriber %s already holds %s in pool %s. Release that address before you request another.",
                            spec.holder().subscriber(),
                            now.prefix(),
                            now.poolId())
                    .exception());
        }
        return CompletableFuture.completedFuture(
                new Granted(new AllocationView(now, done.pool()), isNew, done.token()));
    }

    /** Removes a claim whose allocation has ended, or whose pool has left the pool group. */
    private CompletableFuture<Granted> drop(Allocation seat) {
        unpin();
        return Futures.either(
                ports.claim(group, spec.holder(), SeatCommand.Holding.of(seat), null, deadlineNanos),
                told -> told.seat().isPresent() ? sits(told.seat().get()) : next(0),
                this::changed);
    }

    /** Claims an allocation in the home segment, and then confirms whichever allocation is the binding. */
    private CompletableFuture<Granted> claim(SeatCommand.@Nullable Holding expected, Allocation given) {
        return Futures.either(
                ports.claim(group, spec.holder(), expected, given, deadlineNanos),
                told -> {
                    if (told.seat().isEmpty()) {
                        return look(); // the expected claim was removed concurrently
                    }
                    Allocation seat = told.seat().get();
                    return SeatCommand.Holding.of(seat).equals(SeatCommand.Holding.of(given))
                            ? keep(seat)
                            : leave(given).thenCompose(left -> sits(seat));
                },
                this::changed);
    }

    /** Withdraws an offer whose claim lost. If that fails, the offer expires by itself. */
    private CompletableFuture<Boolean> leave(Allocation offered) {
        PoolEntry pool = group.pool(offered.instance());
        return pool == null
                ? CompletableFuture.completedFuture(false)
                : ports.router()
                        .submit(
                                pool.segment(),
                                ports.ids().next(),
                                new LeaveSeat(pool.instance(), spec.holder(), offered.causalLength()),
                                deadlineNanos)
                        .handle((decided, thrown) -> thrown == null);
    }

    /** Continues with the binding that the home segment returned. */
    private CompletableFuture<Granted> sits(Allocation seat) {
        rounds++;
        if (rounds > PoolGroupAccess.ROUNDS_MAX) {
            return look();
        }
        PoolEntry pool = group.pool(seat.instance());
        return pool != null && group.isHome(pool) ? from(pool) : keep(seat);
    }

    /* New allocations */

    private CompletableFuture<Granted> from(PoolEntry pool) {
        first = Math.max(0, pools.indexOf(pool));
        return next(0);
    }

    private CompletableFuture<Granted> next(int index) {
        if (index == pools.size()) {
            return CompletableFuture.failedFuture(exhausted());
        }
        PoolEntry pool = pools.get((first + index) % pools.size());
        if (group.isHome(pool)) {
            homeAsked = true;
            return Futures.either(
                    ports.commands()
                            .submit(
                                    pool.spec().id(),
                                    commandId,
                                    found -> wrap(spec.allocateInHome(group.view(), found)),
                                    deadlineNanos),
                    this::taken,
                    problem -> refused(problem, index));
        }
        return homeAsked ? offer(pool, index) : askHome(pool, () -> offer(pool, index));
    }

    private CompletableFuture<Granted> taken(PoolCommands.Done done) {
        Allocation seat = done.outcome().allocations().get(0);
        PoolEntry pool = group.pool(seat.instance());
        return pool != null && group.isHome(pool)
                ? CompletableFuture.completedFuture(new Granted(
                        new AllocationView(seat, pool), done.outcome().changed(), done.token()))
                : told(new PoolGroupAccess.Told(Optional.of(seat), done.token(), done.isReplay()));
    }

    /** Reads the binding from the home segment. This must precede any offer in another segment. */
    private CompletableFuture<Granted> askHome(PoolEntry pool, Supplier<CompletableFuture<Granted>> withoutSeat) {
        return Futures.either(
                askSeat(pool, deadlineNanos),
                this::told,
                problem -> problem.reason() == Reason.NO_SUCH_ALLOCATION ? withoutSeat.get() : changed(problem));
    }

    /** Fails with NO_SUCH_ALLOCATION if the home segment has no binding for the holder. */
    private CompletableFuture<PoolGroupAccess.Told> askSeat(PoolEntry pool, long untilNanos) {
        homeAsked = true;
        return ports.home(group, commandId, wrap(spec.findBinding(group.view(), pool)), untilNanos);
    }

    /** Continues with the home segment's response to a {@code TakeSeat}. */
    private CompletableFuture<Granted> told(PoolGroupAccess.Told told) {
        Allocation seat = told.seat().orElseThrow();
        boolean isMember = group.pool(seat.instance()) != null;
        if (!pins || isInHome(seat) || (isMember && !told.isReplay())) {
            return accept(seat);
        }
        // A claim in a pool outside the pool group is skipped without asking that pool, so the home segment records the
        // skip. Otherwise a retry would use the claim once the pool is back in the pool group.
        List<Long> decision = List.of(told.isReplay() ? USED : SKIPPED);
        return new TargetPins(ports.router())
                .pin(group.entry().home(), CommandIds.after(~commandId), spec.idempotency(), decision, deadlineNanos)
                .thenCompose(
                        recorded -> recorded.get(0) == SKIPPED ? skip(seat, told.isReplay()) : reuse(seat, isMember));
    }

    private CompletableFuture<Granted> accept(Allocation seat) {
        pinned = SeatCommand.Holding.of(seat);
        return sits(seat);
    }

    private CompletableFuture<Granted> skip(Allocation seat, boolean isReplay) {
        if (!isReplay) {
            return drop(seat);
        }
        unpin(); // the claim may be in use again by now
        return askHome(pools.get(0), () -> next(0));
    }

    private CompletableFuture<Granted> reuse(Allocation seat, boolean isMember) {
        return isMember
                ? accept(seat)
                : failed(Problem.of(
                        Reason.REQUEST_ID_REUSED,
                        "This request_id was already used for an allocation in pool %s, which has since left pool"
                                + " group %s. Use a new request_id.",
                        seat.poolId(),
                        group.entry().id()));
    }

    private CompletableFuture<Granted> offer(PoolEntry pool, int index) {
        return Futures.either(
                ports.commands()
                        .submit(
                                pool.spec().id(),
                                ports.ids().next(), // a fresh id is safe: no caller sees an unclaimed offer
                                spec::provisionalOffer,
                                deadlineNanos),
                done -> claim(null, given(done)),
                problem -> refused(problem, index));
    }

    private CompletableFuture<Granted> refused(Problem problem, int index) {
        if (!NEXT.contains(problem.reason())) {
            return changed(problem);
        }
        onlyDraining &= problem.reason() == Reason.POOL_DRAINING;
        return next(index + 1);
    }

    private RuntimeException exhausted() {
        return onlyDraining
                ? Problem.of(
                                Reason.POOL_DRAINING,
                                "All pools of pool group %s are draining. Add a pool, or stop draining one.",
                                group.entry().id())
                        .exception()
                : Problem.of(
                                Reason.POOL_EXHAUSTED,
                                "All %d pools of pool group %s are full. Add or enlarge a pool, or release addresses.",
                                pools.size(),
                                group.entry().id())
                        .exception();
    }

    /**
     * Restarts with the current pool list if the home segment knows a later revision. Any other error fails the call.
     */
    private CompletableFuture<Granted> changed(Problem problem) {
        if (problem.reason() != Reason.POOL_CHANGED) {
            return failed(problem);
        }
        return ports.again(group.entry(), deadlineNanos).thenCompose(found -> {
            group = found;
            choosePools();
            homeAsked = false;
            return look();
        });
    }

    private static CompletableFuture<Granted> failed(Problem problem) {
        return CompletableFuture.failedFuture(problem.exception());
    }
}
