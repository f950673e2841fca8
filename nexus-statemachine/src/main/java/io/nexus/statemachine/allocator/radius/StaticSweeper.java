package io.nexus.statemachine.allocator.radius;

import io.nexus.statemachine.allocator.state.StaticReservations;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.StaticCommand;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.rows.PoolRow;
import io.nexus.statemachine.rows.ReservationRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.Rows;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Proposes the end of static addresses that have lapsed. It scans one slice of the reservations a minute, and the
 * {@link StaticHandler} checks each again. Any thread may call it.
 */
public final class StaticSweeper {
    private static final int ROWS_PER_SLICE = 1_024;
    private static final long PAUSE_MILLIS = 60_000;
    private static final byte[] START = RowKeys.allOf(RowKeys.RESERVATION);

    private byte[] next = START;
    private long lastMillis;
    private int seen;

    public synchronized List<Command> due(@Nullable Rows rows, long nowMillis) {
        if (rows == null || Math.abs(nowMillis - lastMillis) < PAUSE_MILLIS) {
            return List.of();
        }
        lastMillis = nowMillis;
        seen = 0;
        List<Command> due = new ArrayList<>();
        rows.scan(START, next, (key, value) -> {
            ReservationRow row = ReservationRow.decode(value);
            byte[] pool =
                    StaticReservations.hasLapsed(row, nowMillis) ? rows.get(RowKeys.pool(RowKeys.instance(key))) : null;
            if (pool != null) {
                Prefix prefix = AddressPlan.prefix(PoolRow.decode(pool).entry().spec(), RowKeys.unit(key));
                due.add(new StaticCommand.End(
                        RowKeys.instance(key),
                        prefix,
                        row.claimant().name(),
                        row.sinceMillis(),
                        StaticCommand.Cause.LAPSE));
            }
            next = key.clone();
            return ++seen < ROWS_PER_SLICE;
        });
        next = seen < ROWS_PER_SLICE ? START : next;
        return due;
    }
}
