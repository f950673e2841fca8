package io.nexus.server.service.history;

import io.nexus.server.service.read.ReadPosition;
import java.util.List;

/**
 * The history of an address, with the position of each segment that was read.
 *
 * @param entries the holders, in chronological order
 * @param reservations in chronological order
 * @param truncated whether entries were omitted
 * @param knownFromMillis entries that ended earlier are no longer retained; 0 if there is no such limit
 */
public record HistoryResult(
        List<HistoryEntry> entries,
        List<ReservationPeriod> reservations,
        boolean truncated,
        List<ReadPosition> asOf,
        long knownFromMillis,
        List<HistoryWarning> warnings) {}
