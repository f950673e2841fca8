package io.nexus.statemachine.allocator;

import io.nexus.statemachine.codec.RestartCodec;
import io.nexus.statemachine.command.SessionCommand.EndBngSessions;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.RowUpdate;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The acknowledged BNG restarts whose sessions a segment has not all ended yet. Each <em>part</em> concerns one BNG in one pool.
 * Single-threaded, but any thread may call {@link #isEmpty}.
 */
final class RestartQueue {
    static final int PARTS_MAX = 1_024;

    private volatile List<EndBngSessions> parts = List.of();
    private List<EndBngSessions> stored = List.of();

    void load(byte @Nullable [] row) {
        stored = row == null ? List.of() : RestartCodec.decodeRow(row);
        parts = stored;
    }

    boolean isEmpty() {
        return parts.isEmpty();
    }

    boolean isFull() {
        return parts.size() >= PARTS_MAX;
    }

    List<EndBngSessions> parts() {
        return parts;
    }

    /** Returns the time of the BNG's earliest queued restart, or {@code Long.MAX_VALUE}. */
    long restartedAtMillis(Bng bng) {
        return parts.stream()
                .filter(part -> part.bng().equals(bng))
                .mapToLong(EndBngSessions::restartedAtMillis)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    void add(EndBngSessions part) {
        List<EndBngSessions> next = new ArrayList<>(parts);
        next.add(part);
        parts = next;
    }

    /** Replaces each part, oldest first. Null removes it. */
    void replaceAll(Function<EndBngSessions, @Nullable EndBngSessions> change) {
        List<EndBngSessions> next = new ArrayList<>();
        for (EndBngSessions part : parts) {
            EndBngSessions changed = change.apply(part);
            if (changed != null) {
                next.add(changed);
            }
        }
        parts = next;
    }

    void write(List<RowUpdate> updates) {
        if (!parts.equals(stored)) {
            updates.add(new RowUpdate(RowKeys.allOf(RowKeys.RESTARTS), encode(stored), encode(parts)));
            stored = parts;
        }
    }

    private static byte @Nullable [] encode(List<EndBngSessions> parts) {
        return parts.isEmpty() ? null : RestartCodec.encodeRow(parts);
    }
}
