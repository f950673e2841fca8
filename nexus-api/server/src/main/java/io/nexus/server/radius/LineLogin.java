package io.nexus.server.radius;

import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.cluster.error.Problem;
import io.nexus.server.radius.packet.ClassAttribute;
import io.nexus.server.radius.packet.PacketIdentity;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.radius.packet.Subscriber;
import io.nexus.server.radius.plan.IdentityOrder;
import io.nexus.server.radius.plan.LoginNumbers;
import io.nexus.server.radius.plan.LoginPlan;
import io.nexus.server.radius.plan.LoginPlan.Policy;
import io.nexus.server.radius.plan.UnstartedLogins;
import io.nexus.server.radius.session.GrantedLease;
import io.nexus.server.radius.session.LeaseSource;
import io.nexus.server.radius.session.RadiusSessions;
import io.nexus.server.radius.session.SessionEvidence;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.allocation.AllocationService.Granted;
import io.nexus.server.service.allocation.LineLeaseService;
import io.nexus.server.service.allocation.StaticAddressService.StaticAddress;
import io.nexus.server.service.directory.PoolDirectory.PoolUnit;
import io.nexus.server.service.read.StoredUnit;
import io.nexus.statemachine.allocator.session.LoginRule;
import io.nexus.statemachine.command.SessionCommand.RollBackLogin;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.UserNames;
import io.nexus.statemachine.rows.LearningRow;
import io.nexus.statemachine.rows.LineKeys;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Carries out the {@link LoginPlan} of one login. It asks the pools for the leases, which may be in different Raft groups, and
 * rolls them back if the login fails.
 *
 * <p>Each attempt has its own pending entry in a lease, so a rollback cannot undo a retransmission that has succeeded. No leader
 * sees all pools of a pool group, so a login whose user name has a lease in the group first waits for a read barrier in each of
 * them, for at most half of the request's time.
 */
record LineLogin(
        LineLeaseService leases,
        RadiusSessions sessions,
        ReauthenticatingBngs reauthenticating,
        LoginPlan.Request request,
        LoginPlan plan) {
    static CompletableFuture<LineLogin> begin(
            LineLeaseService leases,
            RadiusSessions sessions,
            ReauthenticatingBngs reauthenticating,
            RadiusPacket packet,
            Policy policy,
            CallContext context) {
        String problem = Ids.subscriberProblem(packet.subscriber());
        if (problem != null) {
            throw Problem.field("subscriber_id", "%s", problem).exception();
        }
        return fromReplica(leases, sessions, reauthenticating, packet, policy, context)
                .thenCompose(login -> login.caughtUp(login.plan.poolsToAwait(), context))
                .thenCompose(login -> BngFailover.prepare(login, context))
                .thenApply(LineLogin::checkOneLinePolicy);
    }

    /** Plans the login again once the replica has the acknowledged writes of these pools. */
    CompletableFuture<LineLogin> caughtUp(Collection<String> poolIds, CallContext context) {
        return poolIds.isEmpty()
                ? CompletableFuture.completedFuture(this)
                : Futures.all(poolIds.stream()
                                .map(poolId -> leases.statics()
                                        .catchUp(poolId, context)
                                        .thenApply(done -> true))
                                .toList())
                        .thenCompose(done -> fromReplica(
                                leases, sessions, reauthenticating, request.packet(), request.policy(), context));
    }

    private LineLogin checkOneLinePolicy() {
        if (plan.breaksOneLinePolicy()) {
            leases.ruleLog()
                    .decided(
                            LoginRule.ONE_LINE_POLICY,
                            request.subscriber().id(),
                            request.identity().sessionId(),
                            null);
            throw new LoginRefusedException(
                    Problem.of(
                            Reason.SUBSCRIBER_LIMIT,
                            "Subscriber %s is online on another line, and the policy allows one line for each user name.",
                            request.subscriber().id()),
                    this);
        }
        reauthenticating.observe(request);
        return this;
    }

    private static CompletableFuture<LineLogin> fromReplica(
            LineLeaseService leases,
            RadiusSessions sessions,
            ReauthenticatingBngs reauthenticating,
            RadiusPacket packet,
            Policy policy,
            CallContext context) {
        PacketIdentity identity = PacketIdentity.of(packet);
        String name = Ids.withLowerCaseRealm(Ids.subscriber(packet.subscriber()));
        LineKeys keys = identity.keys(LoginNumbers.of(packet, identity, name)).identity(Identity.of(name));
        for (int probe = 0; probe < IdentityOrder.PROBES; probe++) {
            keys.identity(identity.line().identity(name, identity.bng(), probe));
        }
        Predicate<StoredUnit> isOwn = unit -> LoginPlan.isOwnPool(unit.pool(), policy, context);
        Function<Subscriber, LineLogin> plan = subscriber -> {
            LoginPlan.Request request = new LoginPlan.Request(
                    packet,
                    identity,
                    subscriber,
                    policy,
                    context.directory(),
                    leases.uniqueNumber(context),
                    sessions.nowMillis(),
                    leases.renewsWithNewNasPort());
            return new LineLogin(leases, sessions, reauthenticating, request, new LoginPlan(request));
        };
        return Subscriber.find(leases, packet.subscriber(), keys, isOwn, context)
                .thenApply(found -> found.retain(isOwn))
                .thenCompose(found -> Futures.either(
                        orReserved(leases, found, Ids.subscriber(packet.subscriber()), policy, context),
                        subscriber -> CompletableFuture.completedFuture(plan.apply(subscriber)),
                        // A learning pool refuses the lookup as it would the login, which may deserve an Access-Reject.
                        problem ->
                                CompletableFuture.failedFuture(new LoginRefusedException(problem, plan.apply(found)))));
    }

    /**
     * A new name is stored with its realm in lower case, unless only its exact spelling leads to its reservation. That is so below
     * feature level 6, and if a pool has reservations for several spellings.
     */
    private static CompletableFuture<Subscriber> orReserved(
            LineLeaseService leases, Subscriber found, String exact, Policy policy, CallContext context) {
        if (!found.units().isEmpty() || found.isCrowded() || found.id().equals(exact)) {
            return CompletableFuture.completedFuture(found);
        }
        return Futures.all(policy.sources().stream()
                        .flatMap(source -> source.poolIds().stream())
                        .map(poolId -> needsExactSpelling(leases, exact, found.id(), poolId, context))
                        .toList())
                .thenApply(reserved -> reserved.contains(true) ? new Subscriber(exact, List.of(), false) : found);
    }

    private static CompletableFuture<Boolean> needsExactSpelling(
            LineLeaseService leases, String exact, String usual, String poolId, CallContext context) {
        CallContext step = context.withDeadline(Futures.partialDeadline(context.deadlineNanos(), 4));
        List<PoolUnit> units = context.directory().reservedFor(Claimant.subscriber(exact));
        boolean hasSeveralInAPool =
                units.stream().map(PoolUnit::instance).distinct().count() < units.size();
        return leases.hasReservation(exact, poolId, step)
                .thenCompose(isReserved -> !isReserved || hasSeveralInAPool
                        ? CompletableFuture.completedFuture(isReserved)
                        : leases.hasReservation(usual, poolId, step).thenApply(alsoReserved -> !alsoReserved));
    }

    CompletableFuture<Granted> allocate(LeaseSource source, CallContext context) {
        if (source.requested() == null) {
            return Futures.either(
                    lease(source, context),
                    CompletableFuture::completedFuture,
                    problem -> BngFailover.refuse(this, source, problem, context));
        }
        return Futures.either(moveAndLease(source, context), CompletableFuture::completedFuture, problem -> {
            if (problem.reason() != Reason.ADDRESS_RESERVED) {
                throw problem.exception();
            }
            // The login may have failed only because the replica lacks the latest move of its static address.
            return leases.statics()
                    .catchUp(source.id(), context)
                    .thenCompose(done -> movable(source, context) == null
                            ? CompletableFuture.failedFuture(problem.exception())
                            : moveAndLease(source, context));
        });
    }

    private @Nullable StaticAddress movable(LeaseSource source, CallContext context) {
        Prefix requested = source.requested();
        return requested == null
                ? null
                : leases.statics().movableTo(request.subscriber().id(), source.id(), requested, context);
    }

    /** Leases the requested address. If it is another name's static address, the login first tries to move it. */
    private CompletableFuture<Granted> moveAndLease(LeaseSource source, CallContext context) {
        String name = request.subscriber().id();
        StaticAddress moving = movable(source, context);
        if (moving == null) {
            return lease(source, context);
        }
        return leases.unit(moving.pool(), moving.unit())
                .thenCompose(unit -> UserNames.areRelated(moving.subscriber(), name)
                                && unit.filter(plan::isOnOtherLine).isPresent()
                        ? lease(source, context)
                        : leases.statics().move(moving, name, context).thenCompose(moved -> lease(source, context)));
    }

    private CompletableFuture<Granted> lease(LeaseSource source, CallContext context) {
        StoredUnit earlier = plan.staticLease(source);
        if (earlier != null) {
            return Futures.either(askSource(source, context), CompletableFuture::completedFuture, problem -> {
                if (problem.reason() == Reason.ADDRESS_TAKEN) {
                    disconnectReplaced(source, context); // the Stop frees the address for the next login
                }
                return CompletableFuture.failedFuture(
                        OwnSessionRefusal.explain(problem, earlier).exception());
            });
        }
        StoredUnit own = plan.leaseWithSharedIdentity(source);
        if (own == null) {
            return askSource(source, context);
        }
        return Futures.either(
                askPoolOf(own, source, context),
                CompletableFuture::completedFuture,
                problem -> problem.equals(LineLeaseService.REPLICA_BEHIND)
                        ? askSource(source, context)
                        : CompletableFuture.failedFuture(problem.exception()));
    }

    /** The lease that the replica shows may have ended. If its pool has no room for another, the rest of the group may. */
    private CompletableFuture<Granted> askPoolOf(StoredUnit own, LeaseSource source, CallContext context) {
        return Futures.either(
                leases.login(
                        plan.ask(source, own.pool().spec().id()),
                        List.of(own.row().holder()),
                        context),
                CompletableFuture::completedFuture,
                problem -> CompletableFuture.failedFuture(
                        problem.reason() == Reason.POOL_EXHAUSTED || problem.reason() == Reason.POOL_DRAINING
                                ? LineLeaseService.REPLICA_BEHIND.exception()
                                : problem.exception()));
    }

    private void disconnectReplaced(LeaseSource source, CallContext context) {
        StoredUnit earlier = plan.staticLease(source);
        if (earlier != null) {
            plan.replacedSessions(source, earlier)
                    .forEach(session -> leases.takeoverListener().replaced(earlier, session, context));
        }
    }

    private CompletableFuture<Granted> askSource(LeaseSource source, CallContext context) {
        LineLeaseService.Request asked = plan.ask(source, source.id());
        return Futures.either(
                        leases.login(asked, plan.identities(source), context),
                        CompletableFuture::completedFuture,
                        problem -> plan.retriesAfterCatchUp(problem)
                                ? caughtUp(source.poolIds(), context)
                                        .thenCompose(fresh -> askAgain(source, asked, fresh.plan, context))
                                : CompletableFuture.failedFuture(problem.exception()))
                .thenApply(granted -> {
                    plan.explainOtherPools(source, granted.view().allocation().poolId(), leases.ruleLog());
                    return granted;
                });
    }

    /**
     * Tries every identity, and then the pool of each of the line's leases. A group may lead an identity to its collided
     * address, while the pool of its other lease refuses any other identity.
     */
    private CompletableFuture<Granted> askAgain(
            LeaseSource source, LineLeaseService.Request asked, LoginPlan fresh, CallContext context) {
        CompletableFuture<Granted> result = leases.login(asked, fresh.allIdentities(source), context);
        for (StoredUnit own : fresh.leasesOfLineInGroup(source)) {
            result = Futures.either(
                    result,
                    CompletableFuture::completedFuture,
                    problem -> problem.equals(LineLeaseService.REPLICA_BEHIND)
                            ? askPoolOf(own, source, context)
                            : CompletableFuture.failedFuture(problem.exception()));
        }
        return result;
    }

    /** True if a failure of {@link #allocate} that is worth a retry may still leave a partial login. */
    boolean permitsPartialLogin(Problem failure) {
        return plan.permitsPartialLogin(failure);
    }

    /** Undoes {@link #allocate}. {@code granted} is null if its outcome is unknown or a rejection. */
    CompletableFuture<?> rollBack(LeaseSource source, @Nullable Granted granted, CallContext context) {
        List<String> poolIds = granted == null
                ? source.poolIds()
                : List.of(granted.view().allocation().poolId());
        return Futures.all(poolIds.stream()
                .map(poolId -> leases.submit(
                        poolId,
                        pool -> new RollBackLogin(
                                pool.instance(), request.subscriber().id(), request.attempt()),
                        context))
                .toList());
    }

    /** Records the accepted login. Returns the value of its Class attribute, or an empty string. */
    CompletableFuture<String> commit(List<GrantedLease> granted, CallContext context) {
        List<Allocation> allocations = new ArrayList<>();
        granted.forEach(lease -> allocations.add(lease.view().allocation()));
        request.policy().takeovers().forEach(source -> disconnectReplaced(source, context));
        CompletableFuture<Void> record = plan.isRenewal()
                ? CompletableFuture.completedFuture(null) // the record goes on showing the running session
                : sessions.loggedIn(request.packet(), request.identity(), granted, context);
        return record.thenApply(recorded -> granted.isEmpty()
                ? ""
                : ClassAttribute.of(plan.login(), allocations, leases.clusterTag())
                        .value());
    }

    /** Returns what shows that the login belongs to a running session. */
    SessionEvidence sessionEvidence() {
        SessionEvidence evidence = SessionEvidence.of(request.packet(), request.identity(), request.subscriber());
        return evidence == SessionEvidence.NONE && reauthenticating.includes(request)
                ? SessionEvidence.POSSIBLE
                : evidence;
    }

    /** Returns whether a pool of the login or of its user's leases is learning, so that an outdated lease may refuse it. */
    boolean involvesLearningPool() {
        Stream<PoolEntry> ofSources = request.policy().sources().stream()
                .flatMap(source -> source.poolIds().stream())
                .map(request.directory()::byId);
        return Stream.concat(ofSources, request.subscriber().leases().stream().map(StoredUnit::pool))
                .filter(Objects::nonNull)
                .map(pool -> request.directory().learning(pool.instance()))
                .anyMatch(row -> row != null && row.phase() == LearningRow.Phase.LEARNING);
    }

    /** True if the user name has several leases whose logins no Start has followed. */
    boolean hasUnstartedLogins() {
        return new UnstartedLogins(request).areGathering();
    }

    /** True if the login only repeats such logins, so that it needs no address. */
    boolean isHealthCheck() {
        return plan.isHealthCheck();
    }
}
