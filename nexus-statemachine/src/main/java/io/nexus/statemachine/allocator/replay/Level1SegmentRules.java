package io.nexus.statemachine.allocator.replay;

import io.nexus.statemachine.rows.AllocationRow;

/** What a segment at feature level 0 or 1 does differently from level 2. */
final class Level1SegmentRules extends Level2SegmentRules {
    @Override
    public long remainingUseMillis(AllocationRow lease, long untilDeadlineMillis) {
        return untilDeadlineMillis;
    }
}
