package io.nexus.statemachine.catalogue;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.codec.PoolEntryCodec;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.command.RestoreCommand;
import io.nexus.statemachine.command.RestoreCommand.NoteRecords;
import io.nexus.statemachine.command.RestoreCommand.PlacePool;
import io.nexus.statemachine.command.RestoreCommand.RestoreGroup;
import io.nexus.statemachine.command.RestoreCommand.RestoreIsp;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Reason;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Restores the pools, pool groups and ISPs of a backup into the catalogue. A restored pool is marked
 * {@link PoolEntry#returning}, so its segment allocates nothing in it until the backup's allocations are loaded,
 * whichever command reaches the segment first. Single-threaded, like the engine.
 */
final class CatalogueRestoring {
    private static final byte[] DONE = {1};

    private final PoolIndex pools;
    private final CatalogueBooks books;
    private final Rebuilding rebuilding;
    private final PoolCheck check;
    private final PoolNumbers numbers;
    private final LonePlacing lonePlacing;

    /** Returns the reason why a pool with a new id cannot be added now, or null if it can. */
    @FunctionalInterface
    interface PoolCheck {
        @Nullable
        Outcome refusal(PoolSpec spec);
    }

    /** Chooses the node and segment for a single-replica pool. */
    @FunctionalInterface
    interface LonePlacing {
        /**
         * @param nodes the ids of the candidate nodes; empty for all nodes
         */
        LonePlace choose(List<String> nodes, ClusterPlan plan, PendingRows pending);
    }

    CatalogueRestoring(
            PoolIndex pools,
            CatalogueBooks books,
            Rebuilding rebuilding,
            PoolCheck check,
            PoolNumbers numbers,
            LonePlacing lonePlacing) {
        this.pools = pools;
        this.books = books;
        this.rebuilding = rebuilding;
        this.check = check;
        this.numbers = numbers;
        this.lonePlacing = lonePlacing;
    }

    Outcome decide(RestoreCommand command, ClusterPlan plan, PendingRows pending) {
        if (command instanceof PlacePool place) {
            return place(place, plan, pending);
        } else if (command instanceof RestoreGroup restore) {
            return books.restore(restore.group(), plan.segmentCount(), pending);
        } else if (command instanceof RestoreIsp restore) {
            return books.restore(restore.isp(), pending);
        } else if (command instanceof NoteRecords note) {
            return note(note, pending);
        }
        return Rejected.because(
                Reason.INVARIANT_BROKEN, "The meta group cannot restore the rows of a pool; only its segment can.");
    }

    /**
     * Adds a pool from a backup. The pool keeps its segment number if the ring has that segment, so that pool groups
     * keep their home segments and bindings stay valid. A single-replica pool goes to the reachable node that has the
     * fewest such pools.
     */
    private Outcome place(PlacePool place, ClusterPlan plan, PendingRows pending) {
        PoolSpec spec = place.pool().spec();
        PoolEntry existing = place.ended() ? null : pools.byId(spec.id());
        if (existing != null) {
            return Accepted.of(false, existing);
        }
        byte[] key = CatalogueKeys.past(place.origin(), place.pool().instance());
        byte[] known = place.ended() ? pending.get(key) : null;
        if (known != null) {
            return Accepted.of(false, PoolEntryCodec.decode(ByteBuffer.wrap(known)));
        }
        Outcome refusal = rebuilding.isUnsettled() ? Rebuilding.UNSETTLED : refusal(spec, place.ended());
        if (refusal != null) {
            return refusal;
        }
        int segment = segment(place.pool(), plan);
        if (spec.isLone() && !place.ended()) {
            LonePlace lone = lonePlace(place, plan, pending);
            if (lone.refusal() != null) {
                return lone.refusal();
            }
            segment = lone.segment();
        }
        int instance = numbers.take(place.pool().instance(), pending);
        PoolEntry entry = new PoolEntry(spec, instance, segment, place.pool().revision(), true);
        if (!place.ended()) {
            pools.add(entry);
        }
        pending.put(place.ended() ? key : CatalogueKeys.entry(instance), PoolEntryCodec.encode(entry));
        return Accepted.of(true, entry);
    }

    /**
     * Places single-replica pools that shared a segment in the backup in one segment again, so that a pool group with
     * several of them finds a subscriber's allocation in any of them.
     */
    private LonePlace lonePlace(PlacePool place, ClusterPlan plan, PendingRows pending) {
        byte[] key = CatalogueKeys.loneHome(place.origin(), place.pool().segment());
        byte[] known = pending.get(key);
        int segment = known == null ? 0 : new ByteReader(known).u16();
        if (plan.has(segment) && plan.isLone(segment)) {
            return LonePlace.known(plan, segment);
        }
        LonePlace chosen = lonePlacing.choose(place.nodes(), plan, pending);
        if (chosen.refusal() == null) {
            pending.put(key, new ByteWriter(2).u16(chosen.segment()).toByteArray());
        }
        return chosen;
    }

    private static int segment(PoolEntry there, ClusterPlan plan) {
        return there.segment() >= 1 && there.segment() <= plan.segmentCount()
                ? there.segment()
                : PoolPlacement.segment(plan.hashSeed(), there.spec().id(), plan.segmentCount());
    }

    private @Nullable Outcome refusal(PoolSpec spec, boolean ended) {
        if (ended) {
            return CatalogueEngine.unworkable(spec);
        }
        return books.isGroup(spec.id()) ? GroupBook.taken(spec.id(), "group") : check.refusal(spec);
    }

    private static Outcome note(NoteRecords note, PendingRows pending) {
        byte[] key = CatalogueKeys.records(note.backup());
        if (pending.get(key) != null) {
            return Accepted.UNCHANGED;
        }
        if (note.complete()) {
            pending.put(key, DONE);
        }
        return Accepted.CHANGED;
    }
}
