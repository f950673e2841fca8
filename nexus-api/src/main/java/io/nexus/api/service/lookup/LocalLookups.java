package io.nexus.api.service.lookup;

import static io.nexus.api.common.concurrent.Futures.guarded;

import io.nexus.api.error.ProblemException;
import io.nexus.api.service.HistoryQuery;
import io.nexus.api.service.ReadConsistency;
import io.nexus.api.service.history.HistoryLookup;
import io.nexus.api.service.history.HistoryResult;
import io.nexus.api.service.history.UnitReader;
import io.nexus.api.service.history.UnitView;
import io.nexus.api.service.read.BarrierReader;
import io.nexus.api.service.read.ConsistencyTokenValidator;
import io.nexus.api.service.read.LeaderReads;
import io.nexus.api.service.read.LinearizableReader;
import io.nexus.api.service.read.LocalReplicas;
import io.nexus.api.service.read.LookupQuery;
import io.nexus.api.service.read.LookupResult;
import io.nexus.api.service.read.ReadBarrier;
import io.nexus.api.service.read.ReadBarrierBatcher;
import io.nexus.api.service.read.ReadSources;
import io.nexus.api.service.read.StoreReader;
import io.nexus.crdt.Token;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Answers from this node's store where that is enough, and from the owners where it is not: for segments whose copy is
 * older than the caller allows or has not reached the write that the caller names, and wherever nothing was found.
 *
 * <p>A copy that is known to be wrong, or is being replaced, answers only a caller who asked for no freshness at all, and
 * only if the owner cannot be asked: what was found there is mostly right, and worth more to such a caller than an
 * error. Its staleness is not known then.
 *
 * <p>An allocation lies in the stream of its segment together with its pool. So the owner of the pool's segment can say
 * that there is none while the pool is open there, and where the pool is not known here, or has ended, all owners
 * together can.
 */
public final class LocalLookups implements Lookups {
    /** Which pools there are is known from there: an address without a pool is as fresh as that. */
    private static final Set<Integer> CATALOGUE = Set.of(0);

    private final ReadSources sources;
    private final Executor executor;
    private final StoreReader reader;
    private final LocalReplicas copies;
    private final UnitReader unitReader;
    private final LeaderReads owners;
    private final ReadBarrier levelCopies;
    private final ReadBarrierBatcher sharedLevel;
    private final BarrierReader level;
    private final HistoryLookup past;
    private volatile @Nullable Planned planned;

    /** The segments of a plan, so that not every lookup counts them. */
    private record Planned(ClusterPlan plan, Set<Integer> segments) {}

    /** @param executor reads the store and may block; futures complete on it, or on gRPC's threads */
    public LocalLookups(ReadSources sources, Executor executor) {
        this.sources = sources;
        this.executor = executor;
        this.reader = new StoreReader(sources.store(), sources.directory());
        this.copies = new LocalReplicas(sources, reader);
        this.unitReader = new UnitReader(sources.store(), sources.directory());
        LinearizableReader self = new LinearizableReader(reader, sources.groups(), sources.proof(), executor);
        this.owners = new LeaderReads(
                sources.peers(),
                sources.groups(),
                self,
                () -> sources.cluster().plan().clusterId(),
                executor);
        this.levelCopies = new ReadBarrier(sources, copies, owners, executor);
        this.sharedLevel = new ReadBarrierBatcher(levelCopies::soon);
        this.level = new BarrierReader(copies, levelCopies, executor);
        this.past = new HistoryLookup(sources, copies, level, executor);
    }

    @Override
    public CompletableFuture<LookupResult> bySubscriber(
            String subscriber, @Nullable String poolId, ReadConsistency demand, long deadlineNanos) {
        @Nullable PoolEntry pool = poolId == null ? null : sources.directory().byId(poolId);
        return look(LookupQuery.byAnySpelling(subscriber, poolId), pool, demand, deadlineNanos);
    }

    @Override
    public Optional<LookupResult> atHand(String subscriber, List<String> poolIds) {
        Set<Integer> concerned = poolIds.stream()
                .map(sources.directory()::byId)
                .filter(Objects::nonNull)
                .map(PoolEntry::segment)
                .collect(Collectors.toCollection(TreeSet::new));
        LookupQuery inquiry = LookupQuery.byAnySpelling(subscriber, null);
        LookupResult found = run(new LookupRun.Question(
                        inquiry, concerned, segments(), ReadConsistency.LOCAL, System.nanoTime()))
                .atHand();
        return Optional.ofNullable(found)
                .map(answer -> new LookupResult(
                        answer.allocations().stream()
                                .filter(allocation -> poolIds.contains(allocation.poolId()))
                                .toList(),
                        answer.asOf()))
                .filter(answer -> !answer.allocations().isEmpty());
    }

    @Override
    public CompletableFuture<LookupResult> byAddress(
            String space, Prefix address, ReadConsistency demand, long deadlineNanos) {
        @Nullable PoolEntry pool = sources.directory().containing(space, address);
        return look(LookupQuery.byAddress(space, address), pool, demand, deadlineNanos);
    }

    @Override
    public CompletableFuture<LookupResult> known(String subscriber) {
        Set<Integer> all = segments();
        LookupRun run = run(new LookupRun.Question(
                LookupQuery.bySubscriber(subscriber, null), all, all, ReadConsistency.LOCAL, System.nanoTime()));
        return here(run::known);
    }

    @Override
    public CompletableFuture<String> spellingInUse(String subscriber, List<String> poolIds) {
        return here(() -> unitReader.spellingInUse(subscriber, poolIds));
    }

    @Override
    public boolean leads(List<String> poolIds) {
        return poolIds.stream()
                .map(sources.directory()::byId)
                .allMatch(pool ->
                        pool != null && sources.groups().group(pool.segment()).leaderReady());
    }

    @Override
    public CompletableFuture<HistoryResult> past(HistoryQuery question, ReadConsistency demand, long deadlineNanos) {
        return guarded(() -> {
            ConsistencyTokenValidator.requireSegment(
                    demand.token(), sources.cluster().plan());
            return past.ask(question, demand, deadlineNanos);
        });
    }

    @Override
    public CompletableFuture<Map<Integer, Long>> level(
            ReadConsistency demand, Supplier<Set<Integer>> segments, long deadlineNanos) {
        return guarded(() -> {
            ConsistencyTokenValidator.requireSegment(
                    demand.token(), sources.cluster().plan());
            return levelCopies.demanded(demand, segments, Map.of(), deadlineNanos);
        });
    }

    @Override
    public CompletableFuture<Explanation> explain(String space, Prefix address, long deadlineNanos) {
        Supplier<Set<Integer>> concerned = () -> {
            PoolEntry pool = sources.directory().containing(space, address);
            return pool == null ? CATALOGUE : Set.of(pool.segment());
        };
        return explain(
                LookupQuery.byAddress(space, address),
                concerned,
                () -> unitReader.byAddress(space, address),
                deadlineNanos);
    }

    @Override
    public CompletableFuture<Explanation> explain(String subscriber, long deadlineNanos) {
        return explain(
                LookupQuery.bySubscriber(subscriber, null),
                this::segments,
                () -> unitReader.bySubscriber(subscriber),
                deadlineNanos);
    }

    private CompletableFuture<Explanation> explain(
            LookupQuery inquiry,
            Supplier<Set<Integer>> concerned,
            Supplier<List<UnitView>> reading,
            long deadlineNanos) {
        return level.read(inquiry, ReadConsistency.LOCAL, concerned, reading, deadlineNanos)
                .thenApply(found -> new Explanation(found.read(), found.asOf()));
    }

    @Override
    public CompletableFuture<List<UnitReader.Reservation>> reservations(PoolEntry pool) {
        return here(() -> unitReader.reservations(pool));
    }

    @Override
    public void together(Runnable lookups) {
        executor.execute(lookups);
    }

    /** On a thread that may block on disk. */
    private <T> CompletableFuture<T> here(Supplier<T> reading) {
        try {
            return CompletableFuture.supplyAsync(reading, executor);
        } catch (ProblemException e) { // they have too much to do
            return CompletableFuture.failedFuture(e);
        }
    }

    private Set<Integer> segments() {
        ClusterPlan plan = sources.cluster().plan();
        Planned known = planned;
        if (known == null || known.plan != plan) {
            known = new Planned(
                    plan,
                    Collections.unmodifiableSet(
                            new TreeSet<>(plan.segments().boxed().toList())));
            planned = known;
        }
        return known.segments;
    }

    private CompletableFuture<LookupResult> look(
            LookupQuery inquiry, @Nullable PoolEntry pool, ReadConsistency demand, long deadlineNanos) {
        Set<Integer> all = segments();
        Token token = demand.token();
        Set<Integer> concerned = pool == null ? all : Set.of(pool.segment());
        return guarded(() -> {
            ConsistencyTokenValidator.requireSegment(token, sources.cluster().plan());
            return run(new LookupRun.Question(inquiry.reflecting(token), concerned, all, demand, deadlineNanos))
                    .answer();
        });
    }

    private LookupRun run(LookupRun.Question question) {
        return new LookupRun(sources, copies, reader, owners, sharedLevel, executor, question);
    }
}
