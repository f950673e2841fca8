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
 * @param units leases and rights to return; the replica may lag, so they only say where to look
 */
public record Subscriber(String id, List<StoredUnit> units) {
    public static final Subscriber UNNAMED = new Subscriber("", List.of());

    /** Takes the most exact spelling that has a lease, else one with a right to return, else the form for new names. */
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
