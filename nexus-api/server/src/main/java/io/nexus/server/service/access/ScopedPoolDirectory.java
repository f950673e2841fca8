package io.nexus.server.service.access;

import io.nexus.server.service.directory.AllocationRateTracker;
import io.nexus.server.service.directory.BngLink;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.directory.PoolForecast;
import io.nexus.server.service.directory.PoolSet;
import io.nexus.server.service.directory.UnitCounts;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.UnitRange;
import io.nexus.statemachine.rows.AwaitedTablesRow;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.IdleOptInsRow;
import io.nexus.statemachine.rows.LearningRow;
import io.nexus.statemachine.rows.OptInRow;
import io.nexus.statemachine.rows.ReservationRow;
import io.nexus.statemachine.rows.TableFailureRow;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A view of the pool directory in which the pools outside a scope do not exist. Thread-safe; never blocks. */
record ScopedPoolDirectory(PoolDirectory directory, Scope scope) implements PoolDirectory {
    @Override
    public @Nullable PoolEntry splitMarker() {
        return directory.splitMarker();
    }

    @Override
    public @Nullable PoolEntry byId(String poolId) {
        return visible(directory.byId(poolId));
    }

    @Override
    public @Nullable PoolEntry byInstance(int instance) {
        return visible(directory.byInstance(instance));
    }

    @Override
    public @Nullable PoolEntry containing(String space, Prefix prefix) {
        return visible(directory.containing(space, prefix));
    }

    @Override
    public @Nullable PoolEntry openIn(int segment, String space, Prefix prefix) {
        return visible(directory.openIn(segment, space, prefix));
    }

    @Override
    public List<PoolEntry> everOverlapping(String space, Prefix prefix) {
        return directory.everOverlapping(space, prefix).stream()
                .filter(scope::allowsHistoryOf)
                .toList();
    }

    @Override
    public List<PoolEntry> all() {
        PoolSet own = Objects.requireNonNull(scope.poolSet());
        if (own.ids().isEmpty() && own.spaces().size() == 1) { // the usual scope of a tenant needs no copy
            return directory.inSpace(own.spaces().iterator().next());
        }
        Map<String, PoolEntry> byId = new TreeMap<>();
        Stream.concat(
                        own.spaces().stream().flatMap(space -> directory.inSpace(space).stream()),
                        own.ids().stream().map(this::byId).filter(Objects::nonNull))
                .forEach(pool -> byId.put(pool.spec().id(), pool));
        return List.copyOf(byId.values());
    }

    @Override
    public @Nullable PoolUsage usage(int instance) {
        return directory.usage(instance);
    }

    @Override
    public UnitCounts unitCounts(PoolEntry pool, @Nullable UnitRange part) {
        return directory.unitCounts(pool, part);
    }

    @Override
    public long nowMillis() {
        return directory.nowMillis();
    }

    @Override
    public boolean isRestoring(@Nullable PoolEntry pool) {
        return directory.isRestoring(pool) && (pool != null || all().stream().anyMatch(directory::isRestoring));
    }

    /** Ignores the scope, because the scope of an ISP has no pools until that ISP is back. */
    @Override
    public boolean isRestoringCatalogue() {
        return directory.isRestoringCatalogue();
    }

    @Override
    public @Nullable LearningRow learning(int instance) {
        return byInstance(instance) == null ? null : directory.learning(instance);
    }

    @Override
    public boolean isClusterEmpty() {
        return directory.isClusterEmpty();
    }

    @Override
    public boolean distrustsAnyPool() {
        return directory.distrustsAnyPool();
    }

    @Override
    public AwaitedTablesRow awaitedTables(int instance) {
        return byInstance(instance) == null ? AwaitedTablesRow.NONE : directory.awaitedTables(instance);
    }

    @Override
    public List<OptInRow> ownOptIns(int instance) {
        return byInstance(instance) == null ? List.of() : directory.ownOptIns(instance);
    }

    @Override
    public Collection<IdleOptInsRow> idleOptIns(int segment) {
        return directory.idleOptIns(segment);
    }

    @Override
    public List<TableFailureRow> tableFailures() {
        long tenant = scope.tenant();
        return directory.tableFailures().stream()
                .filter(row -> row.tenant() == tenant)
                .toList();
    }

    @Override
    public List<SyncCommand.Lister> listersOf(PoolSpec pool) {
        return directory.listersOf(pool);
    }

    @Override
    public PoolForecast forecast(int instance) {
        return directory.forecast(instance);
    }

    @Override
    public List<BngRow> bngsIn(int instance) {
        return byInstance(instance) == null ? List.of() : directory.bngsIn(instance);
    }

    @Override
    public long shownIntervalSeconds(int instance, Bng bng) {
        return byInstance(instance) == null ? Long.MAX_VALUE : directory.shownIntervalSeconds(instance, bng);
    }

    @Override
    public List<PoolUnit> reservedFor(Claimant claimant) {
        return directory.reservedFor(claimant).stream()
                .filter(unit -> byInstance(unit.instance()) != null)
                .toList();
    }

    @Override
    public List<PoolUnit> staticsOf(String subscriber) {
        return directory.staticsOf(subscriber).stream()
                .filter(unit -> byInstance(unit.instance()) != null)
                .toList();
    }

    @Override
    public @Nullable ReservationRow staticAt(PoolUnit unit) {
        return byInstance(unit.instance()) == null ? null : directory.staticAt(unit);
    }

    @Override
    public @Nullable BngRow bngIn(int instance, Bng bng) {
        return byInstance(instance) == null ? null : directory.bngIn(instance, bng);
    }

    @Override
    public Set<BngLink> bngLinks() {
        return directory.bngLinks();
    }

    @Override
    public Map<Integer, BngRow> poolsOf(Bng bng) {
        return inScope(directory.poolsOf(bng));
    }

    @Override
    public Map<Integer, BngRow> relayRowsOf(Bng bng) {
        return inScope(directory.relayRowsOf(bng));
    }

    private Map<Integer, BngRow> inScope(Map<Integer, BngRow> byInstance) {
        Map<Integer, BngRow> rows = new TreeMap<>(byInstance);
        rows.keySet().removeIf(instance -> byInstance(instance) == null);
        return rows;
    }

    @Override
    public AllocationRateTracker allocationRates() {
        return directory.allocationRates();
    }

    private @Nullable PoolEntry visible(@Nullable PoolEntry pool) {
        return pool != null && scope.allowsPool(pool) ? pool : null;
    }
}
