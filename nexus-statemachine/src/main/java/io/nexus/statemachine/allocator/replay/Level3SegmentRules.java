package io.nexus.statemachine.allocator.replay;

/** What a segment at feature level 3 does differently. */
class Level3SegmentRules extends Level4SegmentRules {
    @Override
    public boolean creditsAllClockSteps() {
        return false;
    }

    @Override
    public boolean learnsOnlyFromReports() {
        return false;
    }

    @Override
    public long assumedIntervalMillisMax() {
        return Long.MAX_VALUE;
    }

    @Override
    public boolean tracksClaims() {
        return false;
    }

    @Override
    public boolean forgetsRejectedLogins() {
        return false;
    }

    @Override
    public boolean sparesOvertakingLogins() {
        return false;
    }

    @Override
    public long resumesAtMillis(long endedAtMillis, long nowMillis) {
        return endedAtMillis;
    }
}
