package io.nexus.statemachine.rows;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.Claims;
import io.nexus.statemachine.model.Identity;
import java.util.Arrays;
import java.util.List;

/**
 * Encodes the {@link Claims} of an {@link AllocationRow}. Part of the durable format.
 *
 * <pre>
 * claims | first generation | flags: u8 | count | claims... |        numbers are vints
 *        flags: bit 0 is provisioned, bit 1 overrides a reservation, bit 2 is shared
 * claim  | flags | first generation | generation | incarnation | seq | granted - allocated: svint |
 *        | [gateway | circuit | mac | lease time | expires at] | [subscriber | duid | iaid: u32] |
 *        flags: bits 0-2 state, bits 3-5 end, bit 6 is a repeat, bit 7 differs from the row, bit 8 has another holder
 * </pre>
 */
final class ClaimsCodec {
    private static final int IS_PROVISIONED = 0x01;
    private static final int OVERRIDES_RESERVATION = 0x02;
    private static final int IS_SHARED = 0x04;
    private static final int STATE_MASK = 0x07;
    private static final int END_SHIFT = 3;
    private static final int END_MASK = 0x07;
    private static final int IS_REPEAT = 0x40;
    private static final int DIFFERS = 0x80;
    private static final int HAS_HOLDER = 0x100;
    private static final Claim.State[] STATES = Claim.State.values();
    private static final Claim.End[] ENDS = Claim.End.values();

    private ClaimsCodec() {}

    static void write(ByteWriter out, AllocationRow row) {
        Claims claims = row.claims();
        out.vint(claims.firstGeneration())
                .u8((claims.isProvisioned() ? IS_PROVISIONED : 0)
                        | (claims.overridesReservation() ? OVERRIDES_RESERVATION : 0)
                        | (claims.isShared() ? IS_SHARED : 0))
                .vint(claims.all().size());
        for (Claim claim : claims.all()) {
            Claim.Grant grant = claim.grant();
            Identity holder = claim.otherHolder();
            boolean differs = !claim.attachment().equals(row.attachment())
                    || claim.mac() != Claim.macOf(row.mac())
                    || claim.leaseMillis() != row.leaseMillis()
                    || claim.expiresAtMillis() != deadline(row);
            out.vint(claim.state().ordinal()
                    | claim.end().ordinal() << END_SHIFT
                    | (grant.isRepeat() ? IS_REPEAT : 0)
                    | (differs ? DIFFERS : 0)
                    | (holder != null ? HAS_HOLDER : 0));
            out.vint(grant.firstGeneration()).vint(grant.generation()).vint(grant.incarnation());
            out.vint(grant.seq()).svint(grant.atMillis() - row.allocatedAtMillis());
            if (differs) {
                out.string(claim.gateway()).string(claim.attachment().circuit());
                out.vint(claim.mac()).vint(claim.leaseMillis()).vint(claim.expiresAtMillis());
            }
            if (holder != null) {
                out.string(holder.subscriber()).bytes(holder.duid()).u32(Integer.toUnsignedLong(holder.iaid()));
            }
        }
    }

    static Claims read(ByteReader in, AllocationRow row) {
        int firstGeneration = in.vint(Integer.MAX_VALUE);
        int flags = in.u8();
        if (flags > (IS_PROVISIONED | OVERRIDES_RESERVATION | IS_SHARED)) {
            throw in.malformed("the claims of a lease have unknown flags " + flags);
        }
        if (firstGeneration == 0) {
            throw in.malformed("the claims of a lease have no generation");
        }
        Claim[] all = new Claim[in.vint(Claims.MAX)];
        Arrays.setAll(all, i -> readClaim(in, row));
        return new Claims(
                List.of(all),
                firstGeneration,
                (flags & IS_PROVISIONED) != 0,
                (flags & OVERRIDES_RESERVATION) != 0,
                (flags & IS_SHARED) != 0);
    }

    private static Claim readClaim(ByteReader in, AllocationRow row) {
        int flags = in.vint(2 * HAS_HOLDER - 1);
        if ((flags & STATE_MASK) >= STATES.length || (flags >> END_SHIFT & END_MASK) >= ENDS.length) {
            throw in.malformed("a claim has unknown flags " + flags);
        }
        Claim.Grant grant = new Claim.Grant(
                in.vint(Integer.MAX_VALUE),
                in.vint(Integer.MAX_VALUE),
                in.vint(Integer.MAX_VALUE),
                in.vint(),
                row.allocatedAtMillis() + in.svint(),
                (flags & IS_REPEAT) != 0);
        boolean differs = (flags & DIFFERS) != 0;
        Attachment attachment = differs
                ? new Attachment(in.string(Attachment.GATEWAY_BYTES_MAX), in.string(Attachment.CIRCUIT_BYTES_MAX))
                : row.attachment();
        long mac = differs ? in.vint() : Claim.macOf(row.mac());
        long leaseMillis = differs ? in.vint() : row.leaseMillis();
        long expiresAt = differs ? in.vint() : deadline(row);
        Identity holder = (flags & HAS_HOLDER) == 0
                ? null
                : new Identity(
                        in.string(AllocationRow.SUBSCRIBER_BYTES_MAX), in.bytes(AllocationRow.DUID_BYTES_MAX), (int)
                                in.u32());
        return new Claim(
                STATES[flags & STATE_MASK],
                attachment,
                mac,
                holder,
                grant,
                leaseMillis,
                expiresAt,
                ENDS[flags >> END_SHIFT & END_MASK]);
    }

    private static long deadline(AllocationRow row) {
        return row.expiresAtMillis() == 0 ? Claim.NEVER : row.expiresAtMillis();
    }
}
