package io.nexus.api.transport.radius;

import io.nexus.api.common.concurrent.Futures;
import io.nexus.api.error.Problem;
import io.nexus.api.error.Problems;
import io.nexus.api.service.AllocationView;
import io.nexus.api.service.Requests;
import io.nexus.api.service.allocation.AllocationService;
import io.nexus.api.service.allocation.BngReleaseService;
import io.nexus.api.service.lookup.LookupService;
import io.nexus.api.service.pool.PoolService;
import io.nexus.api.transport.radius.packet.RadiusPacket;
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
 * Handles accounting at feature level 0, which has one lease for each user name and must behave like nodes of the first
 * release. {@link SessionAccounting} replaces it once the upgrade is finalized.
 *
 * <p>Start and Interim-Update renew the subscriber's leases, and allocate a reported address again if its lease has
 * expired. Stop releases them. Accounting-On and Accounting-Off release all leases of the BNG. A report releases only
 * leases that were allocated through its BNG, and a Stop never releases a permanent allocation. Only the leaders of the
 * affected pools are contacted, so an unavailable leader does not delay other pools.
 *
 * <p>Thread-safe, never blocks; futures fail with {@link io.nexus.api.error.ProblemException}.
 */
final class BaseLevelAccounting {
    private static final Requests.Freshness OWNERS = new Requests.Freshness("", 0, true);
    private static final Set<Reason> GONE = Set.of(Reason.NO_SUCH_ALLOCATION, Reason.GENERATION_CHANGED);

    private final AllocationService allocations;
    private final LookupService lookups;
    private final PoolService pools;
    private final BaseLevelRestarts restarts;
    private final InstantSource clock;
    private final RadiusSessions sessions;

    BaseLevelAccounting(
            AllocationService allocations,
            LookupService lookups,
            PoolService pools,
            BngReleaseService gateways,
            RadiusSessions sessions,
            InstantSource clock) {
        this.allocations = allocations;
        this.lookups = lookups;
        this.pools = pools;
        this.restarts = new BaseLevelRestarts(gateways, clock);
        this.clock = clock;
        this.sessions = sessions;
    }

    CompletableFuture<Void> restart(RadiusPacket packet, long deadlineNanos) {
        return restarts.report(packet, deadlineNanos);
    }

    /* --------------- Start and Interim-Update --------------- */

    CompletableFuture<Void> keep(RadiusPacket packet, String space, long deadlineNanos) {
        return sessions.standing(packet).thenCompose(standing -> switch (standing) {
            case LATEST ->
                lookups.known(packet.subscriber())
                        .thenCompose(held -> allocate(used(packet, space, held), deadlineNanos))
                        .thenCompose(kept -> sessions.reported(packet, deadlineNanos));
            case FORMER ->
                held(packet, space, deadlineNanos)
                        .thenCompose(held -> allocate(stillThere(packet, held), deadlineNanos));
            case STOPPED -> CompletableFuture.completedFuture(null);
        });
    }

    private CompletableFuture<Void> allocate(List<AllocateRequest> wanted, long deadlineNanos) {
        return CompletableFuture.allOf(wanted.stream()
                .map(request -> allocations.allocate(request, deadlineNanos))
                .toArray(CompletableFuture[]::new));
    }

    /**
     * Returns renewals for the leases at this BNG, which is all that a superseded session may keep. It cannot renew a
     * lease that moved to the latest session's BNG, or one for which its BNG reports another address.
     */
    private List<AllocateRequest> stillThere(RadiusPacket packet, List<AllocationView> holdings) {
        List<AllocateRequest> wanted = new ArrayList<>();
        for (AllocationView holding : holdings) {
            PoolEntry pool = holding.pool();
            if (pool != null && isPlain(holding) && isGivenThere(packet, holding) && mayBeUsed(packet, holding)) {
                wanted.add(extension(packet, pool, holding.allocation()));
            }
        }
        return wanted;
    }

    /** A BNG may omit a kind of address, but if it reports one kind, it reports every address of that kind. */
    private static boolean mayBeUsed(RadiusPacket packet, AllocationView holding) {
        Prefix prefix = holding.allocation().prefix();
        List<Prefix> named = packet.addresses();
        return named.contains(prefix) || named.stream().noneMatch(other -> kind(other) == kind(prefix));
    }

    private static RadiusAttribute kind(Prefix prefix) {
        return RadiusAttribute.defaultFor(prefix.family(), prefix.length());
    }

    /**
     * Returns the requests for the latest session: it renews its leases, takes over reported ones from another BNG, and
     * allocates reported addresses that it does not hold.
     */
    private List<AllocateRequest> used(RadiusPacket packet, String space, List<AllocationView> holdings) {
        List<AllocateRequest> wanted = stillThere(packet, holdings);
        List<Prefix> missing = new ArrayList<>(packet.addresses());
        for (AllocationView holding : holdings) {
            PoolEntry pool = holding.pool();
            Prefix prefix = holding.allocation().prefix();
            boolean isUsed = missing.remove(prefix);
            if (isUsed && pool != null && isPlain(holding) && !isGivenThere(packet, holding)) {
                wanted.add(extension(packet, pool, holding.allocation()));
            }
        }
        for (Prefix prefix : missing) {
            pools.around(space, prefix)
                    .filter(pool -> isGivenOut(pool.spec(), prefix))
                    .ifPresent(pool -> wanted.add(request(packet, pool, prefix, RadiusLease.seconds(pool.spec()))));
        }
        if (wanted.isEmpty()) {
            pools.ages().requireRecentCatalogue(); // the address may be in a pool that only other nodes know
        }
        return wanted;
    }

    /** Returns false for addresses that are in use but never allocated: excluded static ones, and parts of a prefix. */
    private static boolean isGivenOut(PoolSpec pool, Prefix prefix) {
        AddressPlan plan = AddressPlan.of(pool);
        OptionalLong unit = plan.unit(prefix);
        return unit.isPresent() && !plan.isWithheld(unit.getAsLong());
    }

    private AllocateRequest extension(RadiusPacket packet, PoolEntry pool, Allocation had) {
        return request(packet, pool, had.prefix(), RadiusLease.seconds(pool.spec(), had, clock.millis()));
    }

    private static AllocateRequest request(RadiusPacket packet, PoolEntry pool, Prefix prefix, long seconds) {
        return RadiusLease.request(packet, pool.spec().id(), prefix.toString(), seconds);
    }

    /* --------------- Stop --------------- */

    /**
     * Checks only after the lookup whether the session is still the latest. That order is safe because the next login
     * writes its session record before it allocates anything.
     */
    CompletableFuture<Void> stop(RadiusPacket packet, String space, long deadlineNanos) {
        return held(packet, space, deadlineNanos)
                .thenCompose(held -> sessions.stop(packet, deadlineNanos)
                        .thenCompose(isLatest -> isLatest
                                ? release(packet, held, deadlineNanos)
                                : CompletableFuture.completedFuture(null)));
    }

    /**
     * Reads the subscriber's allocations from the leaders. The local replica tells which pools to ask. The session's
     * own addresses add the pools of a login that the replica does not show yet.
     */
    private CompletableFuture<List<AllocationView>> held(RadiusPacket packet, String space, long deadlineNanos) {
        return lookups.known(packet.subscriber())
                .thenCombine(sessions.addresses(packet), (known, used) -> {
                    Stream<String> there = known.stream()
                            .filter(holding -> isLeasedThere(packet, holding))
                            .map(holding -> holding.allocation().poolId());
                    Stream<String> around = used.stream()
                            .flatMap(prefix -> pools.around(space, prefix).stream())
                            .map(pool -> pool.spec().id());
                    return Stream.concat(there, around).distinct().toList();
                })
                .thenCompose(poolIds -> {
                    if (poolIds.isEmpty()) {
                        pools.ages().requireRecentCatalogue();
                    }
                    return Futures.all(poolIds.stream()
                            .map(id -> lookups.bySubscriber(packet.subscriber(), id, OWNERS, deadlineNanos))
                            .toList());
                })
                .thenApply(found ->
                        found.stream().flatMap(one -> one.holdings().stream()).toList());
    }

    private CompletableFuture<Void> release(RadiusPacket packet, List<AllocationView> holdings, long deadlineNanos) {
        return CompletableFuture.allOf(holdings.stream()
                .filter(holding -> isLeasedThere(packet, holding))
                .map(AllocationView::allocation)
                .map(allocation -> release(allocation, deadlineNanos))
                .toArray(CompletableFuture[]::new));
    }

    private CompletableFuture<Void> release(Allocation allocation, long deadlineNanos) {
        ReleaseRequest request = ReleaseRequest.newBuilder()
                .setSubscriberId(allocation.owner().subscriber())
                .setPoolId(allocation.poolId())
                .setIp(allocation.prefix().toString())
                .setGeneration(allocation.causalLength())
                .setGatewayId(allocation.attachment().gateway())
                .build();
        return allocations.release(request, deadlineNanos).handle((done, thrown) -> {
            Problem problem = thrown == null ? null : Problems.of(thrown);
            if (problem != null && !GONE.contains(problem.reason())) {
                throw problem.exception();
            }
            return null;
        });
    }

    private static boolean isLeasedThere(RadiusPacket packet, AllocationView holding) {
        return isPlain(holding)
                && isGivenThere(packet, holding)
                && holding.allocation().type() != AllocType.PERMANENT;
    }

    private static boolean isGivenThere(RadiusPacket packet, AllocationView holding) {
        return holding.allocation().attachment().gateway().equals(packet.gateway());
    }

    /** An allocation with a DUID belongs to a DHCPv6 client, and RADIUS leaves it alone. */
    private static boolean isPlain(AllocationView holding) {
        return holding.allocation().owner().duid().length == 0;
    }
}
