package io.nexus.server.radius.packet;

import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.allocation.LineLeaseService;
import io.nexus.server.service.read.StoredUnit;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.rows.LineKeys;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * A user name as it is stored, with its rows in this node's replica.
 *
 * @param units its leases and the units to which it has a right to return; the replica may lag, so they only indicate
 *     which pools to ask
 * @param isCrowded the name has many more rows, which have none of the search keys
 */
public record Subscriber(String id, List<StoredUnit> units, boolean isCrowded) {
    public static final Subscriber UNNAMED = new Subscriber("", List.of(), false);

    /**
     * Finds the most exact spelling of the name that has a lease, or else one that has a right to return to a unit.
     * Falls back to the spelling under which new names are stored.
     *
     * @param isOwn a spelling with such a row goes first, because another tenant may have stored a more exact one
     */
    public static CompletableFuture<Subscriber> find(
            LineLeaseService leases, String name, LineKeys keys, Predicate<StoredUnit> isOwn, CallContext context) {
        List<CompletableFuture<Subscriber>> spellings = new ArrayList<>();
        Ids.spellings(name).forEach(id -> spellings.add(read(leases, id, keys, context)));
        return Futures.all(spellings).thenApply(found -> {
            List<Subscriber> stored = filter(found, each -> each.isCrowded || !each.units.isEmpty());
            return stored.isEmpty()
                    ? new Subscriber(Ids.withLowerCaseRealm(Ids.subscriber(name)), List.of(), false)
                    : Collections.min(
                            stored,
                            Comparator.comparing((Subscriber each) -> !any(each.units, isOwn))
                                    .thenComparing(each ->
                                            !each.isCrowded && each.leases().isEmpty()));
        });
    }

    /** Reads the rows of exactly this spelling. */
    public static CompletableFuture<Subscriber> read(
            LineLeaseService leases, String id, LineKeys keys, CallContext context) {
        return leases.unitsOf(id, keys, context)
                .thenApply(found -> new Subscriber(id, found.units(), found.isPartial()));
    }

    /** Returns this subscriber with only the rows that pass the test. */
    public Subscriber retain(Predicate<StoredUnit> isKept) {
        return new Subscriber(id, filter(units, isKept), isCrowded);
    }

    public List<StoredUnit> leases() {
        return filter(units, unit -> unit.lineLease() != null);
    }
}
