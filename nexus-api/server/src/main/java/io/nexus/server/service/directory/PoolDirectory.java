package io.nexus.server.service.directory;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.SplitMarks;
import io.nexus.statemachine.model.UnitRange;
import io.nexus.statemachine.rows.AwaitedTablesRow;
import io.nexus.statemachine.rows.BlockSummaryRow;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.IdleOptInsRow;
import io.nexus.statemachine.rows.LearningRow;
import io.nexus.statemachine.rows.OptInRow;
import io.nexus.statemachine.rows.ReservationRow;
import io.nexus.statemachine.rows.TableFailureRow;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory index of the pools, maintained from the change sets of all segments. Like the local replicas, it may lag
 * the leaders. Thread-safe; never blocks.
 */
public interface PoolDirectory {
    /** Returns the catalogue's entry for the pool id. */
    @Nullable
    PoolEntry byId(String poolId);

    /** Returns the {@linkplain SplitMarks marker} of a running split, whatever the caller's scope. */
    default @Nullable PoolEntry splitMarker() {
        return byId(SplitMarks.MARKER);
    }

    /** Prefers the entry in the pool's own segment, so the pool is known whenever one of its allocations is. */
    @Nullable
    PoolEntry byInstance(int instance);

    /** Returns the pool of the address space that contains the prefix. */
    @Nullable
    PoolEntry containing(String space, Prefix prefix);

    /**
     * Returns the unsealed pool of this segment and address space that contains the prefix. While the local catalogue
     * lags, {@link #containing} may instead return a newer pool of another segment, or a deleted one.
     */
    @Nullable
    PoolEntry openIn(int segment, String space, Prefix prefix);

    /**
     * Returns the locally stored pools of the address space that ever overlapped the prefix, including deleted ones.
     */
    List<PoolEntry> everOverlapping(String space, Prefix prefix);

    /** Returns all pools of the catalogue, ordered by id. */
    List<PoolEntry> all();

    /** Returns at least the pools of the address space whose default gateway lies in the range, but outside their own addresses. */
    default List<PoolEntry> withOutsideGatewayIn(String space, AddressRange range) {
        return inSpace(space);
    }

    /** Returns the pools of one address space, in the order of {@link #all}. */
    default List<PoolEntry> inSpace(String space) {
        return all().stream().filter(pool -> pool.spec().space().equals(space)).toList();
    }

    /** Returns whether the cluster has no pool at all, whatever the caller's scope. */
    default boolean isClusterEmpty() {
        return all().isEmpty();
    }

    /**
     * Returns whether the segment has a pool that passes the filter. A pool counts while the catalogue lists it, and
     * also while it is open in the local replica of its segment. The call may visit every pool.
     */
    default boolean hasPool(int segment, Predicate<PoolEntry> filter) {
        return all().stream().anyMatch(pool -> pool.segment() == segment && filter.test(pool));
    }

    /**
     * Returns whether the segment has no pool and stores the bindings of no pool group. Such a segment holds at most
     * the history of deleted pools. The call may visit every pool and pool group.
     */
    default boolean isUnused(int segment) {
        return segment != META_SEGMENT && !hasPool(segment, pool -> true);
    }

    /** Returns the pool's usage, or null if its segment has not opened it yet. */
    @Nullable
    PoolUsage usage(int instance);

    /** Counts the pool's units by state. All are free until its segment has opened it. */
    default UnitCounts unitCounts(PoolEntry pool) {
        return unitCounts(pool, null);
    }

    /** Counts the units of a part of the pool, or with null of all of it. Counting a part visits each of its units that has a row. */
    default UnitCounts unitCounts(PoolEntry pool, @Nullable UnitRange part) {
        return PoolUnitCounter.withoutRows(pool.spec(), part);
    }

    /** Returns the time by which {@link #unitCounts} decides whether a wait is over. */
    default long nowMillis() {
        return 0;
    }

    /**
     * Returns whether the pool is being restored from a backup, so that its allocations are incomplete.
     *
     * @param pool null to check all pools
     */
    default boolean isRestoring(@Nullable PoolEntry pool) {
        return false;
    }

    /** Returns whether a running restore may have yet to bring back its pool groups and ISPs, which follow the allocations. */
    default boolean isRestoringCatalogue() {
        return false;
    }

    /** Returns how far the pool has recovered from lost writes, or null if it has never lost any. */
    default @Nullable LearningRow learning(int instance) {
        return null;
    }

    /** Returns whether the lost writes of any pool {@linkplain LearningRow#delaysAllGrowth delay all growth}, whatever the caller's scope. */
    default boolean distrustsAnyPool() {
        return all().stream()
                .map(pool -> learning(pool.instance()))
                .anyMatch(row -> row != null && row.delaysAllGrowth(nowMillis()));
    }

    /** Returns the pool's addresses that wait for BNGs or for an operator. */
    default AwaitedTablesRow awaitedTables(int instance) {
        return AwaitedTablesRow.NONE;
    }

    /**
     * Returns the RADIUS BNGs that send regular tables to the pool, in the order of their labels. Every BNG may be opted in to every pool,
     * so a caller that visits all pools uses {@link #ownOptIns} and {@link #idleOptIns} instead.
     */
    default List<OptInRow> optedIn(int instance) {
        PoolEntry pool = byInstance(instance);
        Stream<OptInRow> idle = pool == null
                ? Stream.empty()
                : idleOptIns(pool.segment()).stream()
                        .map(row -> row.in(instance))
                        .filter(Objects::nonNull);
        return Stream.concat(ownOptIns(instance).stream(), idle)
                .sorted(Comparator.comparing(OptInRow::label))
                .toList();
    }

    /** Returns the opt-ins for which the pool has its own rows, in the order of their labels. They include all BNGs that have used it. */
    default List<OptInRow> ownOptIns(int instance) {
        return List.of();
    }

    /** Returns the other opt-ins of a segment's pools. The rows also name pool instances that are outside the caller's scope. */
    default Collection<IdleOptInsRow> idleOptIns(int segment) {
        return List.of();
    }

    /** Returns the last failures of the BNGs' tables. A limited caller gets only those that a credential with its limits has reported. */
    default List<TableFailureRow> tableFailures() {
        return List.of();
    }

    /** Returns the BNGs whose tables have unplaced sessions in the pool's range, whatever the caller's scope. */
    default List<SyncCommand.Lister> listersOf(PoolSpec pool) {
        return List.of();
    }

    /** Returns how fast the pool fills, based on this node's observations. */
    default PoolForecast forecast(int instance) {
        return PoolForecast.UNKNOWN;
    }

    /** Returns the BNGs that have RADIUS sessions in the pool, in no particular order.  */
    default List<BngRow> bngsIn(int instance) {
        return List.of();
    }

    /** Returns at least the identities and aliases of the rows of {@link #bngsIn}. They may include some outside the caller's scope. */
    default Set<BngLink> bngLinks() {
        return all().stream()
                .flatMap(pool -> bngsIn(pool.instance()).stream())
                .map(BngLink::of)
                .collect(Collectors.toSet());
    }

    /** Returns the rows of exactly this BNG by pool instance. */
    default Map<Integer, BngRow> poolsOf(Bng bng) {
        return Map.of();
    }

    /** Returns the interval at which the BNG's sessions in the pool report, or {@link Long#MAX_VALUE} if it is unknown. */
    default long shownIntervalSeconds(int instance, Bng bng) {
        return Long.MAX_VALUE;
    }

    /** An address or prefix, by its index in a pool instance. */
    record PoolUnit(int instance, long unit) {}

    /** Returns the addresses that an operator or an import has reserved for any spelling of this claimant. */
    default List<PoolUnit> reservedFor(Claimant claimant) {
        return List.of();
    }

    /** Returns the static addresses of exactly this user name. */
    default List<PoolUnit> staticsOf(String subscriber) {
        return List.of();
    }

    /** Returns the unit's reservation if it is a static address, or else null. */
    default @Nullable ReservationRow staticAt(PoolUnit unit) {
        return null;
    }

    /** Returns the tracker of allocation rates. */
    AllocationRateTracker allocationRates();

    /**
     * The usage counters of a pool.
     *
     * @param size the number of allocatable units, which excludes the network, broadcast, default gateway and excluded
     *     addresses
     * @param sealed whether the pool accepts no more allocations
     * @param onHold the number of unallocated units that are on hold, quarantined or declined
     * @param suspect the number of further unallocated units, which are available although a session may still use them
     * @param crossedThreshold the highest utilization threshold that counts as crossed, in percent; 0 for none
     * @param toVacate the number of allocations outside the range to which the pool is shrinking
     * @param blocks {@link BlockSummaryRow#NONE} for a pool without blocks
     * @param waiting the number of unallocated units that wait for session tables; they may also be on hold or suspect
     */
    record PoolUsage(
            long allocated,
            long size,
            boolean sealed,
            long onHold,
            long suspect,
            int crossedThreshold,
            long toVacate,
            BlockSummaryRow blocks,
            long waiting) {

        /** Creates a usage with no units on hold. */
        public PoolUsage(long allocated, long size, boolean sealed) {
            this(allocated, size, sealed, 0, 0, 0, 0, BlockSummaryRow.NONE, 0);
        }

        /**
         * Returns the allocated fraction of the range that the pool keeps. It exceeds 1 if allocated addresses were
         * excluded later.
         */
        public double utilization() {
            return size == 0 ? 0 : (double) Math.max(0, allocated - toVacate) / size;
        }
    }

    /**
     * Returns at least those of the {@linkplain #poolsOf BNG's rows} that accept relayed heartbeats or have an alias. An
     * Interim-Update then need not visit the other pools.
     */
    default Map<Integer, BngRow> relayRowsOf(Bng bng) {
        return poolsOf(bng);
    }

    /** Returns the BNG's row in one pool, or null if it has no session there. */
    default @Nullable BngRow bngIn(int instance, Bng bng) {
        return poolsOf(bng).get(instance);
    }
}
