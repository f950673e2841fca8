package io.nexus.statemachine.allocator;

import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Stage;
import io.nexus.statemachine.rows.AllocationRow;
import org.jspecify.annotations.Nullable;

/**
 * How long an allocation is asked for.
 *
 * @param ttlMillis 0 if and only if permanent
 * @param isByDefault permanent because neither the request nor the pool says how long
 */
record LeaseTerms(AllocType type, long ttlMillis, boolean isByDefault) {
    private static final long MILLIS_PER_SECOND = 1_000;

    /**
     * What is wrong with the request's terms, or null. No type means a lease if a time applies, its own or the pool's.
     *
     * @param ttlSeconds 0: the pool's default
     * @param poolTtlSeconds 0: the pool has none
     */
    static @Nullable String problem(@Nullable AllocType type, long ttlSeconds, long poolTtlSeconds) {
        if (ttlSeconds < 0) {
            return "must not be negative: " + ttlSeconds;
        }
        if (type == AllocType.PERMANENT && ttlSeconds > 0) {
            return "a permanent allocation has no lease time, " + ttlSeconds + " was given";
        }
        boolean isLease = type != null && type != AllocType.PERMANENT;
        if (isLease && ttlSeconds == 0 && poolTtlSeconds == 0) {
            return "is missing: a lease needs a time, and the pool has no default";
        }
        return null;
    }

    /** Of a request that has no {@link #problem}. */
    static LeaseTerms of(@Nullable AllocType type, long ttlSeconds, long poolTtlSeconds) {
        long seconds = ttlSeconds > 0 ? ttlSeconds : poolTtlSeconds;
        if (type == AllocType.PERMANENT || (type == null && seconds == 0)) {
            return new LeaseTerms(AllocType.PERMANENT, 0, type == null);
        }
        long millis = seconds > Long.MAX_VALUE / MILLIS_PER_SECOND ? Long.MAX_VALUE : seconds * MILLIS_PER_SECOND;
        return new LeaseTerms(type == null ? AllocType.SESSION : type, millis, false);
    }

    /** Of an offer. */
    static LeaseTerms ofOffer(long ttlSeconds, PoolTerms pool) {
        return of(AllocType.SESSION, ttlSeconds, pool.offerSeconds());
    }

    /**
     * Of a renewal. Where nobody says how long, as in a pool that had a time and has none any more, a lease goes on for as
     * long as it was given when it got its deadline, and an offer becomes what a confirmation makes of it.
     */
    static LeaseTerms ofRenewal(AllocationRow row, long ttlSeconds, long poolTtlSeconds) {
        if (row.type() == AllocType.PERMANENT || ttlSeconds > 0 || poolTtlSeconds > 0) {
            return of(row.type(), ttlSeconds, poolTtlSeconds);
        }
        return row.stage().isOffer() ? of(null, 0, 0) : new LeaseTerms(row.type(), row.leaseMillis(), false);
    }

    /** When a lease that is given or extended now ends, at the latest possible time if that is beyond it; 0: never. */
    long deadlineMillis(long clockMillis) {
        return type == AllocType.PERMANENT ? 0 : later(clockMillis, ttlMillis);
    }

    private static long later(long clockMillis, long millis) {
        return millis > Long.MAX_VALUE - clockMillis ? Long.MAX_VALUE : clockMillis + millis;
    }

    /**
     * The row with these terms as well: what was promised before is never taken back, so a deadline only moves out, a
     * permanent allocation stays permanent, a sticky one sticky. A lease that runs is not made permanent by default: who
     * asks again without a word about time wants what it has. Who asks for less than is left has renewed it too: that
     * tells that it is in use. Who asks without a time through a gateway renews it for as long as it was given: gateways
     * take half of what is left after a renewal as the time to renew again. Provisioning, which repeats itself for whoever
     * it finds, names no gateway, and changes nothing. Null if nothing changes.
     *
     * @param stage of the row from now on
     * @param attachment as the caller told it
     */
    @Nullable
    AllocationRow extend(AllocationRow row, Stage stage, Attachment attachment, BatchTransaction draft) {
        Attachment where = row.attachment().after(attachment);
        // A row may be from later than now: from a backup of another clock, written before such times were held back.
        long clockMillis = Math.max(draft.clockMillis(), row.allocatedAtMillis());
        boolean isKept = isByDefault && !row.stage().isOffer() && !row.endedBy(clockMillis);
        AllocType strongest = !isKept && type.code() > row.type().code() ? type : row.type();
        boolean isPermanent = strongest == AllocType.PERMANENT;
        boolean isUsed = !isKept || !attachment.gateway().isEmpty();
        long extended = isUsed ? later(clockMillis, isKept ? row.leaseMillis() : ttlMillis) : row.expiresAtMillis();
        long deadline = isPermanent ? 0 : Math.max(row.expiresAtMillis(), extended);
        boolean isRenewed = isPermanent ? row.expiresAtMillis() != 0 : isUsed;
        long renewed = isRenewed ? clockMillis : row.renewedAtMillis();
        if (strongest == row.type()
                && deadline == row.expiresAtMillis()
                && renewed == row.renewedAtMillis()
                && stage == row.stage()
                && where.equals(row.attachment())) {
            return null;
        }
        long leaseMillis = isPermanent ? 0 : deadline - clockMillis;
        return new AllocationRow(
                strongest,
                row.causalLength(),
                draft.incarnation(),
                draft.seq(),
                row.commandId(),
                row.owner(),
                row.mac(),
                row.allocatedAtMillis(),
                renewed,
                deadline,
                stage,
                where,
                where.equals(row.attachment()) ? row.attachedAtMillis() : clockMillis,
                deadline == row.expiresAtMillis() ? row.leaseMillis() : leaseMillis,
                row.usage());
    }
}
