package io.nexus.server.service.bng;

import io.nexus.statemachine.model.UnplacedSessions;
import io.nexus.statemachine.rows.SyncRow;
import io.nexus.statemachine.rows.SyncRow.Differences;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What became of the sessions in a BNG's last complete table, summed over the segments.
 *
 * @param atMillis every segment has a complete table that was read after this time; 0 if one has none
 * @param excluded the sessions on an address that their pool cannot give out
 * @param outside the sessions that no pool of the BNG contains. Its ranges also contain the excluded addresses.
 */
public record TableSummary(
        long atMillis, long agreed, Differences differences, long excluded, UnplacedSessions outside) {
    public static final TableSummary NONE = new TableSummary(0, 0, Differences.NONE, 0, UnplacedSessions.NONE);

    static TableSummary of(SyncRow.@Nullable Table table) {
        return table == null
                ? NONE
                : new TableSummary(
                        table.token().atMillis(),
                        table.content().agreed(),
                        table.differences(),
                        table.content().excluded(),
                        table.content().unplaced());
    }

    /** Adds another segment. Each segment counts all sessions outside the pools, so those counts do not add up. */
    TableSummary plus(TableSummary other) {
        return new TableSummary(
                Math.min(atMillis, other.atMillis),
                agreed + other.agreed,
                differences.plus(other.differences),
                excluded + other.excluded,
                new UnplacedSessions(
                        Math.max(outside.count(), other.outside.count()),
                        Math.max(outside.served(), other.outside.served()),
                        outside.plus(other.outside).ranges()));
    }

    public long unplaced() {
        return outside.count() + excluded;
    }

    /** Counts the unplaced sessions on addresses that Nexus has served. The others may come from a local pool of the BNG. */
    public long unplacedServed() {
        return outside.served() + excluded;
    }

    /** Returns prefixes that contain the addresses of the unplaced sessions. */
    public List<String> unplacedRanges() {
        return outside.ranges().stream()
                .map(range -> range.prefix().address() + "/" + range.prefix().length())
                .distinct()
                .toList();
    }
}
