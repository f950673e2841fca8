package io.nexus.cli.transfer.listing;

import io.nexus.api.v1.ListingEntry;
import io.nexus.api.v1.ListingFinding;

/**
 * The result for one address.
 *
 * @param listedName the user name in the listing; empty if unknown
 * @param isRepaired this run has protected the address or ended the session
 */
public record ListingRow(String poolId, Result result, String listedName, ListingFinding finding, boolean isRepaired) {
    /** The names are part of the JSON output, and {@code docs/operations/bng-sync.md} explains them. */
    public enum Result {
        AGREED,
        ONLY_BNG,
        ONLY_NEXUS,
        CONFLICT,
        REPLACED,
        PROTECTED,
        RECENT,
        UNUSED,
        NOT_COVERED,
        DOUBTFUL;

        public boolean isDifference() {
            return this == ONLY_BNG || this == ONLY_NEXUS || this == CONFLICT || this == REPLACED;
        }
    }

    /** A protected conflict still needs the operator. */
    public boolean isOpen() {
        return result == Result.CONFLICT || (result.isDifference() && !isRepaired);
    }

    public String sessionId() {
        return result == Result.REPLACED ? finding.getReplacedSessionId() : finding.getSessionId();
    }

    public String action() {
        return !isRepaired ? "" : result == Result.ONLY_NEXUS || result == Result.REPLACED ? "ended" : "protected";
    }

    ListingRow with(Result next, boolean repaired) {
        return new ListingRow(poolId, next, listedName, finding, repaired);
    }

    ListingEntry entry() {
        return ListingEntry.newBuilder()
                .setIp(finding.getIp())
                .setSubscriberId(listedName)
                .build();
    }
}
