package io.nexus.server.service.history;

import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Prefix;
import org.jspecify.annotations.Nullable;

/**
 * A period during which one holder had an address or prefix.
 *
 * @param mac six octets, or empty
 * @param fromMillis the start of the period
 * @param toMillis the end of the period; 0 if it has not ended
 * @param reason the cause of the end; null if the period has not ended
 * @param isReported only accounting shows this use; the session had no lease at the time
 */
@SuppressWarnings("ArrayRecordComponent") // only tests compare entries, and they compare mac by content
public record HistoryEntry(
        String poolId,
        String space,
        Prefix prefix,
        Identity holder,
        byte[] mac,
        Attachment attachment,
        AllocType type,
        long fromMillis,
        long toMillis,
        @Nullable EndReason reason,
        boolean isReported) {}
