package io.nexus.server.service.allocation;

import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.cluster.error.Problem;
import io.nexus.server.service.AllocationView;
import io.nexus.server.service.CommandIds;
import io.nexus.server.service.RequestValidator;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.allocation.AllocationService.Granted;
import io.nexus.server.service.allocation.PoolGroupAccess.ResolvedGroup;
import io.nexus.server.service.directory.PoolDirectory.PoolUsage;
import io.nexus.server.service.lookup.PoolGroupReader;
import io.nexus.server.service.pool.PoolCommands;
import io.nexus.statemachine.command.BindingCommand;
import io.nexus.statemachine.command.BindingCommand.WithdrawOffer;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.LastResort;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs one allocate or offer through a pool group, so that the holder ends up with one address although the pools may
 * lie in several segments. The <em>holder</em> is the subscriber with its DUID and IAID, and its <em>binding</em> is its one
 * allocation in the pool group. One segment, the group's <em>home</em>, decides all bindings in its log. Without that single
 * order, two concurrent requests could each take an address in a different segment.
 *
 * <ol>
 *   <li>The local replica suggests where the holder may already have an allocation. It is only a hint.
 *   <li>In a pool of the home segment, one {@code TakeBinding} command returns the existing binding or allocates.
 *   <li>In any other pool, the allocator obtains a short-lived offer, claims it in the home segment with a
 *       compare-and-set, and confirms it with {@code KeepBinding}. It withdraws an offer whose claim lost.
 * </ol>
 *
 * <p>Only a claimed lease is ever confirmed, and a claim is replaced only after its allocation has ended or its
 * pool has left the pool group. Every step may therefore be repeated, also by a concurrent request of the same holder.
 * An instance has one command in flight at a time, so its fields need no lock.
 *
 * <p>Each state is a method that sends one command. A <em>claim</em> is the home segment's record of a binding elsewhere.
 *
 * <pre>
 * State               Response                          Next state
 * start               the replica shows a claim         confirmClaim
 *                     it shows an allocation elsewhere  claim
 *                     it shows an unused reservation    tryPool, with that pool first
 *                     it shows a hold elsewhere         reclaimHeldAddress, then claim
 *                     anything else                     tryPool
 * tryPool, at home    a binding in the home segment     done
 *                     a claim                           confirmClaim
 *                     the pool is full or draining      tryPool with the next pool
 *                     so were all pools                 tryPool, for suspect addresses
 *                     its free addresses await a table  tryPool with the next pool, but never for suspect addresses
 * tryPool, elsewhere  (checkHome first) an offer        claim
 * claim               the claim is stored               confirmClaim
 *                     another binding exists            withdrawOffer, then that binding
 * confirmClaim        the claimed lease                 done
 *                     an offer of the held address      claim
 *                     the allocation has ended          removeClaim, then tryPool
 * any at home         the pool group has changed        start
 * </pre>
 *
 * <p>A request with a request id <em>pins</em> its allocation, so that a late retry cannot extend or move a later one. It
 * sends {@code KeepBinding} only for an allocation that the home segment has named under the same command id, and each segment
 * stores its response as a <em>receipt</em>. If that allocation has ended, the allocator continues under the next id
 * ({@link CommandIds#after}). A retry follows the same ids to the first response.
 *
 * <p>Each full pool before the first with room costs one more entry. A RADIUS login tries last the pools that the local replica shows as
 * fully allocated, unless they have exclusions.
 */
final class PoolGroupAllocator {
    private static final Duration RETRY_AFTER = Duration.ofMillis(100);
    private static final int SMALL_GROUP_POOLS_MAX = 8;
    private static final Set<Reason> TRY_NEXT_POOL =
            EnumSet.of(Reason.POOL_EXHAUSTED, Reason.POOL_DRAINING, Reason.POOL_SEALED, Reason.NO_SUCH_POOL);

    /** These two values record what the first attempt did with the claim that the home segment named. */
    private static final long USED = 0;

    private static final long SKIPPED = 1;

    private final PoolGroupAccess access;
    private final AllocationSpec spec;
    private final CallContext context;
    private ResolvedGroup group;
    private List<PoolEntry> pools;
    /** The index of the first pool to try. The search wraps around. */
    private int firstPool;

    private @Nullable String firstPoolId;
    private GroupReservations reservations = GroupReservations.NONE;
    /** The pool whose reservation precedes the holder's holds in other pools, or null. */
    private @Nullable PoolEntry reservedPool;
    /** The pools that have only suspect addresses left, with the time since which the first has been suspect. */
    private final Map<Integer, Long> suspectSince = new HashMap<>();

    /** The rejection of a pool whose free addresses all wait for a session table, or null. */
    private @Nullable Problem tableWait;

    private boolean isLastResort;
    private int attempts;
    private boolean homeAsked;
    private boolean triedHolds;
    /** True if this call created an allocation, even if that did not become the binding. */
    private boolean created;

    /** The command id of the last provisional offer that this call has created; 0 for none. */
    private long ownOfferId;

    private boolean onlyDraining = true;

    private final boolean isPinning;
    private long commandId;
    /** The allocation in another segment that the home segment has named under the current command id. */
    private BindingCommand.@Nullable Holding pinned;

    private PoolGroupAllocator(
            PoolGroupAccess access, ResolvedGroup group, AllocationSpec spec, long commandId, CallContext context) {
        this.access = access;
        this.group = group;
        this.pools = List.of();
        this.spec = spec;
        this.context = context;
        this.isPinning = spec.idempotency().hasReceipts();
        this.commandId = commandId;
    }

    static CompletableFuture<Granted> allocate(
            PoolGroupAccess access,
            GroupEntry group,
            AllocationSpec spec,
            @Nullable String firstPoolId,
            long commandId,
            CallContext context) {
        return access.resolve(group, context).thenCompose(found -> {
            PoolGroupAllocator allocator = new PoolGroupAllocator(access, found, spec, commandId, context);
            allocator.firstPoolId = firstPoolId;
            allocator.choosePools();
            return allocator.start();
        });
    }

    private void choosePools() {
        List<PoolEntry> candidates = group.candidates(spec.ip(), spec.prefixLength());
        reservations = GroupReservations.find(spec, candidates, context);
        pools = reservations.poolsFirst(candidates);
        if (spec.login() != null) {
            pools = withFullPoolsLast(pools);
        }
        firstPool = 0;
        tableWait = null;
        isLastResort = false;
    }

    /** Asking a full pool costs a command and a round trip. The local replica may lag, so such pools are still tried last. */
    private List<PoolEntry> withFullPoolsLast(List<PoolEntry> candidates) {
        List<PoolEntry> ordered = new ArrayList<>(candidates.size());
        List<PoolEntry> full = new ArrayList<>();
        for (PoolEntry pool : candidates) {
            if (pool.spec().id().equals(firstPoolId)) {
                ordered.add(0, pool);
            } else {
                (isFull(pool) ? full : ordered).add(pool);
            }
        }
        ordered.addAll(full);
        return ordered;
    }

    /**
     * True only if no address is left even for a subscriber with a reservation or a hold. The counters cannot show that for a
     * pool with exclusions, because they include allocations that were excluded later. A large group trusts them
     * anyway, or each login would send a command to each of its full pools.
     */
    private boolean isFull(PoolEntry pool) {
        PoolUsage usage = context.directory().usage(pool.instance());
        return usage != null
                && usage.allocated() == usage.size()
                && usage.toVacate() == 0
                && (pool.spec().exclusions().isEmpty() || group.entry().pools().size() > SMALL_GROUP_POOLS_MAX);
    }

    /* Existing allocations */

    private CompletableFuture<Granted> start() {
        attempts++;
        if (attempts > PoolGroupAccess.ATTEMPTS_MAX) {
            return CompletableFuture.failedFuture(Problem.retry(
                            Reason.OVERLOADED,
                            RETRY_AFTER,
                            "Concurrent requests keep changing the allocation of subscriber %s in pool group %s. Try again.",
                            spec.holder().subscriber(),
                            group.entry().id())
                    .exception());
        }
        return access.reader()
                .holderState(group.entry(), spec.holder(), context)
                .thenCompose(hints -> checkReservations(withSuspectsAsHolds(hints)));
    }

    /** An API request returns to the holder's suspect address as to a hold. A login has chosen its first pool by its line. */
    private PoolGroupReader.HolderState withSuspectsAsHolds(PoolGroupReader.HolderState hints) {
        if (spec.login() != null || hints.suspects().isEmpty()) {
            return hints;
        }
        Stream<PoolEntry> withSuspect =
                hints.suspects().stream().flatMap(lease -> Stream.ofNullable(group.pool(lease.instance())));
        return new PoolGroupReader.HolderState(
                hints.bound(),
                hints.allocations(),
                Stream.concat(withSuspect, hints.reclaimablePools().stream()).toList(),
                hints.suspects());
    }

    /** A session that may be running keeps its suspect address. After its Stop, the address counts as a hold. */
    private boolean mayContinueSuspect(PoolGroupReader.HolderState hints) {
        return firstPoolId != null
                && hints.reclaimablePools().stream()
                        .noneMatch(pool -> pool.spec().id().equals(firstPoolId));
    }

    private CompletableFuture<Granted> checkReservations(PoolGroupReader.HolderState hints) {
        reservedPool = null;
        if (reservations.units().isEmpty()
                || !hints.allocations().isEmpty()
                || mayContinueSuspect(hints)
                || !spec.acceptsAnyAddress()) {
            return checkHints(hints);
        }
        return access.reader()
                .poolsThatCanGrant(reservations.units(), spec.holder().subscriber(), context)
                .thenCompose(available -> {
                    // Of several reservations, the holder keeps the one that it has used.
                    reservedPool = Stream.concat(hints.reclaimablePools().stream(), pools.stream())
                            .filter(pool -> available.contains(pool.instance()))
                            .findFirst()
                            .map(pool -> group.pool(pool.instance()))
                            .orElse(null);
                    pools = pools.stream()
                            .sorted(Comparator.comparing(pool -> !pool.equals(reservedPool)))
                            .toList();
                    return checkHints(hints);
                });
    }

    private boolean mayReturnTo(PoolEntry pool) {
        return spec.acceptsAnyAddress() && (reservedPool == null || reservedPool.instance() == pool.instance());
    }

    /** A pinning request first asks the home segment if the local hints point to another segment. */
    private CompletableFuture<Granted> checkHints(PoolGroupReader.HolderState hints) {
        boolean isElsewhere = hints.bound() != null
                || hints.allocations().stream().anyMatch(held -> !isInHome(held))
                || hints.reclaimablePools().stream().anyMatch(pool -> !group.isHome(pool));
        if (!isPinning || !isElsewhere) {
            return followHints(hints);
        }
        return Futures.either(
                readBinding(
                        pools.get(0),
                        context.withDeadline(TargetPins.deadline(spec.idempotency(), context.deadlineNanos()))),
                this::onBinding,
                problem -> {
                    if (isUnbound(problem)) {
                        return followHints(new PoolGroupReader.HolderState(
                                null, hints.allocations(), hints.reclaimablePools(), hints.suspects()));
                    }
                    Allocation claimed = hints.bound();
                    if (claimed == null
                            || group.pool(claimed.instance()) == null
                            || !TargetPins.maySkip(spec.idempotency(), problem)) {
                        return restartIfGroupChanged(problem);
                    }
                    pinned = BindingCommand.Holding.of(
                            claimed); // a known claim can be confirmed without the home segment
                    return confirmClaim(claimed);
                });
    }

    private boolean isInHome(Allocation allocation) {
        PoolEntry pool = group.pool(allocation.instance());
        return pool != null && group.isHome(pool);
    }

    /**
     * Tries the local hints in order: a claim, an allocation in the home segment, one elsewhere, and an address on hold
     * unless a reservation precedes it.
     */
    private CompletableFuture<Granted> followHints(PoolGroupReader.HolderState hints) {
        Allocation claimed = hints.bound();
        if (claimed != null && group.pool(claimed.instance()) != null) {
            return confirmClaim(claimed);
        }
        for (Allocation held : hints.allocations()) {
            PoolEntry pool = group.pool(held.instance());
            if (pool != null && group.isHome(pool)) {
                return tryPoolsFrom(pool);
            }
        }
        for (Allocation held : hints.allocations()) {
            if (group.pool(held.instance()) != null) {
                return claim(claimed == null ? null : BindingCommand.Holding.of(claimed), held);
            }
        }
        if (!triedHolds) {
            triedHolds = true;
            for (PoolEntry pool : hints.reclaimablePools()) {
                if (group.pool(pool.instance()) != null && !group.isHome(pool) && mayReturnTo(pool)) {
                    return reclaimHeldAddress(pool);
                }
            }
        }
        return tryPool(0);
    }

    private Allocation recordCreated(PoolCommands.Result result) {
        Allocation offered = result.accepted().allocations().get(0);
        if (result.accepted().changed()) {
            created = true;
            ownOfferId = offered.commandId();
        }
        return offered;
    }

    /** Asks a pool for the address that it holds for the subscriber. The local replica may be wrong about the hold. */
    private CompletableFuture<Granted> reclaimHeldAddress(PoolEntry pool) {
        return Futures.either(
                access.commands()
                        .submit(
                                pool.spec().id(),
                                isPinning ? context.ids().next() : commandId,
                                spec.idempotency(),
                                found -> spec.confirmClaim(
                                        found, 0, true, context.ids().next()),
                                context),
                result -> claim(null, recordCreated(result)),
                problem -> PoolGroupAccess.isGone(problem) ? tryPool(0) : failed(problem));
    }

    /* Bindings outside the home segment */

    /**
     * Confirms the claimed allocation. If that has ended, the pool offers the address that it holds for the subscriber,
     * if any.
     */
    private CompletableFuture<Granted> confirmClaim(Allocation binding) {
        PoolEntry pool = group.pool(binding.instance());
        if (isPinning && !BindingCommand.Holding.of(binding).equals(pinned)) {
            return checkHome(pools.get(0), () -> tryPool(0));
        }
        if (pool == null) {
            return removeClaim(binding);
        }
        boolean completesOffer = spec.makesClaim() && spec.isOffer() && created && binding.commandId() == ownOfferId;
        return Futures.either(
                access.commands()
                        .submit(
                                pool.spec().id(),
                                commandId,
                                found -> deduplicated(
                                        spec.confirmClaim(
                                                found,
                                                binding.generation(),
                                                !completesOffer && mayReturnTo(pool),
                                                completesOffer
                                                        ? ownOfferId
                                                        : context.ids().next()),
                                        TargetPins.key(binding)),
                                context),
                result -> onClaimConfirmed(binding, result),
                problem -> PoolGroupAccess.isGone(problem) ? removeClaim(binding) : failed(problem));
    }

    /**
     * Adds deduplication to a command.
     *
     * @param subject keeps the receipt for one allocation from answering a command about another
     */
    private Command deduplicated(Command command, Object... subject) {
        return isPinning
                ? spec.idempotency().once(command, subject)
                : spec.idempotency().withAge(command);
    }

    /** Moves on to the next command id, because the pinned allocation has ended and the step had no effect. */
    private void unpin() {
        if (isPinning) {
            commandId = CommandIds.after(commandId);
            pinned = null;
            homeAsked = false;
        }
    }

    private CompletableFuture<Granted> onClaimConfirmed(Allocation binding, PoolCommands.Result result) {
        Allocation current = result.accepted().allocations().get(0);
        // A restore can change the generation as a move does. Only the outcome's count tells the two apart.
        boolean hasMoved = (spec.makesClaim() || result.isReplay())
                && result.accepted().count() == 0
                && PoolGroupAccess.isBound(binding, current);
        if (!hasMoved && !BindingCommand.Holding.of(current).equals(BindingCommand.Holding.of(binding))) {
            unpin();
            Allocation offered = recordCreated(result);
            return result.isReplay()
                    ? checkHome(pools.get(0), () -> tryPool(0))
                    : claim(BindingCommand.Holding.of(binding), offered);
        }
        Prefix requested = spec.acceptsAnyAddress() ? null : RequestValidator.address(spec.ip());
        if (requested != null && !current.prefix().contains(requested)) {
            return CompletableFuture.failedFuture(Problem.of(
                            Reason.ADDRESS_TAKEN,
                            "Subscriber %s already holds %s in pool %s. Release that address before you request another.",
                            spec.holder().subscriber(),
                            current.prefix(),
                            current.poolId())
                    .exception());
        }
        return CompletableFuture.completedFuture(
                new Granted(new AllocationView(current, result.pool()), created, result.token()));
    }

    /** Removes a claim whose allocation has ended, or whose pool has left the pool group. */
    private CompletableFuture<Granted> removeClaim(Allocation binding) {
        unpin();
        return Futures.either(
                access.claim(group, spec.holder(), BindingCommand.Holding.of(binding), null, context),
                response -> response.binding().isPresent()
                        ? useBinding(response.binding().get())
                        : tryPool(0),
                this::restartIfGroupChanged);
    }

    /** Claims an allocation in the home segment, and then confirms whichever allocation is the binding. */
    private CompletableFuture<Granted> claim(BindingCommand.@Nullable Holding expected, Allocation offered) {
        return Futures.either(
                access.claim(group, spec.holder(), expected, offered, context),
                response -> {
                    if (response.binding().isEmpty()) {
                        return start(); // the expected claim was removed concurrently
                    }
                    Allocation binding = response.binding().get();
                    return PoolGroupAccess.isBound(binding, offered)
                            ? confirmClaim(binding)
                            : withdrawOffer(offered).thenCompose(withdrawn -> useBinding(binding));
                },
                this::restartIfGroupChanged);
    }

    /** Withdraws an offer whose claim lost. If that fails, the offer expires by itself. */
    private CompletableFuture<Boolean> withdrawOffer(Allocation offered) {
        PoolEntry pool = group.pool(offered.instance());
        return pool == null
                ? CompletableFuture.completedFuture(false)
                : access.router()
                        .submit(
                                pool.segment(),
                                context.ids().next(),
                                new WithdrawOffer(pool.instance(), spec.holder(), offered.generation()),
                                context)
                        .handle((result, thrown) -> thrown == null);
    }

    /** Continues with the binding that the home segment returned. */
    private CompletableFuture<Granted> useBinding(Allocation binding) {
        attempts++;
        if (attempts > PoolGroupAccess.ATTEMPTS_MAX) {
            return start();
        }
        PoolEntry pool = group.pool(binding.instance());
        return pool != null && group.isHome(pool) ? tryPoolsFrom(pool) : confirmClaim(binding);
    }

    /* New allocations */

    private CompletableFuture<Granted> tryPoolsFrom(PoolEntry pool) {
        firstPool = Math.max(0, pools.indexOf(pool));
        return tryPool(0);
    }

    private CompletableFuture<Granted> tryPool(int index) {
        if (index == pools.size()) {
            if (tableWait != null) { // a short wait is better than an address that may be in use
                return failed(tableWait);
            }
            return isLastResort || suspectSince.isEmpty() ? CompletableFuture.failedFuture(exhausted()) : trySuspects();
        }
        PoolEntry pool = pools.get((firstPool + index) % pools.size());
        if (group.isHome(pool)) {
            homeAsked = true;
            return Futures.either(
                    access.commands()
                            .submit(
                                    pool.spec().id(),
                                    commandId,
                                    found -> deduplicated(inRound(spec.allocateInHome(group.view(), found))),
                                    context),
                    this::onHomeAllocation,
                    problem -> onPoolRejected(problem, index));
        }
        return homeAsked ? offer(pool, index) : checkHome(pool, () -> offer(pool, index));
    }

    private CompletableFuture<Granted> onHomeAllocation(PoolCommands.Result result) {
        Allocation binding = result.accepted().allocations().get(0);
        PoolEntry pool = group.pool(binding.instance());
        return pool != null && group.isHome(pool)
                ? CompletableFuture.completedFuture(new Granted(
                        new AllocationView(binding, pool), result.accepted().changed(), result.token()))
                : onBinding(new PoolGroupAccess.BindingResult(Optional.of(binding), result.token(), result.isReplay()));
    }

    /** Reads the binding from the home segment. This must precede any offer in another segment. */
    private CompletableFuture<Granted> checkHome(PoolEntry pool, Supplier<CompletableFuture<Granted>> ifUnbound) {
        return Futures.either(
                readBinding(pool, context),
                this::onBinding,
                problem -> isUnbound(problem) ? ifUnbound.get() : restartIfGroupChanged(problem));
    }

    /**
     * Fails with a problem that {@link #isUnbound} accepts if the home segment has no binding for the holder. The
     * command targets the reserved pool, because the home segment would otherwise allocate an address on hold.
     */
    private CompletableFuture<PoolGroupAccess.BindingResult> readBinding(PoolEntry pool, CallContext step) {
        homeAsked = true;
        Command read = reservedPool == null
                ? spec.findBinding(group.view(), pool)
                : spec.allocateInHome(group.view(), reservedPool);
        return access.submitToHome(group, commandId, deduplicated(read), step);
    }

    /** The home segment rejects a target pool only after it has found no binding. */
    private boolean isUnbound(Problem problem) {
        return problem.reason() == Reason.NO_SUCH_ALLOCATION
                || (reservedPool != null && TRY_NEXT_POOL.contains(problem.reason()));
    }

    /** Continues with the home segment's response to a {@code TakeBinding}. */
    private CompletableFuture<Granted> onBinding(PoolGroupAccess.BindingResult response) {
        Allocation binding = response.binding().orElseThrow();
        boolean isMember = group.pool(binding.instance()) != null;
        if (!isPinning || isInHome(binding) || (isMember && !response.isReplay())) {
            return accept(binding);
        }
        // A claim in a pool outside the pool group is skipped without asking that pool, so the home segment records the
        // skip. Otherwise a retry would use the claim once the pool is back in the pool group.
        List<Long> decision = List.of(response.isReplay() ? USED : SKIPPED);
        return new TargetPins(access.router())
                .pin(group.entry().home(), CommandIds.after(~commandId), spec.idempotency(), decision, context)
                .thenCompose(recorded ->
                        recorded.get(0) == SKIPPED ? skip(binding, response.isReplay()) : reuse(binding, isMember));
    }

    private CompletableFuture<Granted> accept(Allocation binding) {
        pinned = BindingCommand.Holding.of(binding);
        return useBinding(binding);
    }

    private CompletableFuture<Granted> skip(Allocation binding, boolean isReplay) {
        if (!isReplay) {
            return removeClaim(binding);
        }
        unpin(); // the claim may be in use again by now
        return checkHome(pools.get(0), () -> tryPool(0));
    }

    private CompletableFuture<Granted> reuse(Allocation binding, boolean isMember) {
        return isMember
                ? accept(binding)
                : failed(Problem.of(
                        Reason.REQUEST_ID_REUSED,
                        "This request_id was already used for an allocation in pool %s, which has since left pool"
                                + " group %s. Use a new request_id.",
                        binding.poolId(),
                        group.entry().id()));
    }

    private CompletableFuture<Granted> offer(PoolEntry pool, int index) {
        return Futures.either(
                access.commands()
                        .submit(
                                pool.spec().id(),
                                context.ids().next(), // a fresh id is safe: no caller sees an unclaimed offer
                                found -> inRound(spec.provisionalOffer(found)),
                                context),
                result -> claim(null, recordCreated(result)),
                problem -> onPoolRejected(problem, index));
    }

    private CompletableFuture<Granted> onPoolRejected(Problem problem, int index) {
        if (awaitsTable(problem) && reservedPool == null) { // a subscriber with a reservation waits for that address
            tableWait = problem;
        } else if (!TRY_NEXT_POOL.contains(problem.reason())) {
            return restartIfGroupChanged(problem);
        }
        if (hasOnlySuspects(problem)) {
            suspectSince.put(pools.get((firstPool + index) % pools.size()).instance(), Long.valueOf(problem.field()));
        }
        onlyDraining &= problem.reason() == Reason.POOL_DRAINING;
        return tryPool(index + 1);
    }

    private static boolean awaitsTable(Problem problem) {
        return problem.reason() == Reason.SEGMENT_RECOVERING
                && (problem.message().contains(SyncCommand.TABLE_WAIT_REFUSAL)
                        || problem.message().contains(LearningCommand.UNVOUCHED_REFUSAL));
    }

    /** True if the pool would serve the command as a {@link LastResort}. */
    static boolean hasOnlySuspects(Problem problem) {
        return problem.reason() == Reason.POOL_EXHAUSTED && problem.field() != null;
    }

    /** Starts a second round, in which the pool with the oldest suspect address comes first. */
    private CompletableFuture<Granted> trySuspects() {
        isLastResort = true;
        pools = new ArrayList<>(pools);
        pools.sort(Comparator.comparingLong(pool -> suspectSince.getOrDefault(pool.instance(), Long.MAX_VALUE)));
        firstPool = 0;
        return tryPool(0);
    }

    private Command inRound(Command command) {
        return isLastResort ? new LastResort(command) : command;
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
                                "All pools of pool group %s are full (%d tried). Add or enlarge a pool.",
                                group.entry().id(),
                                pools.size())
                        .exception();
    }

    /**
     * Restarts with the current pool list if the home segment knows a later revision. Any other error fails the call.
     */
    private CompletableFuture<Granted> restartIfGroupChanged(Problem problem) {
        if (problem.reason() != Reason.POOL_CHANGED) {
            return failed(problem);
        }
        return access.refresh(group.entry(), context).thenCompose(found -> {
            group = found;
            choosePools();
            homeAsked = false;
            return start();
        });
    }

    private static CompletableFuture<Granted> failed(Problem problem) {
        return CompletableFuture.failedFuture(problem.exception());
    }
}
