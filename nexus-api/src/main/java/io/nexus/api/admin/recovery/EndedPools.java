package io.nexus.api.admin.recovery;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.api.error.Problem;
import io.nexus.crdt.Position;
import io.nexus.statemachine.catalogue.CatalogueKeys;
import io.nexus.statemachine.codec.PoolEntryCodec;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.PoolRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.SegmentStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * What a rebuilt segment has to hear from the catalogue, because the copy that it was rebuilt from may be from before: pools
 * that were deleted since, and changes of others. Their room may be other pools' by now. Reads this node's copies, once they
 * are of after the rebuilding; for one thread, which blocks.
 */
final class EndedPools {
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final NodeStore store;
    private final Incarnations incarnations;

    EndedPools(NodeStore store, Incarnations incarnations) {
        this.store = store;
        this.incarnations = incarnations;
    }

    /**
     * Commands for the segment, which change nothing where it knows already. Empty for one that was never rebuilt. One that
     * ends a pool may be refused: what a rebuilt catalogue does not know may be what it lost, and ends only if nobody has
     * anything in it, or if another pool has taken its place.
     *
     * @param patienceNanos for this node's copies
     */
    List<Command> news(int segment, int incarnation, long patienceNanos) {
        if (incarnation < 2) {
            return List.of();
        }
        awaitCopies(segment, incarnation, patienceNanos);
        SegmentStore catalogue = store.segment(META_SEGMENT);
        int unheardOf = LocalReplicaInspector.unheardOf(
                catalogue); // before the pools: this copy may be behind a pool that is new
        List<Command> news = new ArrayList<>();
        store.segment(segment).scan(RowKeys.allOf(RowKeys.POOL), (key, value) -> {
            PoolRow known = PoolRow.decode(value.clone());
            byte[] row = catalogue.get(CatalogueKeys.entry(known.entry().instance()));
            Command command = null;
            if (row != null && !known.sealed()) {
                command = change(known.entry(), row);
            } else if (!known.sealed() && known.entry().instance() < unheardOf) {
                command = end(known.entry());
            }
            if (command != null) {
                news.add(command);
            }
        });
        return news;
    }

    private Command end(PoolEntry gone) {
        return incarnations.number(META_SEGMENT) > 1 && !isSucceeded(gone.spec())
                ? new Command.SealPool(gone.instance())
                : new Command.EndPool(gone.instance());
    }

    /** Another pool has its name or its room: no catalogue gives them away before a pool is deleted. */
    private boolean isSucceeded(PoolSpec gone) {
        boolean[] succeeded = {false};
        store.segment(META_SEGMENT).scan(CatalogueKeys.prefix(CatalogueKeys.ENTRY), (key, value) -> {
            PoolSpec other =
                    PoolEntryCodec.decode(ByteBuffer.wrap(value.clone())).spec();
            succeeded[0] |= other.id().equals(gone.id())
                    || (other.space().equals(gone.space())
                            && other.stayingAddresses().overlaps(gone.stayingAddresses()));
        });
        return succeeded[0];
    }

    private static @Nullable Command change(PoolEntry known, byte[] row) {
        PoolEntry now = PoolEntryCodec.decode(ByteBuffer.wrap(row));
        return now.revision() > known.revision() ? new Command.OpenPool(now) : null;
    }

    /** Pools are taken out of the catalogue for good, so a copy that has the decision to rebuild is new enough. */
    private void awaitCopies(int segment, int incarnation, long patienceNanos) {
        long end = System.nanoTime() + patienceNanos;
        while (incarnations.number(segment) < incarnation
                || !isThere(segment, incarnation)
                || PendingOrphanStore.is(store, META_SEGMENT)) {
            if (System.nanoTime() - end > 0) {
                throw Problem.of(
                                Reason.SEGMENT_RECOVERING,
                                "segment %d was rebuilt, and this node cannot see yet which of its pools were changed or"
                                        + " deleted since: ask again",
                                segment)
                        .exception();
            }
            LockSupport.parkNanos(LOOK_NANOS);
        }
    }

    private boolean isThere(int segment, int incarnation) {
        Position position = store.segment(segment).position();
        return position != null && position.incarnation() >= incarnation;
    }
}
