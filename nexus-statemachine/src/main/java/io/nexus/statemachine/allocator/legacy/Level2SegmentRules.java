package io.nexus.statemachine.allocator.legacy;

import io.nexus.statemachine.allocator.session.SegmentRules;

/** What a segment at feature level 2 does differently. */
class Level2SegmentRules extends SegmentRules {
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
