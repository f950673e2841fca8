package io.nexus.statemachine.audit;

import io.nexus.statemachine.audit.Violation.Kind;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.BlockLayout;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.CountersRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.PoolRow;
import io.nexus.statemachine.rows.ReservationRow;
import io.nexus.statemachine.rows.UnitRow;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Checks and counts one pool instance's rows during a scan. Not thread-safe. */
final class AuditedPool {
    private final PoolEntry entry;
    private final boolean sealed;
    private final AddressPlan plan;
    private final Set<Claimant> claimants = new HashSet<>();
    private final BlockAudit blocks;
    private @Nullable CountersRow counters;
    private long allocated;
    /** The allocations outside the range to which the pool is shrinking. */
    private long leaving;
    /** The unallocated units that are on hold, quarantined or declined. */
    private long blocked;

    private long suspect;

    /** Throws IllegalArgumentException if the pool definition is invalid. */
    AuditedPool(PoolRow row) {
        this.entry = row.entry();
        this.sealed = row.sealed();
        this.plan = AddressPlan.of(row.entry().spec());
        this.blocks = new BlockAudit(entry.spec().id(), sealed ? null : BlockLayout.of(entry.spec()));
    }

    BlockAudit blocks() {
        return blocks;
    }

    PoolEntry entry() {
        return entry;
    }

    boolean isSealed() {
        return sealed;
    }

    /** Returns the subscriber limit, or 0 once the pool was updated, since existing allocations may exceed it. */
    int limit() {
        return entry.revision() == 0 ? entry.spec().terms().subscriberLimit() : 0;
    }

    void counters(CountersRow row) {
        counters = row;
    }

    void unit(long unit, UnitRow row, Findings findings) {
        if (!isInside(unit)) {
            findings.add(
                    Kind.POOL, "%s is outside the pool's range but has a row for %s", describe(unit), row.holder());
            return;
        }
        CountersRow storedCounters = counters;
        int floor = storedCounters == null ? 0 : storedCounters.floor();
        if (row instanceof AllocationRow allocation) {
            allocated++;
            blocks.lease(unit, allocation);
            leaving += plan.stays(unit) ? 0 : 1;
            findings.check(!sealed, Kind.POOL, "%s is allocated in a deleted pool", describe(unit));
            findings.check(
                    allocation.generation() <= floor + 1,
                    Kind.CAUSAL_LENGTH,
                    "%s has causal length %d, which is too large for the pool's floor of %d",
                    describe(unit),
                    allocation.generation(),
                    floor);
            findings.check(
                    entry.revision() > 0 ? !plan.isGivenUp(unit) : !plan.isWithheld(unit),
                    Kind.WITHHELD,
                    "%s is excluded from allocation but held by %s",
                    describe(unit),
                    allocation.holder().subscriber());
        } else if (row instanceof FormerRow former) {
            blocked++;
            suspect += former.suspicion() == null ? 0 : 1;
            findings.check(
                    former.generation() <= floor,
                    Kind.CAUSAL_LENGTH,
                    "%s has causal length %d, which is too large for the pool's floor of %d",
                    describe(unit),
                    former.generation(),
                    floor);
        }
    }

    /**
     * Checks one reservation.
     *
     * @param row the unit's ALLOCATION row, or null if it has none
     */
    void reservation(long unit, ReservationRow reservation, @Nullable UnitRow row, Findings findings) {
        Claimant claimant = reservation.claimant();
        findings.check(isInside(unit), Kind.POOL, "%s is reserved but outside the pool's range", describe(unit));
        findings.check(
                reservation.origin() != null || claimants.add(claimant),
                Kind.RESERVATION,
                "%s is the second reservation of %s",
                describe(unit),
                claimant);
        if (row instanceof AllocationRow allocation) {
            findings.check(
                    allocation.mayHaveAddressOf(claimant),
                    Kind.RESERVATION,
                    "%s is reserved for %s but held by %s",
                    describe(unit),
                    claimant,
                    allocation.holder().subscriber());
        } else if (row instanceof FormerRow former) {
            findings.check(
                    !former.kind().isForItsOwner(),
                    Kind.RESERVATION,
                    "%s is reserved for %s but on hold for %s",
                    describe(unit),
                    claimant,
                    former.holder().subscriber());
        }
    }

    /** Compares the pool's counters with the rows seen. Call after the last row. */
    void end(Findings findings) {
        blocks.end(findings);
        CountersRow storedCounters = counters;
        if (storedCounters == null) {
            findings.add(Kind.COUNTERS, "pool %s has no counters", entry.spec().id());
            return;
        }
        findings.check(
                storedCounters.allocated() == allocated
                        && storedCounters.resting() == blocked
                        && storedCounters.suspect() == suspect
                        && storedCounters.leaving() == leaving
                        && storedCounters.size() == plan.allocatable()
                        && storedCounters.cursor() < plan.unitCount(),
                Kind.COUNTERS,
                "pool %s of instance %d has %d allocations and %d blocked units of %d, but its counters are %s",
                entry.spec().id(),
                entry.instance(),
                allocated,
                blocked,
                plan.allocatable(),
                storedCounters);
    }

    boolean isInside(long unit) {
        return unit < plan.unitCount();
    }

    /** Describes a unit for messages. */
    String describe(long unit) {
        return isInside(unit)
                ? plan.prefix(unit) + " of pool " + entry.spec().id()
                : "unit " + unit + " of pool " + entry.spec().id();
    }
}
