package io.nexus.api.service.history;

import io.nexus.api.service.read.ReadPosition;
import java.util.List;

/**
 * @param tenures in order of time
 * @param reservations in order of time
 * @param truncated there were more
 */
public record HistoryResult(
        List<HistoryEntry> tenures,
        List<ReservationPeriod> reservations,
        boolean truncated,
        List<ReadPosition> asOf,
        long knownFromMillis) {}
