package io.nexus.statemachine.allocator.state;

import io.nexus.statemachine.allocator.session.SegmentRules;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.Claims;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.RecentRow;
import io.nexus.statemachine.rows.Suspicion;
import io.nexus.statemachine.rows.UnitRow;
import org.jspecify.annotations.Nullable;

/**
 * The state of one unit during a batch: its stored row and its current row. Only {@link BatchTransaction} changes it.
 */
public final class UnitState {
    private final PoolState pool;
    private final long unit;
    private final byte @Nullable [] storedRow;
    private @Nullable UnitRow currentRow;

    private final SegmentRules rules;

    UnitState(
            PoolState pool, SegmentRules rules, long unit, byte @Nullable [] storedRow, @Nullable UnitRow currentRow) {
        this.rules = rules;
        this.pool = pool;
        this.unit = unit;
        this.storedRow = storedRow;
        this.currentRow = currentRow;
    }

    public PoolState pool() {
        return pool;
    }

    public long unit() {
        return unit;
    }

    /** Returns the stored row, or null if the unit had none before the batch. */
    byte @Nullable [] storedRow() {
        return storedRow;
    }

    /** Returns the current row, or null if the unit is free. */
    public @Nullable UnitRow currentRow() {
        return currentRow;
    }

    public boolean isAllocated() {
        return currentRow instanceof AllocationRow;
    }

    /** Returns the current row of a unit that must be allocated. */
    public AllocationRow row() {
        Invariant.check(isAllocated(), "unit %d of pool %d is not allocated", unit, pool.instance());
        return (AllocationRow) Invariant.present(currentRow, "unit %d of pool %d has no row", unit, pool.instance());
    }

    /** True if the unit is offered, and no RADIUS session reports it, so that nobody uses it yet. */
    public boolean isOnlyOffered() {
        return currentRow instanceof AllocationRow lease
                && lease.stage().isOffer()
                && lease.usage().sessions().isEmpty();
    }

    /** True if the unit is reserved for a client other than this one. */
    public boolean isReservedForAnother(Identity holder, byte[] mac) {
        Claimant claimant = pool.reservations().claimantOf(unit);
        return claimant != null && !rules.isClaimant(claimant, holder, mac);
    }

    /** True if the unit is reserved for one client, and {@linkplain Claims#overridesReservation another has its lease}. */
    public boolean isLeasedDespiteReservation() {
        return currentRow instanceof AllocationRow lease && isReservedForAnother(lease.holder(), lease.mac());
    }

    /** True if the unit is reserved for the MAC address that its lease shows, so that the lease has to keep that MAC address. */
    public boolean isReservedForItsMac() {
        Claimant claimant = pool.reservations().claimantOf(unit);
        return claimant != null && claimant.kind() == Claimant.Kind.MAC && !isLeasedDespiteReservation();
    }

    /** Returns the row that keeps the unit on hold or in quarantine, or null if the unit is free or allocated. */
    public @Nullable FormerRow former() {
        return currentRow instanceof FormerRow former ? former : null;
    }

    /** Returns true if the allocation has this generation, or if the argument is 0. */
    public boolean matchesGeneration(int generation) {
        return generation == 0 || row().generation() == generation;
    }

    /** True if the lease has this generation, or had it before a move. */
    public boolean hasHadGeneration(int generation) {
        Claims claims = row().claims();
        return generation <= row().generation()
                && generation >= (claims.isNone() ? row().generation() : claims.firstGeneration());
    }

    void setRow(@Nullable UnitRow row) {
        currentRow = row;
    }

    /** Returns the deduplication entry to record when the allocation ends. */
    public RecentRow.Ended ended() {
        return new RecentRow.Ended(pool.instance(), unit, row());
    }

    public Allocation allocation() {
        return row().toAllocation(pool.entry(), unit);
    }

    public @Nullable Suspicion suspicion() {
        return currentRow == null ? null : currentRow.suspicion();
    }
}
