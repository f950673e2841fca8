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
 * Computes the commands that bring the pools of a rebuilt segment up to date with the catalogue. The source replica may
 * have missed pool changes and deletions, and a deleted pool's addresses may now belong to another pool. This class
 * reads the local replicas once they reflect the recovery. Single-threaded; blocks.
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
     * Returns idempotent commands for the segment, or none if it was never rebuilt.
     *
     * <p>A pool that the catalogue lacks is normally deleted. A rebuilt catalogue, however, may merely have lost the
     * pool. Unless another pool has replaced it, the pool then gets a {@code SealPool}, which the segment rejects while
     * the pool is in use.
     *
     * @param patienceNanos the maximum time to wait for the local replicas to catch up
     */
    List<Command> news(int segment, int incarnation, long patienceNanos) {
        if (incarnation < 2) {
            return List.of();
        }
        awaitCopies(segment, incarnation, patienceNanos);
        SegmentStore catalogue = store.segment(META_SEGMENT);
        int unheardOf = LocalReplicaInspector.unheardOf(
                catalogue); // Read before the pools: a pool too new for this catalogue replica must not count as
                            // deleted.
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

    /**
     * True if another pool has this pool's id or addresses. That proves a deletion, since a catalogue reuses neither
     * before it.
     */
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

    /**
     * Waits until the local catalogue is settled and contains the recovery decision, and the local replica has the new
     * incarnation. Deletions are permanent, so such a catalogue is recent enough: it has every deletion that preceded
     * the decision.
     */
    private void awaitCopies(int segment, int incarnation, long patienceNanos) {
        long end = System.nanoTime() + patienceNanos;
        while (incarnations.number(segment) < incarnation
                || !isThere(segment, incarnation)
                || PendingOrphanStore.is(store, META_SEGMENT)) {
            if (System.nanoTime() - end > 0) {
                throw Problem.of(
                                Reason.SEGMENT_RECOVERING,
                                "Segment %d was rebuilt, but this node has not caught up enough to check its pools against"
                                        + " the catalogue. Repeat the command.",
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
