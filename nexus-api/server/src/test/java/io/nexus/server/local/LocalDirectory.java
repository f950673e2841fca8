package io.nexus.server.local;

import io.nexus.server.service.directory.AllocationRateTracker;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.directory.UnitCounts;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.ShrinkPool;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.UnitRange;
import io.nexus.statemachine.rows.AwaitedTablesRow;
import io.nexus.statemachine.rows.BlockSummaryRow;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.CountersRow;
import io.nexus.statemachine.rows.IdleOptInsRow;
import io.nexus.statemachine.rows.LearningRow;
import io.nexus.statemachine.rows.OptInRow;
import io.nexus.statemachine.rows.PoolRow;
import io.nexus.statemachine.rows.ReservationRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.TableFailureRow;
import io.nexus.statemachine.storage.NodeStore;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Pools as the outcomes tell of them; can lag, as a node does whose copy of the catalogue is behind. */
public final class LocalDirectory implements PoolDirectory {
    private final NodeStore store;
    private final int segments;
    private volatile @Nullable PoolDirectory statics;
    private final Map<String, PoolEntry> byId = new TreeMap<>();
    private final AllocationRateTracker pace = new AllocationRateTracker(System::nanoTime);
    private volatile boolean lagging;
    private volatile BooleanSupplier hidesStaticHolders = () -> false;

    public LocalDirectory(NodeStore store, int segments) {
        this.store = store;
        this.segments = segments;
    }

    /** While it lags it learns nothing. */
    public void lag(boolean lags) {
        lagging = lags;
    }

    public synchronized void learn(Command command, Outcome outcome) {
        if (lagging || !(outcome instanceof Outcome.Accepted accepted)) {
            return;
        }
        boolean isShrunk = command instanceof ShrinkPool shrink
                && accepted.pool().revision() > shrink.revision(); // by the catalogue, not by the pool's segment
        if (command instanceof Command.CreatePool || command instanceof Command.UpdatePool || isShrunk) {
            byId.put(accepted.pool().spec().id(), accepted.pool());
        } else if (command instanceof Command.RemovePool remove) {
            byId.values().removeIf(entry -> entry.instance() == remove.instance());
        }
    }

    /** Forgets all pools but these, as after the restore of a catalogue. */
    public synchronized void replaceAll(List<PoolEntry> pools) {
        byId.clear();
        pools.forEach(pool -> byId.put(pool.spec().id(), pool));
    }

    @Override
    public AllocationRateTracker allocationRates() {
        return pace;
    }

    @Override
    public synchronized PoolEntry byId(String poolId) {
        return byId.get(poolId);
    }

    @Override
    public PoolEntry byInstance(int instance) {
        PoolRow row = poolRow(instance);
        return row == null ? null : row.entry();
    }

    @Override
    public PoolEntry containing(String space, Prefix prefix) {
        return all().stream()
                .filter(e -> e.spec().space().equals(space) && e.spec().contains(prefix))
                .findFirst()
                .orElse(null);
    }

    @Override
    public PoolEntry openIn(int segment, String space, Prefix prefix) {
        PoolEntry pool = containing(space, prefix);
        return pool == null || pool.segment() != segment ? null : pool;
    }

    @Override
    public List<PoolEntry> everOverlapping(String space, Prefix prefix) {
        List<PoolEntry> found = new ArrayList<>();
        for (int segment = 1; segment <= segments; segment++) {
            store.segment(segment).scan(RowKeys.allOf(RowKeys.POOL), (key, value) -> {
                PoolEntry pool = PoolRow.decode(value).entry();
                if (pool.spec().space().equals(space) && pool.spec().everOwned().overlaps(prefix)) {
                    found.add(pool);
                }
            });
        }
        return found;
    }

    @Override
    public synchronized List<PoolEntry> all() {
        return new ArrayList<>(byId.values());
    }

    @Override
    public PoolUsage usage(int instance) {
        PoolRow pool = poolRow(instance);
        byte[] counters =
                pool == null ? null : store.segment(pool.entry().segment()).get(RowKeys.counters(instance));
        if (counters == null) {
            return null;
        }
        CountersRow row = CountersRow.decode(counters);
        return new PoolUsage(
                row.allocated(),
                row.size(),
                pool.sealed(),
                row.resting() - row.suspect(),
                row.suspect(),
                row.crossed(),
                row.leaving(),
                BlockSummaryRow.of(store.segment(pool.entry().segment()), instance),
                row.waiting());
    }

    @Override
    public List<BngRow> bngsIn(int instance) {
        List<BngRow> found = new ArrayList<>();
        for (int segment = 1; segment <= segments; segment++) {
            store.segment(segment).scan(RowKeys.allOf(RowKeys.BNG), (key, value) -> {
                if (RowKeys.instance(key) == instance) {
                    found.add(BngRow.decode(value));
                }
            });
        }
        return found.stream().filter(BngRow::usesPool).toList();
    }

    /** While the condition holds, the directory acts like a replica that lacks the holders of static addresses. */
    public void hideStaticHoldersWhile(BooleanSupplier condition) {
        hidesStaticHolders = condition;
    }

    void takeStaticsFrom(PoolDirectory real) {
        statics = real;
    }

    @Override
    public List<SyncCommand.Lister> listersOf(PoolSpec pool) {
        return statics == null ? List.of() : statics.listersOf(pool);
    }

    @Override
    public List<PoolUnit> reservedFor(Claimant claimant) {
        return statics == null ? List.of() : statics.reservedFor(claimant);
    }

    @Override
    public UnitCounts unitCounts(PoolEntry pool, @Nullable UnitRange part) {
        return statics == null ? PoolDirectory.super.unitCounts(pool, part) : statics.unitCounts(pool, part);
    }

    @Override
    public long nowMillis() {
        return statics == null ? 0 : statics.nowMillis();
    }

    @Override
    public List<PoolUnit> staticsOf(String subscriber) {
        return statics == null ? List.of() : statics.staticsOf(subscriber);
    }

    @Override
    public @Nullable ReservationRow staticAt(PoolUnit unit) {
        return statics == null || hidesStaticHolders.getAsBoolean() ? null : statics.staticAt(unit);
    }

    @Override
    public Map<Integer, BngRow> poolsOf(Bng bng) {
        Map<Integer, BngRow> found = relayRowsOf(bng);
        found.values().removeIf(row -> !row.usesPool());
        return found;
    }

    @Override
    public Map<Integer, BngRow> relayRowsOf(Bng bng) {
        Map<Integer, BngRow> found = new TreeMap<>();
        for (PoolEntry pool : all()) {
            byte[] row = store.segment(pool.segment()).get(BngRow.key(pool.instance(), bng));
            if (row != null) {
                found.put(pool.instance(), BngRow.decode(row));
            }
        }
        return found;
    }

    @Override
    public LearningRow learning(int instance) {
        PoolEntry pool = byInstance(instance);
        byte[] row = pool == null ? null : store.segment(pool.segment()).get(RowKeys.learning(instance));
        return row == null ? null : LearningRow.decode(row);
    }

    @Override
    public AwaitedTablesRow awaitedTables(int instance) {
        PoolEntry pool = byInstance(instance);
        byte[] row = pool == null ? null : store.segment(pool.segment()).get(RowKeys.awaitedTables(instance));
        return row == null ? AwaitedTablesRow.NONE : AwaitedTablesRow.decode(row);
    }

    @Override
    public List<OptInRow> ownOptIns(int instance) {
        PoolEntry pool = byInstance(instance);
        List<OptInRow> rows = new ArrayList<>();
        if (pool != null) {
            store.segment(pool.segment())
                    .scan(RowKeys.optIn(instance, ""), (key, value) -> rows.add(OptInRow.decode(value)));
        }
        return rows;
    }

    @Override
    public Collection<IdleOptInsRow> idleOptIns(int segment) {
        List<IdleOptInsRow> rows = new ArrayList<>();
        store.segment(segment)
                .scan(RowKeys.allOf(RowKeys.IDLE_OPT_INS), (key, value) -> rows.add(IdleOptInsRow.decode(value)));
        return rows;
    }

    @Override
    public List<TableFailureRow> tableFailures() {
        List<TableFailureRow> rows = new ArrayList<>();
        for (int segment = 1; segment <= segments; segment++) {
            store.segment(segment)
                    .scan(
                            RowKeys.allOf(RowKeys.TABLE_FAILURE),
                            (key, value) -> rows.add(TableFailureRow.decode(value)));
        }
        return rows;
    }

    private PoolRow poolRow(int instance) {
        for (int segment = 1; segment <= segments; segment++) {
            byte[] row = store.segment(segment).get(RowKeys.pool(instance));
            if (row != null) {
                return PoolRow.decode(row);
            }
        }
        return null;
    }
}
