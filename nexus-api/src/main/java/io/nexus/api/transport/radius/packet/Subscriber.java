package io.nexus.api.transport.radius.packet;

import io.nexus.api.common.concurrent.Futures;
import io.nexus.api.service.allocation.LineLeaseService;
import io.nexus.api.service.read.StoredUnit;
import io.nexus.statemachine.model.Ids;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A user name as it is stored, with its rows in this node's replica.
 *
 * @param units its leases and the units to which it has a right to return; the replica may lag, so they only indicate
 *     which pools to ask
 */
public record Subscriber(String id, List<StoredUnit> units) {
    public static final Subscriber UNNAMED = new Subscriber("", List.of());

    /**
     * Finds the most exact spelling of the name that has a lease, or else one that has a right to return to a unit.
     * Falls back to the spelling under which new names are stored.
     */
    public static CompletableFuture<Subscriber> find(LineLeaseService leases, String name) {
        List<CompletableFuture<Subscriber>> spellings = Ids.spellings(name).stream()
                .map(id -> leases.unitsOf(id).thenApply(units -> new Subscriber(id, units)))
                .toList();
        return Futures.all(spellings)
                .thenApply(found -> found.stream()
                        .filter(subscriber -> !subscriber.units.isEmpty())
                        .min(Comparator.comparing(
                                subscriber -> subscriber.leases().isEmpty()))
                        .orElseGet(() -> new Subscriber(Ids.withLowerCaseRealm(Ids.subscriber(name)), List.of())));
    }

    public List<StoredUnit> leases() {
        return units.stream().filter(unit -> unit.lineLease() != null).toList();
    }
}
