package io.nexus.server.service.history;

import io.nexus.server.service.access.Scope;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Ids;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Hides from a limited caller who reported one of its addresses without a lease, if that may be another tenant's user. That happens on a
 * BNG that several tenants share.
 *
 * <p>The caller sees such a session if its user has the realm of one of the caller's ISPs. It also sees a user who holds the address
 * within the requested time range, if the caller may serve that user's realm. A session that inherits the lease is a holder like any other.
 */
public final class ConflictRedaction {
    private static final Identity HIDDEN = Identity.of("(hidden)");

    private ConflictRedaction() {}

    /** Keeps each period, because the address was in use then. */
    public static List<HistoryEntry> apply(List<HistoryEntry> entries, Scope reader) {
        if (reader.isUnlimited()) {
            return entries;
        }
        Set<String> holders = entries.stream()
                .filter(entry -> !entry.isReported())
                .map(entry -> entry.holder().subscriber())
                .collect(Collectors.toSet());
        return entries.stream()
                .map(entry -> !entry.isReported() || isShown(entry.holder().subscriber(), holders, reader)
                        ? entry
                        : hide(entry))
                .toList();
    }

    private static boolean isShown(String user, Set<String> holders, Scope reader) {
        String realm = Ids.realm(user);
        return holders.contains(user) ? reader.allowsRealm(realm) : reader.isOwnRealm(realm);
    }

    private static HistoryEntry hide(HistoryEntry entry) {
        return new HistoryEntry(
                entry.poolId(),
                entry.space(),
                entry.prefix(),
                HIDDEN,
                new byte[0],
                Attachment.NONE,
                entry.type(),
                entry.fromMillis(),
                entry.toMillis(),
                entry.reason(),
                true);
    }
}
