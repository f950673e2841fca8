package io.nexus.statemachine.allocator.lease;

import io.nexus.crdt.Digest;
import io.nexus.statemachine.allocator.index.GatewayIdIndex;
import io.nexus.statemachine.allocator.index.UnitBitmap;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.CommandDeduplicator;
import io.nexus.statemachine.allocator.state.CommandScope;
import io.nexus.statemachine.allocator.state.LeaseClaims;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.Rejections;
import io.nexus.statemachine.allocator.state.ReleasePolicy;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.command.Command.FinishRelease;
import io.nexus.statemachine.command.Command.ReleaseGateway;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.CutoffsRow.Cutoff;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.RecentRow;
import io.nexus.statemachine.rows.Suspicion;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Applies ReleaseGateway and FinishRelease, which release the allocations of one BNG (one gateway id) in a pool.
 *
 * <p>A release of all allocations is atomic, however many there are. A batch updates only a bounded number of rows, so
 * that change sets stay small and other requests do not wait long. For the remaining rows the pool stores a cutoff,
 * which marks them as ended. {@link #applyCutoff} updates any such row before a later command reads it. An instance
 * lives for one batch.
 *
 * <p>Until all rows are updated, a pool that may be full rejects with OVERLOADED instead of POOL_EXHAUSTED, and a
 * changed lease policy applies to the remaining rows. A release with a restart time cannot use a cutoff, because it
 * must spare leases that were renewed since. It reads a bounded number of rows and returns the unit at which the caller
 * continues.
 */
public final class BngReleaseHandler {
    /** The most rows that a batch changes, about half a megabyte of change set. It examines at most twice as many. */
    public static final int ROWS_PER_BATCH = 4_096;

    private static final byte[] NOTHING = new byte[0];

    private final BatchTransaction transaction;
    private final CommandDeduplicator deduplicator;
    private int ended;
    private int skipped; // examined and not ended
    private final int rowsMax;
    private final Set<Integer> poolsWithCutoffs;

    /**
     * Creates the handler for one batch.
     *
     * @param rowsMax the most rows that the batch may change
     * @param poolsWithCutoffs the pool instances with pending cutoffs; this class keeps the set up to date
     */
    public BngReleaseHandler(
            BatchTransaction transaction,
            CommandDeduplicator deduplicator,
            int rowsMax,
            Set<Integer> poolsWithCutoffs) {
        this.poolsWithCutoffs = poolsWithCutoffs;
        this.transaction = transaction;
        this.deduplicator = deduplicator;
        this.rowsMax = rowsMax;
    }

    /* --------------- starting a release --------------- */

    public Outcome release(long commandId, ReleaseGateway command, @Nullable PoolState pool) {
        if (pool == null) {
            return Rejections.unknownPool(command.instance());
        }
        RecentRow.Entry recorded = deduplicator.find(commandId);
        if (recorded != null) {
            return recorded instanceof RecentRow.Counted counted && counted.body() == fingerprint(command)
                    ? Accepted.counted(counted.count())
                    : Rejections.idReused("another request");
        }
        if (pool.isSealed()) {
            return Rejections.sealed(pool);
        }
        String gateway = command.gateway();
        if (gateway.isEmpty() || gateway.getBytes(StandardCharsets.UTF_8).length > Attachment.GATEWAY_BYTES_MAX) {
            return Rejections.invalid("gateway_id", "must be 1 to " + Attachment.GATEWAY_BYTES_MAX + " bytes long");
        }
        if (command.isPart()) {
            return endPart(pool, command);
        }
        if (!command.isOfEverything()) {
            long idle = endIdle(pool, command);
            deduplicator.remember(new RecentRow.Counted(commandId, fingerprint(command), idle));
            return Accepted.counted(idle);
        }
        long irregular = transaction.call().tracksClaims() ? endIrregular(pool, gateway) : 0;
        if (transaction.call().tracksClaims() && !irregularUnits(pool, gateway).isEmpty()) {
            return new Outcome.ReleasedPart(irregular, 1);
        }
        GatewayIdIndex index = pool.gatewayIds();
        long count = index.count(gateway) - index.pendingUnits(gateway);
        boolean exceedsBatch = index.count(gateway) > rowsMax - ended;
        if (exceedsBatch && index.cutoffCount() == GatewayIdIndex.CUTOFFS_MAX) {
            return Rejected.because(
                    Reason.OVERLOADED,
                    "The pool is already releasing the allocations of %d BNGs. Try again shortly.",
                    index.cutoffCount());
        }
        if (exceedsBatch) {
            addCutoff(pool, gateway, count);
        } else {
            index.unitsFrom(gateway, 0, rowsMax).forEach(unit -> end(pool, unit));
        }
        deduplicator.remember(new RecentRow.Counted(commandId, fingerprint(command), count + irregular));
        return Accepted.counted(count + irregular);
    }

    /**
     * Ends the BNG's claims on the units that a cutoff cannot cover: suspect addresses, other BNGs' leases, and leases that may
     * stay. Returns the number of leases that have ended. If units remain, the caller sends the command again.
     */
    private long endIrregular(PoolState pool, String gateway) {
        long count = 0;
        LeaseClaims claims = transaction.claims();
        for (int bit : irregularUnits(pool, gateway).limit(Math.max(1, rowsMax - ended))) {
            UnitState unit = transaction.unit(pool, Integer.toUnsignedLong(bit));
            applyCutoff(unit);
            FormerRow former = unit.former();
            if (former != null && former.suspicion() != null) {
                claims.rejudge(unit, claims.afterGatewayRelease(former.claims(), gateway));
            } else if (unit.isAllocated()
                    && !new LeaseSuccession(transaction)
                            .stays(unit, claims.afterGatewayRelease(claims.of(unit), gateway), gateway)) {
                end(pool, unit.unit());
                count++;
                continue;
            }
            ended++;
        }
        return count;
    }

    private static RoaringBitmap irregularUnits(PoolState pool, String gateway) {
        return pool.bngs().claims().irregularOf(gateway, pool.gatewayIds().unitsOf(gateway));
    }

    /** The release does not end RADIUS sessions either. */
    private @Nullable FormerRow released(UnitState lease, long atMillis) {
        FormerRow former = ReleasePolicy.released(lease, atMillis, transaction);
        Suspicion suspicion =
                transaction.rules().tracksClaims() ? transaction.suspects().inferRelease(lease) : null;
        return suspicion == null || ReleasePolicy.isStrictQuarantine(former)
                ? former
                : ReleasePolicy.suspect(lease, suspicion, transaction);
    }

    /**
     * Examines the BNG's next units: as many as the batch has room for, and at least one. The command id is not
     * recorded, because a duplicate also ends only leases that have been idle since the given time.
     */
    private Outcome endPart(PoolState pool, ReleaseGateway command) {
        int budget = Math.max(1, rowsMax - ended - skipped);
        List<Long> units = pool.gatewayIds().unitsFrom(command.gateway(), command.fromUnit(), budget);
        int count = 0;
        for (long unit : units) {
            count += endIfIdle(pool, unit, command) ? 1 : 0;
        }
        skipped += units.size() - count;
        return new Outcome.ReleasedPart(count, units.size() < budget ? 0 : units.get(budget - 1) + 1);
    }

    /**
     * Applies the undivided form that older logs contain. It scans the BNG's rows until the batch is full, and has room
     * to end at least one lease.
     */
    private long endIdle(PoolState pool, ReleaseGateway command) {
        GatewayIdIndex index = pool.gatewayIds();
        int budget = Math.max(1, rowsMax - ended);
        int count = 0;
        List<Long> next = index.unitsFrom(command.gateway(), 0, budget);
        while (!next.isEmpty()) {
            for (long unit : next) {
                count += endIfIdle(pool, unit, command) ? 1 : 0;
            }
            next = index.unitsFrom(command.gateway(), next.get(next.size() - 1) + 1, budget - count);
        }
        return count;
    }

    private boolean endIfIdle(PoolState pool, long unit, ReleaseGateway command) {
        AllocationRow row = transaction.unit(pool, unit).row();
        boolean isIdle = row.renewedAtMillis() < command.idleSinceMillis() && row.type() != AllocType.PERMANENT;
        boolean ends = isIdle && pool.gatewayIds().cutoffOf(row) == null;
        if (ends) {
            end(pool, unit);
        }
        return ends;
    }

    /**
     * Adds a cutoff. A cutoff covers only rows of earlier change sets, so this batch's own allocations end directly.
     */
    private void addCutoff(PoolState pool, String gateway, long count) {
        List<Long> ofThisBatch = transaction.allocatedThrough(pool, gateway);
        ofThisBatch.forEach(unit -> end(pool, unit));
        if (count > ofThisBatch.size()) {
            long pending = count - ofThisBatch.size();
            Cutoff cutoff = new Cutoff(
                    gateway, transaction.incarnation(), transaction.seq(), transaction.clockMillis(), pending, 0);
            pool.gatewayIds().add(cutoff);
            poolsWithCutoffs.add(pool.instance());
            transaction.pools().touch(pool);
        }
    }

    private void end(PoolState pool, long unit) {
        UnitState unitState = transaction.unit(pool, unit);
        if (!applyCutoff(unitState)) {
            ended++;
            deduplicator.rememberEnd(unitState, transaction.clockMillis());
            transaction.end(unitState, released(unitState, transaction.clockMillis()), EndReason.GATEWAY_RELEASED);
        }
    }

    /** Returns the command's fingerprint, which is part of the stored format. */
    private static int fingerprint(ReleaseGateway command) {
        ByteWriter bytes =
                new ByteWriter(80).u32(command.instance() & 0xffff_ffffL).string(command.gateway());
        if (!command.isOfEverything()) {
            bytes.vint(command.idleSinceMillis());
        }
        return (int) Digest.of(bytes.toByteArray(), NOTHING).lo();
    }

    /* --------------- applying cutoffs to rows --------------- */

    public void removeCompletedPools(Map<Integer, PoolState> pools) {
        poolsWithCutoffs.removeIf(instance -> {
            PoolState pool = pools.get(instance);
            return pool == null || !pool.gatewayIds().hasCutoffs();
        });
    }

    public Outcome finish(FinishRelease command, @Nullable PoolState pool) {
        return pool != null && continueCutoffs(pool) ? Accepted.CHANGED : Accepted.UNCHANGED;
    }

    /** Updates rows of the oldest cutoffs, as many as the batch has room for. Returns false if it updated none. */
    boolean continueCutoffs(PoolState pool) {
        GatewayIdIndex index = pool.gatewayIds();
        boolean changed = false;
        int examined = 0;
        while (index.hasCutoffs() && ended < rowsMax && examined < 2 * rowsMax) {
            Cutoff cutoff = index.oldestCutoff();
            List<Long> units = index.unitsFrom(cutoff.gateway(), cutoff.nextUnit(), rowsMax - ended);
            Invariant.check(
                    !units.isEmpty(),
                    "a cutoff has %d units pending in pool %d, but its BNG has none",
                    cutoff.left(),
                    pool.instance());
            examined += units.size();
            units.forEach(unit -> applyCutoff(transaction.unit(pool, unit)));
            index.advance(cutoff.seq(), cutoff.gateway(), units.get(units.size() - 1) + 1);
            changed = true;
        }
        if (changed) {
            transaction.pools().touch(pool);
        }
        return changed;
    }

    /** Updates the unit's row if a cutoff has ended its allocation, and returns true in that case. */
    public boolean applyCutoff(UnitState unitState) {
        Cutoff cutoff = unitState.isAllocated() ? unitState.pool().gatewayIds().cutoffOf(unitState.row()) : null;
        if (cutoff == null) {
            return false;
        }
        ended++;
        deduplicator.rememberEnd(unitState, transaction.clockMillis());
        unitState.pool().gatewayIds().onRowUpdated(cutoff);
        long cutoffMillis = cutoff.clockMillis();
        transaction.end(unitState, released(unitState, cutoffMillis), EndReason.GATEWAY_RELEASED, cutoffMillis);
        return true;
    }

    /** Applies pending cutoffs to every unit in a command's scope, so that the command sees the current state. */
    public void applyCutoff(CommandScope scope, @Nullable PoolState pool) {
        if (pool == null || !pool.gatewayIds().hasCutoffs()) {
            return;
        }
        if (scope.holder() != null) {
            transaction
                    .subscribers()
                    .unitsOf(pool, scope.holder().subscriber())
                    .forEach(unit -> applyCutoff(transaction.unit(pool, unit)));
            applyCutoffToUnit(pool, pool.reservedFor(scope.holder(), scope.mac(), transaction.rules()));
        }
        if (scope.prefix() != null) {
            applyCutoffToUnit(pool, pool.plan().unit(scope.prefix()).orElse(UnitBitmap.NONE));
        }
        for (long unit : scope.units()) {
            applyCutoffToUnit(pool, unit);
        }
    }

    private void applyCutoffToUnit(PoolState pool, long unit) {
        if (pool.isAllocated(unit)) {
            applyCutoff(transaction.unit(pool, unit));
        }
    }
}
