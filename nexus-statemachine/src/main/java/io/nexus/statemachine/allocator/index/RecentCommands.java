package io.nexus.statemachine.allocator.index;

import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.rows.RecentRow;
import io.nexus.statemachine.storage.LongTable;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Maps each command id in the deduplication window to the seq of the RECENT row that holds its entry, at 16 to 24 bytes
 * per id. The state depends only on those rows, so a restarted replica evicts the same ids as the others.
 * Single-threaded.
 */
public final class RecentCommands {
    /** The minimum time for which an id is kept, by the state machine's clock, unless there are too many ids. */
    public static final long RETENTION_MILLIS = DedupCommand.WINDOW_MILLIS_MAX;

    /** The most ids that a segment keeps. The oldest are evicted first. */
    static final int COMMANDS_MAX = 262_144;

    /**
     * The most rows that a batch drops for their age. A batch adds at most one, so eviction keeps up and stays cheap.
     */
    public static final int DROPPED_PER_BATCH_MAX = 16;

    /**
     * A row holds far fewer ids than this. After an eviction for lack of room, the count therefore stays within this
     * distance of the maximum until rows are dropped for their age.
     */
    private static final int ROW_COMMANDS_BOUND = 65_536;

    private final LongTable seqOfCommand = new LongTable();
    private final Deque<RowSummary> rows = new ArrayDeque<>();
    private long remembered;

    /** Ids up to this time may have been evicted for lack of room; 0: none. */
    private volatile long evictedUntilMillis;

    /**
     * Describes one RECENT row.
     *
     * @param commands the number of command ids in the row
     */
    private record RowSummary(long seq, long clockMillis, int commands) {}

    public void clear() {
        seqOfCommand.clear();
        rows.clear();
        remembered = 0;
        evictedUntilMillis = 0;
    }

    /** Every id that was applied less than this many milliseconds ago is remembered. Any thread. */
    public long windowMillis(long clockMillis) {
        long evictedUntil = evictedUntilMillis;
        return evictedUntil == 0
                ? RETENTION_MILLIS
                : Math.max(0, Math.min(RETENTION_MILLIS, clockMillis - evictedUntil));
    }

    /** Uses only the remaining rows, so a reloaded replica computes the same window. */
    private void updateWindow() {
        evictedUntilMillis = remembered > COMMANDS_MAX - ROW_COMMANDS_BOUND ? rows.getFirst().clockMillis : 0;
    }

    /** Returns the seq of the RECENT row that contains the command id, or 0 if none does. */
    public long seqOf(long commandId) {
        return seqOfCommand.get(commandId);
    }

    /** Adds a RECENT row. Rows must be added in ascending order of seq. */
    public void add(long seq, RecentRow row) {
        Invariant.check(
                seq > 0 && (rows.isEmpty() || rows.getLast().seq < seq),
                "the RECENT row of seq %d is out of order",
                seq);
        int commands = 0;
        for (RecentRow.Entry entry : row.entries()) {
            for (long id : entry.commandIds()) {
                seqOfCommand.put(id, seq);
                commands++;
            }
        }
        rows.addLast(new RowSummary(seq, row.clockMillis(), commands));
        remembered += commands;
        updateWindow();
    }

    /**
     * Returns the seq of the oldest row if it is due for eviction, otherwise 0. The newest row is never evicted,
     * because it may not be in the store yet.
     *
     * @param droppedAlready the number of rows that this batch has evicted
     */
    public long nextToEvict(long clockMillis, int droppedAlready) {
        RowSummary oldest = rows.peekFirst();
        if (oldest == null || rows.size() == 1) {
            return 0;
        }
        boolean tooOld = clockMillis - oldest.clockMillis >= RETENTION_MILLIS && droppedAlready < DROPPED_PER_BATCH_MAX;
        return tooOld || remembered > COMMANDS_MAX ? oldest.seq : 0;
    }

    /** Evicts the oldest row, which the caller passes in. */
    public void evict(long seq, RecentRow row) {
        RowSummary oldest = rows.pollFirst();
        Invariant.check(oldest != null && oldest.seq == seq, "the RECENT row of seq %d is not the oldest", seq);
        int commands = 0;
        for (RecentRow.Entry entry : row.entries()) {
            for (long id : entry.commandIds()) {
                seqOfCommand.remove(id, seq);
                commands++;
            }
        }
        Invariant.check(
                oldest != null && oldest.commands == commands,
                "the RECENT row of seq %d has an unexpected number of commands",
                seq);
        remembered -= commands;
        updateWindow();
    }

    /** Returns the number of command ids in all rows. */
    public long remembered() {
        return remembered;
    }
}
