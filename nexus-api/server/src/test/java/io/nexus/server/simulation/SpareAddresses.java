package io.nexus.server.simulation;

import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.UnitRow;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Knows what the pools of an address family can give to a newcomer. A <em>spare</em> address is free or softly held. An
 * <em>available</em> one may also be suspect. A login asks the pools of a group one after another, so an address counts only
 * if it has been in that state ever since the login began.
 */
final class SpareAddresses {
    private final EventLoop loop;
    private Map<String, Long> capacities;
    private final Map<String, Long> spareFromMillis = new HashMap<>();
    private final Map<String, Long> availableFromMillis = new HashMap<>();

    /** @param capacities how many addresses or prefixes the ISP's pools have, by attribute */
    SpareAddresses(EventLoop loop, Map<String, Long> capacities) {
        this.loop = loop;
        this.capacities = capacities;
    }

    /** Notes that the operator has changed the pools. */
    void resize(Map<String, Long> changed) {
        capacities = changed;
    }

    void rowChanged(String address, @Nullable UnitRow row) {
        long spare = row == null ? 0 : Long.MAX_VALUE;
        long available = spare;
        if (row instanceof FormerRow former) {
            spare = former.kind() == FormerRow.Kind.YIELDING ? former.restedAtMillis() : former.freeAtMillis();
            available = former.suspicion() == null ? spare : former.reusableAtMillis();
            if (former.withholding() != null) {
                // The row has only the time of the wait's next check, because the wait advances with the BNG's
                // accounting.
                available = Long.MAX_VALUE;
            }
        }
        spareFromMillis.put(address, Math.max(spare, loop.now()));
        availableFromMillis.put(address, Math.max(available, loop.now()));
    }

    boolean hasSpareSince(String attribute, long millis, Set<String> reserved) {
        return exceeds(attribute, Stream.concat(takenSince(spareFromMillis, millis), reserved.stream()));
    }

    boolean hasAvailableSince(String attribute, long millis, Set<String> reserved) {
        return exceeds(attribute, Stream.concat(takenSince(availableFromMillis, millis), reserved.stream()));
    }

    Stream<String> unavailable() {
        return takenSince(availableFromMillis, loop.now());
    }

    /** True if the pools of the address family have more addresses than these. */
    boolean exceeds(String attribute, Stream<String> taken) {
        return taken.filter(address -> Answer.attributeOf(address).equals(attribute))
                        .distinct()
                        .count()
                < capacities.get(attribute);
    }

    private static Stream<String> takenSince(Map<String, Long> fromMillis, long millis) {
        return fromMillis.keySet().stream().filter(address -> fromMillis.get(address) >= millis);
    }

    /** The address counts as spare from this time at the latest, until its row changes. */
    void spareFrom(String address, long millis) {
        spareFromMillis.merge(address, millis, Math::min);
    }
}
