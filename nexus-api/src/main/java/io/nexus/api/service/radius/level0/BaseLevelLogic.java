package io.nexus.api.service.radius.level0;

import io.nexus.api.common.concurrent.Futures;
import io.nexus.api.error.Problem;
import io.nexus.api.error.Problems;
import io.nexus.api.service.AllocationView;
import io.nexus.api.service.Requests;
import io.nexus.api.service.access.CallContext;
import io.nexus.api.service.allocation.AllocationService;
import io.nexus.api.service.allocation.BngReleaseService;
import io.nexus.api.service.lookup.LookupService;
import io.nexus.api.service.pool.PoolService;
import io.nexus.api.service.radius.packet.RadiusPacket;
import io.nexus.api.service.radius.session.LoginTransaction;
import io.nexus.api.service.radius.session.RadiusLease;
import io.nexus.api.service.radius.session.RadiusSessions;
import io.nexus.api.service.radius.session.SessionLogic;
import io.nexus.api.service.radius.session.SessionLogic.Policy;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.RadiusAttribute;
import io.nexus.statemachine.model.Reason;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Handles logins and accounting at feature level 0, which has one lease for each user name.
 *
 * <p>Start and Interim-Update renew the subscriber's leases, and allocate a reported address again if its lease has
 * expired. Stop releases them. Accounting-On and Accounting-Off release all leases of the BNG. A report releases only
 * leases that were allocated through its BNG, and never a permanent allocation. Only the leaders of the affected pools
 * are contacted, so an unavailable leader does not delay other pools.
 *
 * <p>Thread-safe, never blocks; futures fail with {@link io.nexus.api.error.ProblemException}.
 */
public final class BaseLevelLogic implements SessionLogic {
    private static final long MILLIS_PER_SECOND = 1_000;
    private static final Set<Reason> ALREADY_RELEASED = Set.of(Reason.NO_SUCH_ALLOCATION, Reason.GENERATION_CHANGED);

    private final AllocationService allocations;
    private final LookupService lookups;
    private final PoolService pools;
    private final BaseLevelRestarts restarts;
    private final InstantSource clock;
    private final BaseLevelSessions sessions;

    public BaseLevelLogic(
            AllocationService allocations,
            LookupService lookups,
            PoolService pools,
            BngReleaseService bngReleases,
            RadiusSessions sessions,
            InstantSource clock) {
        this.allocations = allocations;
        this.lookups = lookups;
        this.pools = pools;
        this.restarts = new BaseLevelRestarts(bngReleases, clock);
        this.clock = clock;
        this.sessions = new BaseLevelSessions(sessions);
    }

    @Override
    public CompletableFuture<LoginTransaction> begin(RadiusPacket packet, Policy policy, CallContext context) {
        return sessions.begin(packet, context).thenApply(login -> new BaseLevelLogin(allocations, sessions, login));
    }

    @Override
    public CompletableFuture<Void> report(RadiusPacket packet, boolean isStop, String space, CallContext context) {
        return isStop
                ? stop(packet.requireSubscriber(), space, context)
                : renew(packet.requireSubscriber(), space, context);
    }

    @Override
    public CompletableFuture<Void> restart(RadiusPacket packet, CallContext context) {
        return restarts.report(packet, context);
    }

    /* --------------- Start and Interim-Update --------------- */

    private CompletableFuture<Void> renew(RadiusPacket packet, String space, CallContext context) {
        return sessions.status(packet, context).thenCompose(status -> switch (status) {
            case LATEST ->
                lookups.bySubscriberLocal(packet.subscriber(), context)
                        .thenCompose(
                                views -> allocate(requestsForLatestSession(packet, space, views, context), context))
                        .thenCompose(done -> sessions.reported(packet, context));
            case SUPERSEDED ->
                readFromLeaders(packet, space, context)
                        .thenCompose(views -> allocate(renewalsAtBng(packet, views), context));
            case STOPPED -> CompletableFuture.completedFuture(null);
        });
    }

    private CompletableFuture<Void> allocate(List<AllocateRequest> requests, CallContext context) {
        return CompletableFuture.allOf(requests.stream()
                .map(request -> allocations.allocate(request, context))
                .toArray(CompletableFuture[]::new));
    }

    /**
     * Returns renewals for the leases at this BNG, which is all that a superseded session may keep. It cannot renew a
     * lease that moved to the latest session's BNG, or one for which its BNG reports another address.
     */
    private List<AllocateRequest> renewalsAtBng(RadiusPacket packet, List<AllocationView> views) {
        List<AllocateRequest> requests = new ArrayList<>();
        for (AllocationView view : views) {
            PoolEntry pool = view.pool();
            if (pool != null && hasNoDuid(view) && isAllocatedAtBng(packet, view) && mayBeUsed(packet, view)) {
                requests.add(renewal(packet, pool, view.allocation()));
            }
        }
        return requests;
    }

    /** A BNG may omit a kind of address, but if it reports one kind, it reports every address of that kind. */
    private static boolean mayBeUsed(RadiusPacket packet, AllocationView view) {
        Prefix prefix = view.allocation().prefix();
        List<Prefix> reported = packet.addresses();
        return reported.contains(prefix) || reported.stream().noneMatch(other -> kind(other) == kind(prefix));
    }

    private static RadiusAttribute kind(Prefix prefix) {
        return RadiusAttribute.defaultFor(prefix.family(), prefix.length());
    }

    /**
     * Returns the requests for the latest session: it renews its leases, takes over reported ones from another BNG, and
     * allocates reported addresses that it does not hold.
     */
    private List<AllocateRequest> requestsForLatestSession(
            RadiusPacket packet, String space, List<AllocationView> views, CallContext context) {
        List<AllocateRequest> requests = renewalsAtBng(packet, views);
        List<Prefix> missing = new ArrayList<>(packet.addresses());
        for (AllocationView view : views) {
            PoolEntry pool = view.pool();
            Prefix prefix = view.allocation().prefix();
            boolean isUsed = missing.remove(prefix);
            if (isUsed && pool != null && hasNoDuid(view) && !isAllocatedAtBng(packet, view)) {
                requests.add(renewal(packet, pool, view.allocation()));
            }
        }
        for (Prefix prefix : missing) {
            pools.containing(space, prefix, context)
                    .filter(pool -> isAllocatable(pool.spec(), prefix))
                    .ifPresent(pool -> requests.add(request(packet, pool, prefix, RadiusLease.seconds(pool.spec()))));
        }
        if (requests.isEmpty()) {
            pools.replicaFreshness()
                    .requireRecentCatalogue(); // the address may be in a pool that only other nodes know
        }
        return requests;
    }

    /** Returns false for addresses that are in use but never allocated: excluded static ones, and parts of a prefix. */
    private static boolean isAllocatable(PoolSpec pool, Prefix prefix) {
        AddressPlan plan = AddressPlan.of(pool);
        OptionalLong unit = plan.unit(prefix);
        return unit.isPresent() && !plan.isWithheld(unit.getAsLong());
    }

    private AllocateRequest renewal(RadiusPacket packet, PoolEntry pool, Allocation lease) {
        return request(packet, pool, lease.prefix(), renewalSeconds(pool.spec(), lease, clock.millis()));
    }

    private static AllocateRequest request(RadiusPacket packet, PoolEntry pool, Prefix prefix, long seconds) {
        return request(packet, pool.spec().id(), prefix.toString(), seconds);
    }

    /**
     * Returns the lease time for a renewal, normally the pool's current one. If the pool's lease time has been
     * shortened, the BNG still reports at the interval that it got at login. The renewal then lasts long enough for one
     * such report to be lost.
     */
    private static long renewalSeconds(PoolSpec pool, Allocation lease, long nowMillis) {
        long seconds = RadiusLease.seconds(pool);
        boolean isLonger = lease.expiresAtMillis() - lease.renewedAtMillis() > seconds * MILLIS_PER_SECOND;
        long secondsSinceReport = (nowMillis - lease.renewedAtMillis()) / MILLIS_PER_SECOND;
        return isLonger ? Math.max(seconds, 2 * secondsSinceReport + seconds / RadiusLease.REPORTS_PER_LEASE) : seconds;
    }

    /**
     * Builds an allocate request, which also renews a lease that the subscriber already has.
     *
     * @param poolId the id of a pool or a pool group
     * @param ip the requested address; empty for any
     * @param seconds the lease time, which must be positive: 0 would allocate permanently in a pool without a lease
     *     time
     */
    static AllocateRequest request(RadiusPacket packet, String poolId, String ip, long seconds) {
        return AllocateRequest.newBuilder()
                .setSubscriberId(packet.subscriber())
                .setPoolId(poolId)
                .setMac(packet.mac())
                .setIp(ip)
                .setTtlSeconds(seconds)
                .setGatewayId(packet.bngId())
                .setCircuitId(packet.circuit())
                .build();
    }

    /* --------------- Stop --------------- */

    /**
     * Checks only after the lookup whether the session is still the latest. That order is safe because the next login
     * writes its session record before it allocates anything.
     */
    private CompletableFuture<Void> stop(RadiusPacket packet, String space, CallContext context) {
        return readFromLeaders(packet, space, context)
                .thenCompose(views -> sessions.stop(packet, context)
                        .thenCompose(isLatest ->
                                isLatest ? release(packet, views, context) : CompletableFuture.completedFuture(null)));
    }

    /**
     * Reads the subscriber's allocations from the leaders. The local replica tells which pools to ask. The session's
     * own addresses add the pools of a login that the replica does not show yet.
     */
    private CompletableFuture<List<AllocationView>> readFromLeaders(
            RadiusPacket packet, String space, CallContext context) {
        return lookups.bySubscriberLocal(packet.subscriber(), context)
                .thenCombine(sessions.addresses(packet, context), (known, used) -> {
                    Stream<String> poolsAtBng = known.stream()
                            .filter(view -> isLeasedAtBng(packet, view))
                            .map(view -> view.allocation().poolId());
                    Stream<String> poolsOfAddresses = used.stream()
                            .flatMap(prefix -> pools.containing(space, prefix, context).stream())
                            .map(pool -> pool.spec().id());
                    return Stream.concat(poolsAtBng, poolsOfAddresses)
                            .distinct()
                            .toList();
                })
                .thenCompose(poolIds -> {
                    if (poolIds.isEmpty()) {
                        pools.replicaFreshness().requireRecentCatalogue();
                    }
                    return Futures.all(poolIds.stream()
                            .map(id -> lookups.bySubscriber(
                                    packet.subscriber(), id, Requests.Freshness.LINEARIZABLE, context))
                            .toList());
                })
                .thenApply(found -> found.stream()
                        .flatMap(result -> result.allocations().stream())
                        .toList());
    }

    private CompletableFuture<Void> release(RadiusPacket packet, List<AllocationView> views, CallContext context) {
        return CompletableFuture.allOf(views.stream()
                .filter(view -> isLeasedAtBng(packet, view))
                .map(AllocationView::allocation)
                .map(allocation -> release(allocation, context))
                .toArray(CompletableFuture[]::new));
    }

    private CompletableFuture<Void> release(Allocation allocation, CallContext context) {
        ReleaseRequest request = ReleaseRequest.newBuilder()
                .setSubscriberId(allocation.holder().subscriber())
                .setPoolId(allocation.poolId())
                .setIp(allocation.prefix().toString())
                .setGeneration(allocation.generation())
                .setGatewayId(allocation.attachment().gateway())
                .build();
        return allocations.release(request, context).handle((done, thrown) -> {
            Problem problem = thrown == null ? null : Problems.of(thrown);
            if (problem != null && !ALREADY_RELEASED.contains(problem.reason())) {
                throw problem.exception();
            }
            return null;
        });
    }

    private static boolean isLeasedAtBng(RadiusPacket packet, AllocationView view) {
        return hasNoDuid(view)
                && isAllocatedAtBng(packet, view)
                && view.allocation().type() != AllocType.PERMANENT;
    }

    private static boolean isAllocatedAtBng(RadiusPacket packet, AllocationView view) {
        return view.allocation().attachment().gateway().equals(packet.bngId());
    }

    /** An allocation with a DUID belongs to a DHCPv6 client, and RADIUS leaves it alone. */
    private static boolean hasNoDuid(AllocationView view) {
        return view.allocation().holder().duid().length == 0;
    }
}
