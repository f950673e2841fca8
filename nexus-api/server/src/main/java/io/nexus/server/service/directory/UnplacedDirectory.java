package io.nexus.server.service.directory;

import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.UnplacedSessions;
import io.nexus.statemachine.rows.SyncRow;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The ranges of the unplaced sessions in this node's replicas. The segments' writer threads update it; any thread may read it. */
final class UnplacedDirectory {
    private record RowId(int segment, ByteBuffer key) {}

    private record Listed(SyncRow.Key bng, UnplacedSessions sessions) {}

    private final Map<RowId, Listed> rows = new ConcurrentHashMap<>();

    /** Applies one SYNC row; a null value deletes it. */
    void apply(int segment, byte[] key, byte @Nullable [] value) {
        RowId id = new RowId(segment, ByteBuffer.wrap(key.clone()));
        SyncRow row = value == null ? null : SyncRow.decode(value);
        UnplacedSessions sessions = row == null ? UnplacedSessions.NONE : row.unplacedRanges();
        if (row == null || sessions.ranges().isEmpty()) {
            rows.remove(id);
        } else {
            rows.put(id, new Listed(row.key(), sessions));
        }
    }

    void forget(int segment) {
        rows.keySet().removeIf(id -> id.segment == segment);
    }

    List<SyncCommand.Lister> listersOf(PoolSpec pool) {
        Map<SyncRow.Key, UnplacedSessions> byBng = new TreeMap<>(SyncRow.Key.ORDER);
        rows.values().forEach(each -> byBng.merge(each.bng, each.sessions, UnplacedSessions::plus));
        return byBng.entrySet().stream()
                .map(each -> new SyncCommand.Lister(
                        each.getKey().gateway(),
                        each.getKey().tenant(),
                        each.getValue().overlapping(pool)))
                .filter(lister -> !lister.prefixes().isEmpty())
                .limit(SyncCommand.OpenPoolAwaiting.LISTERS_MAX)
                .toList();
    }
}
