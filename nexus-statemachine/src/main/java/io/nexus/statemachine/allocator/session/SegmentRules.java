package io.nexus.statemachine.allocator.session;

import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.rows.AllocationRow;

/**
 * The rules that apply to a segment's commands whatever their own feature level. A segment's level is the highest that its
 * log has required. This class states the newest rules, and a subclass for each released level states what differs. Pure.
 */
public class SegmentRules {
    private static final LostMoveMatcher LOST_MOVES = new LostMoveMatcher();

    /**
     * After lost writes, the addresses that a pool gains wait for its BNGs, a learning pool waits for every BNG or else for the operator,
     * and no request gets a restored permanent address that another line reports. To keep the learning short, a BNG on the API does not
     * inherit the day-long lease time of a RADIUS session.
     */
    public boolean vouchesAfterLostWrites() {
        return true;
    }

    /** A reservation applies to every spelling of its subscriber id, and one for a MAC address also to that address as a subscriber id. */
    public boolean matchesReservationSpellings() {
        return true;
    }

    /** Returns whether a request with this identity and MAC address comes from the claimant of a reservation. */
    public final boolean isClaimant(Claimant claimant, Identity holder, byte[] mac) {
        return matchesReservationSpellings() ? claimant.is(holder, mac) : claimant.isExactly(holder, mac);
    }

    /** A grant to a BNG whose own claim has ended is a move if the lease has returned to another BNG's session. */
    public boolean movesAfterEndedClaim() {
        return true;
    }

    /**
     * A new session gets a generation above those of the claims on its address, because the generation orders a subscriber's sessions.
     * A BNG can state one that the pool has not reached, if lost writes or an earlier pool of the address have issued it.
     */
    public boolean exceedsClaimedGenerations() {
        return true;
    }

    /**
     * A report ends a contested session only if its own session is known to have begun later. A session that Nexus knows only from
     * a table may have begun at any time before that table. Neither a re-authentication nor an Interim-Update without a session
     * time shows when a RADIUS session began.
     */
    public boolean needsProofOfLaterRadiusSession() {
        return true;
    }

    /**
     * A lease that a release leaves to billing, to a RADIUS session or to another BNG's offer gets a new generation, as it would if it
     * had ended. A delayed renewal of the released session could otherwise pass for a standby's, and take the lease from the next
     * session. While nobody uses a provisioned lease, billing can release it with any generation that it has had.
     */
    public boolean endsGenerationWithItsSessions() {
        return true;
    }

    /** A scan for a listing reads no suspect or marked address of another BNG, and the findings say which addresses are unchanged or waiting. */
    public boolean detailsListings() {
        return true;
    }

    /** After lost writes, a subscriber keeps the right to return to a suspect address once the session tables have shown it to be unused. */
    public boolean returnsUnlistedAddressAfterLoss() {
        return true;
    }

    /** A lease whose expiry a clock step has postponed does not pass for newer than a RADIUS session from lost writes. */
    public boolean ordersPostponedLeasesForReports() {
        return true;
    }

    /** A second denial frees no address while another BNG, which may have taken the session over, owes the pool its table. */
    public boolean awaitsTablesOfStandbys() {
        return true;
    }

    /** A BNG that synchronizes does not count as silent because of an outage, so the first caller afterwards cannot free its addresses. */
    public boolean excludesOutagesFromSilence() {
        return true;
    }

    /** A Stop that is older than a waiting login ends no session that has reported since that login. */
    public boolean sparesUnclaimedLogins() {
        return true;
    }

    /** A session that a lease has dropped by inference finds the lease again even if its reports do not name the address. */
    public boolean findsDroppedSessionsByLine() {
        return true;
    }

    /** An address whose session may still be running goes to no other user name, even if the pool has no other address. */
    public boolean withholdsWithoutProof() {
        return true;
    }

    /**
     * The segment does not believe a single session table. It asks twice before it frees an address, tells apart the scopes
     * that call under one gateway id, records the sessions that it cannot place, and asks only a few BNGs at a time.
     */
    public boolean checksTables() {
        return true;
    }

    /** The time that a clock step has skipped is no silence of a BNG that synchronizes, because it may never have passed. */
    public boolean creditsStepsToSilence() {
        return true;
    }

    /** A release without an address proves the end of a synchronized claim only if its token is that of the claim's grant. */
    public boolean tiesTokensToGrants() {
        return true;
    }

    /** A lease or offer whose expiry a clock step has postponed is dated within that step, so that it does not pass for a later use. */
    public boolean datesPostponedLeasesByStep() {
        return true;
    }

    /** The claims of a restored lease that a reclaim supersedes lapse at once, even just after a clock step. */
    public boolean lapsesSupersededClaims() {
        return true;
    }

    /** A grant is a repeat if a session of a released BNG had its generation, because a standby may still release that session. */
    public boolean repeatsGrantsOfReleasedBngs() {
        return true;
    }

    /** A listed address of the holder is a conflict while another line reports it, and a learning pool tells whether its lease is new. */
    public boolean qualifiesAgreedAddresses() {
        return true;
    }

    /** A learning pool that stops awaiting a BNG on the API still waits until that BNG's lost leases have expired. */
    public boolean outlastsLostLeases() {
        return true;
    }

    /** After lost writes, a renewal without a gateway id does not count as that of a BNG that synchronizes, because such a BNG never renews. */
    public boolean makesUnnamedRenewalsReclaim() {
        return true;
    }

    /** After lost writes, a new session does not get a restored permanent address while another line reports that address. */
    public boolean withholdsReportedPermanentAddresses() {
        return true;
    }

    /** A report ends a contested session only if its own session may be the newer one: it has not stopped, and did not begin earlier. */
    public boolean checksReportsOfMoves() {
        return true;
    }

    /** After lost writes, a listed session does not take the lease from one that was renewed after the listed one's grant. */
    public boolean ordersListedSessionsByTime() {
        return true;
    }

    /** A listed session on an excluded address replaces the claim of an earlier session that had to end, so that it does not get that order. */
    public boolean replacesClaimsOnExcludedAddresses() {
        return true;
    }

    /** While a pool learns, a BNG's new session waits even if its request names an address. */
    public boolean delaysNamedAddresses() {
        return true;
    }

    /** A BNG that lists a session which its standby has taken over gets the lease back. */
    public boolean returnsLeasesFromStandby() {
        return true;
    }

    /**
     * A session that a BNG lists or reclaims gets its lease even if the address is reserved for somebody else, because the
     * session already uses the address. The reservation stays, and applies again when that lease has ended.
     */
    public boolean leasesReservedAddressesInUse() {
        return true;
    }

    /** Returns the test that tells a lost move from RADIUS to the API from two lines that share a user name. */
    public LostMoveMatcher lostMoves() {
        return LOST_MOVES;
    }

    /** After lost writes, the late release of a BNG that renews leaves a later session its address until the deadline. */
    public boolean ordersReleasesAfterLoss() {
        return true;
    }

    /** A release without a gateway id can count as that of the lease's only BNG, if its credential has the role {@code bng}. */
    public boolean attributesReleasesWithoutId() {
        return true;
    }

    /** A lease records which BNGs on the API may use it, and a pool counts each subscriber's declines. */
    public boolean tracksClaims() {
        return true;
    }

    /** Entries state their clock steps, and a full CLOCK row merges steps instead of dropping one. */
    public boolean creditsAllClockSteps() {
        return true;
    }

    /** A pool that has lost writes counts no pause in a BNG's reports, and waits while they bring unheard sessions. */
    public boolean learnsOnlyFromReports() {
        return true;
    }

    /** Returns the longest interval that a learning pool assumes of a session for which none was measured or configured. */
    public long assumedIntervalMillisMax() {
        return ReportInterval.AUTO_MILLIS_MAX;
    }

    /** A lease that ends without proof leaves a suspect address. */
    public boolean keepsSuspects() {
        return true;
    }

    /** A BNG's row counts its sessions on each path, after every command. */
    public boolean tracksPaths() {
        return true;
    }

    /**
     * A gap in the reports of a path is an outage unless it fits the interval that the pool expects of the BNG. The evidence
     * against a session is measured in that interval, so a single longer gap could otherwise make up all of the evidence.
     */
    public boolean judgesPathsByExpectedInterval() {
        return true;
    }

    /** A lease and its history show the MAC address and circuit of the line that uses it, because lines may share a name. */
    public boolean followsDevice() {
        return true;
    }

    /** A recovery records an orphan whose address has another holder. */
    public boolean recordsCollisions() {
        return true;
    }

    /** A restore corrects rows from the future, and an outage may be a clock that runs ahead. */
    public boolean distrustsClocks() {
        return true;
    }

    /** In a pool group, a reservation precedes a hold in another pool. */
    public boolean prefersReservation() {
        return true;
    }

    /** A BNG reuses the holds in its blocks under every policy, and a failover binds no block. */
    public boolean conservesBlocks() {
        return true;
    }

    /** Returns how much longer the holder of a superseded lease may use the address. An overdue session needs time to report. */
    public long remainingUseMillis(AllocationRow lease, long untilDeadlineMillis) {
        return lease.usage().sessions().isEmpty()
                ? untilDeadlineMillis
                : Math.max(untilDeadlineMillis, lease.leaseMillis());
    }

    /** A login that is rolled back starts no hold or quarantine of its own. */
    public boolean forgetsRejectedLogins() {
        return true;
    }

    /** A Stop or an Accounting-On allows for an {@linkplain SessionRenewals#isUnconfirmed unconfirmed renewal}. */
    public boolean tracksRenewals() {
        return true;
    }

    /** An Accounting-On spares the logins that only a slow lease clock or a replay makes look older. */
    public boolean sparesOvertakingLogins() {
        return true;
    }

    /** Returns when a lease begins that continues a suspect one, whose end a restore may have brought from the future. */
    public long resumesAtMillis(long endedAtMillis, long nowMillis) {
        return Math.min(endedAtMillis, nowMillis);
    }
}
