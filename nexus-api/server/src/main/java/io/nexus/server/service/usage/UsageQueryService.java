package io.nexus.server.service.usage;

import io.nexus.api.v1.AddressCounts;
import io.nexus.api.v1.PoolMap;
import io.nexus.api.v1.UsageOutlook;
import io.nexus.api.v1.UsageSample;
import io.nexus.api.v1.UsageTrend;
import io.nexus.cluster.error.Problem;
import io.nexus.server.service.RequestValidator;
import io.nexus.server.service.Requests;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.bng.AddressStatusText;
import io.nexus.server.service.directory.CatalogueDirectory;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.directory.PoolDirectory.PoolUsage;
import io.nexus.server.service.directory.PoolForecast;
import io.nexus.server.service.directory.PoolResolver;
import io.nexus.server.service.directory.UnitCounts;
import io.nexus.server.service.read.ReadPosition;
import io.nexus.server.service.read.ReplicaFreshness;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reports the utilization history and the address map of a pool or pool group, from this node's replicas. Thread-safe;
 * never blocks. Invalid input throws a {@code ProblemException}, and futures fail with one.
 */
public final class UsageQueryService {
    /** A map has up to 2^8 cells, which the pools of a group share. Each pool keeps at least 2^4. */
    private static final int CELL_BITS_MAX = 8;

    private static final int CELL_BITS_MIN = 4;
    /** The rows that a map reads before it estimates. They cover a full /16 with all of its addresses reserved. */
    private static final int EXACT_ROWS_MAX = 131_072;

    private final UsageFiles files;
    private final ReplicaFreshness replicas;
    private final CatalogueDirectory catalogue;
    private final InstantSource clock;
    private final Executor executor;

    /** Creates the service. The executor may block on disk. */
    public UsageQueryService(
            UsageFiles files,
            ReplicaFreshness replicas,
            CatalogueDirectory catalogue,
            InstantSource clock,
            Executor executor) {
        this.files = files;
        this.replicas = replicas;
        this.catalogue = catalogue;
        this.clock = clock;
        this.executor = executor;
    }

    /** A result with the replicas that it was read from. */
    public record Answer<T>(T value, List<ReadPosition> asOf, String answeredBy) {}

    /**
     * The utilization of a pool, or the sum over a pool group.
     *
     * @param available the unallocated units of the pools that accept allocations
     */
    public record Report(
            UsageSample current,
            long available,
            PoolForecast forecast,
            UsageTrend trend,
            List<UsageSample> samples,
            AddressCounts addresses,
            UsageOutlook outlook) {}

    public CompletableFuture<Answer<Report>> usage(String id, Requests.Freshness freshness, CallContext context) {
        return read(id, freshness, context, pools -> report(pools, context));
    }

    /** Maps the addresses in the prefix, or all of them if it is empty. */
    public CompletableFuture<Answer<List<PoolMap>>> map(
            String id, String prefix, Requests.Freshness freshness, CallContext context) {
        Prefix part = RequestValidator.prefixFilter(prefix);
        return read(id, freshness, context, pools -> maps(id, pools, part, context.directory()));
    }

    private <T> CompletableFuture<Answer<T>> read(
            String id, Requests.Freshness freshness, CallContext context, Function<List<PoolEntry>, T> reader) {
        RequestValidator.pool("id", id);
        return replicas.await(
                        freshness,
                        true,
                        () -> ReplicaFreshness.segmentsOf(pools(id, context).stream()),
                        context.deadlineNanos())
                .thenApplyAsync(
                        caughtUp -> {
                            List<PoolEntry> pools = pools(id, context);
                            if (pools.isEmpty()) {
                                context.scope().requireTarget(id);
                                throw PoolResolver.noSuchPool("id", id);
                            }
                            List<ReadPosition> asOf = ReplicaFreshness.select(caughtUp.positions(), pools.stream());
                            return new Answer<>(reader.apply(pools), asOf, replicas.selfId());
                        },
                        executor);
    }

    /** Returns the pool with this id, or the pools of the group; none if the caller may not see it. */
    private List<PoolEntry> pools(String id, CallContext context) {
        GroupEntry group = catalogue.group(id);
        List<String> ids = group != null && context.scope().allowsGroup(group) ? group.pools() : List.of(id);
        return ids.stream()
                .map(context.directory()::byId)
                .filter(Objects::nonNull)
                .toList();
    }

    private Report report(List<PoolEntry> pools, CallContext context) {
        Instant now = clock.instant();
        List<UsageSample> current = new ArrayList<>();
        List<List<UsageSample>> histories = new ArrayList<>();
        List<PoolForecast> forecasts = new ArrayList<>();
        long available = 0;
        UnitCounts open = UnitCounts.NONE;
        for (PoolEntry pool : pools) {
            PoolUsage usage = Objects.requireNonNullElseGet(
                    context.directory().usage(pool.instance()),
                    () -> new PoolUsage(0, AddressPlan.of(pool.spec()).allocatable(), false));
            UsageSample sample = UsageSampler.sampleOf(usage, now);
            current.add(sample);
            histories.add(history(pool, sample, now));
            if (!usage.sealed() && !pool.spec().terms().draining()) {
                available += Math.max(0, sample.getSize() - sample.getAllocated());
                open = open.plus(
                        new UnitCounts(context.directory().unitCounts(pool).byCause(), List.of()));
                forecasts.add(context.directory().forecast(pool.instance()));
            }
        }
        UsageSample total = UsageSeries.total(current);
        List<UsageSample> samples = UsageSeries.sum(histories);
        UsageTrend trend = UsageSeries.trend(samples, total.getAllocated() + open.room(), now);
        PoolForecast forecast = PoolForecast.sum(forecasts, open.room());
        return new Report(
                total,
                available,
                forecast,
                trend,
                samples,
                new AddressStatusText(context.directory(), context.scope()).counts(pools),
                Outlooks.of(open, forecast, trend));
    }

    /** Returns the stored samples. The current state stands for this hour unless a higher peak is stored. */
    private List<UsageSample> history(PoolEntry pool, UsageSample current, Instant now) {
        try {
            List<UsageSample> samples = new ArrayList<>(files.read(pool.spec().id(), pool.instance(), now));
            samples.removeIf(
                    stored -> stored.getTime() == current.getTime() && stored.getAllocated() <= current.getAllocated());
            if (samples.isEmpty() || samples.get(samples.size() - 1).getTime() != current.getTime()) {
                samples.add(current);
            }
            return samples;
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "Cannot read the utilization history of pool " + pool.spec().id(), e);
        }
    }

    private List<PoolMap> maps(String id, List<PoolEntry> all, @Nullable Prefix part, PoolDirectory directory) {
        List<PoolEntry> pools = all.stream()
                .filter(pool -> part == null || pool.spec().cidr().overlaps(part))
                .toList();
        if (part != null && pools.isEmpty()) {
            throw Problem.field("prefix", "%s is outside the addresses of %s.", part, id)
                    .exception();
        }
        int poolBits = Integer.SIZE - Integer.numberOfLeadingZeros(pools.size() - 1);
        List<PoolMap> maps = new ArrayList<>();
        for (PoolEntry pool : pools) {
            Prefix cidr = pool.spec().cidr();
            maps.add(new AddressMapper(
                            replicas.store().segment(pool.segment()),
                            pool,
                            directory,
                            clock.millis(),
                            EXACT_ROWS_MAX / pools.size())
                    .map(
                            part != null && cidr.contains(part) ? part : cidr,
                            Math.max(CELL_BITS_MIN, CELL_BITS_MAX - poolBits)));
        }
        return maps;
    }
}
