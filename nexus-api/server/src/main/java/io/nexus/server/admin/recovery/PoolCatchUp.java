package io.nexus.server.admin.recovery;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.cluster.error.Problem;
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
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Computes the commands that bring the pools of a rebuilt segment up to date with the catalogue. The source replica may
 * have missed pool changes and deletions, and a deleted pool's addresses may now belong to another pool. This class
 * reads the local replicas once they reflect the recovery. Single-threaded; blocks.
 */
final class PoolCatchUp {
    private static final long POLL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final NodeStore store;
    private final Incarnations incarnations;

    PoolCatchUp(NodeStore store, Incarnations incarnations) {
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
     * @param timeoutNanos the maximum time to wait for the local replicas to catch up
     */
    List<Command> commands(int segment, int incarnation, long timeoutNanos) {
        if (incarnation < 2) {
            return List.of();
        }
        awaitLocalReplicas(segment, incarnation, timeoutNanos);
        SegmentStore catalogue = store.segment(META_SEGMENT);
        // Read before the pools: a pool too new for this catalogue replica must not count as deleted.
        int nextInstance = LocalReplicaInspector.nextPoolInstance(catalogue);
        List<Command> commands = new ArrayList<>();
        store.segment(segment).scan(RowKeys.allOf(RowKeys.POOL), (key, value) -> {
            PoolRow known = PoolRow.decode(value.clone());
            byte[] row = catalogue.get(CatalogueKeys.entry(known.entry().instance()));
            Command command = null;
            if (row != null && !known.sealed()) {
                command = updateCommand(known.entry(), row);
            } else if (!known.sealed() && known.entry().instance() < nextInstance) {
                command = deleteCommand(known.entry());
            }
            if (command != null) {
                commands.add(command);
            }
        });
        return commands;
    }

    /**
     * Returns the pools in which the lost Raft group may have allocated: those that the rebuilt segment has open, and those
     * that only the catalogue knows. Call it after {@link #commands}, which waits for the local replicas.
     */
    List<PoolEntry> servedPools(int segment) {
        Map<Integer, PoolEntry> pools = new TreeMap<>();
        store.segment(META_SEGMENT).scan(CatalogueKeys.prefix(CatalogueKeys.ENTRY), (key, value) -> {
            PoolEntry entry = PoolEntryCodec.decode(ByteBuffer.wrap(value.clone()));
            if (entry.segment() == segment) {
                pools.put(entry.instance(), entry);
            }
        });
        store.segment(segment).scan(RowKeys.allOf(RowKeys.POOL), (key, value) -> {
            PoolRow known = PoolRow.decode(value.clone());
            pools.compute(known.entry().instance(), (instance, listed) -> known.sealed() ? null : known.entry());
        });
        return List.copyOf(pools.values());
    }

    private Command deleteCommand(PoolEntry missing) {
        return incarnations.number(META_SEGMENT) > 1 && !isReplaced(missing.spec())
                ? new Command.SealPool(missing.instance())
                : new Command.EndPool(missing.instance());
    }

    /**
     * True if another pool has this pool's id or addresses. That proves a deletion, since a catalogue reuses neither
     * before it.
     */
    private boolean isReplaced(PoolSpec missing) {
        boolean[] replaced = {false};
        store.segment(META_SEGMENT).scan(CatalogueKeys.prefix(CatalogueKeys.ENTRY), (key, value) -> {
            PoolSpec other =
                    PoolEntryCodec.decode(ByteBuffer.wrap(value.clone())).spec();
            replaced[0] |= other.id().equals(missing.id())
                    || (other.space().equals(missing.space())
                            && other.stayingAddresses().overlaps(missing.stayingAddresses()));
        });
        return replaced[0];
    }

    private static @Nullable Command updateCommand(PoolEntry known, byte[] row) {
        PoolEntry current = PoolEntryCodec.decode(ByteBuffer.wrap(row));
        return current.revision() > known.revision() ? new Command.OpenPool(current) : null;
    }

    /**
     * Waits until the local catalogue is settled and contains the recovery decision, and the local replica has the new
     * incarnation. Deletions are permanent, so such a catalogue is recent enough: it has every deletion that preceded
     * the decision.
     */
    private void awaitLocalReplicas(int segment, int incarnation, long timeoutNanos) {
        long deadlineNanos = System.nanoTime() + timeoutNanos;
        while (incarnations.number(segment) < incarnation
                || !hasIncarnation(segment, incarnation)
                || PendingOrphanStore.isUnsettled(store, META_SEGMENT)) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw Problem.of(
                                Reason.SEGMENT_RECOVERING,
                                "Segment %d was rebuilt, but this node has not caught up enough to check its pools against"
                                        + " the catalogue. Repeat the command.",
                                segment)
                        .exception();
            }
            LockSupport.parkNanos(POLL_INTERVAL_NANOS);
        }
    }

    private boolean hasIncarnation(int segment, int incarnation) {
        Position position = store.segment(segment).position();
        return position != null && position.incarnation() >= incarnation;
    }
}
