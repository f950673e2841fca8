package io.nexus.server.service.pool;

import io.nexus.api.v1.BindBlockRequest;
import io.nexus.api.v1.BindBlockResponse;
import io.nexus.api.v1.Block;
import io.nexus.api.v1.ReleaseBlocksRequest;
import io.nexus.api.v1.ReleaseBlocksResponse;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.RequestValidator;
import io.nexus.server.service.Requests;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.read.ReadPosition;
import io.nexus.server.service.read.ReplicaFreshness;
import io.nexus.statemachine.command.BlockCommand;
import io.nexus.statemachine.command.BlockCommand.BindBlock;
import io.nexus.statemachine.command.BlockCommand.ReleaseBlocks;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.SegmentStore.StoreSnapshot;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Lists, binds and releases the {@linkplain io.nexus.statemachine.model.BlockLayout blocks} of pools. Thread-safe; never
 * blocks. Invalid input throws a {@code ProblemException}, and futures fail with one.
 */
public final class BlockService {
    private static final int PAGE_SIZE_DEFAULT = 1_000;
    private static final int PAGE_SIZE_MAX = 10_000;

    /** The most prefixes in a list for routing. The sessions in further blocks keep their host routes. */
    private static final int ROUTES_MAX = 100_000;

    /** The loosest staleness bound of a list for routing. It is far below the hour for which a released block rests. */
    private static final long ROUTES_STALENESS_MAX_MILLIS = 60_000;

    private static final Pattern PAGE_TOKEN = Pattern.compile("(\\d{1,10})-(\\d{1,10})");

    private final PoolCommands commands;
    private final ReplicaFreshness replicas;
    private final InstantSource clock;
    private final Executor executor;

    /** Creates the service. The executor may block on disk. */
    public BlockService(CommandRouter router, ReplicaFreshness replicas, InstantSource clock, Executor executor) {

        this.commands = new PoolCommands(router);
        this.replicas = replicas;
        this.clock = clock;
        this.executor = executor;
    }

    /** Narrows a list. An empty text matches everything. */
    public record Filter(String poolId, String gatewayId, String space) {}

    /** One page of blocks. {@code next} is the token of the next page, or empty on the last page. */
    public record Listing(List<Block> blocks, String next, List<ReadPosition> asOf, String answeredBy) {}

    public CompletableFuture<Listing> list(
            Filter filter, long pageSize, String pageToken, Requests.Freshness freshness, CallContext context) {
        if (pageSize < 0 || pageSize > PAGE_SIZE_MAX) {
            throw Problem.field("page_size", "%d is not between 1 and %d.", pageSize, PAGE_SIZE_MAX)
                    .exception();
        }
        return read(filter, pageSize == 0 ? PAGE_SIZE_DEFAULT : (int) pageSize, pageToken, freshness, context);
    }

    /**
     * Lists the blocks that one BNG may announce in one address space: that of the filter's pool, or else the default space.
     * A stale replica could list a block that another BNG has by now, so the list always has a staleness bound.
     */
    public CompletableFuture<Listing> routes(Filter filter, Requests.Freshness freshness, CallContext context) {
        if (filter.gatewayId.isEmpty()) {
            throw Problem.field("gateway", "is required, because a BNG may announce only its own blocks.")
                    .exception();
        }
        String space = filter.poolId.isEmpty() ? RequestValidator.space(filter.space) : filter.space;
        Requests.Freshness bounded = freshness.linearizable()
                        || (freshness.maxStalenessMillis() != 0
                                && freshness.maxStalenessMillis() <= ROUTES_STALENESS_MAX_MILLIS)
                ? freshness
                : new Requests.Freshness(freshness.token(), ROUTES_STALENESS_MAX_MILLIS, false);
        return read(new Filter(filter.poolId, filter.gatewayId, space), ROUTES_MAX, "", bounded, context)
                .thenApply(all -> new Listing(
                        all.blocks.stream()
                                .filter(block -> block.getState().equals(BlockReader.BOUND))
                                .toList(),
                        "",
                        all.asOf,
                        all.answeredBy));
    }

    private CompletableFuture<Listing> read(
            Filter filter, int limit, String pageToken, Requests.Freshness freshness, CallContext context) {
        RequestValidator.bngId(filter.gatewayId);
        RequestValidator.space(filter.space);
        Matcher token = PAGE_TOKEN.matcher(pageToken.isEmpty() ? "0-0" : pageToken);
        if (!token.matches() || Long.parseLong(token.group(2)) > RowKeys.UNIT_MAX) {
            throw Problem.field("page_token", "is not the token of a page of blocks.")
                    .exception();
        }
        boolean isKnown = filter.poolId.isEmpty()
                || context.directory().byId(RequestValidator.pool("pool_id", filter.poolId)) != null;
        return replicas.await(
                        freshness,
                        isKnown,
                        () -> ReplicaFreshness.segmentsOf(pools(filter, context).stream()),
                        context.deadlineNanos())
                .thenApplyAsync(
                        caughtUp -> {
                            if (!filter.poolId.isEmpty() && context.directory().byId(filter.poolId) == null) {
                                throw PoolService.missing("pool_id", filter.poolId, context);
                            }
                            Map<Integer, ReadPosition> positions = caughtUp.positions();
                            List<PoolEntry> pools = pools(filter, context);
                            Page page = new Page(filter.gatewayId, limit);
                            page.read(pools, Long.parseLong(token.group(1)), Long.parseLong(token.group(2)));
                            return new Listing(
                                    page.blocks,
                                    page.next,
                                    ReplicaFreshness.select(positions, pools.stream()),
                                    replicas.selfId());
                        },
                        executor);
    }

    /** Returns the caller's pools that match the filter and have blocks, by instance. */
    private static List<PoolEntry> pools(Filter filter, CallContext context) {
        return context.directory().all().stream()
                .filter(pool -> pool.spec().options().blockLength() != 0
                        && (filter.poolId.isEmpty()
                                || filter.poolId.equals(pool.spec().id()))
                        && (filter.space.isEmpty()
                                || filter.space.equals(pool.spec().space())))
                .sorted(Comparator.comparingInt(PoolEntry::instance))
                .toList();
    }

    /** Collects one page of a list. */
    private final class Page {
        private final List<Block> blocks = new ArrayList<>();
        private final String gatewayId;
        private final int limit;
        private String next = "";

        Page(String gatewayId, int limit) {
            this.gatewayId = gatewayId;
            this.limit = limit;
        }

        void read(List<PoolEntry> pools, long fromInstance, long fromUnit) {
            for (PoolEntry pool : pools) {
                if (next.isEmpty() && pool.instance() >= fromInstance) {
                    forEach(
                            pool,
                            pool.instance() == fromInstance ? fromUnit : 0,
                            (unit, block) -> add(pool, unit, block));
                }
            }
        }

        private boolean add(PoolEntry pool, long unit, Block block) {
            if (gatewayId.isEmpty() || gatewayId.equals(block.getGatewayId())) {
                if (blocks.size() == limit) {
                    next = pool.instance() + "-" + unit;
                    return false;
                }
                blocks.add(block);
            }
            return true;
        }
    }

    private void forEach(PoolEntry pool, long fromUnit, BlockReader.Visitor visitor) {
        try (StoreSnapshot rows = replicas.store().segment(pool.segment()).snapshot()) {
            BlockReader reader = rows == null ? null : BlockReader.of(rows, pool.instance(), clock.millis());
            if (reader != null) {
                reader.forEach(fromUnit, visitor);
            }
        }
    }

    /**
     * Fails with POOL_IN_USE if an update would take a bound block from its BNG. The segment stays safe if a login binds a block
     * after this check: a new block length pauses the pool's blocks, and a shrink waits for them.
     */
    CompletableFuture<Void> requireUnaffected(PoolEntry pool, PoolSpec wanted, CallContext context) {
        PoolSpec current = pool.spec();
        boolean keepsLength =
                wanted.options().blockLength() == current.options().blockLength();
        if (current.options().blockLength() == 0
                || (keepsLength && wanted.stayingAddresses().contains(current.stayingAddresses()))) {
            return CompletableFuture.completedFuture(null);
        }
        return replicas.await(
                        Requests.Freshness.LINEARIZABLE, true, () -> Set.of(pool.segment()), context.deadlineNanos())
                .thenAcceptAsync(
                        caughtUp -> forEach(pool, 0, (unit, block) -> {
                            boolean stays = keepsLength
                                    && wanted.stayingAddresses().contains(AddressRange.of(prefix(block.getPrefix())));
                            if (stays || block.getGatewayId().isEmpty()) {
                                return true;
                            }
                            throw Problem.of(
                                            Reason.POOL_IN_USE,
                                            "Block %s is bound to %s. First run `nexus block release %s --pool %s`.",
                                            block.getPrefix(),
                                            block.getGatewayId(),
                                            keepsLength ? block.getPrefix() : "--all",
                                            current.id())
                                    .exception();
                        }),
                        executor);
    }

    public CompletableFuture<BindBlockResponse> bind(
            BindBlockRequest request, Idempotency idempotency, CallContext context) {
        Prefix prefix = prefix(request.getPrefix());
        String gateway = RequestValidator.bngId(request.getGatewayId());
        if (gateway.isEmpty()) {
            throw Problem.field("gateway_id", "is required.").exception();
        }
        return submit(
                        "bind block",
                        request.getPoolId(),
                        instance -> new BindBlock(instance, prefix, gateway, request.getPause()),
                        idempotency,
                        context,
                        prefix.toString(),
                        gateway,
                        request.getPause())
                .thenApply(result -> BindBlockResponse.newBuilder()
                        .setChanged(result.accepted().changed())
                        .setToken(result.token().encode())
                        .build());
    }

    public CompletableFuture<ReleaseBlocksResponse> release(
            ReleaseBlocksRequest request, Idempotency idempotency, CallContext context) {
        Prefix prefix = request.getPrefix().isEmpty() ? null : prefix(request.getPrefix());
        String gateway = RequestValidator.bngId(request.getGatewayId());
        if (request.getAll() != (prefix == null && gateway.isEmpty())) {
            throw Problem.field("all", "Name a prefix or a gateway id, or else set all.")
                    .exception();
        }
        return submit(
                        "release blocks",
                        request.getPoolId(),
                        instance -> new ReleaseBlocks(instance, prefix, gateway),
                        idempotency,
                        context,
                        String.valueOf(prefix),
                        gateway)
                .thenApply(result -> ReleaseBlocksResponse.newBuilder()
                        .setReleased((int) result.accepted().count())
                        .setMore(result.accepted().count() == ReleaseBlocks.BLOCKS_MAX)
                        .setToken(result.token().encode())
                        .build());
    }

    private CompletableFuture<PoolCommands.Result> submit(
            String operation,
            String poolId,
            IntFunction<BlockCommand> command,
            Idempotency idempotency,
            CallContext context,
            Object... request) {
        return commands.submitOnce(
                RequestValidator.pool("pool_id", poolId),
                context.ids().of(operation, poolId, idempotency.requestId()),
                idempotency,
                pool -> command.apply(pool.instance()),
                context,
                request);
    }

    private static Prefix prefix(String text) {
        return RequestValidator.value("prefix", AddressText.parsePrefix(text));
    }
}
