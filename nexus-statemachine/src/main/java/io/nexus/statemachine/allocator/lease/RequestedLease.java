package io.nexus.statemachine.allocator.lease;

import io.nexus.statemachine.allocator.state.ApiCall;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Stage;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.LeaseBuilder;
import org.jspecify.annotations.Nullable;

/**
 * The allocation type and lease time that a request asks for, resolved against the pool's default.
 *
 * @param ttlMillis the lease time; 0 if and only if the type is PERMANENT
 * @param isByDefault the type is PERMANENT only because neither the request nor the pool gives a lease time
 * @param isInherited a renewal repeats the previous lease time, because neither the request nor the pool gives one
 */
public record RequestedLease(AllocType type, long ttlMillis, boolean isByDefault, boolean isInherited) {
    private static final long MILLIS_PER_SECOND = 1_000;

    /** A pool that has lost writes waits for three quarters of a BNG's lease time, and a RADIUS lease without a ttl lasts a day. */
    private static final long TAKEN_OVER_MILLIS_MAX = 3_600_000;

    public RequestedLease(AllocType type, long ttlMillis, boolean isByDefault) {
        this(type, ttlMillis, isByDefault, false);
    }

    /**
     * Returns the error in a request's lease time, or null if it is valid. A request without a type gets a lease if the
     * request or the pool gives a lease time.
     *
     * @param ttlSeconds the requested lease time; 0 for the pool's default
     * @param poolTtlSeconds the pool's default; 0 if it has none
     */
    static @Nullable String validate(@Nullable AllocType type, long ttlSeconds, long poolTtlSeconds) {
        if (ttlSeconds < 0) {
            return "must not be negative, but is " + ttlSeconds;
        }
        if (type == AllocType.PERMANENT && ttlSeconds > 0) {
            return "must be omitted for a permanent allocation, but is " + ttlSeconds;
        }
        boolean isLease = type != null && type != AllocType.PERMANENT;
        if (isLease && ttlSeconds == 0 && poolTtlSeconds == 0) {
            return "is required for a lease, because the pool has no default lease time";
        }
        return null;
    }

    /** Resolves a request that has passed {@link #validate}. */
    public static RequestedLease of(@Nullable AllocType type, long ttlSeconds, long poolTtlSeconds) {
        long seconds = ttlSeconds > 0 ? ttlSeconds : poolTtlSeconds;
        if (type == AllocType.PERMANENT || (type == null && seconds == 0)) {
            return new RequestedLease(AllocType.PERMANENT, 0, type == null);
        }
        long millis = seconds > Long.MAX_VALUE / MILLIS_PER_SECOND ? Long.MAX_VALUE : seconds * MILLIS_PER_SECOND;
        return new RequestedLease(type == null ? AllocType.SESSION : type, millis, false);
    }

    /** Resolves the lifetime of an offer. */
    static RequestedLease ofOffer(long ttlSeconds, PoolTerms pool) {
        return of(AllocType.SESSION, ttlSeconds, pool.offerSeconds());
    }

    /**
     * Resolves a renewal. If neither the request nor the pool gives a lease time, for example because the pool's
     * default was removed, a lease is extended by its previous lease time, and an offer is treated as by a
     * confirmation.
     */
    public static RequestedLease ofRenewal(AllocationRow row, long ttlSeconds, long poolTtlSeconds) {
        if (row.type() == AllocType.PERMANENT || ttlSeconds > 0 || poolTtlSeconds > 0) {
            return of(row.type(), ttlSeconds, poolTtlSeconds);
        }
        return row.stage().isOffer() ? of(null, 0, 0) : new RequestedLease(row.type(), row.leaseMillis(), false, true);
    }

    /** Returns the deadline of a lease that starts or is extended now, capped at Long.MAX_VALUE; 0 means never. */
    public long deadlineMillis(long clockMillis) {
        return type == AllocType.PERMANENT ? 0 : saturatedAdd(clockMillis, ttlMillis);
    }

    /** Gives a new lease this type and lease time, which runs from the given time. */
    public LeaseBuilder applyTo(LeaseBuilder lease, long fromMillis) {
        return lease.type(type).expiresAt(deadlineMillis(fromMillis)).leaseTime(ttlMillis);
    }

    private static long saturatedAdd(long clockMillis, long millis) {
        return millis > Long.MAX_VALUE - clockMillis ? Long.MAX_VALUE : clockMillis + millis;
    }

    /**
     * Applies this request to an existing allocation.
     *
     * <ul>
     *   <li>Nothing granted earlier is withdrawn: a deadline only moves later, and a permanent or sticky allocation
     *       stays so.
     *   <li>A request without a lease time does not make a running lease permanent.
     *   <li>A request for less than the remaining time still counts as a renewal, because it shows that the address is
     *       in use.
     *   <li>A request without a lease time that names a BNG extends the lease by its previous lease time, because a BNG
     *       renews again after half of the remaining time. A BNG that takes over a RADIUS lease gets at most an hour, and the
     *       RADIUS session keeps its own deadline.
     *   <li>A request with neither, such as repeated provisioning, does not extend the lease.
     * </ul>
     *
     * @param stage the row's new stage
     * @param attachment the attachment in the request
     * @return the new row, or null if nothing changes
     */
    @Nullable
    AllocationRow extend(AllocationRow row, Stage stage, Attachment attachment, BatchTransaction transaction) {
        Attachment newAttachment = row.attachment().after(attachment);
        // A row may be ahead of the clock if it was restored from a backup by a version that did not clamp timestamps.
        long clockMillis = Math.max(transaction.clockMillis(), row.allocatedAtMillis());
        boolean keepsLeaseTime = isByDefault && !row.stage().isOffer() && !row.endedBy(clockMillis);
        AllocType strongest = !keepsLeaseTime && type.code() > row.type().code() ? type : row.type();
        boolean isPermanent = strongest == AllocType.PERMANENT;
        boolean isUsed = !keepsLeaseTime || !attachment.gateway().isEmpty();
        long askedMillis = keepsLeaseTime ? row.leaseMillis() : ttlMillis;
        boolean isShortened = (keepsLeaseTime || isInherited)
                && askedMillis > TAKEN_OVER_MILLIS_MAX
                && isTakenOverFromRadius(row, transaction);
        long extended = isUsed
                ? saturatedAdd(clockMillis, isShortened ? TAKEN_OVER_MILLIS_MAX : askedMillis)
                : row.expiresAtMillis();
        boolean leavesBng = row.isSynchronized()
                && !newAttachment.gateway().equals(row.attachment().gateway());
        long deadline =
                isPermanent ? 0 : leavesBng || isShortened ? extended : Math.max(row.expiresAtMillis(), extended);
        boolean isRenewed = isPermanent ? row.expiresAtMillis() != 0 : isUsed;
        long renewed = isRenewed ? clockMillis : row.renewedAtMillis();
        if (strongest == row.type()
                && deadline == row.expiresAtMillis()
                && renewed == row.renewedAtMillis()
                && stage == row.stage()
                && newAttachment.equals(row.attachment())) {
            return null;
        }
        long leaseMillis = isPermanent ? 0 : deadline - clockMillis;
        boolean isConfirmedOnApi =
                row.stage().isOffer() && !stage.isOffer() && row.usage().binding() == null;
        return transaction
                .edit(row)
                .type(strongest)
                .stage(stage)
                .renewedAt(renewed)
                .expiresAt(deadline)
                .leaseTime(deadline == row.expiresAtMillis() ? row.leaseMillis() : leaseMillis)
                .at(newAttachment)
                .attachedAt(newAttachment.equals(row.attachment()) ? row.attachedAtMillis() : clockMillis)
                .usage(
                        isConfirmedOnApi
                                ? new LeaseUsage(null, row.usage().sessions()).withClaims(row.claims())
                                : row.usage())
                .build();
    }

    private static boolean isTakenOverFromRadius(AllocationRow row, BatchTransaction transaction) {
        ApiCall.Sender sender = transaction.call().sender();
        return sender != null
                && !sender.synchronizes()
                && row.usage().binding() != null
                && transaction.rules().vouchesAfterLostWrites();
    }
}
