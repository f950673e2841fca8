package io.nexus.api.service.allocation;

import io.nexus.api.common.concurrent.Futures;
import io.nexus.api.error.Problem;
import io.nexus.api.service.CommandIds;
import io.nexus.api.service.Idempotency;
import io.nexus.api.service.RequestValidator;
import io.nexus.api.service.TargetPins;
import io.nexus.api.service.allocation.PoolGroupAccess.Found;
import io.nexus.api.service.lookup.PoolGroupReader;
import io.nexus.api.service.pool.PoolCommands;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.SeatCommand.KeepSeat;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Confirms, renews, releases and declines through a pool group. Each call finds the holder's binding, in the local
 * replica or else in the pool group's home segment, and acts on exactly that allocation. Thread-safe; never blocks.
 */
final class PoolGroupCalls {
    private static final byte[] NO_MAC = {};

    private final PoolGroupAccess ports;

    PoolGroupCalls(PoolGroupAccess ports) {
        this.ports = ports;
    }

    /** Builds the command for the bound allocation. */
    private interface Deed {
        /**
         * Builds the command.
         *
         * @param isHome true if the pool is in the pool group's home segment
         */
        Command of(PoolEntry pool, Allocation seat, boolean isHome);
    }

    /** Confirms or renews the bound allocation. Outside the home segment, only {@link KeepSeat} may confirm it. */
    CompletableFuture<PoolCommands.Done> renew(
            GroupEntry group, Identity owner, RenewalSpec spec, long commandId, long deadlineNanos) {
        Deed deed = (pool, seat, isHome) -> {
            requireBoundAddress(spec.ip(), pool, seat);
            return isHome || !spec.isConfirm()
                    ? spec.command(pool, owner, seat.causalLength())
                    : new KeepSeat(
                            pool.instance(),
                            seat.causalLength(),
                            false,
                            0,
                            false,
                            owner,
                            NO_MAC,
                            spec.type(),
                            spec.ttlSeconds(),
                            spec.attachment());
        };
        Ids ids = new Ids(spec.idempotency(), commandId, CommandIds.after(commandId), false);
        return apply(group, owner, ids, deed, deadlineNanos);
    }

    /** Releases or declines the bound allocation. A late retry must not end a later allocation, in any of the pools. */
    CompletableFuture<PoolCommands.Done> release(
            GroupEntry group, Identity owner, ReleaseSpec spec, long commandId, long deadlineNanos) {
        Deed deed = (pool, seat, isHome) -> {
            requireBoundAddress(spec.ip(), pool, seat);
            return spec.command(pool, owner, seat.causalLength());
        };
        Idempotency idempotency = spec.idempotency();
        long lookupId = ports.ids().of("seat to " + spec.kind(), spec.identity().subscriber(), idempotency.requestId());
        return apply(group, owner, new Ids(idempotency, commandId, lookupId, true), deed, deadlineNanos);
    }

    /**
     * The command ids of one call.
     *
     * @param deed the id of the command that changes the allocation
     * @param seat the id of the command that reads the binding; unused if the call has no request id
     * @param isEnd true for a release or a decline, which the segment deduplicates by itself and which never proceeds
     *     without the home segment's response
     */
    private record Ids(Idempotency idempotency, long deed, long seat, boolean isEnd) {}

    /** Throws unless the address is empty or is that of the bound allocation. */
    private static void requireBoundAddress(String ip, PoolEntry pool, Allocation seat) {
        if (ip.isEmpty()) {
            return;
        }
        if (!seat.prefix().contains(RequestValidator.address(ip))) {
            throw Problem.of(
                            Reason.NO_SUCH_ALLOCATION,
                            "Subscriber %s does not hold address %s.",
                            seat.owner().subscriber(),
                            ip)
                    .exception();
        }
        RequestValidator.unit(ip, pool.spec()); // rejects an address inside the bound prefix
    }

    /* Finding the binding */

    /**
     * With a request id, the home segment chooses the allocation and remembers it, so a retry cannot reach a later one.
     */
    private CompletableFuture<PoolCommands.Done> apply(
            GroupEntry group, Identity owner, Ids ids, Deed deed, long deadlineNanos) {
        return ports.resolve(group, deadlineNanos)
                .thenCompose(found -> ids.idempotency().requestId() == null
                        ? atSeat(found, owner, ids, deed, deadlineNanos)
                        : atToldSeat(found, owner, ids, deed, deadlineNanos, 1));
    }

    private CompletableFuture<PoolCommands.Done> atSeat(
            Found group, Identity owner, Ids ids, Deed deed, long deadlineNanos) {
        return ports.reader()
                .known(group.entry(), owner)
                .thenCompose(known -> atKnown(group, owner, known, ids, deed, deadlineNanos));
    }

    /** Tries the binding that the local replica shows, and asks the home segment if there is none or it has ended. */
    private CompletableFuture<PoolCommands.Done> atKnown(
            Found group, Identity owner, PoolGroupReader.Known known, Ids ids, Deed deed, long deadlineNanos) {
        Allocation first = known.claimed();
        for (Allocation held : known.held()) {
            PoolEntry pool = group.pool(held.instance());
            first = pool != null && group.isHome(pool) ? held : first;
        }
        Allocation tried = first;
        if (tried == null || group.pool(tried.instance()) == null) {
            return atTold(group, owner, known, null, ids, deed, deadlineNanos, 1);
        }
        return Futures.either(
                perform(group, tried, ids, deed, deadlineNanos),
                CompletableFuture::completedFuture,
                problem -> PoolGroupAccess.isGone(problem)
                        ? atTold(group, owner, known, problem, ids, deed, deadlineNanos, 1)
                        : CompletableFuture.failedFuture(problem.exception()));
    }

    /**
     * Uses the home segment's binding. Without one, uses a locally known allocation that was made directly in a pool.
     */
    private CompletableFuture<PoolCommands.Done> atTold(
            Found group,
            Identity owner,
            PoolGroupReader.Known known,
            @Nullable Problem before,
            Ids ids,
            Deed deed,
            long deadlineNanos,
            int round) {
        return Futures.either(
                ports.seat(group, owner, deadlineNanos),
                told -> {
                    Allocation seat = told.seat()
                            .orElseGet(() -> known.held().stream().findFirst().orElse(null));
                    return seat == null || group.pool(seat.instance()) == null
                            ? CompletableFuture.failedFuture((before == null
                                            ? nothing(owner, group.entry().id())
                                            : before)
                                    .exception())
                            : perform(group, seat, ids, deed, deadlineNanos);
                },
                problem -> problem.reason() == Reason.POOL_CHANGED && round < PoolGroupAccess.ROUNDS_MAX
                        ? ports.again(group.entry(), deadlineNanos)
                                .thenCompose(
                                        now -> atTold(now, owner, known, before, ids, deed, deadlineNanos, round + 1))
                        : CompletableFuture.failedFuture(problem.exception()));
    }

    /** Uses the home segment's binding, which that segment remembers for retries of the request. */
    private CompletableFuture<PoolCommands.Done> atToldSeat(
            Found group, Identity owner, Ids ids, Deed deed, long deadlineNanos, int round) {
        Idempotency idempotency = ids.idempotency();
        long questionDeadline = ids.isEnd() ? deadlineNanos : TargetPins.deadline(idempotency, deadlineNanos);
        return Futures.either(
                ports.seatOnce(group, owner, ids.seat(), idempotency, questionDeadline),
                told -> usable(group, told, ids, deadlineNanos)
                        .thenCompose(usable -> usable.map(seat -> perform(group, seat, ids, deed, deadlineNanos))
                                .orElseGet(() -> atHeld(group, owner, ids, deed, deadlineNanos))),
                problem -> {
                    if (problem.reason() == Reason.POOL_CHANGED && round < PoolGroupAccess.ROUNDS_MAX) {
                        return ports.again(group.entry(), deadlineNanos)
                                .thenCompose(now -> atToldSeat(now, owner, ids, deed, deadlineNanos, round + 1));
                    }
                    return !ids.isEnd() && TargetPins.maySkip(idempotency, problem)
                            ? atSeat(group, owner, ids, deed, deadlineNanos)
                            : CompletableFuture.failedFuture(problem.exception());
                });
    }

    /**
     * Skips a binding in a pool outside the pool group. A replay decides as its first attempt did, whatever the members
     * are now.
     */
    private CompletableFuture<Optional<Allocation>> usable(
            Found group, PoolGroupAccess.Told told, Ids ids, long deadlineNanos) {
        return told.isReplay() && told.seat().isPresent()
                ? pinFirst(group, List.of(told.seat().get()), ids, deadlineNanos)
                : CompletableFuture.completedFuture(told.seat().filter(seat -> group.pool(seat.instance()) != null));
    }

    /** Finds an allocation that was made directly in one of the pools. The home segment pins the choice. */
    private CompletableFuture<PoolCommands.Done> atHeld(
            Found group, Identity owner, Ids ids, Deed deed, long deadlineNanos) {
        return ports.reader()
                .known(group.entry(), owner)
                .thenApply(known -> known.held().stream()
                        .filter(held -> group.pool(held.instance()) != null)
                        .toList())
                .thenCompose(held -> pinFirst(group, held, ids, deadlineNanos))
                .thenCompose(pinned -> pinned.map(held -> perform(group, held, ids, deed, deadlineNanos))
                        .orElseGet(() -> CompletableFuture.failedFuture(
                                nothing(owner, group.entry().id()).exception())));
    }

    private CompletableFuture<Optional<Allocation>> pinFirst(
            Found group, List<Allocation> held, Ids ids, long deadlineNanos) {
        List<Long> first = held.stream().limit(1).map(TargetPins::key).toList();
        return new TargetPins(ports.router())
                .pin(group.entry().home(), CommandIds.after(ids.seat()), ids.idempotency(), first, deadlineNanos)
                .thenApply(pinned -> held.stream()
                        .filter(allocation -> pinned.contains(TargetPins.key(allocation)))
                        .findFirst());
    }

    private CompletableFuture<PoolCommands.Done> perform(
            Found group, Allocation seat, Ids ids, Deed deed, long deadlineNanos) {
        PoolEntry pool = group.pool(seat.instance());
        if (pool == null) {
            return CompletableFuture.failedFuture(
                    nothing(seat.owner(), group.entry().id()).exception());
        }
        Command command = deed.of(pool, seat, group.isHome(pool));
        Idempotency idempotency = ids.idempotency();
        // A call without a request id may try a second allocation, and the segment remembers its rejection of the
        // first.
        long commandId = idempotency.requestId() == null ? ports.ids().next() : ids.deed();
        return ids.isEnd()
                ? ports.commands().submit(pool.spec().id(), commandId, idempotency, found -> command, deadlineNanos)
                : ports.commands()
                        .submitOnce(pool.spec().id(), commandId, idempotency, found -> command, deadlineNanos);
    }

    private static Problem nothing(Identity owner, String where) {
        return Problem.of(
                Reason.NO_SUCH_ALLOCATION,
                "Subscriber %s holds no allocation in pool group %s.",
                owner.subscriber(),
                where);
    }
}
