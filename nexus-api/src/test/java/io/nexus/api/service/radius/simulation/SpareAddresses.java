package io.nexus.api.service.radius.simulation;

import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.UnitRow;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Knows whether the pools of an address family have a <em>spare</em> address: one that is free or softly held. */
final class SpareAddresses {
    private final EventLoop loop;
    private final Map<String, Long> capacities;
    private final Map<String, Long> spareFromMillis = new HashMap<>();

    SpareAddresses(EventLoop loop, Map<String, Long> capacities) {
        this.loop = loop;
        this.capacities = capacities;
    }

    void changed(String address, @Nullable UnitRow row) {
        long from = row == null ? 0 : Long.MAX_VALUE;
        if (row instanceof FormerRow former) {
            from = former.kind() == FormerRow.Kind.YIELDING ? former.restedAtMillis() : former.freeAtMillis();
        }
        spareFromMillis.put(address, Math.max(from, loop.now()));
    }

    /** True if one address has been spare ever since that time. A login asks the pools of a group one after another. */
    boolean existsSince(String attribute, long millis) {
        return spareFromMillis.entrySet().stream()
                        .filter(entry ->
                                Answer.attributeOf(entry.getKey()).equals(attribute) && entry.getValue() >= millis)
                        .count()
                < capacities.get(attribute);
    }
}
