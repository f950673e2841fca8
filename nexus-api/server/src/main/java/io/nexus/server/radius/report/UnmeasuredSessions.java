package io.nexus.server.radius.report;

import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.SessionPath;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.CutoffsRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.SegmentStore;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

/**
 * Finds the sessions that are still <em>unmeasured</em>, although their first Interim-Update is overdue. With 60 s requested,
 * that is 90 s after the Start. No index lists them, so this scans each pool that has an unmeasured session, and callers share
 * the result. Thread-safe; never blocks.
 */
final class UnmeasuredSessions {
    /** Bounds the load: the result of a scan of a million rows serves for 100 seconds. */
    private static final int ROWS_PER_MILLI = 10;

    private final NodeStore store;
    private final InstantSource clock;
    private final Executor executor;
    private CompletableFuture<Scan> latest = CompletableFuture.completedFuture(new Scan(0));

    UnmeasuredSessions(NodeStore store, InstantSource clock, Executor executor) {
        this.store = store;
        this.clock = clock;
        this.executor = executor;
    }

    /** Returns up to {@link BoundedTable#ROWS_MAX} texts such as "ann on 10.0.0.5 at bng-1". The directory must be unrestricted. */
    synchronized CompletableFuture<List<String>> overdue(PoolDirectory directory) {
        long now = clock.millis();
        if (latest.isDone()
                && (latest.isCompletedExceptionally() || latest.join().isOutdated(now))) {
            latest = CompletableFuture.supplyAsync(
                    () -> {
                        Scan scan = new Scan(now);
                        directory.all().forEach(pool -> scan.add(pool, directory.bngsIn(pool.instance())));
                        return scan;
                    },
                    executor);
        }
        return latest.thenApply(scan -> List.copyOf(scan.found));
    }

    private final class Scan {
        private final long atMillis;
        private final List<String> found = new ArrayList<>();
        private long rowCount;

        Scan(long atMillis) {
            this.atMillis = atMillis;
        }

        boolean isOutdated(long nowMillis) {
            return Math.abs(nowMillis - atMillis) >= rowCount / ROWS_PER_MILLI;
        }

        void add(PoolEntry pool, List<BngRow> bngs) {
            Map<Bng, Long> intervals = bngs.stream()
                    .filter(bng -> bng.paths().unmeasured() > 0)
                    .collect(Collectors.toMap(BngRow::bng, BngRow::expectedMillis));
            if (intervals.isEmpty() || found.size() == BoundedTable.ROWS_MAX) {
                return;
            }
            SegmentStore rows = store.segment(pool.segment());
            CutoffsRow cutoffs = CutoffsRow.in(rows, pool.instance());
            byte[] prefix = RowKeys.allocationsOf(pool.instance());
            rows.scan(prefix, prefix, (key, value) -> {
                rowCount++;
                if (cutoffs.isHeld(value)) {
                    add(pool, RowKeys.unit(key), AllocationRow.decode(value), intervals);
                }
                return found.size() < BoundedTable.ROWS_MAX;
            });
        }

        private void add(PoolEntry pool, long unit, AllocationRow lease, Map<Bng, Long> intervals) {
            AccountingSession overdue = null;
            for (AccountingSession session : lease.usage().sessions()) {
                if (session.state() != AccountingSession.State.OPEN) {
                    continue;
                }
                if (session.timing().isMeasured()) {
                    return; // for example, a service reports in place of its parent
                }
                Long interval = intervals.get(session.bng());
                long waited = Math.max(
                        atMillis - session.seenAtMillis(), session.timing().intervalMillis());
                if (interval != null
                        && session.timing().path() == SessionPath.None.UNMEASURED
                        && waited > interval + interval / 2) {
                    overdue = session;
                }
            }
            if (overdue != null) {
                Prefix address = AddressPlan.prefix(pool.spec(), unit);
                found.add(lease.holder().subscriber() + " on " + (address.isAddress() ? address.address() : address)
                        + " at " + RadiusCounters.name(overdue.bng()));
            }
        }
    }
}
