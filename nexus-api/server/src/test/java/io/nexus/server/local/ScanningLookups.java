package io.nexus.server.local;

import io.nexus.cluster.error.Problem;
import io.nexus.crdt.Position;
import io.nexus.server.service.HistoryQuery;
import io.nexus.server.service.ReadConsistency;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.history.HistoryReader;
import io.nexus.server.service.history.HistoryResult;
import io.nexus.server.service.history.ReservationScan;
import io.nexus.server.service.history.UnitReader;
import io.nexus.server.service.lookup.Lookups;
import io.nexus.server.service.read.LookupResult;
import io.nexus.server.service.read.ReadPosition;
import io.nexus.server.service.read.ReplicaRole;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.NodeStore;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Lookups by reading every row: slow and plainly right. Without a leader nothing can be said not to be there. */
public final class ScanningLookups implements Lookups {
    private volatile CompletableFuture<Map<Integer, Long>> barrier = CompletableFuture.completedFuture(Map.of());
    private static final Comparator<Allocation> ORDER = Comparator.comparing(
                    (Allocation allocation) -> allocation.prefix().family())
            .thenComparing(
                    Comparator.comparingLong(Allocation::allocatedAtMillis).reversed())
            .thenComparing(Comparator.comparingLong(Allocation::seq).reversed());

    private final NodeStore store;
    private final PoolDirectory directory;
    private final LocalRouter router;
    private final int segments;
    private volatile long stalenessMillis;
    private volatile ReadConsistency lastDemand = ReadConsistency.LOCAL;
    private volatile boolean behind;

    public ScanningLookups(NodeStore store, PoolDirectory directory, LocalRouter router, int segments) {
        this.store = store;
        this.directory = directory;
        this.router = router;
        this.segments = segments;
    }

    public void staleness(long millis) {
        stalenessMillis = millis;
    }

    /** While it is, this node has not heard of any allocation yet; owners have. */
    public void behind(boolean is) {
        behind = is;
    }

    /** With what was asked last. */
    public ReadConsistency lastDemand() {
        return lastDemand;
    }

    @Override
    public CompletableFuture<LookupResult> bySubscriber(
            String subscriber, String poolId, ReadConsistency demand, CallContext context) {
        PoolEntry pool = poolId == null ? null : directory(context).byId(poolId);
        return answer(
                demand,
                pool == null ? everySegment() : IntStream.of(pool.segment()),
                Ids.spellings(subscriber).stream()
                        .flatMap(spelling -> of(spelling, context))
                        .filter(allocation ->
                                poolId == null || allocation.poolId().equals(poolId))
                        .toList());
    }

    @Override
    public Optional<LookupResult> bySubscriberCached(String subscriber, List<String> poolIds, CallContext context) {
        return Optional.empty();
    }

    @Override
    public CompletableFuture<LookupResult> bySubscriberLocal(String subscriber, CallContext context) {
        return answer(
                ReadConsistency.LOCAL,
                IntStream.empty(),
                behind ? List.of() : of(subscriber, context).toList());
    }

    @Override
    public CompletableFuture<String> spellingInUse(String subscriber, List<String> poolIds, CallContext context) {
        return CompletableFuture.completedFuture(
                new UnitReader(store, directory(context)).spellingInUse(subscriber, poolIds));
    }

    private Stream<Allocation> of(String subscriber, CallContext context) {
        return all(context).stream()
                .filter(allocation -> allocation.holder().subscriber().equals(subscriber));
    }

    private PoolDirectory directory(CallContext context) {
        return context.scope().restrict(directory);
    }

    private IntStream everySegment() {
        return IntStream.rangeClosed(1, segments);
    }

    @Override
    public CompletableFuture<LookupResult> byAddress(
            String space, Prefix address, ReadConsistency demand, CallContext context) {
        return answer(
                demand,
                everySegment(),
                all(context).stream()
                        .filter(allocation -> allocation.space().equals(space))
                        .filter(allocation -> allocation.prefix().contains(address))
                        .toList());
    }

    @Override
    public CompletableFuture<Map<Integer, Long>> awaitConsistency(
            ReadConsistency demand, Supplier<Set<Integer>> segments, long deadlineNanos) {
        lastDemand = demand;
        return barrier;
    }

    /** Makes each later read barrier wait for the returned future. */
    public CompletableFuture<Map<Integer, Long>> holdBarriers() {
        barrier = new CompletableFuture<>();
        return barrier;
    }

    @Override
    public CompletableFuture<HistoryResult> history(
            HistoryQuery question, ReadConsistency demand, CallContext context) {
        lastDemand = demand;
        HistoryReader.StoredHistory past = new HistoryReader(store)
                .read(
                        directory(context).everOverlapping(question.space(), question.address()),
                        question.address(),
                        question.fromMillis(),
                        question.toMillis());
        return CompletableFuture.completedFuture(new HistoryResult(
                past.entries(),
                past.reservations(),
                past.truncated(),
                List.of(),
                past.knownFromMillis(),
                past.warnings()));
    }

    @Override
    public CompletableFuture<Explanation> explain(String space, Prefix address, CallContext context) {
        return CompletableFuture.completedFuture(new Explanation(
                new UnitReader(store, directory, context.scope()).byAddress(space, address), List.of()));
    }

    @Override
    public CompletableFuture<Explanation> explain(String subscriber, CallContext context) {
        return CompletableFuture.completedFuture(
                new Explanation(new UnitReader(store, directory, context.scope()).bySubscriber(subscriber), List.of()));
    }

    @Override
    public CompletableFuture<List<UnitReader.Reservation>> reservations(
            PoolEntry pool, ReservationScan scan, CallContext context) {
        return CompletableFuture.completedFuture(new UnitReader(store, directory(context)).reservations(pool, scan));
    }

    /** @param concerned whose owners could say that there is none */
    private CompletableFuture<LookupResult> answer(
            ReadConsistency demand, IntStream concerned, List<Allocation> found) {
        lastDemand = demand;
        boolean unsure = found.isEmpty() || demand.linearizable();
        OptionalInt away =
                concerned.filter(segment -> !router.hasLeader(segment)).findFirst();
        if (unsure && away.isPresent()) {
            return CompletableFuture.failedFuture(
                    Problem.of(Reason.OWNER_UNREACHABLE, "the owner of segment %d cannot be asked", away.getAsInt())
                            .exception());
        }
        List<ReadPosition> asOf = new ArrayList<>();
        for (int segment = 1; segment <= segments; segment++) {
            Position position = store.segment(segment).position();
            asOf.add(new ReadPosition(
                    segment, 1, position == null ? 0 : position.seq(), stalenessMillis, ReplicaRole.OWNER));
        }
        return CompletableFuture.completedFuture(
                new LookupResult(found.stream().sorted(ORDER).toList(), asOf));
    }

    private List<Allocation> all(CallContext context) {
        List<Allocation> all = new ArrayList<>();
        for (int segment = 1; segment <= segments; segment++) {
            store.segment(segment).scan(RowKeys.allOf(RowKeys.ALLOCATION), (key, value) -> {
                PoolEntry pool = directory(context).byInstance(RowKeys.instance(key));
                if (pool != null && UnitRow.isAllocation(value)) {
                    all.add(AllocationRow.decode(value).toAllocation(pool, RowKeys.unit(key)));
                }
            });
        }
        return all;
    }

    @Override
    public void runBatch(Runnable lookups) {
        lookups.run();
    }

    public void forgetLastDemand() {
        lastDemand = ReadConsistency.LOCAL;
    }
}
