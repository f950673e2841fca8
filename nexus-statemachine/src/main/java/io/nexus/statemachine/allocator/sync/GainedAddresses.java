package io.nexus.statemachine.allocator.sync;

import static io.nexus.statemachine.allocator.session.Loops.all;
import static io.nexus.statemachine.allocator.session.Loops.any;

import io.nexus.statemachine.allocator.session.SessionLiveness;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.Rejections;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.UnitRange;
import io.nexus.statemachine.rows.AwaitedTablesRow;
import io.nexus.statemachine.rows.AwaitedTablesRow.ReportWait;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.SyncRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the addresses that a pool gains after lost writes from new sessions until their users have had time to report. The lost
 * writes may have included the same change, so sessions may use these addresses already. Lives for one batch.
 *
 * <p>The wait ends when some BNG uses the pool, and each of its BNGs has done its part since the change:
 *
 * <ul>
 *   <li>A BNG that synchronizes, or a RADIUS BNG that is opted in, has sent two tables.
 *   <li>Any other RADIUS BNG has sent Interim-Updates for two intervals.
 *   <li>A BNG that renews has had a lease time, after which its lost leases have expired.
 * </ul>
 *
 * <p>The pool may not know all its BNGs, so the first RADIUS packet and the first call also begin a wait for the unknown ones. No BNG
 * reports the allocations of a client without a BNG, so the addresses stay <em>unconfirmed</em> until an operator resumes the pool.
 */
public final class GainedAddresses {
    /** In a pool without a lease time, the BNGs on the API get this long to reclaim their addresses. */
    private static final long RECLAIM_MILLIS = 150_000;

    private final BatchTransaction transaction;
    private final SyncRows syncRows;
    private final AwaitedTables awaited;
    private final long now;

    GainedAddresses(BatchTransaction transaction, SyncRows syncRows, AwaitedTables awaited) {
        this.transaction = transaction;
        this.syncRows = syncRows;
        this.awaited = awaited;
        this.now = transaction.clockMillis();
    }

    /** Begins the wait, or begins it again for further addresses. The earlier plan is null for a new pool. */
    public void begin(PoolState pool, @Nullable AddressPlan earlier) {
        List<UnitRange> gained = pool.plan().gainedSince(earlier);
        if (gained.isEmpty()) {
            return;
        }
        AwaitedTablesRow row = pool.awaitedTables();
        awaited.set(
                pool,
                new AwaitedTablesRow(
                        union(row.units(), gained),
                        row.bngs(),
                        new ReportWait(now, 0, 0),
                        union(row.unconfirmed(), gained),
                        row.hasRefused(),
                        row.isProvisioned()));
        noteProvisioning(pool);
        for (Bng bng : pool.bngs().all()) {
            if (bng.isOnApi()) {
                onCall(pool, bng, pool.bngs().claims().synchronizes(bng.name()));
            }
        }
    }

    private static List<UnitRange> union(List<UnitRange> some, List<UnitRange> others) {
        List<UnitRange> both = new ArrayList<>(some);
        both.addAll(others);
        return AddressPlan.merged(both);
    }

    /** Makes every address unconfirmed, because the pool itself has lost writes. */
    public void awaitOperator(PoolState pool) {
        AwaitedTablesRow row = pool.awaitedTables();
        List<UnitRange> everything = List.of(new UnitRange(0, pool.plan().unitCount() - 1));
        awaited.set(pool, row.awaitingOperator(everything, row.hasRefused(), row.isProvisioned()));
        noteProvisioning(pool);
    }

    /**
     * Closes the unconfirmed addresses to the BNGs too if the pool's leases show that a client without a BNG allocates in it.
     * The row records that, because the client may release those leases while it repeats its lost requests.
     */
    public void noteProvisioning(PoolState pool) {
        AwaitedTablesRow row = pool.awaitedTables();
        if (!row.unconfirmed().isEmpty() && !row.isProvisioned() && pool.hasProvisionedLease()) {
            awaited.set(pool, row.awaitingOperator(row.unconfirmed(), row.hasRefused(), true));
        }
    }

    /** Records the first refusal of a request that waits for the operator, so that every node can raise an alert. */
    public void onRefusal(@Nullable PoolState pool, Rejected refusal) {
        if (pool == null) {
            return;
        }
        AwaitedTablesRow row = pool.awaitedTables();
        if (!row.unconfirmed().isEmpty() && !row.hasRefused() && refusal.equals(Rejections.awaitsOperator(pool))) {
            awaited.set(pool, row.awaitingOperator(row.unconfirmed(), true, row.isProvisioned()));
        }
    }

    /** Ends both waits on the operator's word, or because the pool is sealed. Returns false if the pool has neither. */
    public boolean end(PoolState pool) {
        AwaitedTablesRow row = pool.awaitedTables();
        if (row.reports() == null && row.unconfirmed().isEmpty()) {
            return false;
        }
        awaited.set(pool, new AwaitedTablesRow(row.units(), row.bngs()));
        return true;
    }

    public void endIfSealed(@Nullable PoolState pool) {
        if (pool != null && pool.isSealed()) {
            end(pool);
        }
    }

    /**
     * Notes a RADIUS login or report.
     *
     * @param intervalMillis the accounting interval to assume of a session that the pool does not know
     */
    public void onPacket(PoolState pool, long intervalMillis) {
        ReportWait wait = pool.awaitedTables().reports();
        if (wait != null && wait.radiusUntilMillis() == 0) {
            long until = now + SessionLiveness.evidenceMillis(intervalMillis);
            set(pool, new ReportWait(wait.sinceMillis(), until, wait.apiUntilMillis()));
        }
    }

    /** Notes a request of a BNG on the API. */
    public void onCall(PoolState pool, Bng bng, boolean synchronizes) {
        ReportWait wait = pool.awaitedTables().reports();
        if (wait == null) {
            return;
        }
        long leaseMillis = Math.max(
                TimeUnit.SECONDS.toMillis(pool.ttlSeconds()),
                2 * pool.bngs().claims().renewalMillis(bng.name()));
        long until = wait.apiUntilMillis() != 0
                ? wait.apiUntilMillis()
                : now + (synchronizes || pool.ttlSeconds() > 0 ? SyncCommand.OUTAGE_MILLIS : RECLAIM_MILLIS);
        until = synchronizes ? until : Math.max(until, wait.sinceMillis() + leaseMillis);
        if (until != wait.apiUntilMillis()) {
            set(pool, new ReportWait(wait.sinceMillis(), wait.radiusUntilMillis(), until));
        }
    }

    /** Ends the wait for the BNGs once they have all reported. */
    void advance(PoolState pool, long previousMillis) {
        endIfSealed(pool);
        addOutage(pool, previousMillis);
        ReportWait wait = pool.awaitedTables().reports();
        if (wait != null
                && isUsedByBng(pool, wait)
                && haveRadiusBngsReported(pool, wait)
                && haveApiBngsReported(pool, wait)) {
            set(pool, null);
        }
    }

    /** No BNG can report while the segment is down, so an outage prolongs each wait that it has interrupted. */
    private void addOutage(PoolState pool, long previousMillis) {
        ReportWait wait = pool.awaitedTables().reports();
        if (wait != null && Objects.requireNonNull(transaction.guard().row()).outageEndedMillis() == now) {
            long radius = wait.radiusUntilMillis();
            long api = wait.apiUntilMillis();
            // Lost leases on the API expire during an outage too, so their BNGs only need time to call again.
            set(
                    pool,
                    new ReportWait(
                            wait.sinceMillis(),
                            radius > previousMillis ? radius + now - previousMillis : radius,
                            api > previousMillis ? Math.max(api, now + SyncCommand.OUTAGE_MILLIS) : api));
        }
    }

    private static boolean isUsedByBng(PoolState pool, ReportWait wait) {
        return wait.radiusUntilMillis() != 0
                || wait.apiUntilMillis() != 0
                || pool.optedIn().slowest() != null
                || any(pool.bngs().all(), pool.bngs()::hasReports);
    }

    private boolean haveRadiusBngsReported(PoolState pool, ReportWait wait) {
        boolean haveUnknownOnesHadTime = pool.optedIn().slowest() != null || wait.radiusUntilMillis() <= now;
        return haveUnknownOnesHadTime
                && all(
                        transaction.tables().all(pool),
                        row -> row.earlierBegunMillis() > wait.sinceMillis() || (!row.usesPool() && row.isOverdue(now)))
                && all(pool.bngs().all(), bng -> bng.isOnApi() || hasReported(pool, bng, wait));
    }

    private boolean hasReported(PoolState pool, Bng bng, ReportWait wait) {
        if (any(pool.optedIn().all(), row -> row.mayBe(bng))) {
            return true; // its tables decide
        }
        BngRow row = pool.bngTable().get(bng);
        long interval =
                pool.bngs().longestIntervalMillis(bng, transaction.rules().assumedIntervalMillisMax());
        if (row == null || !pool.bngs().hasReports(bng)) {
            // It has only logins. Its sessions need time to report even if no packet has begun the pool's wait yet.
            return wait.radiusUntilMillis() == 0
                    ? wait.sinceMillis() + SessionLiveness.evidenceMillis(interval) <= now
                    : wait.radiusUntilMillis() <= now;
        }
        return row.heard().lengthAfter(wait.sinceMillis()) >= 2 * interval;
    }

    private boolean haveApiBngsReported(PoolState pool, ReportWait wait) {
        return Math.max(wait.apiUntilMillis(), firstCallsEndMillis(pool, wait)) <= now
                && !any(syncRows.all(), row -> awaits(pool, row))
                && all(
                        pool.bngs().claims().synchronizing(),
                        gateway -> any(syncRows.named(gateway), row -> !needsTable(pool, row)));
    }

    /** True if the pool's gained addresses wait for this BNG even if it has no claims there. */
    boolean awaits(PoolState pool, SyncRow row) {
        return needsTable(pool, row)
                && row.checks().pools().contains(pool.instance())
                && (BngSilence.SINCE_LAST_CALL.isCalling(row, pool.instance(), now)
                        || BngSilence.hasCalledRecently(row, transaction));
    }

    /** A table can give a BNG leases in a new pool without any request. The other BNGs then still need time to call. */
    private static long firstCallsEndMillis(PoolState pool, ReportWait wait) {
        return any(pool.bngs().all(), Bng::isOnApi) ? wait.sinceMillis() + SyncCommand.OUTAGE_MILLIS : 0;
    }

    /** True if the pool's gained addresses wait for a further table of this BNG. */
    static boolean needsTable(PoolState pool, SyncRow row) {
        ReportWait wait = pool.awaitedTables().reports();
        return wait != null && row.tablesAfter(pool.instance(), wait.sinceMillis()) < 2;
    }

    private void set(PoolState pool, @Nullable ReportWait wait) {
        AwaitedTablesRow row = pool.awaitedTables();
        awaited.set(pool, row.awaiting(row.units(), row.bngs(), wait));
    }
}
