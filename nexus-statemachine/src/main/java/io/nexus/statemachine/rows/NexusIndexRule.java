package io.nexus.statemachine.rows;

import io.nexus.statemachine.codec.MalformedBytesException;
import io.nexus.statemachine.storage.IndexRule;
import java.util.OptionalLong;

/** Indexes ALLOCATION rows by subscriber: both allocations and units on hold. Only allocations count as live. */
public final class NexusIndexRule implements IndexRule {
    @Override
    public OptionalLong subscriberHash(byte[] key, byte[] value) {
        if (!RowKeys.isAllocation(key)) {
            return OptionalLong.empty();
        }
        try {
            byte[] subscriber = UnitRow.subscriberBytes(value);
            boolean isIndexed = UnitRow.isAllocation(value) || FormerRow.isReclaimable(value);
            return isIndexed ? OptionalLong.of(SubscriberHash.of(subscriber)) : OptionalLong.empty();
        } catch (MalformedBytesException e) {
            return OptionalLong.empty(); // a corrupt row stays unindexed; the digest check will detect it
        }
    }

    /** Decides by the flags alone, even for a corrupt row, which the digest check detects in any case. */
    @Override
    public boolean isLive(byte[] key, byte[] value) {
        return RowKeys.isAllocation(key) && UnitRow.isAllocation(value);
    }

    @Override
    public long[] lineKeys(byte[] value) {
        try {
            return LineKeys.of(UnitRow.decode(value));
        } catch (MalformedBytesException | IllegalArgumentException e) {
            return new long[0]; // the digest check will detect a corrupt row
        }
    }

    /** Cut-off rows exist only during a BNG-wide release. */
    @Override
    public byte rareKind() {
        return RowKeys.CUTOFFS;
    }
}
