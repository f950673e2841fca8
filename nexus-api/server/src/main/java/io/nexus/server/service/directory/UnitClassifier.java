package io.nexus.server.service.directory;

import io.nexus.server.service.directory.UnitStatus.Cause;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.UnitRange;
import io.nexus.statemachine.rows.AwaitedTablesRow;
import java.util.List;
import java.util.TreeSet;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides the {@link UnitStatus} of each unit of one pool. Every count and every explanation uses this class, so they cannot disagree.
 * If several states apply, the first of excluded, leased, reserved and withheld wins. Immutable.
 */
public final class UnitClassifier {
    private final AddressPlan plan;

    /** The plan without a shared range, so that every unit that is off limits is either excluded or on request. */
    private final AddressPlan unshared;

    private final AwaitedTablesRow awaited;

    public UnitClassifier(PoolSpec spec, AwaitedTablesRow awaited) {
        this.plan = AddressPlan.of(spec);
        this.unshared = spec.options().sharedRange() == null
                ? plan
                : AddressPlan.of(spec.withOptions(spec.options().withSharedRange(null)));
        this.awaited = awaited;
    }

    /**
     * Returns the status, whose wait may be over already; see {@link UnitStatus#at}.
     *
     * @param awaitsTables the unit has a row that makes it wait for session tables
     * @param ofFormerRow the wait that the unit's last lease has left; null if there is none
     */
    public UnitStatus classify(
            long unit, boolean isLeased, boolean isReserved, boolean awaitsTables, @Nullable UnitStatus ofFormerRow) {
        Cause ofRange = ofRange(unit);
        if (ofRange == Cause.EXCLUSION) {
            return UnitStatus.of(ofRange);
        }
        if (isLeased || isReserved) {
            return UnitStatus.of(isLeased ? Cause.LEASE : Cause.RESERVATION);
        }
        if (ofRange != Cause.NONE) {
            return UnitStatus.of(ofRange);
        }
        if (awaitsTables) { // first, because nobody knows when this wait ends
            return UnitStatus.of(Cause.SESSION_TABLES);
        }
        return ofFormerRow == null ? UnitStatus.of(Cause.NONE) : ofFormerRow;
    }

    /** Returns the cause that the unit has if it has no row. */
    Cause ofRange(long unit) {
        if (unit >= plan.unitCount() || plan.isWithheld(unit)) {
            return Cause.EXCLUSION;
        }
        if (plan.isOffLimits(unit)) {
            return unshared.isOffLimits(unit) ? Cause.ON_REQUEST : Cause.SHARED_RANGE;
        }
        return awaited.covers(unit) ? Cause.NEW_RANGE : Cause.NONE;
    }

    /** Divides the part into ranges whose units have the same {@link #ofRange cause}, and reports the size of each. */
    void countRanges(UnitRange part, ObjLongConsumer<Cause> sizes) {
        TreeSet<Long> starts = new TreeSet<>(List.of(plan.unitCount(), part.last() + 1));
        Stream.of(plan.withheld(), plan.offLimits(), unshared.offLimits(), awaited.units())
                .flatMap(List::stream)
                .forEach(range -> starts.addAll(List.of(range.first(), range.last() + 1)));
        long first = part.first();
        for (long next : starts.subSet(first, false, part.last() + 1, true)) {
            sizes.accept(ofRange(first), next - first);
            first = next;
        }
    }

    /** True if both give every unit the same status. */
    boolean agreesWith(UnitClassifier other) {
        return plan.unitCount() == other.plan.unitCount()
                && plan.withheld().equals(other.plan.withheld())
                && plan.offLimits().equals(other.plan.offLimits())
                && unshared.offLimits().equals(other.unshared.offLimits())
                && awaited.units().equals(other.awaited.units());
    }

    /** True if the pool has units on request, and no other unit to allocate. */
    boolean isOnlyOnRequest() {
        return !unshared.offLimits().equals(unshared.withheld())
                && unshared.offLimits().stream().mapToLong(UnitRange::count).sum() == plan.unitCount();
    }
}
