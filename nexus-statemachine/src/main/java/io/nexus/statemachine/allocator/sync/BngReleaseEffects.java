package io.nexus.statemachine.allocator.sync;

import static io.nexus.statemachine.allocator.session.Loops.any;

import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.SegmentState;
import io.nexus.statemachine.command.PoolRanges;
import io.nexus.statemachine.rows.OptInRow;
import java.util.ArrayList;
import java.util.List;
import org.roaringbitmap.RoaringBitmap;

/** Ends the waits for the tables of a BNG that is released, and finds the pools in which its release has more to do. Lives for one command. */
record BngReleaseEffects(SegmentState state, SyncHandler.Parts parts, String gateway) {

    void stopWaiting(PoolState pool) {
        parts.awaited().stopAwaiting(pool, each -> each.bng().gateway().equals(gateway));
        parts.transaction().tables().optOut(pool, this::ends);
    }

    /** Returns the pools that need a command of their own, and ends the BNG's idle opt-ins in the others. */
    List<Integer> begin(PoolRanges named) {
        RoaringBitmap instances = named.instances();
        List<PoolState> idle = new ArrayList<>();
        List<Integer> used = new ArrayList<>();
        for (PoolState pool : state.pools.values()) {
            if (instances.contains(pool.instance()) && !pool.isSealed()) {
                if (mayHaveSomething(pool)) {
                    used.add(pool.instance());
                } else {
                    idle.add(pool);
                }
            }
        }
        parts.transaction().tables().optOutIdle(idle, this::ends);
        return used;
    }

    /** A pool whose leases are incomplete counts, so that its own command tells the caller to try again. */
    private boolean mayHaveSomething(PoolState pool) {
        return state.recovery.rejectionForPool(pool.instance()) != null
                || pool.gatewayIds().count(gateway) > 0
                || pool.bngs().claims().contains(gateway)
                || AwaitedTables.awaits(pool, gateway)
                || any(pool.optedIn().all(), this::ends);
    }

    private boolean ends(OptInRow row) {
        BatchTransaction transaction = parts.transaction();
        return row.isCalled(gateway)
                && !(transaction.rules().withholdsWithoutProof() && row.hasRecentTable(transaction.clockMillis()));
    }
}
