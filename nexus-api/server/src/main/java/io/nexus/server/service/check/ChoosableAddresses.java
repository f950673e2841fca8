package io.nexus.server.service.check;

import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.UnitRange;
import java.util.ArrayList;
import java.util.List;

/** Tells from the settings of a pool which addresses it gives out. Pure. */
final class ChoosableAddresses {

    private ChoosableAddresses() {}

    /** Returns whether a login that names no address can get one. In a shared range, the other allocator serves such a login. */
    static boolean exist(PoolSpec pool) {
        AddressPlan plan = AddressPlan.of(pool);
        List<UnitRange> neverChosen = new ArrayList<>(plan.withheld());
        pool.options().onRequest().forEach(range -> neverChosen.addAll(plan.units(range)));
        return !AddressPlan.merged(neverChosen).equals(List.of(new UnitRange(0, plan.unitCount() - 1)));
    }
}
