package io.nexus.statemachine.rows;

import io.nexus.crdt.CausalLength;
import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.codec.LeaseUsageCodec;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.Claims;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Stage;

/**
 * Value of an ALLOCATION row for an allocated or offered unit. It takes 48 bytes for a subscriber id of 13 characters
 * with a MAC, so that ten million allocations fit on a small disk.
 *
 * <pre>
 * +---------+-------+--------------------------------+---------+------------------------+------------+
 * | version | flags | subscriber: vint length, UTF-8 | [mac 6] | [duid: u8 length, ...] | [iaid u32] |
 * +---------+-------+------------------+------------+--------+---------------------+---+------------+
 * | [gateway: vint length, UTF-8] | [circuit: vint length, UTF-8] |
 * +------------------------+------+-------------+-----------------+------------------------------+
 * | causal length: vint    | incarnation: vint  | seq: vint        | command id: u64                 |
 * +------------------------+-----+--------------+------------------++--------------------------------+
 * | allocated at: vint           | renewed - allocated: vint        | [expires - renewed: vint]      |
 * +------------------------------+---+------------------------------+--------------------------------+
 * | from version 3: attached - allocated: vint | from version 4: lease time: vint | version 5: {@link LeaseUsageCodec} |
 * +--------------------------------------------+----------------------------------+------------------------------------+
 * flags: bits 0-1 {@link AllocType} code, bit 2 has mac, bit 3 has duid, bit 4 has iaid, bits 5-6 {@link Stage}:
 * 0 active, 1 offered, 3 offered to its previous holder, 2 offered from a hold; bit 7 has gateway and circuit.
 * Times in ms. Version 3 is used after a move, version 4 if the last renewal left the deadline
 * unchanged. Version 5 has RADIUS sessions and needs feature level 1;
 * version 6 has the same layout, with the parts of the sessions that need level 2.
 * Version 9 appends the {@link ClaimsCodec claims}. Version 10 appends | {@link AddressChoice}: u8 | has claims: bool | [claims] |.
 * Version 11 has no claims and appends nothing; it marks the sessions that need level 6.
 * </pre>
 *
 * @param generation always odd, because the allocation exists
 * @param incarnation the stream incarnation in which the row was last changed
 * @param seq the seq of the change set that last changed the row
 * @param commandId the id of the command that created the allocation
 * @param mac six octets, or empty
 * @param expiresAtMillis deadline of the lease or offer, not before renewedAtMillis; 0 if and only if permanent
 * @param attachedAtMillis when the current attachment and MAC address began; allocatedAtMillis unless it moved
 * @param leaseMillis the lease time granted when the deadline was set; 0 if permanent
 * @param usage the access line and the RADIUS sessions that use it
 */
@SuppressWarnings("ArrayRecordComponent") // only tests compare the MAC by content
public record AllocationRow(
        AllocType type,
        int generation,
        int incarnation,
        long seq,
        long commandId,
        Identity holder,
        byte[] mac,
        long allocatedAtMillis,
        long renewedAtMillis,
        long expiresAtMillis,
        Stage stage,
        Attachment attachment,
        long attachedAtMillis,
        long leaseMillis,
        LeaseUsage usage,
        AddressChoice choice)
        implements UnitRow {
    static final int HAS_MAC = 0x04;
    static final int HAS_DUID = 0x08;
    static final int HAS_IAID = 0x10;
    private static final int OFFERED = 0x20;
    private static final int TO_PREVIOUS_HOLDER = 0x40;

    public static final int MAC_BYTES = 6;
    public static final int SUBSCRIBER_BYTES_MAX = 256;
    public static final int DUID_BYTES_MAX = 130;
    private static final byte[] NO_BYTES = new byte[0];

    /** Returns this allocation with new usage and its own claims, marked as last changed by the given change set. */
    public AllocationRow withUsage(LeaseUsage next, int changeIncarnation, long changeSeq) {
        return with(generation, next.withClaims(claims()), changeIncarnation, changeSeq);
    }

    @Override
    public Claims claims() {
        return usage.claims();
    }

    /** True if this lease may exist on an address that is reserved for the claimant. */
    public boolean mayHaveAddressOf(Claimant claimant) {
        return claimant.is(holder(), mac()) || claims().overridesReservation();
    }

    /** True if the lease has no deadline because its BNG synchronizes. */
    public boolean isSynchronized() {
        return expiresAtMillis == Claim.SYNCHRONIZED && !claims().isNone();
    }

    public AllocationRow withDeadline(long millis) {
        return new LeaseBuilder(this)
                .expiresAt(Math.max(millis, renewedAtMillis))
                .build();
    }

    public AllocationRow withClaims(Claims next) {
        return with(generation, usage.withClaims(next), incarnation, seq);
    }

    public AllocationRow with(int generation, LeaseUsage next, int changeIncarnation, long changeSeq) {
        return new LeaseBuilder(this)
                .generation(generation)
                .position(changeIncarnation, changeSeq)
                .usage(next)
                .build();
    }

    /** Returns this allocation as used by another device from the given time on. */
    public AllocationRow withDevice(byte[] nextMac, long sinceMillis) {
        return new LeaseBuilder(this)
                .device(nextMac)
                .attachedAt(Math.max(attachedAtMillis, sinceMillis))
                .build();
    }

    public AllocationRow {
        require(CausalLength.isPresent(generation) && generation > 0, "causal length of an allocation must be odd");
        require(mac.length == 0 || mac.length == MAC_BYTES, "a MAC address must have six octets");
        require(holder.duid().length <= DUID_BYTES_MAX, "the DUID is too long");
        require(incarnation >= 0 && seq >= 0, "incarnation and seq must not be negative");
        require(
                allocatedAtMillis >= 0 && renewedAtMillis >= allocatedAtMillis,
                "allocation time is negative or later than the renewal time");
        require(attachedAtMillis >= allocatedAtMillis, "attachment time is earlier than the allocation time");
        boolean permanent = type == AllocType.PERMANENT;
        require(
                permanent ? expiresAtMillis == 0 : expiresAtMillis >= renewedAtMillis,
                "deadline contradicts the allocation type or renewal time");
        require(permanent || expiresAtMillis > 0, "a lease needs a deadline");
        require(!permanent || stage == Stage.ACTIVE, "an offer needs a deadline");
        require(
                permanent ? leaseMillis == 0 : leaseMillis >= 0,
                "lease time is negative or set on a permanent allocation");
    }

    /** Returns the lease time that remained at the last renewal. */
    private static long remainingMillis(long renewedAtMillis, long expiresAtMillis) {
        return expiresAtMillis == 0 ? 0 : expiresAtMillis - renewedAtMillis;
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }

    /** Returns true if the lease has expired by the given time. A permanent allocation never expires. */
    public boolean endedBy(long clockMillis) {
        return expiresAtMillis != 0 && expiresAtMillis <= clockMillis;
    }

    /** Returns true if this lease was renewed later and also expires later than the other. */
    public boolean outlasts(AllocationRow other) {
        long end = expiresAtMillis == 0 ? Long.MAX_VALUE : expiresAtMillis;
        return other.expiresAtMillis != 0 && end > other.expiresAtMillis && renewedAtMillis > other.renewedAtMillis;
    }

    private static int code(Stage stage) {
        return switch (stage) {
            case ACTIVE -> 0;
            case OFFERED -> OFFERED;
            case OFFERED_AGAIN -> OFFERED | TO_PREVIOUS_HOLDER;
            case OFFERED_KEPT -> TO_PREVIOUS_HOLDER;
        };
    }

    private static Stage stage(int flags) {
        return switch (flags & (OFFERED | TO_PREVIOUS_HOLDER)) {
            case 0 -> Stage.ACTIVE;
            case OFFERED -> Stage.OFFERED;
            case OFFERED | TO_PREVIOUS_HOLDER -> Stage.OFFERED_AGAIN;
            default -> Stage.OFFERED_KEPT;
        };
    }

    @Override
    public byte[] encode() {
        int flags = type.code()
                | code(stage)
                | (attachment.isNone() ? 0 : HAS_ATTACHMENT)
                | (mac.length > 0 ? HAS_MAC : 0)
                | (holder.duid().length > 0 ? HAS_DUID : 0)
                | (holder.iaid() != 0 ? HAS_IAID : 0);
        ByteWriter out = new ByteWriter(usage.isNone() ? (claims().isNone() ? 64 : 128) : 320);
        int version = version();
        out.u8(version).u8(flags).string(holder.subscriber()).raw(mac);
        if ((flags & HAS_DUID) != 0) {
            out.u8(holder.duid().length).raw(holder.duid());
        }
        if ((flags & HAS_IAID) != 0) {
            out.u32(holder.iaid() & 0xffff_ffffL);
        }
        if ((flags & HAS_ATTACHMENT) != 0) {
            out.string(attachment.gateway()).string(attachment.circuit());
        }
        out.vint(generation).vint(incarnation).vint(seq).u64(commandId);
        out.vint(allocatedAtMillis).vint(renewedAtMillis - allocatedAtMillis);
        if (type != AllocType.PERMANENT) {
            out.vint(expiresAtMillis - renewedAtMillis);
        }
        if (version != VERSION) {
            out.vint(attachedAtMillis - allocatedAtMillis);
        }
        if (version >= VERSION_KEPT) {
            out.vint(leaseMillis);
        }
        if (version >= VERSION_SESSIONS) {
            LeaseUsageCodec.write(out, usage);
        }
        if (version == VERSION_WITH_CHOICE) {
            out.u8(choice.ordinal()).bool(!claims().isNone());
        }
        if (!claims().isNone()) {
            ClaimsCodec.write(out, this);
        }
        return out.toByteArray();
    }

    /** Returns the lowest format version that can represent this row. */
    private int version() {
        if (choice != AddressChoice.UNRECORDED) {
            return VERSION_WITH_CHOICE;
        }
        if (usage.needsLevel6()) {
            return claims().isNone() ? VERSION_COUNTERS : VERSION_WITH_CHOICE;
        }
        if (!claims().isNone()) {
            return VERSION_CLAIMS;
        }
        if (!usage.isNone() || usage.importState() != LeaseUsage.ImportState.UNTRACKED) {
            return switch (usage.requiredFeatureLevel()) {
                case FeatureLevel.LEVEL_1 -> VERSION_SESSIONS;
                case FeatureLevel.LEVEL_2 -> VERSION_TIMING;
                default -> VERSION_DISPLACED;
            };
        }
        if (leaseMillis != remainingMillis(renewedAtMillis, expiresAtMillis)) {
            return VERSION_KEPT;
        }
        return attachedAtMillis == allocatedAtMillis ? VERSION : VERSION_MOVED;
    }

    /**
     * Decodes a row value, or throws {@link io.nexus.statemachine.codec.MalformedBytesException} or IllegalArgumentException if
     * the value is invalid.
     */
    public static AllocationRow decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = version(in);
        int flags = in.u8();
        String subscriber = in.string(SUBSCRIBER_BYTES_MAX);
        byte[] mac = (flags & HAS_MAC) != 0 ? in.raw(MAC_BYTES) : NO_BYTES;
        byte[] duid = (flags & HAS_DUID) != 0 ? in.raw(in.u8()) : NO_BYTES;
        int iaid = (flags & HAS_IAID) != 0 ? (int) in.u32() : 0;
        Attachment attachment =
                (flags & HAS_ATTACHMENT) != 0 ? new Attachment(in.string(), in.string()) : Attachment.NONE;
        int generation = in.vint(Integer.MAX_VALUE);
        int incarnation = in.vint(Integer.MAX_VALUE);
        long seq = in.vint();
        long commandId = in.u64();
        long allocatedAt = in.vint();
        long renewedAt = allocatedAt + in.vint();
        AllocType type = AllocType.ofCode(flags & TYPE_MASK);
        long expiresAt = type == AllocType.PERMANENT ? 0 : renewedAt + in.vint();
        long attachedAt = allocatedAt + (version == VERSION ? 0 : in.vint());
        long lease = version >= VERSION_KEPT ? in.vint() : remainingMillis(renewedAt, expiresAt);
        LeaseUsage usage = version >= VERSION_SESSIONS ? LeaseUsageCodec.read(in) : LeaseUsage.NONE;
        AllocationRow row = new AllocationRow(
                type,
                generation,
                incarnation,
                seq,
                commandId,
                new Identity(subscriber, duid, iaid),
                mac,
                allocatedAt,
                renewedAt,
                expiresAt,
                stage(flags),
                attachment,
                attachedAt,
                lease,
                usage,
                version != VERSION_WITH_CHOICE
                        ? AddressChoice.UNRECORDED
                        : AddressChoice.values()[in.vint(AddressChoice.PROVISIONED.ordinal())]);
        boolean hasClaims = version == VERSION_CLAIMS || (version == VERSION_WITH_CHOICE && in.bool());
        row = hasClaims ? row.withClaims(ClaimsCodec.read(in, row)) : row;
        in.end();
        return row;
    }

    private static int version(ByteReader in) {
        int version = in.u8();
        if (version < VERSION || version > VERSION_COUNTERS || version == VERSION_SUSPECT) {
            throw in.malformed("allocation row has unknown version " + version);
        }
        return version;
    }

    /**
     * Builds the allocation that this row and its key describe.
     *
     * @param pool the pool instance named in the key
     * @param unit the unit named in the key
     */
    public Allocation toAllocation(PoolEntry pool, long unit) {
        PoolSpec spec = pool.spec();
        return new Allocation(
                spec.id(),
                spec.space(),
                pool.instance(),
                unit,
                AddressPlan.prefix(spec, unit),
                holder,
                mac,
                type,
                allocatedAtMillis,
                renewedAtMillis,
                isSynchronized() ? 0 : expiresAtMillis,
                generation,
                incarnation,
                seq,
                commandId,
                stage,
                attachment);
    }
}
