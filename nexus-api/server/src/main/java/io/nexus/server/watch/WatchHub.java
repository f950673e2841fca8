package io.nexus.server.watch;

import io.nexus.cluster.replication.FeedListener;
import io.nexus.crdt.Cursor;
import io.nexus.crdt.Position;
import io.nexus.crdt.Step;
import io.nexus.server.service.AllocationView;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.watch.keyspace.CatalogueSubtrees;
import io.nexus.statemachine.catalogue.CatalogueEngine;
import io.nexus.statemachine.catalogue.CatalogueKeys;
import io.nexus.statemachine.codec.GroupEntryCodec;
import io.nexus.statemachine.codec.PoolEntryCodec;
import io.nexus.statemachine.model.AddressConflict;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.CountersRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.CommitListener;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.RowUpdate;
import io.nexus.statemachine.storage.SegmentStore;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the recent watchable changes of all local replicas, both voting and read replicas.
 *
 * <p>Each commit is reported twice. The store first reports the rows with their previous values. The change set follows
 * once the pool directory has processed it, and only then can watchers read the commit.
 *
 * <p>Each segment's writer thread appends, and any thread may read. No method blocks.
 */
public final class WatchHub implements CommitListener, FeedListener {
    /** The number of decoded changes that are cached, over all segments. */
    private static final int MAX_DECODED_CHANGES = 16_384;

    private final NodeStore store;
    private final PoolDirectory pools;
    private final long windowBytes;
    private final List<ChangeRing> rings = new ArrayList<>();
    private final AtomicReferenceArray<@Nullable Committed> committed;
    private final Deque<ChangeRing.Slot> decoded = new ArrayDeque<>();
    private int decodedChanges;
    private volatile Runnable wakeCallback = () -> {};
    private final List<CommitListener> listeners = new CopyOnWriteArrayList<>();

    private record Committed(Position after, List<RowUpdate> rows) {}

    /**
     * @param streams the number of the hash ring's segments plus the meta group. Further segments may be added
     *     later.
     * @param pools must be notified of each change set before this hub
     * @param windowBytes the memory for recent changes, shared equally by those streams. Each single-replica segment
     *     gets one more share.
     */
    public WatchHub(int streams, NodeStore store, PoolDirectory pools, long windowBytes) {
        this(streams, store, pools, windowBytes, ChangeRing.MAX_CHANGE_SETS);
    }

    WatchHub(int streams, NodeStore store, PoolDirectory pools, long windowBytes, int maxChangeSets) {
        this.store = store;
        this.pools = pools;
        this.windowBytes = windowBytes;
        int maxStreams = ClusterPlan.streamsMax(CatalogueEngine.SEGMENTS_MAX);
        this.committed = new AtomicReferenceArray<>(maxStreams);
        for (int i = 0; i < maxStreams; i++) {
            rings.add(new ChangeRing(windowBytes / streams, maxChangeSets));
        }
    }

    /** Shares the window anew, for a node that has learned the number of segments from its cluster. */
    public void divideWindow(int streams) {
        rings.forEach(ring -> ring.setMaxBytes(windowBytes / streams));
    }

    /** Registers with the store, and opens the rings at the stored positions. Call it before the first commit. */
    public void start() {
        store.listen(this);
        for (int stream = 0; stream < rings.size(); stream++) {
            Position position = store.segment(stream).position();
            if (position != null) {
                rings.get(stream).open(Cursor.at(position));
            }
        }
    }

    /** Passes each commit on to a further listener, because the store has only one listener. */
    public void forwardTo(CommitListener listener) {
        listeners.add(listener);
    }

    SegmentStore store(int stream) {
        return store.segment(stream);
    }

    PoolDirectory pools() {
        return pools;
    }

    /** Returns the ring of a segment. Its head is null while the segment has no position on this node. */
    ChangeRing ring(int stream) {
        ChangeRing ring = rings.get(stream);
        if (ring.view().head() == null) {
            Position localPosition = store.segment(stream).position();
            // A later position is that of a change set which is about to be appended. Watchers would take it for a gap.
            if (localPosition != null && localPosition.seq() == 0) {
                ring.open(Cursor.at(localPosition));
            }
        }
        return ring;
    }

    /** Sets the callback that runs after each change, on the writer's thread. */
    void setWakeCallback(Runnable callback) {
        wakeCallback = callback;
    }

    @Override
    public void onCommit(Position after, List<RowUpdate> updates) {
        List<RowUpdate> kept = new ArrayList<>();
        for (RowUpdate update : updates) {
            if (isWatchable(update)) {
                kept.add(update);
            }
        }
        kept.addAll(BlockBindings.changedBy(updates, pools));
        committed.set(after.stream(), new Committed(after, kept));
        listeners.forEach(listener -> listener.onCommit(after, updates));
    }

    /**
     * Returns true for the updates that watchers see. An update between unallocated states, such as on hold or
     * quarantined, is not among them.
     */
    private static boolean isWatchable(RowUpdate update) {
        byte kind = RowKeys.kind(update.key());
        return kind == RowKeys.ENTRY
                || isGroupOrIsp(update.key())
                || (kind == RowKeys.COUNTERS && crossed(update.before()) != crossed(update.after()))
                || (kind == RowKeys.ALLOCATION && (isAllocation(update.before()) || isAllocation(update.after())));
    }

    /** Returns true for the row of a pool group or an ISP. */
    static boolean isGroupOrIsp(byte[] key) {
        return CatalogueSubtrees.KINDS.contains(CatalogueKeys.kind(key));
    }

    private static int crossed(byte @Nullable [] counters) {
        return counters == null ? 0 : CountersRow.decode(counters).crossed();
    }

    private static boolean isAllocation(byte @Nullable [] value) {
        return value != null && UnitRow.isAllocation(value);
    }

    @Override
    public void onStep(Step step) {
        Committed commit = committed.getAndSet(step.stream(), null);
        if (commit != null && commit.after.seq() == step.seq()) {
            rings.get(step.stream()).append(commit.after, commit.rows);
        } else {
            // The commit preceded this hub's registration, so watchers must read the segment again.
            rings.get(step.stream()).reset(Cursor.at(step.after()));
        }
        wakeCallback.run();
    }

    @Override
    public void onInstalled(int segment) {
        Position position = store.segment(segment).position();
        if (position != null) {
            rings.get(segment).reset(Cursor.at(position));
            wakeCallback.run();
        }
    }

    /**
     * Returns the changes of a change set. Throws a runtime exception if a row cannot be decoded or its pool is
     * unknown. Serving thread only.
     */
    List<WatchChange> decode(ChangeRing.Slot slot) {
        List<WatchChange> changes = slot.decoded;
        if (changes == null) {
            changes = new ArrayList<>();
            for (RowUpdate row : slot.rows()) {
                changes.add(change(row));
            }
            slot.decoded = changes;
            cache(slot, changes.size());
        }
        return changes;
    }

    /**
     * Caches the most recently decoded change sets, which several watchers usually need. Older ones can be decoded
     * again.
     */
    private void cache(ChangeRing.Slot slot, int changes) {
        decoded.addLast(slot);
        decodedChanges += changes;
        while (decodedChanges > MAX_DECODED_CHANGES && decoded.size() > 1) {
            ChangeRing.Slot oldest = decoded.removeFirst();
            List<WatchChange> dropped = oldest.decoded;
            oldest.decoded = null;
            decodedChanges -= dropped == null ? 0 : dropped.size();
        }
    }

    private WatchChange change(RowUpdate row) {
        byte[] before = row.before();
        byte[] after = row.after();
        if (RowKeys.kind(row.key()) == RowKeys.ENTRY) {
            return WatchChange.of(
                    after == null ? null : poolConfig(after),
                    after != null || before == null ? null : poolConfig(before));
        }
        if (isGroupOrIsp(row.key())) {
            return WatchChange.of(
                    after == null ? null : groupOrIsp(row.key(), after),
                    after != null || before == null ? null : groupOrIsp(row.key(), before));
        }
        if (RowKeys.kind(row.key()) == RowKeys.COUNTERS) {
            PoolEntry pool = pool(row.key());
            return WatchChange.of(
                    threshold(pool, after == null ? before : after), before == null ? null : threshold(pool, before));
        }
        if (RowKeys.kind(row.key()) == RowKeys.BLOCK) {
            PoolEntry pool = pool(row.key());
            return WatchChange.of(BlockBindings.decode(pool, after), BlockBindings.decode(pool, before));
        }
        Watched.Allocated current = allocation(row.key(), after);
        Watched.Allocated previous = allocation(row.key(), before);
        boolean same = current != null && previous != null && sameAllocation(current, previous);
        return WatchChange.of(current, same ? null : previous);
    }

    private static boolean sameAllocation(Watched.Allocated a, Watched.Allocated b) {
        return a.hasGenerationOf(b) && a.gateway().equals(b.gateway());
    }

    static Watched.PoolConfig poolConfig(byte[] value) {
        return new Watched.PoolConfig(PoolEntryCodec.decode(ByteBuffer.wrap(value)));
    }

    static Watched groupOrIsp(byte[] key, byte[] value) {
        if (CatalogueKeys.kind(key) == CatalogueKeys.GROUP) {
            return new Watched.PoolGroup(GroupEntryCodec.decode(ByteBuffer.wrap(value)));
        }
        CatalogueSubtrees.KeyValue isp = CatalogueSubtrees.isp(value);
        return new Watched.Json(isp.key().toString(), isp.json());
    }

    /** Returns the allocation in a row, or null if the unit is not allocated. */
    private Watched.@Nullable Allocated allocation(byte[] key, byte @Nullable [] value) {
        if (value == null || !UnitRow.isAllocation(value)) {
            return null;
        }
        return allocation(pool(key), key, value);
    }

    private PoolEntry pool(byte[] key) {
        int instance = RowKeys.instance(key);
        PoolEntry pool = pools.byInstance(instance);
        if (pool == null) {
            throw new IllegalStateException("A row belongs to the unknown pool instance " + instance + ".");
        }
        return pool;
    }

    /** Returns the threshold state in a counters row, or null if there is no row. */
    static Watched.@Nullable PoolThreshold threshold(PoolEntry pool, byte @Nullable [] value) {
        if (value == null) {
            return null;
        }
        CountersRow row = CountersRow.decode(value);
        return new Watched.PoolThreshold(pool, row.crossed(), row.allocated(), row.size());
    }

    static Watched.Allocated allocation(PoolEntry pool, byte[] key, byte[] value) {
        AllocationRow row = AllocationRow.decode(value);
        Allocation allocation = row.toAllocation(pool, RowKeys.unit(key));
        return new Watched.Allocated(
                new AllocationView(allocation, pool),
                AddressConflict.of(allocation.prefix(), row.holder().subscriber(), row.attachment(), row.usage()));
    }
}
