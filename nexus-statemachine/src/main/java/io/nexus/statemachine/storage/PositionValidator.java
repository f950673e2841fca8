package io.nexus.statemachine.storage;

import io.nexus.crdt.Position;
import io.nexus.crdt.RowChange;
import io.nexus.statemachine.model.Invariant;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Validates position transitions and turns change sets into row updates, for every store implementation. Pure. */
final class PositionValidator {
    private PositionValidator() {}

    static void checkCommit(int segment, @Nullable Position current, Position after, List<RowUpdate> updates) {
        Invariant.check(after.stream() == segment, "%s committed to segment %s", after, segment);
        if (current == null) {
            Invariant.check(
                    after.seq() == 1 || (after.seq() == 0 && updates.isEmpty()),
                    "%s is not a valid first position",
                    after);
            return;
        }
        Invariant.check(after.seq() == current.seq() + 1, "%s does not follow %s", after, current);
        if (after.incarnation() > current.incarnation()) {
            Invariant.check(after.nonce() != current.nonce(), "%s reuses the nonce of %s", after, current);
            return; // a new incarnation has a new log, whose indexes restart
        }
        Invariant.check(after.sameBranch(current), "%s is on another branch than %s", after, current);
        Invariant.check(after.index() > current.index(), "%s is behind %s in the log", after, current);
    }

    static Position advanced(int segment, @Nullable Position current, long term, long index, long clockMillis) {
        Invariant.check(current != null, "segment %s advanced before its first position", segment);
        Position from = Objects.requireNonNull(current);
        Invariant.check(
                index > from.index() && term >= from.term() && clockMillis >= from.clockMillis(),
                "%s cannot advance to term %s, index %s, clock %s",
                from,
                term,
                index,
                clockMillis);
        return from.atLog(term, index, clockMillis);
    }

    static Position checkCorrection(int segment, @Nullable Position current, Recount found, Position corrected) {
        if (!found.position().equals(current)) {
            throw new IllegalArgumentException(
                    "the store changed after the recount at " + found.position() + " and is now at " + current);
        }
        return checkInstall(segment, current, corrected);
    }

    /**
     * Returns the position after an install. At an equal seq the rows are identical, so the store keeps its own log
     * index if that is larger.
     */
    static Position checkInstall(int segment, @Nullable Position current, Position installed) {
        if (installed.stream() != segment || (current != null && !isNotBehind(current, installed))) {
            throw new IllegalArgumentException(
                    "segment " + segment + " is at " + current + " and cannot install position " + installed);
        }
        return current != null && installed.sameBranch(current) && installed.index() < current.index()
                ? installed.atLog(current.term(), current.index(), current.clockMillis())
                : installed;
    }

    /** A lower seq at the same or a later log index is not behind: the store has made a change that the log does not have. */
    private static boolean isNotBehind(Position current, Position installed) {
        return installed.sameBranch(current)
                ? installed.seq() >= current.seq() || installed.index() >= current.index()
                : installed.incarnation() >= current.incarnation();
    }

    /**
     * Pairs the changed rows with their previous values. Several changes to one row collapse into one update, and
     * deleting a row that does not exist produces no update.
     */
    static List<RowUpdate> updates(List<RowChange> rows, Reader reader) {
        Map<ByteBuffer, RowChange> last = new LinkedHashMap<>();
        for (RowChange change : rows) {
            last.put(ByteBuffer.wrap(change.key()), change);
        }
        List<RowChange> changes = new ArrayList<>(last.values());
        List<byte[]> keys = new ArrayList<>(changes.size());
        for (RowChange change : changes) {
            keys.add(change.key());
        }
        List<byte @Nullable []> before = reader.get(keys);
        List<RowUpdate> updates = new ArrayList<>(changes.size());
        for (int i = 0; i < changes.size(); i++) {
            RowChange change = changes.get(i);
            if (before.get(i) != null || change.value() != null) {
                updates.add(new RowUpdate(change.key(), before.get(i), change.value()));
            }
        }
        return updates;
    }

    @FunctionalInterface
    interface Reader {
        /** Returns the rows' values in the order of the keys, with null for each missing row. */
        List<byte @Nullable []> get(List<byte[]> keys);
    }
}
