package io.nexus.statemachine.allocator.state;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Command.ForgetHistory;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.Rows;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds history rows that are older than their pool's retention period. It scans the rows in slices and starts again at
 * the end. It only proposes ForgetHistory commands, and apply checks each row again. Any thread may call it; a slice
 * blocks for one short read.
 */
public final class HistorySweeper {
    static final int ROWS_PER_SLICE = 1_024;
    public static final long PAUSE_MILLIS = 5_000;
    /**
     * The pause after a slice of mostly expired rows. At the rate at which segments are polled, this deletes about two
     * thousand rows a second.
     */
    private static final long SHORT_PAUSE_MILLIS = 250;

    private static final long MILLIS_PER_SECOND = 1_000;
    private static final byte[] START = RowKeys.allOf(RowKeys.HISTORY);
    private static final byte[] KINDS = {RowKeys.HISTORY, RowKeys.PAST_RESERVATION, RowKeys.HISTORY_NOTE}; // ascending

    private final Map<Integer, Long> retentionSeconds = new ConcurrentHashMap<>(); // by instance
    private byte[] next = START;
    private long lastMillis;
    private long pauseMillis = PAUSE_MILLIS;

    void clear() {
        retentionSeconds.clear();
    }

    /** Sets the retention period of a pool's history. */
    void setRetention(int instance, long seconds) {
        retentionSeconds.put(instance, seconds);
    }

    public synchronized List<Command> due(@Nullable Rows rows, long nowMillis) {
        if (rows == null || (nowMillis >= lastMillis && nowMillis - lastMillis < pauseMillis)) {
            return List.of();
        }
        lastMillis = nowMillis;
        Slice slice = new Slice(nowMillis);
        for (byte kind : KINDS) {
            if (kind >= RowKeys.kind(next) && slice.seen < ROWS_PER_SLICE) {
                byte[] all = RowKeys.allOf(kind);
                rows.scan(all, kind == RowKeys.kind(next) ? next : all, slice::visit);
            }
        }
        next = slice.seen < ROWS_PER_SLICE ? START : slice.last;
        pauseMillis = slice.found > ROWS_PER_SLICE / 2 ? SHORT_PAUSE_MILLIS : PAUSE_MILLIS;
        return slice.commands();
    }

    /** The rows of one scan. */
    private final class Slice {
        private final long nowMillis;
        private final Map<Integer, List<byte[]>> expiredKeys = new TreeMap<>();
        private byte[] last = START;
        private int seen;
        private int found;

        Slice(long nowMillis) {
            this.nowMillis = nowMillis;
        }

        boolean visit(byte[] key, byte[] value) {
            if (RowKeys.isPoolNote(key)) {
                return true; // it has a bounded size, and names no subscriber
            }
            int instance = RowKeys.instance(key);
            long age = nowMillis - RowKeys.endedAtMillis(key);
            if (age
                    >= retentionSeconds.getOrDefault(instance, Long.MAX_VALUE / MILLIS_PER_SECOND)
                            * MILLIS_PER_SECOND) {
                expiredKeys.computeIfAbsent(instance, i -> new ArrayList<>()).add(key.clone());
                found++;
            }
            last = key.clone();
            return ++seen < ROWS_PER_SLICE;
        }

        List<Command> commands() {
            List<Command> commands = new ArrayList<>();
            expiredKeys.forEach((instance, keys) -> commands.add(new ForgetHistory(
                    instance,
                    keys.stream().mapToLong(RowKeys::unit).toArray(),
                    keys.stream().mapToLong(RowKeys::endedAtMillis).toArray())));
            return commands;
        }
    }
}
