package io.nexus.server.service.allocation;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.Problems;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.crdt.Token;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.Outcomes;
import io.nexus.server.service.RequestValidator;
import io.nexus.server.service.Requests;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.bng.BngLookup;
import io.nexus.server.service.bng.BngStatus;
import io.nexus.server.service.directory.SegmentPools;
import io.nexus.server.service.pool.PoolCommands;
import io.nexus.server.service.read.ReplicaFreshness;
import io.nexus.statemachine.command.ClaimCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Command.ReleaseGateway;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.ReleasedPart;
import io.nexus.statemachine.command.SessionCommand;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.BngRow;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.roaringbitmap.RoaringBitmap;

/**
 * Releases the allocations that were made through one BNG. A full release is one command for each pool in which the
 * BNG has something, so it is atomic within a pool but not across pools. Thread-safe; never blocks. Futures fail with a {@code ProblemException}.
 */
public final class BngReleaseService {
    /** The number of pools that one call releases concurrently in a segment, or in a pool group. */
    private static final int IN_FLIGHT_MAX = 16;

    private final CommandRouter router;
    private final TargetPins pins;
    private final PoolCommands commands;
    private final InstantSource clock;
    private final ReplicaFreshness replicas;

    /** @param clock the lease clock */
    public BngReleaseService(CommandRouter router, ReplicaFreshness replicas, InstantSource clock) {

        this.router = router;
        this.replicas = replicas;
        this.clock = clock;
        this.pins = new TargetPins(router);
        this.commands = new PoolCommands(router);
    }

    /**
     * The number of allocations released in one pool.
     *
     * @param kept the addresses that the BNG kept without a lease. The command's outcome does not count them, so this is the
     *     count in the local replica just before the release.
     */
    public record PoolRelease(String poolId, long released, long kept, Token token) {
        private PoolRelease(String poolId, long released, Token token) {
            this(poolId, released, 0, token);
        }

        private PoolRelease plus(PoolRelease earlier) {
            return new PoolRelease(poolId, earlier.released + released, earlier.kept + kept, token);
        }
    }

    /**
     * The result of a call.
     *
     * @param pools the pools in which at least one allocation or kept address was released
     */
    public record Released(List<PoolRelease> pools) {
        public long total() {
            return pools.stream().mapToLong(PoolRelease::released).sum();
        }

        public long kept() {
            return pools.stream().mapToLong(PoolRelease::kept).sum();
        }
    }

    /**
     * Releases the BNG's allocations in a pool, a pool group, or all pools that this node knows. If the call fails
     * after some pools, a retry with the same request id releases the rest. A retry leaves out pools that were created,
     * or added to the group, after its first attempt.
     *
     * @param poolId the id of a pool or a pool group; empty for all pools
     * @param requestId empty for none
     */
    public CompletableFuture<Released> release(
            String bngId, String poolId, String requestId, long retryAgeMillis, CallContext context) {
        // The read barrier finds new pools. If it fails, the known pools still get the release.
        CompletableFuture<?> barrier = poolId.isEmpty()
                ? replicas.awaitCatalogue(
                        Requests.Freshness.LINEARIZABLE, Futures.partialDeadline(context.deadlineNanos(), 4))
                : CompletableFuture.completedFuture(null);
        return barrier.handle((caughtUp, thrown) -> true).thenCompose(done -> {
            requireBngId(bngId);
            context.scope().requireGateway(bngId);
            Set<Bng> silent = silentBngs(bngId, poolId, context);
            Idempotency idempotency = Idempotency.of(requestId, retryAgeMillis);
            Call call = new Call(bngId, silent, idempotency, context);
            long pinId = context.ids().of("pools of gateway release in " + poolId, bngId, idempotency.requestId());
            if (poolId.isEmpty()) {
                replicas.requirePoolOrRecentCatalogue(context.directory().all());
                // Instance numbers only grow, so the highest one stands for all pools that exist.
                long newest = context.directory().all().stream()
                        .mapToLong(PoolEntry::instance)
                        .max()
                        .orElse(0);
                return pins.pin(META_SEGMENT, pinId, idempotency, List.of(newest), context)
                        .thenCompose(first -> call.releaseInAllPools(first.get(0)));
            }
            String id = RequestValidator.pool("pool_id", poolId);
            return context.resolveGroup(id)
                    .thenCompose(group -> group.isPresent()
                            ? pins.retain(
                                            META_SEGMENT,
                                            pinId,
                                            idempotency,
                                            group.get().pools(),
                                            pool -> context.ids().of("pool", pool, ""),
                                            context)
                                    .thenCompose(call::releaseInPools)
                            : call.releaseInPool(id).thenApply(List::of))
                    .thenApply(BngReleaseService::released);
        });
    }

    private static void requireBngId(String bngId) {
        if (bngId.isEmpty()) {
            throw Problem.field("gateway_id", "A BNG id is required.").exception();
        }
        RequestValidator.bngId(bngId);
    }

    /**
     * Returns the identities of the BNGs that have this name or NAS address and are silent in all their pools.
     *
     * <p>It refuses an id that several BNGs share, such as a factory default, because the release would also free the addresses
     * that the others have in use. The same holds for a reporting BNG during a cut-over, whose copied or direct accounting may
     * stop alone.
     */
    private Set<Bng> silentBngs(String bngId, String poolId, CallContext context) {
        GroupEntry group = poolId.isEmpty() ? null : context.resolver().localGroup(poolId);
        List<String> poolIds = group == null ? List.of(poolId) : group.pools();
        long now = clock.millis();
        Set<Bng> silent = new HashSet<>();
        Set<BngStatus> named = new HashSet<>();
        List<BngStatus> reporting = new ArrayList<>();
        Predicate<Bng> isMeant = identity -> identity.hasLabel(bngId) || labelsItsLeases(identity, bngId);
        for (BngStatus bng : BngLookup.find(isMeant, context.directory(), Map.of(), List.of(), Scope.ALL, now)) {
            if (!poolId.isEmpty()
                    && bng.pools().stream()
                            .noneMatch(
                                    part -> poolIds.contains(part.pool().spec().id()))) {
                continue;
            }
            if (bng.state() == BngStatus.State.SILENT
                    && bng.identities().stream().anyMatch(identity -> identity.hasLabel(bngId))) {
                named.add(bng);
            }
            if (bng.isSilentInAllPools(now)) {
                bng.identities().stream()
                        .filter(identity -> identity.hasLabel(bngId))
                        .forEach(silent::add);
            } else if (bng.identities().stream().anyMatch(identity -> labelsItsLeases(identity, bngId))) {
                reporting.add(bng);
                named.add(bng);
            }
        }
        if (named.size() > 1 && !(reporting.isEmpty() && differOnlyInSource(named))) {
            throw Problem.field(
                            "gateway_id",
                            "names %d BNGs, and the release would free the addresses of all of them. If the BNG is silent and"
                                    + " `nexus bng list` shows a name or NAS address that only it has, use that. Otherwise name a"
                                    + " pool that only this BNG uses, or release its subscribers one by one.",
                            named.size())
                    .exception();
        }
        if (reporting.stream()
                .anyMatch(bng -> bng.evidence().copied() > 0 && bng.evidence().direct() > 0)) {
            throw Problem.field(
                            "gateway_id",
                            "names a BNG that sends accounting for both copied and direct sessions, and the release would free the"
                                    + " addresses of both. Release the subscribers whose sessions have ended one by one.")
                    .exception();
        }
        return silent;
    }

    /** One BNG that has used two proxies looks like this. If it is dead, no other id could release it. */
    private static boolean differOnlyInSource(Set<BngStatus> bngs) {
        return bngs.stream().noneMatch(BngStatus::isOnApi)
                && bngs.stream()
                                .map(bng -> bng.identities().get(0))
                                .map(identity -> List.of(identity.name(), identity.ipv4(), identity.ipv6()))
                                .distinct()
                                .count()
                        == 1;
    }

    /** A lease records the name of its BNG, or the NAS address if there is no name. */
    private static boolean labelsItsLeases(Bng bng, String bngId) {
        return (bng.name().isEmpty() ? bng : Bng.named(bng.name())).hasLabel(bngId);
    }

    private static Released released(List<PoolRelease> all) {
        return new Released(all.stream()
                .filter(pool -> pool.released + pool.kept > 0)
                .sorted(Comparator.comparing(PoolRelease::poolId))
                .toList());
    }

    private final class Call {
        private final String bngId;
        private final Set<Bng> silent;
        private final Idempotency idempotency;
        private final CallContext context;

        Call(String bngId, Set<Bng> silent, Idempotency idempotency, CallContext context) {
            this.silent = silent;
            this.bngId = bngId;
            this.idempotency = idempotency;
            this.context = context;
        }

        CompletableFuture<PoolRelease> releaseInPool(String poolId) {
            PoolEntry known = context.directory().byId(poolId);
            BngRow row = known == null ? null : context.directory().bngIn(known.instance(), Bng.ofApi(bngId));
            long kept = row == null ? 0 : row.onApi().kept();
            return releaseEverything(poolId).thenApply(all -> new PoolRelease(poolId, all.released, kept, all.token));
        }

        private CompletableFuture<PoolRelease> releaseEverything(String poolId) {
            long commandId = context.ids().of("release gateway in " + poolId, bngId, idempotency.requestId());
            return commands.submit(poolId, commandId, idempotency, this::releaseOfAll, context)
                    .thenCompose(result -> result.rawOutcome() instanceof ReleasedPart part
                            ? releaseEverything(poolId)
                                    .thenApply(rest -> rest.plus(new PoolRelease(poolId, part.count(), result.token())))
                            : endSilentSessions(
                                    result.pool(),
                                    new PoolRelease(poolId, result.accepted().count(), result.token())));
        }

        /** A segment that has just been restored may not know its level yet, so the command carries it. */
        private Command releaseOfAll(PoolEntry pool) {
            Command release = new ReleaseGateway(pool.instance(), bngId, 0, ReleaseGateway.UNDIVIDED);
            return new ClaimCommand.Call(
                    release, new ClaimCommand.Caller(context.scope().tenant(), false, FeatureLevel.LEVEL_4));
        }

        /**
         * Ends the sessions that a silent BNG of this name or address still has on other leases, such as those of devices
         * that have moved to another BNG. They would otherwise keep those leases past their Stops.
         */
        private CompletableFuture<PoolRelease> endSilentSessions(PoolEntry pool, PoolRelease released) {
            long now = clock.millis();
            CompletableFuture<PoolRelease> total = CompletableFuture.completedFuture(released);
            for (BngRow row : context.directory().bngsIn(pool.instance())) {
                if (silent.contains(row.bng()) && !row.bng().isOnApi()) {
                    total = total.thenCompose(earlier -> releaseInParts(
                                    pool.spec().id(),
                                    0,
                                    (found, from) -> new SessionCommand.EndBngSessions(
                                            pool.instance(),
                                            row.bng(),
                                            false,
                                            now - row.expectedMillis(),
                                            from,
                                            0,
                                            false))
                            .thenApply(more -> more.plus(earlier)));
                }
            }
            return total;
        }

        /** Releases leases in chunks, one command each, so that other requests are not delayed for long. */
        private CompletableFuture<PoolRelease> releaseInParts(
                String poolId, long fromUnit, BiFunction<PoolEntry, Long, Command> part) {
            return commands.submit(poolId, context.ids().next(), pool -> part.apply(pool, fromUnit), context)
                    .thenCompose(result -> {
                        ReleasedPart released = (ReleasedPart) result.rawOutcome();
                        PoolRelease chunk = new PoolRelease(poolId, released.count(), result.token());
                        return released.nextUnit() == 0
                                ? CompletableFuture.completedFuture(chunk)
                                : releaseInParts(poolId, released.nextUnit(), part)
                                        .thenApply(more -> more.plus(chunk));
                    });
        }

        /** Processes the segments independently, so that a segment without a leader delays no other. */
        CompletableFuture<Released> releaseInAllPools(long instanceMax) {
            List<PoolEntry> all = context.directory().all().stream()
                    .filter(pool -> pool.instance() <= instanceMax)
                    .toList();
            SegmentPools pools = SegmentPools.of(all);
            return awaitAll(pools.segments().stream()
                            .map(segment -> poolsToVisit(segment, pools)
                                    .thenCompose(instances -> releaseInPools(all.stream()
                                            .filter(pool -> instances.contains(pool.instance()))
                                            .map(pool -> pool.spec().id())
                                            .toList())))
                            .toList())
                    .thenApply(BngReleaseService::released);
        }

        /**
         * Returns the instances of the segment's pools in which the BNG has something; below feature level 6, those of all its pools. A
         * retry gets those of the first attempt, because no other pool would recognize it as a retry.
         */
        private CompletableFuture<RoaringBitmap> poolsToVisit(int segment, SegmentPools pools) {
            RoaringBitmap all = pools.in(segment, FeatureLevel.LEVEL_5).instances();
            if (router.featureLevel() < FeatureLevel.LEVEL_6) {
                return CompletableFuture.completedFuture(all);
            }
            Command begin = new SyncCommand.BeginRelease(
                    bngId, context.scope().tenant(), pools.in(segment, FeatureLevel.LEVEL_6));
            long pinId = context.ids().of("used pools of gateway release", bngId, idempotency.requestId());
            return router.submit(segment, context.ids().next(), begin, context)
                    .thenCompose(result -> {
                        Stream<Integer> withSilentSessions = silent.stream()
                                .flatMap(bng -> context.directory().poolsOf(bng).keySet().stream())
                                .filter(all::contains);
                        List<Long> used = Stream.concat(
                                        ((Outcome.Surveyed) Outcomes.accepted(result)).used().stream(),
                                        withSilentSessions)
                                .distinct()
                                .map(Long::valueOf)
                                .toList();
                        return pins.pin(segment, pinId, idempotency, used, context);
                    })
                    .thenApply(first -> RoaringBitmap.bitmapOf(
                            first.stream().mapToInt(Long::intValue).toArray()));
        }

        /** Processes the pools in batches. A failure in one batch does not stop the later ones. */
        CompletableFuture<List<PoolRelease>> releaseInPools(List<String> poolIds) {
            int batchSize = Math.min(poolIds.size(), IN_FLIGHT_MAX);
            CompletableFuture<List<PoolRelease>> first = awaitAll(poolIds.subList(0, batchSize).stream()
                    .map(this::releaseIfPoolExists)
                    .toList());
            if (batchSize == poolIds.size()) {
                return first;
            }
            CompletableFuture<List<PoolRelease>> others = first.handle((result, thrown) -> result)
                    .thenCompose(result -> releaseInPools(poolIds.subList(batchSize, poolIds.size())));
            return awaitAll(List.of(first, others));
        }

        /** Waits for all futures, and then fails if any of them failed. */
        private static CompletableFuture<List<PoolRelease>> awaitAll(List<CompletableFuture<List<PoolRelease>>> all) {
            return CompletableFuture.allOf(all.toArray(CompletableFuture[]::new))
                    .thenApply(result ->
                            all.stream().flatMap(one -> one.join().stream()).toList());
        }

        /** Treats a pool that was deleted in the meantime as having nothing to release. */
        private CompletableFuture<List<PoolRelease>> releaseIfPoolExists(String poolId) {
            return releaseInPool(poolId).thenApply(one -> List.of(one)).exceptionally(thrown -> {
                Problem problem = Problems.of(thrown);
                if (problem.reason() == Reason.NO_SUCH_POOL || problem.reason() == Reason.POOL_SEALED) {
                    return List.of();
                }
                throw problem.exception();
            });
        }
    }
}
