package io.nexus.server.service.history;

import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.Prefix;

/**
 * A period during which an address or prefix was reserved. It does not imply an allocation, which a
 * {@link HistoryEntry} records.
 *
 * @param fromMillis the start of the period; 0 if it is unknown
 * @param toMillis the end of the period; 0 if it has not ended
 */
public record ReservationPeriod(
        String poolId, String space, Prefix prefix, Claimant claimant, long fromMillis, long toMillis) {}
