package io.nexus.statemachine.command;

import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.TableToken;
import java.util.List;

/**
 * One step of comparing a pool with a <em>listing</em>: the sessions that a RADIUS BNG has shown to the operator. A segment stores
 * no listing, and a duplicate is harmless. Returns {@link Outcome.Compared}.
 *
 * <p>PROTECT comes first in all pools, so that an interrupted run has freed nothing, and COUNT_TABLE comes last, so that it does not
 * count. The steps go only to the pools that the survey has returned, that contain a listed address, or that the operator has named
 * without a group. The commands of a run therefore do not grow with the number of BNGs times the number of pools. Below feature level 6,
 * the survey returns every pool.
 *
 * @param label the name or address by which the operator calls the BNG
 * @param bng the identity that a mark stores
 * @param token the result of BEGIN, which ignores this field
 * @param ageMillis how long before the token the BNG may have begun the listing
 * @param fromUnit where a scan continues
 * @param periodMillis how often the BNG sends a table. Unless it is 0, the step opts the BNG in, which needs feature level 5
 */
public record ListingStep(
        Action action,
        int instance,
        String label,
        Bng bng,
        TableToken token,
        long ageMillis,
        long fromUnit,
        List<Entry> entries,
        long periodMillis)
        implements SyncCommand {
    public static final int ENTRIES_MAX = 200;
    public static final int PERIOD_SECONDS_MIN = 10;
    public static final int PERIOD_SECONDS_MAX = 86_400;

    public ListingStep {
        entries = List.copyOf(entries);
        if (label.isEmpty()
                || !new Attachment(label, "").isPossible()
                || bng.isOnApi()
                || ageMillis < 0
                || periodMillis < 0
                || fromUnit >>> Integer.SIZE != 0
                || entries.size() > ENTRIES_MAX) {
            throw new IllegalArgumentException(
                    "The BNG, age, period, position or size of a session table's step is out of range");
        }
    }

    /** Returns the epoch of the tokens that are valid for this BNG in this pool instance. */
    public static long epoch(int instance, String label) {
        return (long) instance << Integer.SIZE ^ label.hashCode();
    }

    @Override
    public int requiredFeatureLevel() {
        return switch (action) {
            case END_MARKS, SCAN_WAITING -> FeatureLevel.LEVEL_6;
            case COUNT_TABLE, SKIP_TABLE, OPT_OUT -> FeatureLevel.LEVEL_5;
            case BEGIN, SCAN, COMPARE, PROTECT, STOP_AWAITING, END_MISSING, END_REPLACED ->
                periodMillis == 0 ? FeatureLevel.LEVEL_4 : FeatureLevel.LEVEL_5;
        };
    }

    /** The order is part of the durable format. */
    public enum Action {
        /** Returns a token. */
        BEGIN,
        /** Returns the next addresses that the BNG may use according to Nexus. */
        SCAN,
        /** Judges listed addresses. */
        COMPARE,
        /** Judges listed addresses, and marks them. */
        PROTECT,
        /** Stops a learning pool from waiting for the BNG. */
        STOP_AWAITING,
        /** Ends the BNG's use of addresses that the listing lacks. */
        END_MISSING,
        /** Ends the sessions on listed addresses that a later session of the BNG has replaced. */
        END_REPLACED,
        /** Counts the listing as a table of an opted-in BNG. The listing was complete, and PROTECT has had all its addresses. */
        COUNT_TABLE,
        /** Notes a complete listing that says nothing about the pool, such as one without delegated prefixes. */
        SKIP_TABLE,
        /** Stops the pool from waiting for the BNG's tables. It needs no token. */
        OPT_OUT,
        /**
         * END_MISSING for a label that may also mean another router. It removes marks, but ends no session. A node
         * chooses it, so the API does not offer it. Needs feature level 6.
         */
        END_MARKS,
        /** Returns the next addresses that wait for tables, each with the only subscriber who may be using it. Needs feature level 6. */
        SCAN_WAITING;

        public boolean isReadOnly() {
            return this == BEGIN || this == SCAN || this == COMPARE || this == SCAN_WAITING;
        }

        public boolean needsToken() {
            return this != BEGIN && this != OPT_OUT;
        }

        public boolean needsCompleteListing() {
            return !isReadOnly() && this != PROTECT;
        }
    }

    /** An address, with the listing's user name or an empty one. */
    public record Entry(Prefix address, String subscriber) {}

    /** The order is part of the peer protocol. The names are part of the API. */
    public enum Verdict {
        /** The listing shows the holder of the lease. */
        AGREED,
        /** No verified lease has the listed address, but an earlier listing or a wider prefix protects it. */
        PROTECTED,
        /** No verified lease has the listed address, and nothing protects it for this BNG. */
        ONLY_BNG,
        /** Another BNG or subscriber has the listed address, or reports it too. */
        CONFLICT,
        /** The use may have begun or ended after the listing. */
        RECENT,
        /** The listing lacks a session that is older than the listing and has reported since. */
        REPORTED_SINCE,
        /** The session on a scanned address reports on time. */
        ON_TIME,
        /** No session on a scanned address reports on time. */
        OVERDUE,
        ENDED,
        /** AGREED, for a lease that is newer than the writes that a learning pool has lost. The API calls it AGREED too. */
        AGREED_AFTER_LOSS,
        /** ON_TIME, and a PROTECT with the holder's name would agree and change nothing. The API calls it ON_TIME too. */
        ON_TIME_UNCHANGED,
        /** ONLY_BNG, for an address that waits for tables. The API calls it ONLY_BNG too. */
        ONLY_BNG_WAITING
    }

    /**
     * What Nexus knows of one address.
     *
     * @param line equal for the leases of one access line; 0 if unknown
     * @param isReported a report of the BNG has named the address
     * @param replacedSession the id of a session that END_REPLACED would end; usually empty
     */
    public record Finding(
            Prefix address,
            Verdict verdict,
            String subscriber,
            String gateway,
            String session,
            long line,
            boolean isReported,
            String replacedSession) {}
}
