package io.nexus.statemachine.allocator.state;

import io.nexus.statemachine.rows.Doubt;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.HistoryNoteRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.RowUpdate;
import io.nexus.statemachine.storage.Rows;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Collects a batch's changes to the {@linkplain HistoryNoteRow history notes}. Needs feature level 3. Lives for one batch. */
public final class HistoryNotes {
    /** Bounds the rows that one report reads. Beyond it, an answer may name a session twice. */
    public static final int READ_MAX = 1_024;

    private final Rows rows;
    private final long nowMillis;
    private final RowOverlay overlay;

    HistoryNotes(Rows rows, long nowMillis) {
        this.rows = rows;
        this.overlay = new RowOverlay(rows);
        this.nowMillis = nowMillis;
    }

    /* --------------- the pool's note --------------- */

    /** Puts the history of all the pool's addresses in doubt. The end may be {@link Doubt#OPEN}. */
    public void doubt(PoolState pool, Doubt.Kind kind, long fromMillis, long toMillis) {
        changeDoubts(pool, doubts -> doubts.add(new Doubt(kind, Math.max(0, fromMillis), toMillis)));
    }

    /** Ends the pool's open period of this kind, if it has one. */
    public void endDoubt(PoolState pool, Doubt.Kind kind, long toMillis) {
        changeDoubts(
                pool,
                doubts -> doubts.replaceAll(doubt ->
                        doubt.kind() == kind && doubt.toMillis() == Doubt.OPEN ? doubt.endingAt(toMillis) : doubt));
    }

    /** Adds the doubts of a backup. An open one ends now, because nothing in this cluster would end it. */
    public void restoreDoubts(PoolState pool, List<Doubt> imported) {
        for (Doubt each : imported) {
            doubt(pool, each.kind(), each.fromMillis(), each.toMillis() == Doubt.OPEN ? nowMillis : each.toMillis());
        }
    }

    private void changeDoubts(PoolState pool, Consumer<List<Doubt>> change) {
        byte[] key = RowKeys.poolNote(pool.instance());
        List<Doubt> doubts = new ArrayList<>(HistoryNoteRow.doubtsIn(overlay.get(key)));
        change.accept(doubts);
        HistoryNoteRow note = HistoryNoteRow.covering(doubts);
        overlay.put(key, note.doubts().isEmpty() ? null : note.encode());
    }

    /* --------------- the notes of a unit --------------- */

    /** Records the time for which an address was suspect, when the row that shows it goes away. */
    public void suspicionEnded(PoolState pool, long unit, FormerRow suspect) {
        if (Objects.requireNonNull(suspect.suspicion()).cause().warns()) {
            addSuspect(pool, unit, suspect.endedAtMillis(), Math.min(nowMillis, suspect.freeAtMillis()));
        }
        marksEnded(pool, unit, suspect);
    }

    /** Records the doubts of the row's listing marks, before they go away without a report. A learning pool's own doubt covers them. */
    public void marksEnded(PoolState pool, long unit, UnitRow row) {
        if (!pool.lostWrites().isLearning()) {
            Doubt.ofMarks(row)
                    .forEach(
                            doubt -> addSuspect(pool, unit, doubt.fromMillis(), Math.min(nowMillis, doubt.toMillis())));
        }
    }

    /** Records that a subscriber without the lease may have used the address until now. */
    public void suspectSince(PoolState pool, long unit, long fromMillis) {
        addSuspect(pool, unit, fromMillis, nowMillis);
    }

    private void addSuspect(PoolState pool, long unit, long from, long end) {
        if (from < end) {
            add(pool, unit, new HistoryNoteRow(List.of(new Doubt(Doubt.Kind.SUSPECT, from, end)), null));
        }
    }

    /** Adds a note unless it exists or is beyond the retention. If another has its key, it takes the next millisecond. */
    public void add(PoolState pool, long unit, HistoryNoteRow note) {
        long retentionMillis = TimeUnit.SECONDS.toMillis(pool.terms().historySeconds());
        if (retentionMillis == 0 || note.endMillis() <= nowMillis - retentionMillis) {
            return;
        }
        byte[] value = note.encode();
        for (long millis = note.endMillis(); ; millis++) {
            byte[] key = RowKeys.unitNote(pool.instance(), unit, millis);
            byte[] existing = overlay.get(key);
            if (existing == null || Arrays.equals(existing, value)) {
                overlay.put(key, value);
                return;
            }
        }
    }

    /** Deletes the note with this time in its key. Returns false if there is none. */
    public boolean delete(PoolState pool, long unit, long keyMillis) {
        byte[] key = RowKeys.unitNote(pool.instance(), unit, keyMillis);
        boolean exists = overlay.get(key) != null;
        if (exists) {
            overlay.put(key, null);
        }
        return exists;
    }

    /** Returns the sessions in the unit's notes that end at this time or later, by the time in their keys. */
    public NavigableMap<Long, HistoryNoteRow.Session> sessionsSince(PoolState pool, long unit, long millis) {
        NavigableMap<Long, HistoryNoteRow.Session> found = new TreeMap<>();
        byte[] first = RowKeys.unitNote(pool.instance(), unit, Math.max(0, millis));
        rows.scan(RowKeys.ofUnit(first), first, (key, value) -> {
            collect(key, value, found);
            return found.size() < READ_MAX;
        });
        overlay.updates()
                .subMap(first, RowKeys.endingAt(first, Long.MAX_VALUE))
                .forEach((key, update) -> collect(key, update.after(), found));
        return found;
    }

    private static void collect(byte[] key, byte @Nullable [] value, Map<Long, HistoryNoteRow.Session> found) {
        found.compute(
                RowKeys.endedAtMillis(key),
                (millis, stored) ->
                        value == null ? null : HistoryNoteRow.decode(value).session());
    }

    Collection<RowUpdate> updates() {
        return overlay.updates().values();
    }
}
