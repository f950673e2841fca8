package io.nexus.server.service.allocation;

import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.cluster.error.Problem;
import io.nexus.server.service.CommandIds;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.RequestValidator;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.allocation.PoolGroupAccess.ResolvedGroup;
import io.nexus.server.service.lookup.PoolGroupReader;
import io.nexus.server.service.pool.PoolCommands;
import io.nexus.statemachine.command.BindingCommand.KeepBinding;
import io.nexus.statemachine.command.ClaimCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Confirms, renews, releases and declines through a pool group. Each call finds the holder's binding, in the local
 * replica or else in the pool group's home segment, and acts on exactly that allocation. Thread-safe; never blocks.
 */
final class PoolGroupCalls {
    private static final byte[] NO_MAC = {};

    private final PoolGroupAccess access;
    private final GroupReleaseCheck releaseCheck;

    PoolGroupCalls(PoolGroupAccess access, GroupReleaseCheck releaseCheck) {
        this.access = access;
        this.releaseCheck = releaseCheck;
    }

    /** Builds the command for the bound allocation. */
    private interface CommandFactory {
        /**
         * Builds the command.
         *
         * @param isHome true if the pool is in the pool group's home segment
         */
        CompletableFuture<Command> of(PoolEntry pool, Allocation binding, boolean isHome);
    }

    /** Confirms or renews the bound allocation. Outside the home segment, only {@link KeepBinding} may confirm it. */
    CompletableFuture<PoolCommands.Result> renew(
            GroupEntry group, Identity holder, RenewalSpec spec, long commandId, CallContext context) {
        CommandFactory factory = (pool, binding, isHome) -> {
            requireBoundAddress(spec.ip(), pool, binding);
            if (isHome || !spec.isConfirm()) {
                return CompletableFuture.completedFuture(spec.command(pool, holder, binding.generation()));
            }
            Command keep = new KeepBinding(
                    pool.instance(),
                    binding.generation(),
                    false,
                    0,
                    false,
                    holder,
                    NO_MAC,
                    spec.type(),
                    spec.ttlSeconds(),
                    spec.attachment());
            return CompletableFuture.completedFuture(
                    spec.attachment().gateway().isEmpty() ? keep : new ClaimCommand.Call(keep, spec.caller()));
        };
        CallIds ids = new CallIds(spec.idempotency(), commandId, CommandIds.after(commandId), false);
        return apply(group, holder, ids, factory, context);
    }

    /** Releases or declines the bound allocation. A late retry must not end a later allocation, in any of the pools. */
    CompletableFuture<PoolCommands.Result> release(
            GroupEntry group, Identity holder, ReleaseSpec spec, long commandId, CallContext context) {
        CommandFactory factory = (pool, binding, isHome) -> {
            requireBoundAddress(spec.ip(), pool, binding);
            return releaseCheck
                    .requireUnambiguous(spec, group, binding, context)
                    .thenApply(checked -> spec.command(pool, holder, binding.generation()));
        };
        return apply(
                group,
                holder,
                new CallIds(spec.idempotency(), commandId, lookupId(spec, context), true),
                factory,
                context);
    }

    /** Returns the id of a release's first command, which reads the binding in the home segment. */
    static long lookupId(ReleaseSpec spec, CallContext context) {
        // The literal is hashed into the command id, so it must never change.
        return context.ids()
                .of(
                        "seat to " + spec.kind(),
                        spec.identity().subscriber(),
                        spec.idempotency().requestId());
    }

    /**
     * The command ids of one call.
     *
     * @param commandId the id of the command that changes the allocation
     * @param lookupId the id of the command that reads the binding; unused if the call has no request id
     * @param isRelease true for a release or a decline, which the segment deduplicates by itself and which never proceeds
     *     without the home segment's response
     */
    private record CallIds(Idempotency idempotency, long commandId, long lookupId, boolean isRelease) {}

    /** Throws unless the address is empty or is that of the bound allocation. */
    private static void requireBoundAddress(String ip, PoolEntry pool, Allocation binding) {
        if (ip.isEmpty()) {
            return;
        }
        if (!binding.prefix().contains(RequestValidator.address(ip))) {
            throw Problem.of(
                            Reason.NO_SUCH_ALLOCATION,
                            "Subscriber %s does not hold address %s.",
                            binding.holder().subscriber(),
                            ip)
                    .exception();
        }
        RequestValidator.unit(ip, pool.spec()); // rejects an address inside the bound prefix
    }

    /* Finding the binding */

    /**
     * With a request id, the home segment chooses the allocation and remembers it, so a retry cannot reach a later one.
     */
    private CompletableFuture<PoolCommands.Result> apply(
            GroupEntry group, Identity holder, CallIds ids, CommandFactory factory, CallContext context) {
        return access.resolve(group, context)
                .thenCompose(found -> ids.idempotency().requestId() == null
                        ? applyFromReplica(found, holder, ids, factory, context)
                        : applyToPinnedBinding(found, holder, ids, factory, context, 1));
    }

    private CompletableFuture<PoolCommands.Result> applyFromReplica(
            ResolvedGroup group, Identity holder, CallIds ids, CommandFactory factory, CallContext context) {
        return access.reader()
                .holderState(group.entry(), holder, context)
                .thenCompose(hints -> applyToLocalBinding(group, holder, hints, ids, factory, context));
    }

    /** Tries the binding that the local replica shows, and asks the home segment if there is none or it has ended. */
    private CompletableFuture<PoolCommands.Result> applyToLocalBinding(
            ResolvedGroup group,
            Identity holder,
            PoolGroupReader.HolderState hints,
            CallIds ids,
            CommandFactory factory,
            CallContext context) {
        Allocation first = hints.bound();
        for (Allocation held : hints.allocations()) {
            PoolEntry pool = group.pool(held.instance());
            first = pool != null && group.isHome(pool) ? held : first;
        }
        Allocation tried = first;
        if (tried == null || group.pool(tried.instance()) == null) {
            return applyToHomeBinding(group, holder, hints, null, ids, factory, context, 1);
        }
        return Futures.either(
                submit(group, tried, ids, factory, context),
                CompletableFuture::completedFuture,
                problem -> PoolGroupAccess.isGone(problem)
                        ? applyToHomeBinding(group, holder, hints, problem, ids, factory, context, 1)
                        : CompletableFuture.failedFuture(problem.exception()));
    }

    /**
     * Uses the home segment's binding. Without one, uses a locally known allocation that was made directly in a pool.
     */
    private CompletableFuture<PoolCommands.Result> applyToHomeBinding(
            ResolvedGroup group,
            Identity holder,
            PoolGroupReader.HolderState hints,
            @Nullable Problem earlierProblem,
            CallIds ids,
            CommandFactory factory,
            CallContext context,
            int attempt) {
        return Futures.either(
                access.readBinding(group, holder, context),
                response -> {
                    Allocation binding = response.binding()
                            .orElseGet(() -> unbound(hints, ids).findFirst().orElse(null));
                    return binding == null || group.pool(binding.instance()) == null
                            ? CompletableFuture.failedFuture((earlierProblem == null
                                            ? noAllocation(holder, group.entry().id())
                                            : earlierProblem)
                                    .exception())
                            : submit(group, binding, ids, factory, context);
                },
                problem -> problem.reason() == Reason.POOL_CHANGED && attempt < PoolGroupAccess.ATTEMPTS_MAX
                        ? access.refresh(group.entry(), context)
                                .thenCompose(current -> applyToHomeBinding(
                                        current, holder, hints, earlierProblem, ids, factory, context, attempt + 1))
                        : CompletableFuture.failedFuture(problem.exception()));
    }

    /** Uses the home segment's binding, which that segment remembers for retries of the request. */
    private CompletableFuture<PoolCommands.Result> applyToPinnedBinding(
            ResolvedGroup group,
            Identity holder,
            CallIds ids,
            CommandFactory factory,
            CallContext context,
            int attempt) {
        Idempotency idempotency = ids.idempotency();
        CallContext lookup = ids.isRelease()
                ? context
                : context.withDeadline(TargetPins.deadline(idempotency, context.deadlineNanos()));
        return Futures.either(
                access.readBindingOnce(group, holder, ids.lookupId(), idempotency, lookup),
                response -> usableBinding(group, response, ids, context)
                        .thenCompose(usable -> usable.map(binding -> submit(group, binding, ids, factory, context))
                                .orElseGet(() -> applyToDirectAllocation(group, holder, ids, factory, context))),
                problem -> {
                    if (problem.reason() == Reason.POOL_CHANGED && attempt < PoolGroupAccess.ATTEMPTS_MAX) {
                        return access.refresh(group.entry(), context)
                                .thenCompose(current ->
                                        applyToPinnedBinding(current, holder, ids, factory, context, attempt + 1));
                    }
                    return !ids.isRelease() && TargetPins.maySkip(idempotency, problem)
                            ? applyFromReplica(group, holder, ids, factory, context)
                            : CompletableFuture.failedFuture(problem.exception());
                });
    }

    /**
     * Skips a binding in a pool outside the pool group. A replay decides as its first attempt did, whatever the members
     * are now.
     */
    private CompletableFuture<Optional<Allocation>> usableBinding(
            ResolvedGroup group, PoolGroupAccess.BindingResult response, CallIds ids, CallContext context) {
        return response.isReplay() && response.binding().isPresent()
                ? pinFirst(group, List.of(response.binding().get()), ids, context)
                : CompletableFuture.completedFuture(
                        response.binding().filter(binding -> group.pool(binding.instance()) != null));
    }

    /** Finds an allocation that was made directly in one of the pools. The home segment pins the choice. */
    private CompletableFuture<PoolCommands.Result> applyToDirectAllocation(
            ResolvedGroup group, Identity holder, CallIds ids, CommandFactory factory, CallContext context) {
        return access.reader()
                .holderState(group.entry(), holder, context)
                .thenApply(hints -> unbound(hints, ids)
                        .filter(held -> group.pool(held.instance()) != null)
                        .toList())
                .thenCompose(held -> pinFirst(group, held, ids, context))
                .thenCompose(pinned -> pinned.map(held -> submit(group, held, ids, factory, context))
                        .orElseGet(() -> CompletableFuture.failedFuture(
                                noAllocation(holder, group.entry().id()).exception())));
    }

    /** Returns what a call may mean without a binding. A release also ends the claim on a suspect address. */
    private static Stream<Allocation> unbound(PoolGroupReader.HolderState hints, CallIds ids) {
        return Stream.concat(
                hints.allocations().stream(), ids.isRelease() ? hints.suspects().stream() : Stream.empty());
    }

    private CompletableFuture<Optional<Allocation>> pinFirst(
            ResolvedGroup group, List<Allocation> held, CallIds ids, CallContext context) {
        List<Long> first = held.stream().limit(1).map(TargetPins::key).toList();
        return new TargetPins(access.router())
                .pin(group.entry().home(), CommandIds.after(ids.lookupId()), ids.idempotency(), first, context)
                .thenApply(pinned -> held.stream()
                        .filter(allocation -> pinned.contains(TargetPins.key(allocation)))
                        .findFirst());
    }

    private CompletableFuture<PoolCommands.Result> submit(
            ResolvedGroup group, Allocation binding, CallIds ids, CommandFactory factory, CallContext context) {
        PoolEntry pool = group.pool(binding.instance());
        if (pool == null) {
            return CompletableFuture.failedFuture(
                    noAllocation(binding.holder(), group.entry().id()).exception());
        }
        Idempotency idempotency = ids.idempotency();
        // A call without a request id may try a second allocation, and the segment remembers its rejection of the
        // first.
        long commandId = idempotency.requestId() == null ? context.ids().next() : ids.commandId();
        return factory.of(pool, binding, group.isHome(pool))
                .thenCompose(command -> ids.isRelease()
                        ? access.commands().submit(pool.spec().id(), commandId, idempotency, found -> command, context)
                        : access.commands()
                                .submitOnce(pool.spec().id(), commandId, idempotency, found -> command, context));
    }

    private static Problem noAllocation(Identity holder, String groupId) {
        return Problem.of(
                Reason.NO_SUCH_ALLOCATION,
                "Subscriber %s holds no allocation in pool group %s.",
                holder.subscriber(),
                groupId);
    }
}
