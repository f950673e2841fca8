package io.nexus.statemachine.allocator.state;

import io.nexus.statemachine.allocator.index.ExpiryIndex;
import io.nexus.statemachine.allocator.index.RecentCommands;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.AwaitedTablesRow;
import io.nexus.statemachine.rows.BlockRow;
import io.nexus.statemachine.rows.BlockSummaryRow;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.BranchesRow;
import io.nexus.statemachine.rows.CollisionRow;
import io.nexus.statemachine.rows.CountersRow;
import io.nexus.statemachine.rows.CutoffsRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.IdleOptInsRow;
import io.nexus.statemachine.rows.LearningRow;
import io.nexus.statemachine.rows.OptInRow;
import io.nexus.statemachine.rows.PoolRow;
import io.nexus.statemachine.rows.RecentRow;
import io.nexus.statemachine.rows.ReservationRow;
import io.nexus.statemachine.rows.ReuseWaitRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.SyncRow;
import io.nexus.statemachine.rows.TableFailureRow;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.Rows;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What a segment's engine keeps in memory between batches: bitmaps, counters, deadlines and recent command ids. All of it
 * derives from the rows, so a replica that restarts or installs a snapshot decides exactly like one that kept running.
 */
public final class SegmentState {
    private static final byte[] EVERYTHING = new byte[0];

    public final int segment;
    public final NavigableMap<Integer, PoolState> pools = new TreeMap<>();
    public final ExpiryIndex expiry = new ExpiryIndex();
    public final ExpiryGuard guard = new ExpiryGuard(pools, expiry);
    public final CrowdedNames crowds = new CrowdedNames(pools);
    public final SyncPoolIndex syncPools = new SyncPoolIndex(pools);
    public final IdleOptIns idleOptIns = new IdleOptIns();
    public final TableFailures tableFailures = new TableFailures();
    public final RecentCommands recent = new RecentCommands();

    public final RestartQueue restarts = new RestartQueue();
    public final HistorySweeper sweeper = new HistorySweeper();
    public final RecoveryProgress recovery = new RecoveryProgress();
    public final NavigableMap<SyncRow.Key, SyncRow> synchronizing = new TreeMap<>(SyncRow.Key.ORDER);
    public final Set<Integer> poolsWithCutoffs =
            ConcurrentHashMap.newKeySet(); // pool instances with pending BNG releases
    public final Set<Integer> poolsWithLosses = new TreeSet<>(); // pool instances that the LearningHandler follows
    public volatile boolean hasPools;

    /** The segment was rebuilt, and its next command has to {@linkplain RecoveryProgress#pauseBlocks pause its blocks}. */
    public volatile boolean needsBlockPause;

    public SegmentState(int segment) {
        this.segment = segment;
    }

    public void clear() {
        pools.clear();
        syncPools.clear();
        expiry.clear();
        guard.clear();
        guard.clockSteps().load(null);
        crowds.clear();
        restarts.load(null);
        recent.clear();
        sweeper.clear();
        recovery.clear();
        poolsWithCutoffs.clear();
        poolsWithLosses.clear();
        synchronizing.clear();
        idleOptIns.clear();
        tableFailures.clear();
    }

    /** Rebuilds the state from the stored rows. Call {@link #clear} first. */
    public void load(Rows stored) {
        // The scan is in key order: pools, then their counters, then their allocations, then the recent commands.
        stored.scan(EVERYTHING, this::loadRow);
        pools.values().forEach(PoolState::checkLoaded);
        hasPools = !pools.isEmpty();
        needsBlockPause = recovery.needsBlockPause(pools.values());
    }

    private void loadRow(byte[] key, byte[] value) {
        switch (RowKeys.kind(key)) {
            case RowKeys.POOL -> {
                PoolRow row = PoolRow.decode(value);
                add(new PoolState(row.entry(), row.sealed()));
                setHistoryRetention(row.entry());
            }
            case RowKeys.COUNTERS -> poolOf(key).load(CountersRow.decode(value));
            case RowKeys.ALLOCATION -> loadUnit(poolOf(key), RowKeys.unit(key), UnitRow.decode(value));
            case RowKeys.RESERVATION -> poolOf(key).load(RowKeys.unit(key), ReservationRow.decode(value));
            case RowKeys.CUTOFFS -> {
                poolOf(key).gatewayIds().load(CutoffsRow.decode(value));
                poolsWithCutoffs.add(RowKeys.instance(key));
            }
            case RowKeys.HISTORY,
                    RowKeys.HISTORY_NOTE,
                    RowKeys.PAST_RESERVATION,
                    RowKeys.TABLE_PAGE,
                    RowKeys.GROUP_BINDING -> {} // no derived state
            case RowKeys.RECENT -> recent.add(RowKeys.seq(key), RecentRow.decode(value));
            case RowKeys.BNG -> {
                guard.load(poolOf(key), BngRow.decode(value));
            }
            case RowKeys.BLOCK -> poolOf(key).blocks().load(RowKeys.unit(key), BlockRow.decode(value));
            case RowKeys.BLOCK_SUMMARY -> poolOf(key).blocks().load(BlockSummaryRow.decode(value));
            case RowKeys.LEARNING -> {
                poolOf(key).lostWrites().load(LearningRow.decode(value));
                if (poolOf(key).lostWrites().isAvoiding()) {
                    poolsWithLosses.add(RowKeys.instance(key));
                }
            }
            case RowKeys.AWAITED_TABLES -> poolOf(key).awaitTables(AwaitedTablesRow.decode(value));
            case RowKeys.OPT_IN -> {
                OptInRow row = OptInRow.decode(value);
                poolOf(key).optedIn().put(row.label(), row);
            }
            case RowKeys.IDLE_OPT_INS -> idleOptIns.put(IdleOptInsRow.decode(value));
            case RowKeys.TABLE_FAILURE -> tableFailures.load(TableFailureRow.decode(value));
            case RowKeys.REUSE_WAIT -> poolOf(key).putWait(RowKeys.unit(key), ReuseWaitRow.decode(value));
            case RowKeys.SYNC -> {
                SyncRow row = SyncRow.decode(value);
                synchronizing.put(row.key(), row);
            }
            case RowKeys.EXPIRY_GUARD -> guard.load(value);
            case RowKeys.CLOCK -> guard.clockSteps().load(value);
            case RowKeys.RESTARTS -> restarts.load(value);
            case RowKeys.RECOVERY -> recovery.load(value);
            case RowKeys.RESTORATION -> recovery.restoreProgress().load(poolOf(key), value);
            case RowKeys.COLLISION ->
                poolOf(key).countCollision(CollisionRow.decode(value).unit(), 1);
            case RowKeys.BRANCHES -> BranchesRow.decode(value); // only validated; readers use this row
            default -> Invariant.check(false, "a row has unknown kind %d in segment %d", RowKeys.kind(key), segment);
        }
    }

    public void add(PoolState pool) {
        pools.put(pool.instance(), pool);
        pool.reportTo(syncPools);
    }

    public void setHistoryRetention(PoolEntry pool) {
        sweeper.setRetention(pool.instance(), pool.spec().terms().historySeconds());
    }

    private PoolState poolOf(byte[] key) {
        int instance = RowKeys.instance(key);
        return Invariant.present(pools.get(instance), "a row refers to unknown pool instance %d", instance);
    }

    private void loadUnit(PoolState pool, long unit, UnitRow row) {
        if (row instanceof FormerRow former) {
            pool.load(unit, former);
            pool.bngs().claims().changed(unit, null, former);
            expiry.put(pool.instance(), unit, pool.isSealed() ? 0 : former.dueAtMillis());
        } else if (row instanceof AllocationRow allocation) {
            pool.load(unit, allocation);
            if (allocation.expiresAtMillis() != 0) {
                expiry.put(pool.instance(), unit, allocation.expiresAtMillis());
            }
        }
    }
}
