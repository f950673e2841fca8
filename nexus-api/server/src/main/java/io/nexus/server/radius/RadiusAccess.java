package io.nexus.server.radius;

import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.cluster.common.concurrent.Scheduler;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.Problems;
import io.nexus.cluster.error.StatusTable;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.radius.plan.LoginPlan;
import io.nexus.server.radius.report.RadiusCounters;
import io.nexus.server.radius.session.GrantedLease;
import io.nexus.server.radius.session.LeaseSource;
import io.nexus.server.radius.session.RadiusLease;
import io.nexus.server.radius.session.RadiusSessions;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.allocation.AllocationService;
import io.nexus.server.service.allocation.AllocationService.Granted;
import io.nexus.server.service.allocation.LineLeaseService;
import io.nexus.server.service.events.RefusalQueue;
import io.nexus.server.service.pool.CatalogueServices;
import io.nexus.server.service.pool.PoolService;
import io.nexus.statemachine.model.IspSpec;
import io.nexus.statemachine.model.LoginPolicy;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives an authenticated user one lease for each address attribute, all of them or none. Thread-safe, never blocks; futures
 * fail with {@link io.nexus.cluster.error.ProblemException}.
 */
public final class RadiusAccess {
    private static final Logger LOG = LoggerFactory.getLogger(RadiusAccess.class);

    /** It is not empty, because FreeRADIUS would then remember that the whole realm needs no node. */
    private static final Map<String, List<String>> HEALTH_CHECK_REPLY =
            Map.of("Reply-Message", List.of("No address was assigned: equal logins have had no Start"));

    /** No Stop follows a rejection, so a rollback continues after the request's deadline. */
    private static final long ROLLBACK_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** The response waits this long for the rollback. */
    private static final long ROLLBACK_WAIT_MILLIS = 500;

    private final LineLeaseService leases;
    private final CatalogueServices catalogue;
    private final RadiusSessions records;
    private final LoginObserver observer;
    private final ReauthenticatingBngs reauthenticating = new ReauthenticatingBngs();
    private final LeaseSourceSelector selector;
    private final LoginCatchUp catchUp;
    private final RefusalQueue refusals;

    private final Scheduler scheduler;
    private final LogLimiter unstartedLog = new LogLimiter(Duration.ofMinutes(10));

    /** @param scheduler ends a response's wait for its rollback or for the catalogue */
    public RadiusAccess(
            AllocationService allocations,
            PoolService pools,
            CatalogueServices catalogue,
            RadiusSessions records,
            RadiusCounters counters,
            Scheduler scheduler) {
        this.scheduler = scheduler;
        this.leases = allocations.lineLeases();
        this.catalogue = catalogue;
        this.records = records;
        this.observer = new LoginObserver(counters.allocators(), counters.missingAttributes(), allocations.refusals());
        this.refusals = allocations.refusals();

        this.selector = new LeaseSourceSelector(pools, catalogue, leases);
        this.catchUp = new LoginCatchUp(catalogue.replicaFreshness(), scheduler);
    }

    public LoginObserver observer() {
        return observer;
    }

    /** Returns the queue to which this service adds the logins that it refuses. */
    public RefusalQueue refusals() {
        return refusals;
    }

    /** Returns the attributes of the Access-Accept, or none for a user whom Nexus does not serve. */
    public CompletableFuture<Map<String, List<String>>> accept(
            RadiusPacket packet, LoginOptions options, CallContext context) {
        return accept(packet, options, attributes -> true, context);
    }

    /**
     * Like {@link #accept(RadiusPacket, LoginOptions, CallContext)}, for a caller that builds the packet itself.
     *
     * @param fitsPacket tests the attributes, without Nexus' Class; if they do not fit, the login is rolled back
     */
    public CompletableFuture<Map<String, List<String>>> accept(
            RadiusPacket packet,
            LoginOptions options,
            Predicate<Map<String, List<String>>> fitsPacket,
            CallContext context) {
        Attempt attempt = new Attempt(packet, options.poolIds(), context);
        return Futures.guarded(() -> accept(attempt, options, fitsPacket, context))
                .whenComplete((attributes, thrown) -> {
                    if (thrown != null) {
                        attempt.record(attempt.blamedPoolId, Problems.of(thrown), "");
                    }
                });
    }

    /** One login, with what its refusal needs to be recorded. */
    private final class Attempt {
        final RadiusPacket packet;
        final Scope caller;
        final List<String> poolIds;
        /** The pool or pool group that has failed, or else the login's first one. */
        volatile String blamedPoolId;

        /** The login has waited for the replica of the catalogue. */
        volatile boolean hasWaited;

        Attempt(RadiusPacket packet, List<String> poolIds, CallContext context) {
            this.packet = packet;
            this.caller = context.scope();
            this.blamedPoolId = poolIds.isEmpty() ? "" : poolIds.get(0);
            this.poolIds = poolIds;
        }

        void record(String poolId, Problem problem, String preface) {
            refusals.add(packet.refused(poolId, problem.reason().name(), preface + problem.message(), caller)
                    .withLoginPools(poolIds));
        }
    }

    private CompletableFuture<Map<String, List<String>>> accept(
            Attempt attempt,
            LoginOptions options,
            Predicate<Map<String, List<String>>> fitsPacket,
            CallContext context) {
        RadiusPacket packet = attempt.packet;
        if (!options.acceptsUnmanaged()) {
            packet.requireSubscriber();
        }
        IspSpec isp =
                catalogue.isps().ofRealm(packet.realm(), !options.poolIds().isEmpty(), context);
        boolean isUnmanaged = options.poolIds().isEmpty() && isp == null;
        if (isUnmanaged) {
            catalogue.replicaFreshness().requireRecentCatalogue(); // the response is final, and the realm may be new
            if (!packet.realm().isEmpty()) {
                LeaseSourceSelector.requireRestoredCatalogue(context);
            }
        }
        List<String> poolIds = options.poolIds().isEmpty() && isp != null ? isp.pools() : options.poolIds();
        boolean namesUnknownPool = selector.namesUnknownPool(packet, options, context);
        return selector.select(packet, poolIds, isp, options, context).thenCompose(sources -> {
            boolean hasNoPool = isUnmanaged && sources.isEmpty();
            boolean mayBeNew = namesUnknownPool || (hasNoPool && !packet.realm().isEmpty());
            if (mayBeNew && !attempt.hasWaited) {
                attempt.hasWaited = true;
                CompletableFuture<?> caughtUp = hasNoPool && !options.acceptsUnmanaged()
                        ? catchUp.beforeRefusal(context)
                        : catchUp.beforeAcceptance(context);
                return caughtUp.thenCompose(done -> accept(attempt, options, fitsPacket, context));
            }
            if (!hasNoPool) {
                context.scope()
                        .requireRealmOf(packet.requireSubscriber()
                                .subscriber()); // the subscriber id may differ from the user name
                return options.isStaticOnly()
                        ? login(attempt, sources, options, isp, fitsPacket, context)
                        : new OutdatedStatics(leases)
                                .end(packet, sources, poolIds, context)
                                .thenCompose(ended -> login(attempt, sources, options, isp, fitsPacket, context));
            }
            if (options.acceptsUnmanaged()) {
                if (!options.isStaticOnly()) {
                    observer.passedWithoutPool(packet, context.scope());
                }
                return CompletableFuture.completedFuture(Map.of());
            }
            if (!packet.realm().isEmpty() && !context.scope().isUnlimited()) {
                throw Scope.outside("Realm " + packet.realm()); // the same error as for another tenant's realm
            }
            throw Problem.field("pool_id", "is missing, and no ISP has the realm of the user name")
                    .exception();
        });
    }

    private CompletableFuture<Map<String, List<String>>> login(
            Attempt attempt,
            List<LeaseSource> selected,
            LoginOptions options,
            @Nullable IspSpec isp,
            Predicate<Map<String, List<String>>> fitsPacket,
            CallContext context) {
        if (leases.awaitsFinalization()) {
            // The node refuses some logins from its replica alone, by rules that the leases of an older level may
            // not satisfy. Such an Access-Reject could end a running session, so no login gets a response.
            throw Problem.of(
                            Reason.UPGRADE_NOT_FINALIZED,
                            "The cluster accepts no logins until its upgrade is finalized. Upgrade every node, then run `nexus upgrade finalize`.")
                    .exception();
        }
        RadiusPacket packet = attempt.packet;
        LoginPolicy policy = options.policy(isp);
        long secondsMin = Math.max(
                RadiusLease.secondsMin(isp),
                (long) RadiusLease.REPORTS_PER_LEASE * options.interval().seconds());
        List<LeaseSource> sources = selected.stream()
                .map(source -> source.lastingAtLeast(secondsMin))
                .toList();
        LoginPlan.Policy linePolicy = new LoginPlan.Policy(
                sources,
                secondsMin,
                policy.rejectSecondLine(),
                isp,
                options.rejectsSecondLine() == null ? takeovers(sources, isp, context) : Set.of());
        Predicate<List<GrantedLease>> fits = leases ->
                fitsPacket.test(RadiusReply.attributes(packet, sources, leases, isp, "", options, Long.MAX_VALUE));
        return LineLogin.begin(leases, records, reauthenticating, packet, linePolicy, context)
                .thenCompose(login -> checkUnstartedLogins(packet, login)
                        ? CompletableFuture.completedFuture(HEALTH_CHECK_REPLY)
                        : allocateAll(attempt, login, sources, policy.admitPartial(), fits, context)
                                .thenCompose(leases -> login.commit(leases, context)
                                        .thenApply(classValue -> RadiusReply.attributes(
                                                packet,
                                                sources,
                                                leases,
                                                isp,
                                                options.sendsClass() ? classValue : "",
                                                options,
                                                ShownInterval.seconds(packet, sources, context.directory())))));
    }

    /** Warns of a name that gathers leases without a Start, and returns whether this login needs no address. */
    private boolean checkUnstartedLogins(RadiusPacket packet, LineLogin login) {
        if (!login.hasUnstartedLogins()) {
            return false;
        }
        if (unstartedLog.tryAcquire()) {
            LOG.atWarn()
                    .addKeyValue("subscriber", packet.subscriber())
                    .addKeyValue("bng", packet.bngId())
                    .log("A user name gathers leases without a Start. Add a no_address rule if it is a health check,"
                            + " or else repair the BNG's accounting.");
        }
        return login.isHealthCheck();
    }

    /** For a user without an ISP, all ISPs that use the address's pool must have chosen the takeover. */
    private static Set<LeaseSource> takeovers(List<LeaseSource> sources, @Nullable IspSpec isp, CallContext context) {
        Set<LeaseSource> takeovers = new HashSet<>();
        for (LeaseSource source : sources) {
            if (source.requested() != null) {
                List<IspSpec> deciders =
                        isp == null ? context.resolver().ispPools().usersOf(source.poolIds()) : List.of(isp);
                if (!deciders.isEmpty()
                        && deciders.stream().allMatch(each -> each.loginPolicy().takeOver())) {
                    takeovers.add(source);
                }
            }
        }
        return takeovers;
    }

    /** The result of one source: exactly one of granted and problem is null. */
    private record SourceResult(
            LeaseSource source,
            @Nullable Granted granted,
            @Nullable Problem problem) {
        /**
         * True if the address family is unavailable, as opposed to the login being refused. Pools resume one by one after a
         * restore, and all waiting subscribers would otherwise get a session with only the first family.
         */
        boolean isUnavailable(LineLogin login) {
            return problem != null
                    && problem.reason() != Reason.SEGMENT_RECOVERING
                    && source.requested() == null
                    && login.permitsPartialLogin(problem)
                    && (problem.reason() == Reason.POOL_EXHAUSTED
                            || problem.reason() == Reason.POOL_DRAINING
                            || StatusTable.row(problem.reason()).retryable());
        }
    }

    private CompletableFuture<List<GrantedLease>> allocateAll(
            Attempt attempt,
            LineLogin login,
            List<LeaseSource> sources,
            boolean admitsPartial,
            Predicate<List<GrantedLease>> fits,
            CallContext context) {
        // A partial login needs time left to respond after a Raft group has timed out.
        CallContext step = admitsPartial && sources.size() > 1
                ? context.withDeadline(Futures.partialDeadline(context.deadlineNanos(), 2))
                : context;
        return Futures.all(sources.stream()
                        .map(source -> login.allocate(source, step)
                                .handle((granted, thrown) ->
                                        new SourceResult(source, granted, thrown == null ? null : Problems.of(thrown))))
                        .toList())
                .thenCompose(results -> acceptOrRollBack(attempt, login, results, admitsPartial, fits, context));
    }

    private CompletableFuture<List<GrantedLease>> acceptOrRollBack(
            Attempt attempt,
            LineLogin login,
            List<SourceResult> results,
            boolean admitsPartial,
            Predicate<List<GrantedLease>> fits,
            CallContext context) {
        List<GrantedLease> leases = new ArrayList<>();
        List<SourceResult> failed = new ArrayList<>();
        Problem cause = null;
        for (SourceResult result : results) {
            if (result.granted != null) {
                leases.add(new GrantedLease(result.granted.view(), result.source));
            } else {
                failed.add(result);
                if (cause == null || !result.isUnavailable(login)) {
                    cause = result.problem;
                    attempt.blamedPoolId = result.source.id();
                }
            }
        }
        if (cause == null
                || (admitsPartial
                        && !leases.isEmpty()
                        && failed.stream().allMatch(result -> result.isUnavailable(login)))) {
            if (fits.test(leases)) {
                observer.granted(attempt.packet, leases);
                failed.forEach(result -> attempt.record(
                        result.source.id(),
                        Objects.requireNonNull(result.problem),
                        "The login continued without this address. "));
                return cause == null
                        ? CompletableFuture.completedFuture(leases)
                        : rollBack(login, failed, context).thenApply(done -> leases);
            }
            cause = Problem.of(
                    Reason.MESSAGE_TOO_LARGE, "With its addresses, the Access-Accept would exceed 4,096 octets.");
        }
        RuntimeException rejection = new LoginRefusedException(cause, login);
        return rollBack(login, results, context).thenCompose(done -> CompletableFuture.failedFuture(rejection));
    }

    /** Never fails: a lease that cannot be rolled back expires. */
    private CompletableFuture<Boolean> rollBack(LineLogin login, List<SourceResult> results, CallContext context) {
        CallContext step = context.withDeadline(System.nanoTime() + ROLLBACK_TIMEOUT_NANOS);
        CompletableFuture<Boolean> finished = CompletableFuture.allOf(results.stream()
                        .filter(result -> result.problem == null
                                || StatusTable.row(result.problem.reason()).retryable()
                                || result.source.poolIds().size() > 1)
                        .map(result -> login.rollBack(result.source, result.granted, step))
                        .toArray(CompletableFuture[]::new))
                .handle((done, thrown) -> thrown == null);
        if (!finished.isDone()) {
            scheduler.schedule(ROLLBACK_WAIT_MILLIS, () -> finished.complete(false));
        }
        return finished;
    }
}
