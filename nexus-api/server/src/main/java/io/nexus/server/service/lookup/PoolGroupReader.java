package io.nexus.server.service.lookup;

import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.directory.PoolDirectory.PoolUnit;
import io.nexus.server.service.read.StoredUnit;
import io.nexus.server.service.read.StoredUnits;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.BindingKeys;
import io.nexus.statemachine.rows.BindingRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.LearningRow;
import io.nexus.statemachine.rows.LineKeys;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.SubscriberHash;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.NodeRows;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.NotCachedException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads a holder's state in a pool group from the local replicas, so that an allocation knows which pool to try first.
 * The replicas may lag, so the result is only a hint and never decides a request. Thread-safe.
 */
public final class PoolGroupReader {
    private final NodeStore store;
    private final Executor executor;

    /**
     * Creates the reader.
     *
     * @param executor may block on disk
     */
    public PoolGroupReader(NodeStore store, Executor executor) {
        this.store = store;
        this.executor = executor;
    }

    /**
     * The locally known state of one holder in one pool group.
     *
     * @param bound the allocation outside the group's home segment that the holder's binding points to; null if none
     * @param allocations the holder's allocations in the group's pools, without offers
     * @param reclaimablePools the group's pools in which the holder has no allocation but may reclaim an address
     * @param suspects the holder's ended leases on whose addresses a BNG still has a claim, newest first
     */
    public record HolderState(
            @Nullable Allocation bound,
            List<Allocation> allocations,
            List<PoolEntry> reclaimablePools,
            List<Allocation> suspects) {}

    public CompletableFuture<HolderState> holderState(GroupEntry group, Identity holder, CallContext context) {
        return read(rows -> holderState(rows, group, holder, context));
    }

    /**
     * Returns the subscriber's allocations and rights to return in all pools.
     *
     * @param keys select among the rows of a crowded name; null for all rows
     */
    public CompletableFuture<StoredUnits> unitsOf(String subscriber, @Nullable LineKeys keys, CallContext context) {
        return read(rows -> {
            List<StoredUnit> units = new ArrayList<>();
            NodeRows.HoldingVisitor visitor = (segment, key, value) -> {
                UnitRow row = UnitRow.decode(value);
                PoolEntry pool = context.directory().byInstance(RowKeys.instance(key));
                if (pool != null && row.holder().subscriber().equals(subscriber)) {
                    units.add(new StoredUnit(pool, RowKeys.unit(key), row));
                }
            };
            if (keys == null) {
                rows.holdings(SubscriberHash.of(subscriber), visitor);
                return new StoredUnits(units, false);
            }
            return new StoredUnits(units, !rows.holdings(SubscriberHash.of(subscriber), keys.withSuspects(), visitor));
        });
    }

    /** Returns the holder's allocations and offers in all pools. */
    public CompletableFuture<List<Allocation>> allocationsOf(Identity holder, CallContext context) {
        return unitsOf(holder.subscriber(), new LineKeys().identity(holder), context)
                .thenApply(found -> {
                    List<Allocation> allocations = new ArrayList<>();
                    for (StoredUnit unit : found.units()) {
                        if (unit.row() instanceof AllocationRow row
                                && row.holder().equals(holder)) {
                            allocations.add(row.toAllocation(unit.pool(), unit.unit()));
                        }
                    }
                    return allocations;
                });
    }

    /** Returns the row of one unit, if it has one. */
    public CompletableFuture<Optional<StoredUnit>> unit(PoolEntry pool, long unit) {
        return read(rows -> Optional.ofNullable(
                        rows.segment(pool.segment()).get(RowKeys.allocation(pool.instance(), unit)))
                .map(value -> new StoredUnit(pool, unit, UnitRow.decode(value))));
    }

    /**
     * Returns the instances of the pools that can give the subscriber one of these reserved units now.
     */
    public CompletableFuture<Set<Integer>> poolsThatCanGrant(
            List<PoolUnit> units, String subscriber, CallContext context) {
        return read(rows -> {
            Set<Integer> instances = new HashSet<>();
            for (PoolUnit unit : units) {
                PoolEntry pool = context.directory().byInstance(unit.instance());
                LearningRow learning = context.directory().learning(unit.instance());
                if (pool != null
                        && !pool.spec().terms().draining()
                        && !AddressPlan.of(pool.spec()).isWithheld(unit.unit())
                        && (learning == null || learning.phase() != LearningRow.Phase.LEARNING)) {
                    byte[] row = rows.segment(pool.segment()).get(RowKeys.allocation(unit.instance(), unit.unit()));
                    if (row == null
                            || (UnitRow.decode(row) instanceof FormerRow former && former.isReadyFor(subscriber))) {
                        instances.add(unit.instance());
                    }
                }
            }
            return instances;
        });
    }

    /** Reads on the calling thread if the rows are in memory, and otherwise on the executor. */
    private <T> CompletableFuture<T> read(Function<NodeRows, T> reader) {
        try {
            return CompletableFuture.completedFuture(reader.apply(store.cached()));
        } catch (NotCachedException e) {
            return CompletableFuture.supplyAsync(() -> reader.apply(store), executor);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private HolderState holderState(NodeRows rows, GroupEntry group, Identity holder, CallContext context) {
        List<Allocation> allocations = new ArrayList<>();
        List<PoolEntry> reclaimablePools = new ArrayList<>();
        List<Allocation> suspects = new ArrayList<>();
        rows.holdings(
                SubscriberHash.of(holder.subscriber()),
                new LineKeys().identity(holder).withSuspects(),
                (segment, key, value) -> {
                    UnitRow row = UnitRow.decode(value);
                    PoolEntry pool = context.directory().byInstance(RowKeys.instance(key));
                    if (pool == null
                            || !row.holder().equals(holder)
                            || !group.pools().contains(pool.spec().id())) {
                        return;
                    }
                    if (row instanceof AllocationRow allocation
                            && !allocation.stage().isOffer()) {
                        allocations.add(allocation.toAllocation(pool, RowKeys.unit(key)));
                    } else if (row instanceof FormerRow former
                            && (former.kind().isForItsOwner() || former.awaitsUnknownSession())) {
                        reclaimablePools.add(pool);
                    } else if (row.suspicion() != null && !row.claims().all().isEmpty()) {
                        suspects.add(row.suspicion().lease().toAllocation(pool, RowKeys.unit(key)));
                    }
                });
        suspects.sort(Comparator.comparingLong(Allocation::renewedAtMillis).reversed());
        reclaimablePools.removeIf(
                pool -> allocations.stream().anyMatch(allocation -> allocation.instance() == pool.instance()));
        byte[] binding = rows.segment(group.home()).get(BindingKeys.binding(group.instance(), holder));
        Allocation bound = binding == null ? null : BindingRow.decode(binding).claimed();
        return new HolderState(
                bound != null && bound.holder().equals(holder) ? bound : null, allocations, reclaimablePools, suspects);
    }
}
