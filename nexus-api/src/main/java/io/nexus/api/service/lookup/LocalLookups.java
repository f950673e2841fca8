package io.nexus.api.service.lookup;

import static io.nexus.api.service.allocation.AllocationService.guarded;

import io.nexus.api.cluster.ClusterView;
import io.nexus.api.cluster.LeadershipProof;
import io.nexus.api.error.ProblemException;
import io.nexus.api.peer.Peers;
import io.nexus.api.raft.GroupView;
import io.nexus.api.service.directory.PoolDirectory;
import io.nexus.api.service.history.PastLookups;
import io.nexus.api.service.history.UnitReader;
import io.nexus.api.service.history.UnitView;
import io.nexus.api.service.read.ConfirmedReader;
import io.nexus.api.service.read.Inquiry;
import io.nexus.api.service.read.LevelCopies;
import io.nexus.api.service.read.LevelReader;
import io.nexus.api.service.read.OwnCopies;
import io.nexus.api.service.read.OwnerReads;
import io.nexus.api.service.read.SharedLevel;
import io.nexus.api.service.read.StepWaiters;
import io.nexus.api.service.read.StoreReader;
import io.nexus.api.service.read.TokenRules;
import io.nexus.crdt.Token;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.storage.NodeStore;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.IntPredicate;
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

    private final Sources sources;
    private final Executor executor;
    private final StoreReader reader;
    private final OwnCopies copies;
    private final UnitReader unitReader;
    private final OwnerReads owners;
    private final LevelCopies levelCopies;
    private final SharedLevel sharedLevel;
    private final LevelReader level;
    private final PastLookups past;
    private volatile @Nullable Planned planned;

    /** The segments of a plan, so that not every lookup counts them. */
    private record Planned(ClusterPlan plan, Set<Integer> segments) {}

    /**
     * Where the answers come from. {@code waiters} and {@code directory} must hear of every step.
     *
     * @param intact false for a segment whose copy here is suspect or being replaced: the owner is asked for it
     */
    public record Sources(
            NodeStore store,
            PoolDirectory directory,
            StepWaiters waiters,
            ClusterView cluster,
            GroupView groups,
            LeadershipProof proof,
            Peers peers,
            IntPredicate intact) {}

    /** @param executor reads the store and may block; futures complete on it, or on gRPC's threads */
    public LocalLookups(Sources sources, Executor executor) {
        this.sources = sources;
        this.executor = executor;
        this.reader = new StoreReader(sources.store, sources.directory);
        this.copies = new OwnCopies(sources, reader);
        this.unitReader = new UnitReader(sources.store, sources.directory);
        ConfirmedReader self = new ConfirmedReader(reader, sources.groups, sources.proof, executor);
        this.owners = new OwnerReads(
                sources.peers,
                sources.groups,
                self,
                () -> sources.cluster.plan().clusterId(),
                executor);
        this.levelCopies = new LevelCopies(sources, copies, owners, executor);
        this.sharedLevel = new SharedLevel(levelCopies::soon);
        this.level = new LevelReader(copies, levelCopies, executor);
        this.past = new PastLookups(sources, copies, level, executor);
    }

    @Override
    public CompletableFuture<Answer> bySubscriber(
            String subscriber, @Nullable String poolId, Demand demand, long deadlineNanos) {
        @Nullable PoolEntry pool = poolId == null ? null : sources.directory.byId(poolId);
        return look(Inquiry.byAnySpelling(subscriber, poolId), pool, demand, deadlineNanos);
    }

    @Override
    public Optional<Answer> atHand(String subscriber, List<String> poolIds) {
        Set<Integer> concerned = poolIds.stream()
                .map(sources.directory::byId)
                .filter(Objects::nonNull)
                .map(PoolEntry::segment)
                .collect(Collectors.toCollection(TreeSet::new));
        Inquiry inquiry = Inquiry.byAnySpelling(subscriber, null);
        Answer found = run(new LookupRun.Question(inquiry, concerned, segments(), Demand.LOCAL, System.nanoTime()))
                .atHand();
        return Optional.ofNullable(found)
                .map(answer -> new Answer(
                        answer.allocations().stream()
                                .filter(allocation -> poolIds.contains(allocation.poolId()))
                                .toList(),
                        answer.asOf()))
                .filter(answer -> !answer.allocations().isEmpty());
    }

    @Override
    public CompletableFuture<Answer> byAddress(String space, Prefix address, Demand demand, long deadlineNanos) {
        @Nullable PoolEntry pool = sources.directory.containing(space, address);
        return look(Inquiry.byAddress(space, address), pool, demand, deadlineNanos);
    }

    @Override
    public CompletableFuture<Answer> known(String subscriber) {
        Set<Integer> all = segments();
        LookupRun run = run(new LookupRun.Question(
                Inquiry.bySubscriber(subscriber, null), all, all, Demand.LOCAL, System.nanoTime()));
        return here(run::known);
    }

    @Override
    public CompletableFuture<String> spellingInUse(String subscriber, List<String> poolIds) {
        return here(() -> unitReader.spellingInUse(subscriber, poolIds));
    }

    @Override
    public boolean leads(List<String> poolIds) {
        return poolIds.stream()
                .map(sources.directory::byId)
                .allMatch(pool ->
                        pool != null && sources.groups.group(pool.segment()).leaderReady());
    }

    @Override
    public CompletableFuture<PastAnswer> past(PastQuestion question, Demand demand, long deadlineNanos) {
        return guarded(() -> {
            TokenRules.requireSegment(demand.token(), sources.cluster.plan());
            return past.ask(question, demand, deadlineNanos);
        });
    }

    @Override
    public CompletableFuture<Map<Integer, Long>> level(
            Demand demand, Supplier<Set<Integer>> segments, long deadlineNanos) {
        return guarded(() -> {
            TokenRules.requireSegment(demand.token(), sources.cluster.plan());
            return levelCopies.demanded(demand, segments, Map.of(), deadlineNanos);
        });
    }

    @Override
    public CompletableFuture<Explanation> explain(String space, Prefix address, long deadlineNanos) {
        Supplier<Set<Integer>> concerned = () -> {
            PoolEntry pool = sources.directory.containing(space, address);
            return pool == null ? CATALOGUE : Set.of(pool.segment());
        };
        return explain(
                Inquiry.byAddress(space, address),
                concerned,
                () -> unitReader.byAddress(space, address),
                deadlineNanos);
    }

    @Override
    public CompletableFuture<Explanation> explain(String subscriber, long deadlineNanos) {
        return explain(
                Inquiry.bySubscriber(subscriber, null),
                this::segments,
                () -> unitReader.bySubscriber(subscriber),
                deadlineNanos);
    }

    private CompletableFuture<Explanation> explain(
            Inquiry inquiry, Supplier<Set<Integer>> concerned, Supplier<List<UnitView>> reading, long deadlineNanos) {
        return level.read(inquiry, Demand.LOCAL, concerned, reading, deadlineNanos)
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
        ClusterPlan plan = sources.cluster.plan();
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

    private CompletableFuture<Answer> look(
            Inquiry inquiry, @Nullable PoolEntry pool, Demand demand, long deadlineNanos) {
        Set<Integer> all = segments();
        Token token = demand.token();
        Set<Integer> concerned = pool == null ? all : Set.of(pool.segment());
        return guarded(() -> {
            TokenRules.requireSegment(token, sources.cluster.plan());
            return run(new LookupRun.Question(inquiry.reflecting(token), concerned, all, demand, deadlineNanos))
                    .answer();
        });
    }

    private LookupRun run(LookupRun.Question question) {
        return new LookupRun(sources, copies, reader, owners, sharedLevel, executor, question);
    }
}
