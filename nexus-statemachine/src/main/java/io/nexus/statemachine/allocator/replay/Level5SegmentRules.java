package io.nexus.statemachine.allocator.replay;

import io.nexus.statemachine.allocator.session.SegmentRules;

/** What a segment at feature level 5 does differently. */
class Level5SegmentRules extends SegmentRules {
    @Override
    public boolean movesAfterEndedClaim() {
        return false;
    }

    @Override
    public boolean exceedsClaimedGenerations() {
        return false;
    }

    @Override
    public boolean needsProofOfLaterRadiusSession() {
        return false;
    }

    @Override
    public boolean endsGenerationWithItsSessions() {
        return false;
    }

    @Override
    public boolean detailsListings() {
        return false;
    }

    @Override
    public boolean awaitsTablesOfStandbys() {
        return false;
    }

    @Override
    public boolean excludesOutagesFromSilence() {
        return false;
    }

    @Override
    public boolean sparesUnclaimedLogins() {
        return false;
    }

    @Override
    public boolean findsDroppedSessionsByLine() {
        return false;
    }

    @Override
    public boolean withholdsWithoutProof() {
        return false;
    }

    @Override
    public boolean returnsUnlistedAddressAfterLoss() {
        return false;
    }

    @Override
    public boolean ordersPostponedLeasesForReports() {
        return false;
    }

    @Override
    public boolean vouchesAfterLostWrites() {
        return false;
    }

    @Override
    public boolean matchesReservationSpellings() {
        return false;
    }
}
