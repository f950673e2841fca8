package io.nexus.statemachine.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Accounting shows two sessions on one address. */
public record AddressConflict(Prefix address, Party holder, Party reporter) {
    /** The conflicts that a lease records: one for each session of another line that reports its address. */
    public static List<AddressConflict> of(Prefix address, String subscriber, Attachment attachment, LeaseUsage usage) {
        return usage.sessions().stream()
                .filter(AccountingSession::reportsFromOtherLine)
                .map(session -> session.asForeign(subscriber))
                .map(session -> new AddressConflict(
                        address,
                        Party.holder(subscriber, attachment, usage.latestUser()),
                        new Party(session.related(), session.bng().describe(), session.id())))
                .toList();
    }

    /**
     * One of the two sessions. Empty text is unknown.
     *
     * @param bng as {@link Bng#describe} gives it, or the gateway id of the lease
     */
    public record Party(String subscriber, String bng, String sessionId) {
        /** The holder of a lease, with its session if the lease lists one. */
        public static Party holder(String subscriber, Attachment attachment, @Nullable AccountingSession session) {
            return session == null
                    ? new Party(subscriber, attachment.gateway(), "")
                    : new Party(subscriber, session.bng().describe(), session.id());
        }
    }
}
