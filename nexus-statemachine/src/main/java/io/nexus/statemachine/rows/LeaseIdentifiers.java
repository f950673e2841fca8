package io.nexus.statemachine.rows;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.LeaseUsageCodec;
import io.nexus.statemachine.codec.MalformedBytesException;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.LeaseUsage;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Compares the <em>identifiers</em> of two encoded {@link UnitRow}s without decoding their texts or sessions. The
 * identifiers are the holder, the MAC address, the attachment and the access line. Pure.
 */
public final class LeaseIdentifiers {
    private LeaseIdentifiers() {}

    /** Returns true if both rows are allocations with the same type, stage and identifiers, as before and after a renewal. */
    public static boolean areSame(byte[] before, byte[] after) {
        if (!UnitRow.isAllocation(before) || !UnitRow.isAllocation(after)) {
            return false;
        }
        try {
            ByteReader first = skipHolder(before);
            ByteReader second = skipHolder(after);
            return Arrays.equals(before, 1, first.offset(), after, 1, second.offset())
                    && Objects.equals(readLine(before, first), readLine(after, second));
        } catch (MalformedBytesException | IllegalArgumentException e) {
            return false; // the digest check detects a corrupt row
        }
    }

    /**
     * Returns true if a session or claim of the allocation has a user name of its own, which {@link #areSame} does not compare. The
     * usual RADIUS lease, which has one session, is not decoded for this.
     */
    public static boolean hasSecondParty(byte[] lease) {
        try {
            if (lease[0] < UnitRow.VERSION_SESSIONS
                    || ((lease[0] < UnitRow.VERSION_CLAIMS || lease[0] == UnitRow.VERSION_COUNTERS)
                            && !LeaseUsageCodec.mayHaveForeignSession(skipToUsage(lease, skipHolder(lease))))) {
                return false;
            }
            LeaseUsage usage = AllocationRow.decode(lease).usage();
            return usage.sessions().stream().anyMatch(session -> session.state() == AccountingSession.State.FOREIGN)
                    || usage.claims().has(claim -> claim.otherHolder() != null);
        } catch (MalformedBytesException | IllegalArgumentException e) {
            return false; // the digest check detects a corrupt row
        }
    }

    /** Returns true if a lease has ended and left a {@link FormerRow} with the same subscriber id and DUID. */
    public static boolean isHoldOf(byte[] lease, byte[] hold) {
        if (!UnitRow.isAllocation(lease) || UnitRow.isAllocation(hold)) {
            return false;
        }
        try {
            return Arrays.equals(UnitRow.subscriberBytes(lease), UnitRow.subscriberBytes(hold))
                    && Arrays.equals(readDuid(new ByteReader(lease)), readDuid(new ByteReader(hold)));
        } catch (MalformedBytesException e) {
            return false;
        }
    }

    /** Reads a row from its start to the end of its DUID. Both row forms have the same layout that far. */
    private static byte[] readDuid(ByteReader in) {
        in.u8();
        int flags = in.u8();
        in.bytes();
        if ((flags & AllocationRow.HAS_MAC) != 0) {
            in.raw(AllocationRow.MAC_BYTES);
        }
        return in.raw((flags & AllocationRow.HAS_DUID) != 0 ? in.u8() : 0);
    }

    /** Returns a reader that stands after the attachment. */
    private static ByteReader skipHolder(byte[] row) {
        ByteReader in = new ByteReader(row);
        readDuid(in);
        int flags = Byte.toUnsignedInt(row[1]);
        if ((flags & AllocationRow.HAS_IAID) != 0) {
            in.u32();
        }
        if ((flags & UnitRow.HAS_ATTACHMENT) != 0) {
            in.bytes();
            in.bytes();
        }
        return in;
    }

    private static @Nullable AccessLine readLine(byte[] row, ByteReader in) {
        return row[0] < UnitRow.VERSION_SESSIONS ? null : LeaseUsageCodec.readBoundLine(skipToUsage(row, in));
    }

    /** Moves a reader from the end of the attachment to the {@link LeaseUsage}. */
    private static ByteReader skipToUsage(byte[] row, ByteReader in) {
        skipVarints(in, 3); // causal length, incarnation and seq
        in.u64();
        boolean hasDeadline = (row[1] & UnitRow.TYPE_MASK) != AllocType.PERMANENT.code();
        skipVarints(in, hasDeadline ? 5 : 4); // the times
        return in;
    }

    private static void skipVarints(ByteReader in, int count) {
        for (int i = 0; i < count; i++) {
            in.vint();
        }
    }
}
