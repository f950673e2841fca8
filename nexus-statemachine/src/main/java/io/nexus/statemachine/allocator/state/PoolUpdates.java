package io.nexus.statemachine.allocator.state;

import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.rows.PoolRow;
import io.nexus.statemachine.rows.ReservationRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.RowUpdate;
import io.nexus.statemachine.storage.Rows;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Collects a batch's changes to pool, counter, cutoff and reservation rows. An instance lives for one batch. */
public final class PoolUpdates {
    private final Rows rows;
    private final Map<Integer, PoolState> touched = new TreeMap<>();
    private final Map<Integer, PoolUpdate> pools = new TreeMap<>();
    private final Map<ByteBuffer, ReservationUpdate> reservations = new LinkedHashMap<>(); // by key

    @SuppressWarnings("ArrayRecordComponent")
    private record PoolUpdate(byte @Nullable [] before, PoolRow after) {}

    @SuppressWarnings("ArrayRecordComponent")
    private record ReservationUpdate(byte @Nullable [] before, byte @Nullable [] after) {}

    PoolUpdates(Rows rows) {
        this.rows = rows;
    }

    /** Marks a pool whose counters, cutoffs or blocks may have changed. */
    public void touch(PoolState pool) {
        touched.put(pool.instance(), pool);
    }

    /**
     * Writes the row of a pool that is new, updated or sealed.
     *
     * @param clockMillis the state machine's clock
     */
    public void put(PoolState pool, boolean sealed, long clockMillis) {
        change(
                pool,
                current -> current == null
                        ? new PoolRow(pool.entry(), sealed, 0)
                        : current.become(pool.entry(), sealed, clockMillis));
    }

    /** Records that the pool's history may lack entries that ended before this time. */
    public void markHistoryIncomplete(PoolState pool, long beforeMillis) {
        change(
                pool,
                current -> Invariant.present(current, "pool %d has no row", pool.instance())
                        .forgetting(beforeMillis));
    }

    private void change(PoolState pool, Function<@Nullable PoolRow, PoolRow> change) {
        PoolUpdate earlier = pools.get(pool.instance());
        byte[] before = earlier != null ? earlier.before : rows.get(RowKeys.pool(pool.instance()));
        PoolRow current = earlier != null ? earlier.after : before == null ? null : PoolRow.decode(before);
        pools.put(pool.instance(), new PoolUpdate(before, change.apply(current)));
        touch(pool);
    }

    /** Writes a reservation, or deletes it if the row is null. */
    public void put(PoolState pool, long unit, @Nullable ReservationRow row) {
        byte[] key = RowKeys.reservation(pool.instance(), unit);
        ByteBuffer mapKey = ByteBuffer.wrap(key);
        ReservationUpdate earlier = reservations.get(mapKey);
        byte[] before = earlier != null ? earlier.before : rows.get(key);
        reservations.put(mapKey, new ReservationUpdate(before, row == null ? null : row.encode()));
    }

    /** Returns the unit's reservation, including this batch's changes, or null. */
    public @Nullable ReservationRow reservation(PoolState pool, long unit) {
        byte[] key = RowKeys.reservation(pool.instance(), unit);
        ReservationUpdate earlier = reservations.get(ByteBuffer.wrap(key));
        byte[] now = earlier != null ? earlier.after : rows.get(key);
        return now == null ? null : ReservationRow.decode(now);
    }

    /** Appends the updates of pool, counter, cutoff and block rows. */
    void addPools(List<RowUpdate> updates) {
        pools.forEach((instance, update) ->
                updates.add(new RowUpdate(RowKeys.pool(instance), update.before, update.after.encode())));
        for (PoolState pool : touched.values()) {
            pool.updateCrossedThreshold();
            byte[] before = pool.storedCounters();
            byte[] after = pool.counters().encode();
            if (before == null || !Arrays.equals(before, after)) {
                updates.add(new RowUpdate(RowKeys.counters(pool.instance()), before, after));
                pool.countersStored(after);
            }
            addCutoffs(pool, updates);
            pool.blocks().write(pool, updates);
            pool.lostWrites().write(pool.instance(), updates);
        }
    }

    private static void addCutoffs(PoolState pool, List<RowUpdate> updates) {
        byte[] before = pool.gatewayIds().stored();
        byte[] after = pool.gatewayIds().encoded();
        if (!Arrays.equals(before, after)) {
            updates.add(new RowUpdate(RowKeys.cutoffs(pool.instance()), before, after));
            pool.gatewayIds().stored(after);
        }
    }

    @SuppressWarnings("ByteBufferBackingArray") // Each key wraps a whole array.
    void addReservations(List<RowUpdate> updates) {
        reservations.forEach((key, update) -> {
            if (!Arrays.equals(update.before, update.after)) {
                updates.add(new RowUpdate(key.array(), update.before, update.after));
            }
        });
    }
}
