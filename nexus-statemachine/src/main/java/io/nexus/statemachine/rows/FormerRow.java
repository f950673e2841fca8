package io.nexus.statemachine.rows;

import io.nexus.crdt.CausalLength;
import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.Identity;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Value of an ALLOCATION row for a unit that is unallocated but on hold or quarantined. It takes 34 bytes for a
 * subscriber id of 13 characters.
 *
 * <pre>
 * +---------+-------+--------------------------------+------------------------+------------+
 * | version | flags | subscriber: vint length, UTF-8 | [duid: u8 length, ...] | [iaid u32] |
 * +---------+-------+------+-------------------+-----+-----+------------------+------------+
 * | causal length: vint    | incarnation: vint | seq: vint |
 * +----------------+-------+---------+---------+-----------+
 * | ended at: vint | held ms: vint   | rest ms: vint       |
 * +----------------+-----------------+---------------------+
 * flags: bits 0-1 are 0, bit 2 is a decline, bit 3 has duid, bit 4 has iaid, bits 5-6 {@link Kind}; the rest 0. Times in ms.
 * Version 8 appends a {@link Suspicion}. Its kind bits are 0, so the subscriber index lists it.
 * </pre>
 *
 * @param holder the previous holder
 * @param generation the ended allocation's generation plus one, which is even
 * @param incarnation the stream incarnation in which the allocation ended
 * @param seq the seq of the change set that ended the allocation
 * @param heldMillis the hold time, during which the previous holder has priority
 * @param restMillis the quarantine time after the hold, during which no new holder gets the unit
 * @param suspicion null unless a session may still use the address. Such a row has the kind RESTING, because the right to
 *     return belongs to a line and not to an identity.
 * @param isDecline the quarantine has no other cause than the holder's decline; needs feature level 4
 */
public record FormerRow(
        Kind kind,
        Identity holder,
        int generation,
        int incarnation,
        long seq,
        long endedAtMillis,
        long heldMillis,
        long restMillis,
        @Nullable Suspicion suspicion,
        boolean isDecline)
        implements UnitRow {
    private static final int IS_DECLINE = 0x04;
    private static final int HAS_DUID = 0x08;
    private static final int HAS_IAID = 0x10;
    private static final int KIND_SHIFT = 5;
    private static final int FLAGS_KNOWN = 0x7c;
    private static final byte[] NO_BYTES = new byte[0];

    /** The reason why the unit is not free. The order of the constants is part of the durable format. */
    public enum Kind {
        /** The previous holder may return; others must wait until hold and quarantine have ended. */
        KEPT,
        /** The previous holder may return unless another subscriber needs the unit. */
        YIELDING,
        /** The previous holder has another address; the unit is only quarantined. */
        RESTING,
        /** Nobody gets the unit during its quarantine, which follows a decline or another sign of a second user. */
        DECLINED;

        /** True for a quarantine that keeps the unit from everybody, whatever its cause. */
        public boolean isStrictQuarantine() {
            return this == DECLINED;
        }

        /** Returns true if the previous holder gets the unit back on request. */
        public boolean isForItsOwner() {
            return this == KEPT || this == YIELDING;
        }
    }

    /** Creates a row that is not suspect. */
    public FormerRow(
            Kind kind,
            Identity holder,
            int generation,
            int incarnation,
            long seq,
            long endedAtMillis,
            long heldMillis,
            long restMillis) {
        this(kind, holder, generation, incarnation, seq, endedAtMillis, heldMillis, restMillis, null, false);
    }

    public FormerRow {
        if (isDecline && kind != Kind.DECLINED) {
            throw new IllegalArgumentException("a former allocation has a decline that contradicts its kind");
        }
        if (suspicion != null && kind != Kind.RESTING) {
            throw new IllegalArgumentException("a former allocation has a suspicion that contradicts its kind");
        }
        if (CausalLength.isPresent(generation) || generation < 0 || incarnation < 0 || seq < 0) {
            throw new IllegalArgumentException("a former allocation has an invalid causal length, incarnation or seq");
        }
        if (endedAtMillis < 0 || heldMillis < 0 || restMillis < 0) {
            throw new IllegalArgumentException("a former allocation has a negative end, hold or quarantine time");
        }
    }

    /** Returns false if the unit is in quarantine for this subscriber, or suspect other than by a release or Stop of the subscriber's lease. */
    public boolean isReadyFor(String subscriber) {
        if (suspicion != null) {
            return (suspicion.isFromRelease() || awaitsUnknownSession())
                    && holder().subscriber().equals(subscriber);
        }
        return kind.isForItsOwner() && (restMillis == 0 || holder().subscriber().equals(subscriber));
    }

    /** Returns this quarantine with another length, or as that of a decline. */
    public FormerRow withQuarantine(long millis, boolean isOfDecline) {
        return new FormerRow(
                kind, holder, generation, incarnation, seq, endedAtMillis, heldMillis, millis, suspicion, isOfDecline);
    }

    /** Returns this quarantine with another beginning and length. */
    public FormerRow restartedAt(long nowMillis, long millis) {
        return new FormerRow(kind, holder, generation, incarnation, seq, nowMillis, 0, millis, suspicion, isDecline);
    }

    /** Returns the end of the hold. */
    public long heldUntilMillis() {
        return saturatedAdd(endedAtMillis, heldMillis);
    }

    /** True until the hold and the quarantine have ended, however long the unit is suspect. */
    public boolean isHeldOrQuarantined(long nowMillis) {
        return nowMillis < saturatedAdd(heldUntilMillis(), restMillis);
    }

    /** Returns the time at which the unit becomes free for any subscriber. */
    public long freeAtMillis() {
        long suspectMillis = suspicion == null ? 0 : Math.max(suspicion.millis(), reservedMillis(suspicion));
        return Math.max(saturatedAdd(heldUntilMillis(), restMillis), saturatedAdd(endedAtMillis, suspectMillis));
    }

    /** True if the unit is suspect only because its last Stop was no proof. */
    public boolean awaitsUnknownSession() {
        return suspicion != null
                && suspicion.isFromUnprovenStop()
                && suspicion.listedUntilMillis() == 0
                && suspicion.withholding() == null
                && claims().all().isEmpty();
    }

    /** Returns when an Expire command has to look at the row. The suspicion after a Stop may end before the hold. */
    public long dueAtMillis() {
        Withholding wait = withholding();
        if (wait != null) {
            return saturatedAdd(endedAtMillis, wait.dueMillis());
        }
        return awaitsUnknownSession()
                ? saturatedAdd(endedAtMillis, Objects.requireNonNull(suspicion).millis())
                : freeAtMillis();
    }

    /** Returns the time from which a pool without another address may give this suspect one to another line. */
    public long reusableAtMillis() {
        Suspicion known = Objects.requireNonNull(suspicion);
        if (claims().has(Claim::isSynchronized)) {
            return Claim.SYNCHRONIZED;
        }
        return Math.max(
                known.hasStrictHold() ? withoutSuspicion().freeAtMillis() : restedAtMillis(),
                saturatedAdd(endedAtMillis, reservedMillis(known)));
    }

    private long reservedMillis(Suspicion known) {
        Withholding wait = known.withholding();
        return Math.max(
                Math.max(known.reservedMillis(), wait == null ? 0 : wait.untilMillis()),
                known.listedUntilMillis() - endedAtMillis);
    }

    public @Nullable Withholding withholding() {
        return suspicion == null ? null : suspicion.withholding();
    }

    public FormerRow withSuspicion(Suspicion next) {
        return new FormerRow(
                Kind.RESTING, holder, generation, incarnation, seq, endedAtMillis, heldMillis, restMillis, next, false);
    }

    /** Returns the hold that a suspect row would be after a proven end. */
    public FormerRow withoutSuspicion() {
        Kind hold = Objects.requireNonNull(suspicion).hasStrictHold() ? Kind.KEPT : Kind.YIELDING;
        return new FormerRow(hold, holder, generation, incarnation, seq, endedAtMillis, heldMillis, restMillis);
    }

    /** Returns the end of the quarantine if the hold is ignored. */
    public long restedAtMillis() {
        return saturatedAdd(endedAtMillis, restMillis);
    }

    private static long saturatedAdd(long time, long more) {
        return more > Long.MAX_VALUE - time ? Long.MAX_VALUE : time + more;
    }

    @Override
    public byte[] encode() {
        int flags = (suspicion == null ? kind.ordinal() << KIND_SHIFT : 0)
                | (holder.duid().length > 0 ? HAS_DUID : 0)
                | (holder.iaid() != 0 ? HAS_IAID : 0)
                | (isDecline ? IS_DECLINE : 0);
        ByteWriter out = new ByteWriter(suspicion == null ? 48 : 448);
        out.u8(suspicion == null ? VERSION : VERSION_SUSPECT).u8(flags).string(holder.subscriber());
        if ((flags & HAS_DUID) != 0) {
            out.u8(holder.duid().length).raw(holder.duid());
        }
        if ((flags & HAS_IAID) != 0) {
            out.u32(holder.iaid() & 0xffff_ffffL);
        }
        out.vint(generation).vint(incarnation).vint(seq);
        out.vint(endedAtMillis).vint(heldMillis).vint(restMillis);
        if (suspicion != null) {
            suspicion.write(out);
        }
        return out.toByteArray();
    }

    /**
     * Decodes a row value, or throws {@link io.nexus.statemachine.codec.MalformedBytesException} or IllegalArgumentException if
     * the value is invalid.
     */
    public static FormerRow decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = in.u8();
        if (version != VERSION && version != VERSION_SUSPECT) {
            throw in.malformed("former allocation row has unknown version " + version);
        }
        int flags = in.u8();
        if ((flags & ~FLAGS_KNOWN) != 0
                || ((flags & IS_DECLINE) != 0 && flags >>> KIND_SHIFT != Kind.DECLINED.ordinal())
                || (version == VERSION_SUSPECT && flags >>> KIND_SHIFT != 0)) {
            throw in.malformed("former allocation row has unknown flags " + flags);
        }
        String subscriber = in.string(AllocationRow.SUBSCRIBER_BYTES_MAX);
        byte[] duid = (flags & HAS_DUID) != 0 ? in.raw(in.u8()) : NO_BYTES;
        int iaid = (flags & HAS_IAID) != 0 ? (int) in.u32() : 0;
        FormerRow row = new FormerRow(
                Kind.values()[flags >>> KIND_SHIFT],
                new Identity(subscriber, duid, iaid),
                in.vint(Integer.MAX_VALUE),
                in.vint(Integer.MAX_VALUE),
                in.vint(),
                in.vint(),
                in.vint(),
                in.vint(),
                null,
                (flags & IS_DECLINE) != 0);
        row = version == VERSION_SUSPECT ? row.withSuspicion(Suspicion.read(in)) : row;
        in.end();
        return row;
    }

    /**
     * Returns true if the previous holder may reclaim the unit, in which case the row is indexed by subscriber. Reads
     * only the flags of the value, which must not be an allocation.
     */
    static boolean isReclaimable(byte[] value) {
        return (value[1] >>> KIND_SHIFT & 0x03) <= Kind.YIELDING.ordinal();
    }
}
