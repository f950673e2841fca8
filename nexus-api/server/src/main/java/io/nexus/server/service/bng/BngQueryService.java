package io.nexus.server.service.bng;

import static io.nexus.cluster.common.concurrent.Futures.guarded;

import io.nexus.cluster.error.Problem;
import io.nexus.server.service.Requests;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.directory.SegmentPools;
import io.nexus.server.service.read.IdPage;
import io.nexus.server.service.read.ReadPosition;
import io.nexus.server.service.read.ReplicaFreshness;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.ExpiryGuardRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.SyncRow;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Lists the BNGs in this node's replicas. A limited caller's result derives from its own pools only. Thread-safe; never
 * blocks. Futures fail with a {@code ProblemException}.
 */
public final class BngQueryService {
    private static final int LIST_MAX = 1_000;

    /** Lower than {@link #LIST_MAX}, because each match lists its pools. */
    private static final int MATCHES_MAX = 20;

    private final ReplicaFreshness replicas;
    private final IntSupplier featureLevel;
    private final InstantSource clock;
    private final Executor executor;

    /** @param clock the lease clock */
    public BngQueryService(
            ReplicaFreshness replicas, IntSupplier featureLevel, InstantSource clock, Executor executor) {
        this.replicas = replicas;
        this.featureLevel = featureLevel;
        this.clock = clock;
        this.executor = executor;
    }

    /**
     * The first of the matching BNGs, or one page of them.
     *
     * @param next the token of the next page; empty on the last page, and without pages
     * @param total the number of all matching BNGs
     * @param withPools whether the response lists each BNG's pools
     */
    public record Listing(
            List<BngStatus> bngs,
            String next,
            int total,
            boolean withPools,
            boolean isExpirySuspended,
            List<ReadPosition> asOf,
            String answeredBy) {}

    /** Lists the BNGs with this name or address, or all of them if it is empty. */
    public CompletableFuture<Listing> list(
            String nameOrAddress, IdPage page, Requests.Freshness freshness, CallContext context) {
        return list(nameOrAddress, page, nameOrAddress.isEmpty() ? LIST_MAX : MATCHES_MAX, freshness, context);
    }

    /** Lists every BNG, for a caller that judges them and does not send the list. */
    public CompletableFuture<Listing> listAll(Requests.Freshness freshness, CallContext context) {
        return list("", IdPage.ALL, Integer.MAX_VALUE, freshness, context);
    }

    /** Returns the RADIUS BNGs that a listing's label may mean. It reads no stored row, because every step of a listing needs them. */
    public CompletableFuture<List<BngStatus>> called(String label, CallContext context) {
        return CompletableFuture.supplyAsync(
                () -> BngLookup.find(
                        bng -> bng.isCalled(label),
                        context.directory(),
                        Map.of(),
                        List.of(),
                        context.scope(),
                        clock.millis()),
                executor);
    }

    /** Returns the time on the lease clock, by which the BNGs' reports are dated. */
    public long nowMillis() {
        return clock.millis();
    }

    private CompletableFuture<Listing> list(
            String nameOrAddress, IdPage page, int limit, Requests.Freshness freshness, CallContext context) {
        return guarded(() -> replicas.await(freshness, true, () -> segments(context), context.deadlineNanos())
                .thenApplyAsync(
                        caughtUp -> listing(nameOrAddress, page, limit, caughtUp.positions(), context), executor));
    }

    private Set<Integer> segments(CallContext context) {
        return SegmentPools.of(context.directory().all()).segmentsWithMeta();
    }

    private Listing listing(
            String nameOrAddress, IdPage page, int limit, Map<Integer, ReadPosition> positions, CallContext context) {
        if (featureLevel.getAsInt() < FeatureLevel.LEVEL_2) {
            // The data of those levels has no rows for BNGs yet, so the list would wrongly be empty.
            throw Problem.of(
                            Reason.UPGRADE_NOT_FINALIZED,
                            "The list of BNGs is available after `nexus upgrade finalize`.")
                    .exception();
        }
        boolean isSearch = !nameOrAddress.isEmpty();
        List<PoolEntry> pools = context.directory().all();
        PoolDirectory directory = context.directory();
        Collection<SyncCaller> callers = callers(pools, positions);
        List<BngStatus> matches = isSearch
                ? BngLookup.find(knownAs(nameOrAddress), directory, positions, callers, context.scope(), clock.millis())
                : BngSurvey.matching(
                        bng -> true,
                        pools,
                        directory::bngsIn,
                        directory,
                        positions,
                        callers,
                        context.scope(),
                        clock.millis());
        IdPage.Selected<BngStatus> selected = BngPages.select(matches, page, limit);
        return new Listing(
                selected.entries(),
                selected.next(),
                matches.size(),
                isSearch,
                isExpirySuspended(matches),
                ReplicaFreshness.select(positions, pools.stream()),
                replicas.selfId());
    }

    /** Selects the identities with this name, or with this address in any notation. */
    private static Predicate<Bng> knownAs(String nameOrAddress) {
        Parsed<Prefix> parsed = AddressText.parseAddress(nameOrAddress);
        String address = parsed.isOk() ? parsed.get().address() : nameOrAddress;
        return bng -> Stream.of(bng.name(), bng.ipv4(), bng.ipv6(), bng.source())
                .anyMatch(text -> text.equals(nameOrAddress) || text.equals(address));
    }

    /** Returns all BNGs, except in replicas of unknown staleness, whose rows prove no silence. Reads the store. */
    List<BngStatus> survey(PoolDirectory allPools, Scope scope) {
        PoolDirectory directory = scope.restrict(allPools);
        Map<Integer, ReadPosition> positions = replicas.positions();
        List<PoolEntry> pools = directory.all().stream()
                .filter(pool -> {
                    ReadPosition position = positions.get(pool.segment());
                    return position != null && position.stalenessMillis() >= 0;
                })
                .toList();
        return BngSurvey.matching(
                bng -> true,
                pools,
                directory::bngsIn,
                directory,
                positions,
                callers(pools, positions),
                scope,
                clock.millis());
    }

    /** Returns the callers of all scopes in the segments of these pools. */
    private Collection<SyncCaller> callers(List<PoolEntry> pools, Map<Integer, ReadPosition> positions) {
        Map<SyncRow.Key, SyncCaller> found = new TreeMap<>(SyncRow.Key.ORDER);
        for (int segment :
                pools.stream().mapToInt(PoolEntry::segment).distinct().toArray()) {
            long asOfMillis = BngSurvey.asOfMillis(positions.get(segment), clock.millis());
            replicas.store().segment(segment).scan(RowKeys.allOf(RowKeys.SYNC), (key, value) -> {
                SyncRow row = SyncRow.decode(value);
                found.merge(row.key(), SyncCaller.of(row, asOfMillis), SyncCaller::plus);
            });
        }
        return found.values();
    }

    /** True if silence ends no session in a pool of these BNGs, because its leader may miss reports. Reads the store. */
    boolean isExpirySuspended(List<BngStatus> bngs) {
        return bngs.stream()
                .flatMap(bng -> bng.pools().stream())
                .map(part -> part.pool().segment())
                .distinct()
                .anyMatch(segment -> {
                    byte[] guard = replicas.store().segment(segment).get(RowKeys.expiryGuard());
                    return guard != null
                            && ExpiryGuardRow.decode(guard).limits().isSuspended();
                });
    }

    /** Returns the labels of the RADIUS BNGs whose tables are overdue, fail from the start, or leave out a pool with their sessions. */
    List<String> labelsWithMissingTables(PoolDirectory directory) {
        Map<String, TableSender> senders = TableSender.all(directory, clock.millis());
        return Stream.concat(
                        OverdueTables.find(senders.values(), clock.millis()).stream()
                                .map(OverdueTables::label),
                        PoolsWithoutTables.find(directory, senders).stream().map(PoolsWithoutTables::label))
                .toList();
    }
}
