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
final class PoolUpdater {
    private final PoolIndex pools;
    private final PoolReferences references;
    private final DefaultGateways gateways;

    PoolUpdater(PoolIndex pools, PoolReferences references, DefaultGateways gateways) {
        this.pools = pools;
        this.references = references;
        this.gateways = gateways;
    }

    Outcome update(UpdatePool command, PendingRows pending) {
        PoolEntry entry = pools.byInstance(command.instance());
        if (entry == null) {
            return CatalogueEngine.noSuchPool(command.spec().id());
        }
        PoolSpec requested = command.spec().after(entry.spec());
        if (requested.equals(entry.spec())) {
            return Accepted.of(false, entry);
        }
        if (entry.revision() != command.revision()) {
            return concurrentChange(entry);
        }
        Rejected problem = PoolUpdateValidator.validate(entry.spec(), requested);
        if (problem == null && requested.radiusAttribute() != entry.spec().radiusAttribute()) {
            problem = references.groupConflict(requested);
        }
        return problem == null ? revise(entry, entry.changed(requested), true, pending) : problem;
    }

    /** Completes a shrink after the segment has reported that the part being given up is unused. */
    Outcome shrink(ShrinkPool command, PendingRows pending) {
        PoolEntry entry = pools.byInstance(command.instance());
        if (entry == null) {
            return Rejected.because(Reason.NO_SUCH_POOL, "Pool instance %d does not exist.", command.instance());
        }
        if (entry.revision() != command.revision() || entry.spec().extent().shrinksTo() == null) {
            return concurrentChange(entry);
        }
        return revise(entry, entry.changed(entry.spec().shrunk()), false, pending);
    }

    /**
     * Removes the pools whose deletion a rebuilt catalogue has missed.
     *
     * <p>A pool gets its instance number, and each later CIDR, only while no other pool has its id or addresses.
     * Suppose that a catalogue entry conflicts with a reported pool, that no segment reports the entry, and that the
     * catalogue's state predates the reported pool's claim. Then the entry must have been deleted, and before that
     * removed from any group or ISP that still lists it here.
     *
     * @param reportedPools the pools that the segments report
     */
    void removeSuperseded(List<PoolEntry> reportedPools, PendingRows pending) {
        Set<Integer> reportedInstances =
                reportedPools.stream().map(PoolEntry::instance).collect(Collectors.toSet());
        for (PoolEntry entry : reportedPools) {
            List<PoolEntry> replaced = conflictingPools(entry)
                    .filter(other -> !reportedInstances.contains(other.instance()) && isBefore(other, entry))
                    .toList();
            for (PoolEntry deleted : replaced) {
                pools.remove(deleted);
                pending.delete(CatalogueKeys.entry(deleted.instance()));
            }
        }
    }

    /** Returns the catalogue's pools that share the entry's id or any of its addresses, including the pool itself. */
    private Stream<PoolEntry> conflictingPools(PoolEntry entry) {
        PoolSpec spec = entry.spec();
        return Stream.concat(
                        Stream.ofNullable(pools.byId(spec.id())), pools.allOverlapping(spec.space(), spec.addresses()))
                .distinct();
    }

    /**
     * Returns whether the catalogue's entry {@code other} predates the state in which a segment reports {@code entry}.
     */
    private boolean isBefore(PoolEntry other, PoolEntry entry) {
        PoolEntry stored = pools.byInstance(entry.instance());
        return stored == null ? other.instance() < entry.instance() : stored.revision() < entry.revision();
    }

    /**
     * Applies the pool revisions that the segments report and that a rebuilt catalogue has missed. One pool may need
     * addresses that another has given up, so the loop repeats until nothing changes.
     */
    void applyMissedRevisions(List<PoolEntry> reportedPools, PendingRows pending) {
        List<PoolEntry> unapplied = new ArrayList<>(reportedPools);
        boolean madeProgress = true;
        while (madeProgress) {
            madeProgress = unapplied.removeIf(entry -> applyMissedRevision(entry, pending));
        }
    }

    /** Applies one reported revision, and returns whether the catalogue changed. */
    private boolean applyMissedRevision(PoolEntry reported, PendingRows pending) {
        PoolEntry stored = pools.byInstance(reported.instance());
        if (stored == null
                || reported.equals(stored)
                || !stored.spec().id().equals(reported.spec().id())) {
            return false;
        }
        // A segment completes a shrink without raising the revision, and then expects the catalogue's next one.
        boolean hasShrunk = reported.spec().extent().shrinksTo() == null
                && !reported.spec().everOwned().equals(reported.spec().addresses());
        PoolEntry next = hasShrunk ? reported.changed(reported.spec()) : reported;
        return next.revision() > stored.revision() && revise(stored, next, false, pending) instanceof Accepted;
    }

    /** @param isRequested false for a revision that the pool's segment has applied already, which a default gateway must not hold up */
    private Outcome revise(PoolEntry entry, PoolEntry next, boolean isRequested, PendingRows pending) {
        PoolSpec requested = next.spec();
        pools.remove(entry);
        Outcome overlap = checkOverlap(requested);
        Outcome refusal = overlap == null ? CatalogueEngine.checkAddressPlan(requested) : overlap;
        if (refusal == null && isRequested) {
            refusal = gateways.check(entry.spec(), requested);
        }
        pools.add(refusal == null ? next : entry);
        if (refusal != null) {
            return refusal;
        }
        pending.put(CatalogueKeys.entry(next.instance()), PoolEntryCodec.encode(next));
        return Accepted.of(true, next);
    }

    private static Rejected concurrentChange(PoolEntry entry) {
        return Rejected.because(
                Reason.POOL_CHANGED,
                "Pool %s was changed by another request. Try again.",
                entry.spec().id());
    }

    /** Returns a rejection if the pool overlaps another pool in its space, or null. */
    @Nullable
    Outcome checkOverlap(PoolSpec spec) {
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
