package io.nexus.statemachine.allocator.select;

import io.nexus.statemachine.allocator.index.UnitBitmap;
import io.nexus.statemachine.allocator.select.AddressSelector.Request;
import io.nexus.statemachine.allocator.select.AddressSelector.Selected;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.LostWrites;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.Rejections;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.Prospect;
import io.nexus.statemachine.model.UnitRange;
import io.nexus.statemachine.rows.AwaitedTablesRow;
import io.nexus.statemachine.rows.Suspicion;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies a pool's {@link AwaitedTablesRow} to one request. The row lists the addresses that lost writes may have allocated, and for
 * which neither the BNGs nor an operator have vouched yet. It changes no state and lives for one batch.
 *
 * <p>No BNG tells the pool of the allocations of a client without a gateway id, so the pool chooses no address for such a client until an
 * operator resumes it. If such a client has a lease in the pool, new subscribers of the BNGs wait too. The pool still serves a subscriber
 * who has a lease, a reservation or a static address, or who returns to an address that it has used since the loss. Imported leases do
 * not cause this wait, and neither do leases on addresses that are reserved or available only on request, because no newcomer gets those.
 * A permanent lease from before feature level 6 does not record an import once a BNG has used it, so it counts as billing's.
 */
record UnvouchedAddresses(BatchTransaction transaction, SuspectSelector suspects) {
    /** Returns the ranges in which the pool chooses no address for this request. */
    List<UnitRange> closedTo(PoolState pool, Request request) {
        AwaitedTablesRow row = pool.awaitedTables();
        if (row.unconfirmed().isEmpty() || (isFromBng(pool, request) && !row.isProvisioned())) {
            return row.units();
        }
        List<UnitRange> both = new ArrayList<>(row.units());
        both.addAll(row.unconfirmed());
        return AddressPlan.merged(both);
    }

    boolean isClosed(PoolState pool, Request request, long unit) {
        return UnitRange.containing(closedTo(pool, request), unit) != null;
    }

    /** Returns why the request has to wait for the selected unit, or null. */
    @Nullable
    Rejected rejection(PoolState pool, Request request, Selected selected) {
        AwaitedTablesRow row = pool.awaitedTables();
        long unit = selected.unit();
        if (request.isImport() || selected.prospect() == Prospect.HELD_ALREADY || !isClosed(pool, request, unit)) {
            return null;
        }
        // Billing repeats a lost allocation by naming its address. A BNG only passes on what its client wishes for.
        boolean isRepeated =
                request.requestedUnit() != UnitBitmap.NONE && !request.isOffer() && !isFromBng(pool, request);
        boolean isReturn = selected.prospect() == Prospect.RETURNED;
        if (row.covers(unit)) {
            return isReturn || (isRepeated && row.bngs().isEmpty()) ? null : refusal(pool, unit);
        }
        boolean isStatic = selected.prospect() == Prospect.RESERVED
                || (suspects.isForLogin() && request.requestedUnit() != UnitBitmap.NONE);
        return isRepeated || isStatic || (isReturn && wasUsedSinceLoss(transaction.unit(pool, unit)))
                ? null
                : refusal(pool, unit);
    }

    /** True if the subscriber that returns to the unit has had it since the loss, so that no lost write has given it to another. */
    private static boolean wasUsedSinceLoss(UnitState unit) {
        LostWrites lost = unit.pool().lostWrites();
        Suspicion suspicion = unit.suspicion();
        return !lost.isUnverified(unit.currentRow())
                || (suspicion != null && !lost.isUnverified(suspicion.lease()))
                || (unit.currentRow() == null && unit.pool().waits().contains(unit.unit()));
    }

    /** Names the wait of a unit that is closed to the request. */
    static Rejected refusal(PoolState pool, long unit) {
        AwaitedTablesRow row = pool.awaitedTables();
        if (!row.covers(unit)) {
            return Rejections.awaitsOperator(pool);
        }
        return row.reports() == null ? Rejections.awaitsTables(pool) : Rejections.awaitsReports(pool);
    }

    /** A dry run names no BNG, although it predicts the result of a BNG's request if BNGs use the pool. */
    private boolean isFromBng(PoolState pool, Request request) {
        return suspects.isForLogin()
                || !request.gateway().isEmpty()
                || (transaction.call().isDryRun() && !pool.bngs().all().isEmpty());
    }
}
