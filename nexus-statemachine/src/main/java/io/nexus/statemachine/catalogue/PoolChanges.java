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
 * Applies updates to the pools of the catalogue. A shrinking pool keeps its whole CIDR until its segment reports that
 * the part being given up is unused. Single-threaded, like the engine.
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

    /** Completes a shrink after the segment has reported that the part being given up is unused. */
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
     * Removes the pools whose deletion a rebuilt catalogue has missed.
     *
     * <p>A pool gets its instance number, and each later CIDR, only while no other pool has its id or addresses.
     * Suppose that a catalogue entry conflicts with a reported pool, that no segment reports the entry, and that the
     * catalogue's state predates the reported pool's claim. Then the entry must have been deleted, and before that
     * removed from any group or ISP that still lists it here.
     *
     * @param known the pools that the segments report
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

    /** Returns the catalogue's pools that share the entry's id or any of its addresses, including the pool itself. */
    private Stream<PoolEntry> inPlaceOf(PoolEntry entry) {
        PoolSpec spec = entry.spec();
        return Stream.concat(
                        Stream.ofNullable(pools.byId(spec.id())), pools.allOverlapping(spec.space(), spec.addresses()))
                .distinct();
    }

    /**
     * Returns whether the catalogue's entry {@code other} predates the state in which a segment reports {@code entry}.
     */
    private boolean isBefore(PoolEntry other, PoolEntry entry) {
        PoolEntry here = pools.byInstance(entry.instance());
        return here == null ? other.instance() < entry.instance() : here.revision() < entry.revision();
    }

    /**
     * Applies the pool revisions that the segments report and that a rebuilt catalogue has missed. One pool may need
     * addresses that another has given up, so the loop repeats until nothing changes.
     */
    void catchUp(List<PoolEntry> known, PendingRows pending) {
        List<PoolEntry> later = new ArrayList<>(known);
        boolean changes = true;
        while (changes) {
            changes = later.removeIf(entry -> catchUp(entry, pending));
        }
    }

    /** Applies one reported revision, and returns whether the catalogue changed. */
    private boolean catchUp(PoolEntry there, PendingRows pending) {
        PoolEntry here = pools.byInstance(there.instance());
        if (here == null
                || there.equals(here)
                || !here.spec().id().equals(there.spec().id())) {
            return false;
        }
        // A segment completes a shrink without raising the revision, and then expects the catalogue's next one.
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

    /** Returns a rejection if the pool overlaps another pool in its space, or null. */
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
