package io.nexus.server.service.bng;

import io.nexus.server.service.access.Scope;
import io.nexus.server.service.bng.BngSurvey.Row;
import io.nexus.statemachine.allocator.sync.Namesakes;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.BngRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Divides the rows of one gateway id among the BNGs that use it. Nexus knows a BNG on the API by its id and by the scope of its
 * credential. If the survey joined two such BNGs, the calls of one would hide the silence of the other.
 */
final class GatewayIdSurvey {
    private final List<Row> rows = new ArrayList<>();
    private final List<SyncCaller> callers = new ArrayList<>();

    /** One BNG with the id. Its status is {@link SyncStatus#NONE} if it does not synchronize, or is hidden from the reader. */
    record Member(List<Row> rows, SyncStatus sync, ApiUse use) {
        static final Member NONE = new Member(List.of(), SyncStatus.NONE, ApiUse.NONE);
    }

    void add(Row row) {
        rows.add(row);
    }

    void add(SyncCaller caller) {
        callers.add(caller);
    }

    /**
     * Returns the BNGs that have a row or are calling. A {@link SyncStatus} sums up all pools of a BNG's credential, so a limited
     * reader gets it only for a credential with its own limits.
     *
     * @param pools those that the reader may see
     */
    List<Member> members(List<PoolEntry> pools, Scope reader) {
        callers.sort(Comparator.comparingLong(caller -> -caller.status().calledAtMillis()));
        Map<Long, List<Row>> byTenant = new TreeMap<>();
        rows.forEach(row -> byTenant.computeIfAbsent(tenantOf(row), absent -> new ArrayList<>())
                .add(row));
        for (SyncCaller caller : callers) {
            if (caller.status().isCalling() && isVisible(caller, reader)) {
                byTenant.putIfAbsent(caller.key().tenant(), List.of());
            }
        }
        List<PoolEntry> duplicated = duplicateIdPools(pools);
        List<PoolEntry> shown = byTenant.size() > 1 ? pools : List.of();
        return byTenant.entrySet().stream()
                .map(each -> member(each.getKey(), each.getValue(), duplicated, shown, reader))
                .toList();
    }

    private static boolean isVisible(SyncCaller caller, Scope reader) {
        return reader.isUnlimited() || caller.key().tenant() == reader.tenant();
    }

    /**
     * Returns the scope whose calls keep the row's claims. A row records no scope before its first call after a restore or
     * after the upgrade to feature level 5. It then counts for a caller that reaches its pool, or else for any other user of the id.
     */
    private long tenantOf(Row row) {
        List<Long> recorded = row.value().onApi().tenants();
        Stream<Long> candidates = recorded.isEmpty()
                ? Stream.concat(
                        tenantsOf(Stream.concat(
                                callers.stream().filter(caller -> caller.reaches(row.pool())), callers.stream())),
                        rows.stream().flatMap(other -> other.value().onApi().tenants().stream()))
                : Stream.concat(
                        tenantsOf(callers.stream()).filter(recorded::contains),
                        Stream.of(recorded.get(recorded.size() - 1)));
        return candidates.findFirst().orElse(0L);
    }

    private static Stream<Long> tenantsOf(Stream<SyncCaller> callers) {
        return callers.map(caller -> caller.key().tenant());
    }

    /** Returns the pools in which one of the rules of {@link Namesakes} keeps a table from freeing addresses. */
    private List<PoolEntry> duplicateIdPools(List<PoolEntry> pools) {
        Stream<PoolEntry> usedByOthers =
                rows.stream().filter(this::isUsedByOtherThanLatestCaller).map(Row::pool);
        return Stream.concat(usedByOthers, callers.size() > 1 ? pools.stream().filter(this::hasRivals) : Stream.empty())
                .distinct()
                .toList();
    }

    /** An earlier caller may be a key that has just been replaced. If it goes on calling, it is a rival. */
    private boolean isUsedByOtherThanLatestCaller(Row row) {
        return tenantsOf(callers.stream().filter(caller -> caller.reaches(row.pool())))
                .limit(1)
                .anyMatch(row.value().onApi()::isUsedByOtherThan);
    }

    private boolean hasRivals(PoolEntry pool) {
        List<SyncCaller> reaching =
                callers.stream().filter(caller -> caller.reaches(pool)).toList();
        return reaching.stream()
                .anyMatch(one ->
                        reaching.stream().anyMatch(other -> !other.key().equals(one.key()) && one.overlaps(other)));
    }

    /** @param shown the pools to list if the calls reach them */
    private Member member(long tenant, List<Row> own, List<PoolEntry> duplicated, List<PoolEntry> shown, Scope reader) {
        SyncCaller caller = callers.stream()
                .filter(each -> each.key().tenant() == tenant)
                .findFirst()
                .orElse(null);
        SyncStatus sync = caller != null && isVisible(caller, reader) ? caller.status() : SyncStatus.NONE;
        Predicate<PoolEntry> isUsed = pool -> (caller != null && caller.reaches(pool))
                || own.stream().anyMatch(row -> row.pool().instance() == pool.instance());
        return new Member(
                own,
                sync,
                new ApiUse(
                        tenant,
                        caller != null || own.stream().anyMatch(Row::hasSynchronizedClaims),
                        ids(duplicated.stream().filter(isUsed)),
                        ids(own.stream().filter(row -> missesCalls(row, sync)).map(Row::pool)),
                        caller != null && isVisible(caller, reader)
                                ? ids(shown.stream().filter(caller::reaches))
                                : List.of()));
    }

    /** Each call is recorded in every pool that it reaches, so a row that lags far behind the calls is out of their reach. */
    private static boolean missesCalls(Row row, SyncStatus sync) {
        BngRow value = row.value();
        long calledAtMillis = Math.min(sync.calledAtMillis(), row.asOfMillis());
        return sync.isCalling()
                && value.leases() + value.onApi().kept() > 0
                && calledAtMillis
                                - Math.max(
                                        value.reportedAtMillis(), value.heard().untilMillis())
                        > SyncStatus.SILENCE_MILLIS;
    }

    private static List<String> ids(Stream<PoolEntry> pools) {
        return pools.map(pool -> pool.spec().id()).sorted().toList();
    }
}
