package io.nexus.api.service.history;

import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.Prefix;

/**
 * That an address or prefix was reserved for somebody for some time. It does not say that anybody had it: that is a
 * {@link HistoryEntry}.
 *
 * @param fromMillis 0: it is not known since when
 * @param toMillis when it ended; 0: it has not
 */
public record ReservationPeriod(
        String poolId, String space, Prefix prefix, Claimant claimant, long fromMillis, long toMillis) {}
