package io.nexus.server.service.read;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.crdt.Branches.Coverage;
import io.nexus.crdt.Position;
import io.nexus.crdt.Token;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.statemachine.catalogue.CatalogueKeys;
import io.nexus.statemachine.codec.PlanCodec;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.CutoffsRow;
import io.nexus.statemachine.rows.RecoveryRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.SubscriberHash;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.NodeRows;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.NotCachedException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads allocations from this node's store. Thread-safe; may block on disk, except for {@link #readCached}. */
public final class StoreReader {
    private final NodeStore store;
    private final PoolDirectory directory;

    public StoreReader(NodeStore store, PoolDirectory directory) {
        this.store = store;
        this.directory = directory;
    }

    @Nullable
    Position position(int segment) {
        return store.segment(segment).position();
    }

    /** Returns false while a rebuilt segment still awaits allocations from other replicas, so a miss proves nothing. */
    boolean isRecovered(int segment) {
        return RecoveryRow.isSettled(store.segment(segment));
    }

    /**
     * Returns all segments according to the stored catalogue, which can be slightly ahead of the in-memory topology.
     */
    public Set<Integer> segments() {
        byte[] topology = store.segment(META_SEGMENT).get(CatalogueKeys.plan());
        return topology == null
                ? Set.of()
                : PlanCodec.decode(ByteBuffer.wrap(topology)).segments().boxed().collect(Collectors.toSet());
    }

    /** Runs the query on the segments. The result has an entry only for the segments with a match. */
    public Map<Integer, List<Allocation>> read(LookupQuery query, Set<Integer> segments) {
        return read(store, query, segments);
    }

    /**
     * Like {@link #read(LookupQuery, Set)}, but uses only data that is in memory.
     *
     * @throws NotCachedException if the read would need the disk
     */
    public Map<Integer, List<Allocation>> readCached(LookupQuery query, Set<Integer> segments) {
        return read(store.cached(), query, segments);
    }

    private Map<Integer, List<Allocation>> read(NodeRows rows, LookupQuery query, Set<Integer> segments) {
        if (segments.isEmpty()) {
            return Map.of();
        }
        String subscriber = query.subscriber();
        String space = query.space();
        Prefix address = query.address();
        if (subscriber != null) {
            Map<Integer, List<Allocation>> exact = bySubscriber(rows, subscriber, query, segments);
            return exact.isEmpty() && query.anySpelling() ? byOtherSpelling(rows, subscriber, query, segments) : exact;
        }
        return space != null && address != null ? byAddress(rows, space, address, query, segments) : Map.of();
    }

    /**
     * Returns whether the position includes the token's write, or NOT_YET if the query has no token for its segment.
     */
    Coverage coverage(LookupQuery query, Position position) {
        Token token = query.token();
        int segment = position.stream();
        return token == null || token.stream() != segment
                ? Coverage.NOT_YET
                : PositionWaiters.coverage(store.segment(segment), position, token);
    }

    /**
     * Returns whether the queried pool, or a pool that contains the queried address, is open in this segment. If so, no
     * other segment can have a match.
     */
    public boolean isPoolOpen(LookupQuery query, int segment) {
        String space = query.space();
        Prefix address = query.address();
        String poolId = query.poolId();
        PoolEntry pool = null;
        if (space != null && address != null) {
            pool = directory.containing(space, address);
        } else if (poolId != null) {
            pool = directory.byId(poolId);
        }
        if (pool == null || pool.segment() != segment) {
            return false;
        }
        PoolDirectory.PoolUsage usage = directory.usage(pool.instance());
        return usage != null && !usage.sealed();
    }

    private Map<Integer, List<Allocation>> byOtherSpelling(
            NodeRows rows, String subscriber, LookupQuery query, Set<Integer> segments) {
        List<String> spellings = Ids.spellings(subscriber);
        Map<Integer, List<Allocation>> found = Map.of();
        for (int i = 1; i < spellings.size() && found.isEmpty(); i++) {
            found = bySubscriber(rows, spellings.get(i), query, segments);
        }
        return found;
    }

    private Map<Integer, List<Allocation>> bySubscriber(
            NodeRows rows, String subscriber, LookupQuery query, Set<Integer> segments) {
        Map<Integer, List<Allocation>> found = new HashMap<>();
        long markBefore = rows.rareMark();
        rows.holdings(SubscriberHash.of(subscriber), (segment, key, stored) -> {
            byte[] value =
                    segments.contains(segment) ? liveAllocationRow(markBefore, rows, segment, key, stored) : null;
            if (value == null) {
                return;
            }
            AllocationRow row = AllocationRow.decode(value);
            PoolEntry pool = directory.byInstance(RowKeys.instance(key));
            boolean isSameSubscriber =
                    row.holder().subscriber().equals(subscriber); // another subscriber may have the same hash
            if (isSameSubscriber && pool != null && query.covers(pool)) {
                found.computeIfAbsent(segment, s -> new ArrayList<>()).add(row.toAllocation(pool, RowKeys.unit(key)));
            }
        });
        return found;
    }

    /**
     * Resolves the pool separately for each segment, so that a deleted pool in a lagging replica cannot hide its
     * successor in another segment.
     */
    private Map<Integer, List<Allocation>> byAddress(
            NodeRows rows, String space, Prefix address, LookupQuery query, Set<Integer> segments) {
        Map<Integer, List<Allocation>> found = new HashMap<>();
        long markBefore = rows.rareMark();
        for (int segment : segments) {
            PoolEntry pool = directory.openIn(segment, space, address);
            Allocation allocation =
                    pool == null || !query.covers(pool) ? null : allocationAt(markBefore, rows, segment, pool, address);
            if (allocation != null) {
                found.put(segment, List.of(allocation));
            }
        }
        return found;
    }

    private static @Nullable Allocation allocationAt(
            long markBefore, NodeRows rows, int segment, PoolEntry pool, Prefix address) {
        OptionalLong unit = AddressPlan.unitContaining(pool.spec(), address);
        if (unit.isEmpty()) {
            return null;
        }
        byte[] key = RowKeys.allocation(pool.instance(), unit.getAsLong());
        byte[] stored = rows.segment(segment).get(key);
        byte[] row = stored == null ? null : liveAllocationRow(markBefore, rows, segment, key, stored);
        return row == null ? null : AllocationRow.decode(row).toAllocation(pool, unit.getAsLong());
    }

    /**
     * Returns the row if it is a live allocation, else null. A bulk release of a BNG ends allocations before it
     * rewrites their rows, so the pool's cutoffs must be checked while one may be in progress.
     *
     * @param markBefore the store's mark from before the row was read; if it is non-negative and unchanged, no bulk release
     *     is in progress
     */
    private static byte @Nullable [] liveAllocationRow(
            long markBefore, NodeRows rows, int segment, byte[] key, byte[] stored) {
        if (markBefore < 0 || rows.rareMark() != markBefore) {
            return CutoffsRow.held(rows.segment(segment), key, stored);
        }
        return UnitRow.isAllocation(stored) ? stored : null;
    }
}
