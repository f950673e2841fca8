package io.nexus.statemachine.allocator.lease;

import io.nexus.statemachine.allocator.index.ReservationIndex;
import io.nexus.statemachine.allocator.index.UnitBitmap;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.HistoryUpdates;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.Rejections;
import io.nexus.statemachine.allocator.state.ReleasePolicy;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.command.Command.Reserve;
import io.nexus.statemachine.command.Command.Unreserve;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.SplitMarks;
import io.nexus.statemachine.model.StaticOrigin;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.HistoryRow;
import io.nexus.statemachine.rows.ReservationRow;
import org.jspecify.annotations.Nullable;

/**
 * Applies Reserve and Unreserve. Both are idempotent, so their ids are not recorded. An instance lives for one batch.
 */
public final class ReserveHandler {
    private static final byte[] NO_MAC = {};
    private static final long MILLIS_PER_SECOND = 1_000;

    private final BatchTransaction transaction;

    public ReserveHandler(BatchTransaction transaction) {
        this.transaction = transaction;
    }

    /** Reserves an address. The origin is null unless the address is static. */
    public Outcome reserve(Reserve command, @Nullable StaticOrigin origin, @Nullable PoolState pool) {
        Rejected rejection = validate(command.instance(), command.prefix(), pool);
        if (rejection != null || pool == null) {
            return rejection == null ? Rejections.unknownPool(command.instance()) : rejection;
        }
        long unit = pool.plan().unit(command.prefix()).orElseThrow();
        if (updateFileMark(command, pool, unit)) {
            return Accepted.of(true, pool.entry());
        }
        ReservationRow row = transaction.statics().newRow(command.claimant(), origin);
        return pool.plan().isWithheld(unit)
                ? Rejections.withheld(pool, command.prefix())
                : add(command.prefix(), pool, row.withManagedByFile(command.managedByFile()), false);
    }

    /**
     * Records whether a pools file manages the claimant's existing reservation, and returns true if that has changed. The
     * reservation itself continues, so it keeps its start time and the pool may be withholding its address.
     */
    private boolean updateFileMark(Reserve command, PoolState pool, long unit) {
        ReservationRow row = command.claimant().equals(pool.reservations().claimantOf(unit))
                ? transaction.pools().reservation(pool, unit)
                : null;
        if (row == null || row.origin() != null || row.managedByFile() == command.managedByFile()) {
            return false;
        }
        transaction.pools().put(pool, unit, row.withManagedByFile(command.managedByFile()));
        return true;
    }

    /**
     * Restores a reservation of a backup, even if the pool withholds the unit or its lease overrides a reservation. The
     * reservation takes effect when neither is the case any more.
     */
    public Outcome restore(Prefix prefix, PoolState pool, ReservationRow row) {
        return add(prefix, pool, row, true);
    }

    /** The reservation replaces a static address that only a reply has named, or that the same claimant has. */
    private Outcome add(Prefix prefix, PoolState pool, ReservationRow row, boolean isRestored) {
        long unit = pool.plan().unit(prefix).orElseThrow();
        Claimant claimant = row.claimant();
        Claimant existing = pool.reservations().claimantOf(unit);
        StaticOrigin origin = pool.reservations().originOf(unit);
        boolean replaces = origin != null
                && (row.origin() == null || row.origin().compareTo(origin) > 0)
                && (origin == StaticOrigin.REPLY || claimant.equals(existing));
        if (claimant.equals(existing) && !replaces) {
            return Accepted.of(false, pool.entry());
        }
        if (existing != null && !replaces) {
            return Rejected.because(Reason.ADDRESS_RESERVED, "%s is already reserved for %s.", prefix, existing);
        }
        long other = pool.reservations().unitOf(claimant);
        if (other != UnitBitmap.NONE && row.origin() == null) {
            return Rejected.because(
                    Reason.ADDRESS_RESERVED,
                    "%s is already reserved for %s, and a client can have only one reservation in a pool.",
                    pool.plan().prefix(other),
                    claimant);
        }
        if (!replaces && pool.reservations().size() >= ReservationIndex.RESERVATIONS_MAX) {
            return Rejections.invalid(
                    "ip",
                    "cannot be reserved, because the pool has reached the limit of " + ReservationIndex.RESERVATIONS_MAX
                            + " reservations");
        }
        UnitState unitState = transaction.unit(pool, unit);
        if (unitState.currentRow() instanceof AllocationRow lease
                && !(isRestored
                        ? lease.mayHaveAddressOf(claimant)
                        : transaction.rules().isClaimant(claimant, lease.holder(), lease.mac()))) {
            return Rejections.taken(pool, unit);
        }
        clearHold(unitState, claimant);
        transaction.reserve(pool, unit, row);
        return Accepted.of(true, pool.entry());
    }

    /**
     * Removes the right to return to a unit that is being reserved. Its quarantine continues, unless the unit is
     * reserved for its last holder.
     */
    private void clearHold(UnitState unitState, Claimant claimant) {
        FormerRow former = unitState.former();
        if (former != null && !former.kind().isStrictQuarantine()) {
            boolean isForLastHolder =
                    former.kind().isForItsOwner() && transaction.rules().isClaimant(claimant, former.holder(), NO_MAC);
            FormerRow after = isForLastHolder ? null : ReleasePolicy.underReservation(former, transaction);
            if (!former.equals(after)) { // a suspect unit may keep its row
                transaction.setFormer(unitState, former, after);
            }
        }
    }

    public Outcome unreserve(Unreserve command, @Nullable PoolState pool) {
        Rejected rejection = validate(command.instance(), command.prefix(), pool);
        if (rejection != null || pool == null) {
            return rejection == null ? Rejections.unknownPool(command.instance()) : rejection;
        }
        long unit = pool.plan().unit(command.prefix()).orElseThrow();
        Claimant claimant = pool.reservations().claimantOf(unit);
        if (claimant == null || (command.ifManagedByFile() && !isManagedByFile(pool, unit))) {
            return Accepted.of(false, pool.entry());
        }
        transaction.unreserve(pool, unit);
        quarantine(transaction.unit(pool, unit), claimant);
        return Accepted.of(true, pool.entry());
    }

    private boolean isManagedByFile(PoolState pool, long unit) {
        ReservationRow row = transaction.pools().reservation(pool, unit);
        return row != null && row.managedByFile();
    }

    /**
     * Quarantines a unit whose reservation ends, counting from its last use; a reserved unit had no quarantine. If the
     * pool keeps history for less than the quarantine, the method assumes that the unit was in use until the history
     * begins.
     */
    private void quarantine(UnitState unitState, Claimant claimant) {
        PoolState pool = unitState.pool();
        long now = transaction.clockMillis();
        long quarantineMillis = pool.terms().quarantineSeconds() * MILLIS_PER_SECOND;
        long retentionMillis = pool.terms().historySeconds() * MILLIS_PER_SECOND;
        HistoryUpdates.Entry last = transaction
                .history()
                .lastAfter(pool, unitState.unit(), now - Math.min(quarantineMillis, retentionMillis));
        long ended = last == null ? now - retentionMillis : last.endedMillis();
        if (unitState.currentRow() == null && ended + quarantineMillis > now) {
            Identity holder = last == null
                    ? identityOf(claimant)
                    : HistoryRow.decode(last.value()).holder();
            transaction.addFormer(
                    unitState,
                    new FormerRow(
                            FormerRow.Kind.RESTING,
                            holder,
                            pool.freeCausalLength(),
                            transaction.incarnation(),
                            transaction.seq(),
                            ended,
                            0,
                            quarantineMillis));
        }
    }

    /** Truncates the claimant's name, because a DUID in hex may be longer than a row's subscriber id. */
    private static Identity identityOf(Claimant claimant) {
        String name = claimant.shownName();
        return Identity.of(name.substring(0, Math.min(name.length(), AllocationRow.SUBSCRIBER_BYTES_MAX)));
    }

    public static @Nullable Rejected validate(int instance, Prefix prefix, @Nullable PoolState pool) {
        if (pool == null) {
            return Rejections.unknownPool(instance);
        }
        if (pool.isSealed()) {
            return Rejections.sealed(pool);
        }
        if (pool.terms().draining() && SplitMarks.isClosed(pool.entry().spec())) {
            return Rejections.beingSplit(); // The import is about to delete the pool with its reservations.
        }
        return pool.plan().unit(prefix).isEmpty() ? Rejections.notInPool(pool, prefix) : null;
    }
}
