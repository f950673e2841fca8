package io.nexus.statemachine.allocator.replay;

/** What a segment at feature level 2 does differently from level 3. */
class Level2SegmentRules extends Level3SegmentRules {
    @Override
    public boolean keepsSuspects() {
        return false;
    }

    @Override
    public boolean tracksPaths() {
        return false;
    }

    @Override
    public boolean followsDevice() {
        return false;
    }

    @Override
    public boolean recordsCollisions() {
        return false;
    }

    @Override
    public boolean distrustsClocks() {
        return false;
    }

    @Override
    public boolean prefersReservation() {
        return false;
    }

    @Override
    public boolean conservesBlocks() {
        return false;
    }
}
