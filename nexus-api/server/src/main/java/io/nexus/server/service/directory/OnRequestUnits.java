package io.nexus.server.service.directory;

import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.UnitRange;
import java.util.List;

/** The units that a pool allocates only if a request or a reservation names them. Immutable. */
public final class OnRequestUnits {
    /** The pool's plan without a shared range, so that every unit that is off limits is either withheld or on request. */
    private final AddressPlan plan;

    public OnRequestUnits(PoolSpec spec) {
        plan = AddressPlan.of(spec.withOptions(spec.options().withSharedRange(null)));
    }

    public long count() {
        return units(plan.offLimits()) - units(plan.withheld());
    }

    public boolean contains(long unit) {
        return plan.isOffLimits(unit) && !plan.isWithheld(unit);
    }

    /** Returns whether the pool has no other unit to allocate. */
    boolean areAll() {
        return units(plan.offLimits()) == plan.unitCount();
    }

    private static long units(List<UnitRange> ranges) {
        return ranges.stream().mapToLong(UnitRange::count).sum();
    }
}
