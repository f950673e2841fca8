package io.nexus.api.service.allocation;

import static io.nexus.api.common.concurrent.Futures.guarded;
import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.api.error.Problem;
import io.nexus.api.error.Problems;
import io.nexus.api.raft.CommandRouter;
import io.nexus.api.service.CommandIds;
import io.nexus.api.service.Idempotency;
import io.nexus.api.service.RequestValidator;
import io.nexus.api.service.TargetPins;
import io.nexus.api.service.directory.PoolDirectory;
import io.nexus.api.service.directory.PoolResolver;
import io.nexus.api.service.pool.PoolCommands;
import io.nexus.crdt.Token;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Command.ReleaseGateway;
import io.nexus.statemachine.command.Outcome.ReleasedPart;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Releases everything that was given through a gateway: one command in the log of each pool, so it is atomic in each
 * pool and not over several. Thread-safe, never blocks; futures fail with a {@code ProblemException}.
 */
public final class BngReleaseService {
    /** In one segment. */
    private static final int UNDER_WAY_MAX = 16;

    private final TargetPins pins;
    private final PoolDirectory directory;
    private final PoolResolver poolResolver;
    private final PoolCommands commands;
    private final CommandIds ids;

    public BngReleaseService(PoolDirectory directory, PoolResolver poolResolver, CommandRouter router, CommandIds ids) {
        this.pins = new TargetPins(router);
        this.directory = directory;
        this.poolResolver = poolResolver;
        this.commands = new PoolCommands(poolResolver, router, ids);
        this.ids = ids;
    }

    /** What was released in one pool. */
    public record PoolRelease(String poolId, long released, Token token) {
        private PoolRelease after(PoolRelease before) {
            return new PoolRelease(poolId, before.released + released, token);
        }
    }

    /** @param pools those where something was released */
    public record Released(List<PoolRelease> pools) {
        public long total() {
            return pools.stream().mapToLong(PoolRelease::released).sum();
        }
    }

    /**
     * Releases in one pool, in those of a group, or in all that this node knows. Where it fails after some pools, the same request with the same
     * id does the rest.
     *
     * @param poolId or a group's; empty: in all pools
     * @param requestId empty: none
     */
    public CompletableFuture<Released> release(String gateway, String poolId, String requestId, long deadlineNanos) {
        return release(gateway, poolId, requestId, 0, deadlineNanos);
    }

    /** A retry leaves out pools that were created, or added to the group, after its first attempt. */
    public CompletableFuture<Released> release(
            String gateway, String poolId, String requestId, long retryAgeMillis, long deadlineNanos) {
        return guarded(() -> {
            requireGateway(gateway);
            Idempotency idempotency = Idempotency.of(requestId, retryAgeMillis);
            Call call = new Call(gateway, idempotency, 0, deadlineNanos);
            long pinId = ids.of("pools of gateway release in " + poolId, gateway, idempotency.requestId());
            if (poolId.isEmpty()) {
                // Instance numbers only grow, so the highest one stands for all pools that exist.
                long newest = directory.all().stream()
                        .mapToLong(PoolEntry::instance)
                        .max()
                        .orElse(0);
                return pins.pin(META_SEGMENT, pinId, idempotency, List.of(newest), deadlineNanos)
                        .thenCompose(first -> call.inAll(first.get(0)));
            }
            String id = RequestValidator.pool("pool_id", poolId);
            return poolResolver
                    .resolveGroup(id, deadlineNanos)
                    .thenCompose(group -> group.isPresent()
                            ? pins.retain(
                                            META_SEGMENT,
                                            pinId,
                                            idempotency,
                                            group.get().pools(),
                                            pool -> ids.of("pool", pool, ""),
                                            deadlineNanos)
                                    .thenCompose(call::inSome)
                            : call.in(id).thenApply(List::of))
                    .thenApply(BngReleaseService::released);
        });
    }

    /**
     * Releases in all pools that this node knows the leases that were not used through the gateway since it restarted.
     * Repeated, also much later, it ends nothing that began since; where it fails after some pools, a repetition does the
     * rest.
     *
     * @param restartedMillis when, by the clock of the cluster; more than 0
     */
    public CompletableFuture<Released> releaseIdle(String gateway, long restartedMillis, long deadlineNanos) {
        return guarded(() -> {
            requireGateway(gateway);
            return new Call(gateway, Idempotency.NONE, restartedMillis, deadlineNanos).inAll(Long.MAX_VALUE);
        });
    }

    private static void requireGateway(String gateway) {
        if (gateway.isEmpty()) {
            throw Problem.field("gateway_id", "is missing").exception();
        }
        RequestValidator.gateway(gateway);
    }

    private static Released released(List<PoolRelease> all) {
        return new Released(all.stream()
                .filter(pool -> pool.released > 0)
                .sorted(Comparator.comparing(PoolRelease::poolId))
                .toList());
    }

    private final class Call {
        private final String gateway;
        private final Idempotency idempotency;
        private final long idleSinceMillis; // 0: everything
        private final long deadlineNanos;

        Call(String gateway, Idempotency idempotency, long idleSinceMillis, long deadlineNanos) {
            this.gateway = gateway;
            this.idempotency = idempotency;
            this.idleSinceMillis = idleSinceMillis;
            this.deadlineNanos = deadlineNanos;
        }

        CompletableFuture<PoolRelease> in(String poolId) {
            if (idleSinceMillis != 0) {
                return idleIn(poolId, 0);
            }
            long commandId = ids.of("release gateway in " + poolId, gateway, idempotency.requestId());
            return commands.submit(
                            poolId,
                            commandId,
                            idempotency,
                            pool -> new ReleaseGateway(pool.instance(), gateway),
                            deadlineNanos)
                    .thenApply(done -> new PoolRelease(poolId, done.outcome().count(), done.token()));
        }

        /** Part after part, so that no other request waits long behind one. */
        private CompletableFuture<PoolRelease> idleIn(String poolId, long fromUnit) {
            Function<PoolEntry, Command> part =
                    pool -> new ReleaseGateway(pool.instance(), gateway, idleSinceMillis, fromUnit);
            return commands.submit(poolId, ids.next(), part, deadlineNanos).thenCompose(done -> {
                ReleasedPart released = (ReleasedPart) done.decided();
                PoolRelease some = new PoolRelease(poolId, released.count(), done.token());
                return released.nextUnit() == 0
                        ? CompletableFuture.completedFuture(some)
                        : idleIn(poolId, released.nextUnit()).thenApply(more -> more.after(some));
            });
        }

        /** Each segment for itself: one without an owner holds up no other. */
        CompletableFuture<Released> inAll(long instanceMax) {
            Map<Integer, List<String>> bySegment = directory.all().stream()
                    .filter(pool -> pool.instance() <= instanceMax)
                    .collect(Collectors.groupingBy(
                            PoolEntry::segment,
                            TreeMap::new,
                            Collectors.mapping(pool -> pool.spec().id(), Collectors.toList())));
            return together(bySegment.values().stream().map(this::inSome).toList())
                    .thenApply(BngReleaseService::released);
        }

        /** Some pools at a time, the others after them, also where some of them fail. */
        CompletableFuture<List<PoolRelease>> inSome(List<String> poolIds) {
            int some = Math.min(poolIds.size(), UNDER_WAY_MAX);
            CompletableFuture<List<PoolRelease>> first = together(
                    poolIds.subList(0, some).stream().map(this::inOneOfAll).toList());
            if (some == poolIds.size()) {
                return first;
            }
            CompletableFuture<List<PoolRelease>> others = first.handle((done, thrown) -> done)
                    .thenCompose(done -> inSome(poolIds.subList(some, poolIds.size())));
            return together(List.of(first, others));
        }

        /** Fails if any of them does, but not before all are done. */
        private static CompletableFuture<List<PoolRelease>> together(List<CompletableFuture<List<PoolRelease>>> all) {
            return CompletableFuture.allOf(all.toArray(CompletableFuture[]::new))
                    .thenApply(done ->
                            all.stream().flatMap(one -> one.join().stream()).toList());
        }

        /** A pool that is deleted meanwhile has nothing to release. */
        private CompletableFuture<List<PoolRelease>> inOneOfAll(String poolId) {
            return in(poolId).thenApply(one -> List.of(one)).exceptionally(thrown -> {
                Problem problem = Problems.of(thrown);
                if (problem.reason() == Reason.NO_SUCH_POOL || problem.reason() == Reason.POOL_SEALED) {
                    return List.of();
                }
                throw problem.exception();
            });
        }
    }
}
