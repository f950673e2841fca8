package io.nexus.statemachine.catalogue;

import io.nexus.statemachine.codec.PoolEntryCodec;
import io.nexus.statemachine.command.Command.UpdatePool;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.command.ShrinkPool;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives pools their later revisions. A pool that shrinks has all of its CIDR until its segment has nothing more in what it
 * gives up. Single-threaded, like the engine.
 */
final class PoolChanges {
    private final PoolIndex pools;
    private final CatalogueBooks books;

    PoolChanges(PoolIndex pools, CatalogueBooks books) {
        this.pools = pools;
        this.books = books;
    }

    Outcome update(UpdatePool command, PendingRows pending) {
        PoolEntry entry = pools.byInstance(command.instance());
        if (entry == null) {
            return CatalogueEngine.noSuchPool(command.spec().id());
        }
        PoolSpec wanted = command.spec().after(entry.spec());
        if (wanted.equals(entry.spec())) {
            return Accepted.of(false, entry);
        }
        if (entry.revision() != command.revision()) {
            return changed(entry);
        }
        Rejected problem = PoolAmendment.problem(entry.spec(), wanted);
        if (problem == null && wanted.radiusAttribute() != entry.spec().radiusAttribute()) {
            problem = books.groupConflict(wanted);
        }
        return problem == null ? revise(entry, entry.changed(wanted), pending) : problem;
    }

    /** Its segment has said that nobody has anything in what it gives up. */
    Outcome shrink(ShrinkPool command, PendingRows pending) {
        PoolEntry entry = pools.byInstance(command.instance());
        if (entry == null) {
            return Rejected.because(Reason.NO_SUCH_POOL, "Pool instance %d does not exist.", command.instance());
        }
        if (entry.revision() != command.revision() || entry.spec().extent().shrinksTo() == null) {
            return changed(entry);
        }
        return revise(entry, entry.changed(entry.spec().shrunk()), pending);
    }

    /**
     * Segments know these pools, and the catalogue was rebuilt from a copy that may lack the end of others. A pool got its
     * number, and each later CIDR, when nobody else had its name or room. So who has them here and is not known to any
     * segment any more was deleted before, if the copy is from before the pool got them; and before that, taken out of
     * whatever the copy still names it in.
     */
    void forgetReplaced(List<PoolEntry> known, PendingRows pending) {
        Set<Integer> alive = known.stream().map(PoolEntry::instance).collect(Collectors.toSet());
        for (PoolEntry entry : known) {
            List<PoolEntry> replaced = inPlaceOf(entry)
                    .filter(other -> !alive.contains(other.instance()) && isBefore(other, entry))
                    .toList();
            for (PoolEntry gone : replaced) {
                pools.remove(gone);
                pending.delete(CatalogueKeys.entry(gone.instance()));
            }
        }
    }

    /** Whoever has the name or some of the room of the pool here, itself too. */
    private Stream<PoolEntry> inPlaceOf(PoolEntry entry) {
        PoolSpec spec = entry.spec();
        return Stream.concat(
                        Stream.ofNullable(pools.byId(spec.id())), pools.allOverlapping(spec.space(), spec.addresses()))
                .distinct();
    }

    /** The other pool was there, as it is here, before this one became what its segment knows. */
    private boolean isBefore(PoolEntry other, PoolEntry entry) {
        PoolEntry here = pools.byInstance(entry.instance());
        return here == null ? other.instance() < entry.instance() : here.revision() < entry.revision();
    }

    /**
     * Segments know these pools, and the catalogue was rebuilt from a copy that may lack later revisions of them. One may
     * need the room that another has given up, so they are gone through until nothing changes.
     */
    void catchUp(List<PoolEntry> known, PendingRows pending) {
        List<PoolEntry> later = new ArrayList<>(known);
        boolean changes = true;
        while (changes) {
            changes = later.removeIf(entry -> catchUp(entry, pending));
        }
    }

    /** False if nothing changes. */
    private boolean catchUp(PoolEntry there, PendingRows pending) {
        PoolEntry here = pools.byInstance(there.instance());
        if (here == null
                || there.equals(here)
                || !here.spec().id().equals(there.spec().id())) {
            return false;
        }
        // A segment has shrunk a pool one revision before the catalogue, and waits to hear of that one.
        boolean hasShrunk = there.spec().extent().shrinksTo() == null
                && !there.spec().everOwned().equals(there.spec().addresses());
        PoolEntry next = hasShrunk ? there.changed(there.spec()) : there;
        return next.revision() > here.revision() && revise(here, next, pending) instanceof Accepted;
    }

    private Outcome revise(PoolEntry entry, PoolEntry next, PendingRows pending) {
        PoolSpec wanted = next.spec();
        pools.remove(entry);
        Outcome overlap = overlap(wanted);
        Outcome refusal = overlap == null ? CatalogueEngine.unworkable(wanted) : overlap;
        pools.add(refusal == null ? next : entry);
        if (refusal != null) {
            return refusal;
        }
        pending.put(CatalogueKeys.entry(next.instance()), PoolEntryCodec.encode(next));
        return Accepted.of(true, next);
    }

    private static Rejected changed(PoolEntry entry) {
        return Rejected.because(
                Reason.POOL_CHANGED,
                "Pool %s was changed by another request. Try again.",
                entry.spec().id());
    }

    /** Why the space has no room for the pool; null if it has. */
    @Nullable
    Outcome overlap(PoolSpec spec) {
        PoolEntry other = pools.overlapping(spec.space(), spec.addresses());
        if (other == null) {
            return null;
        }
        return new Rejected(
                Reason.POOL_OVERLAPS,
                spec.addressesField(),
                spec.addressesText() + " overlaps " + other.spec().addressesText() + " of pool '"
                        + other.spec().id() + "' in space '" + spec.space() + "'.");
    }
}
