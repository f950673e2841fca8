package io.nexus.statemachine.allocator.state;

import io.nexus.statemachine.allocator.index.ReservationIndex;
import io.nexus.statemachine.allocator.index.UnitBitmap;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.StaticOrigin;
import io.nexus.statemachine.model.UserNames;
import io.nexus.statemachine.rows.ReservationRow;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Updates {@linkplain StaticOrigin static addresses} as a side effect of logins, reports and releases. Lives for one batch. */
public record StaticReservations(BatchTransaction transaction) {
    /** Limits how often a report rewrites the reservation. */
    private static final long USE_PRECISION_MILLIS = TimeUnit.HOURS.toMillis(1);

    private static final long LAPSE_MILLIS = TimeUnit.DAYS.toMillis(90) + USE_PRECISION_MILLIS;

    /** Limits the rows that one request to a full pool reads. */
    private static final int SURPLUS_CANDIDATES_MAX = 256;

    public static boolean hasLapsed(ReservationRow row, long nowMillis) {
        return row.origin() == StaticOrigin.REPLY && nowMillis - row.usedMillis() >= LAPSE_MILLIS;
    }

    /** Returns the unit's reservation if it is a static address, or else null. */
    public @Nullable ReservationRow of(UnitState unit) {
        return originOf(unit) == null ? null : transaction.pools().reservation(unit.pool(), unit.unit());
    }

    public ReservationRow newRow(Claimant claimant, @Nullable StaticOrigin origin) {
        return new ReservationRow(claimant, transaction.clockMillis(), origin, transaction.clockMillis());
    }

    public void assign(UnitState unit, String subscriber, @Nullable StaticOrigin origin) {
        transaction.reserve(unit.pool(), unit.unit(), newRow(Claimant.subscriber(subscriber), origin));
    }

    /**
     * Makes the address that a reply has named static. An AAA server with its own pool names dynamic addresses too, so
     * replies reserve nothing in a shared range, and a full pool takes back the {@link #surplus}.
     */
    public void onReply(UnitState lease) {
        PoolState pool = lease.pool();
        ReservationIndex reservations = pool.reservations();
        if (pool.entry().spec().isShared(pool.plan().prefix(lease.unit()))) {
            endIfFromReply(lease);
        } else if (reservations.claimantOf(lease.unit()) != null) {
            noteUse(lease);
        } else if (lease.row().type() != AllocType.PERMANENT
                && !pool.plan().isOffLimits(lease.unit())
                && reservations.size() < ReservationIndex.RESERVATIONS_MAX
                && reservations.fromReplies() < ReservationIndex.RESERVATIONS_MAX / 2) {
            assign(lease, lease.row().holder().subscriber(), StaticOrigin.REPLY);
        }
    }

    /**
     * Returns an unused static address that a full pool may give away, or {@link UnitBitmap#NONE}. The oldest reservations from
     * replies stay, up to half of the pool. For example, if replies have reserved 8 of 10 addresses, the newest 3 are surplus.
     */
    public long surplus(PoolState pool) {
        return pool.reservations()
                .fromRepliesBeyond((pool.plan().allocatable() + 1) / 2)
                .filter(unit -> !pool.isAllocated(unit)
                        && (!pool.holds().contains(unit) || pool.holds().isStopped(unit))
                        && !pool.plan().isOffLimits(unit)
                        && !pool.mayBeInUse(unit)
                        && !pool.hasCollision(unit))
                .limit(SURPLUS_CANDIDATES_MAX)
                .filter(unit -> isPastQuarantine(transaction.unit(pool, unit)))
                .findFirst()
                .orElse(UnitBitmap.NONE);
    }

    /** The lease of a reserved address leaves no quarantine row, so the time of its last use decides. */
    private boolean isPastQuarantine(UnitState unit) {
        long quarantineMillis = TimeUnit.SECONDS.toMillis(unit.pool().terms().quarantineSeconds());
        ReservationRow row = of(unit);
        return row != null
                && (unit.currentRow() == null || unit.pool().holds().isStopped(unit.unit()))
                && (quarantineMillis == 0
                        || row.usedMillis() + USE_PRECISION_MILLIS + quarantineMillis <= transaction.clockMillis());
    }

    public void noteUse(UnitState lease) {
        ReservationRow row =
                originOf(lease) == StaticOrigin.REPLY && !lease.isLeasedDespiteReservation() ? of(lease) : null;
        long now = transaction.clockMillis();
        if (row != null && now - row.usedMillis() >= USE_PRECISION_MILLIS) {
            transaction
                    .pools()
                    .put(
                            lease.pool(),
                            lease.unit(),
                            new ReservationRow(row.claimant(), row.sinceMillis(), row.origin(), now));
        }
    }

    /** A session reports an address that has no lease. If it is another user's, the last reply that Nexus saw is outdated. */
    public void onReport(UnitState unit, String subscriber) {
        if (!followVariant(unit, subscriber)) {
            endIfFromReply(unit);
        }
    }

    /** Gives an address without a lease to a variant of its name, as jane@isp.example is of jane. True if the name has it now. */
    public boolean followVariant(UnitState unit, String subscriber) {
        ReservationRow row = unit.isAllocated() ? null : of(unit);
        boolean isVariant = row != null && UserNames.areRelated(row.claimant().name(), subscriber);
        if (row != null && isVariant && !row.claimant().name().equals(subscriber)) {
            assign(unit, subscriber, row.origin());
        }
        return isVariant;
    }

    /** A release ends the static address too, unless a file has reserved it independently of this allocation, or it is another user's. */
    public void onRelease(UnitState lease) {
        if (originOf(lease) != null && originOf(lease) != StaticOrigin.FILE && !lease.isLeasedDespiteReservation()) {
            transaction.unreserve(lease.pool(), lease.unit());
        }
    }

    public void endIfFromReply(UnitState unit) {
        if (originOf(unit) == StaticOrigin.REPLY) {
            transaction.unreserve(unit.pool(), unit.unit());
        }
    }

    private static @Nullable StaticOrigin originOf(UnitState unit) {
        return unit.pool().reservations().originOf(unit.unit());
    }
}
