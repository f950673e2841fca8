package io.nexus.statemachine.allocator.replay;

import io.nexus.statemachine.allocator.session.LostMoveMatcher;

/** What a segment at feature level 4 does differently. */
class Level4SegmentRules extends Level5SegmentRules {
    private static final LostMoveMatcher LOST_MOVES = new Level4LostMoveMatcher();

    @Override
    public boolean checksTables() {
        return false;
    }

    @Override
    public boolean creditsStepsToSilence() {
        return false;
    }

    @Override
    public boolean tiesTokensToGrants() {
        return false;
    }

    @Override
    public boolean lapsesSupersededClaims() {
        return false;
    }

    @Override
    public boolean datesPostponedLeasesByStep() {
        return false;
    }

    @Override
    public boolean repeatsGrantsOfReleasedBngs() {
        return false;
    }

    @Override
    public boolean qualifiesAgreedAddresses() {
        return false;
    }

    @Override
    public boolean delaysNamedAddresses() {
        return false;
    }

    @Override
    public boolean ordersReleasesAfterLoss() {
        return false;
    }

    @Override
    public boolean attributesReleasesWithoutId() {
        return false;
    }

    @Override
    public boolean returnsLeasesFromStandby() {
        return false;
    }

    @Override
    public boolean leasesReservedAddressesInUse() {
        return false;
    }

    @Override
    public boolean tracksRenewals() {
        return false;
    }

    @Override
    public boolean judgesPathsByExpectedInterval() {
        return false;
    }

    @Override
    public boolean outlastsLostLeases() {
        return false;
    }

    @Override
    public boolean makesUnnamedRenewalsReclaim() {
        return false;
    }

    @Override
    public boolean withholdsReportedPermanentAddresses() {
        return false;
    }

    @Override
    public boolean checksReportsOfMoves() {
        return false;
    }

    @Override
    public boolean ordersListedSessionsByTime() {
        return false;
    }

    @Override
    public boolean replacesClaimsOnExcludedAddresses() {
        return false;
    }

    @Override
    public LostMoveMatcher lostMoves() {
        return LOST_MOVES;
    }
}
