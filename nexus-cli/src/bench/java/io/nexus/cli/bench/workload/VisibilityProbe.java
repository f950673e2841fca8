package io.nexus.cli.bench.workload;

import io.nexus.api.v1.AsOf;
import io.nexus.api.v1.Consistency;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.LookupResponse;
import io.nexus.cli.bench.fleet.Calls;
import io.nexus.cli.bench.fleet.FleetNode;
import io.nexus.cli.bench.report.BenchReport.Visibility;
import io.nexus.cli.bench.verify.PoolLedger;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * Measures when writes become visible on one node. Each lookup carries the write's consistency token, so the node
 * responds once its own replica has the write. If the node's wait times out and it forwards the lookup to the leader,
 * the response does not count and the lookup is repeated. Thread-safe.
 */
final class VisibilityProbe {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int TRACKED_MAX = 512;
    private static final long MICROS_MAX = TimeUnit.MINUTES.toMicros(1);
    private static final Executor RETRY_EXECUTOR = CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS);
    /**
     * A node waits far longer than replication should take, so this many responses from the wrong role mean a new
     * leader.
     */
    private static final int UNEXPECTED_ROLES_MAX = 3;

    private static final String LEADER_ROLE = "owner";
    private static final String SEVERAL_ROLES = "several";

    private final FleetNode node;
    private final Calls calls;
    private final boolean[] leads;
    private final Semaphore permits = new Semaphore(TRACKED_MAX);
    private final Histogram visibleMicros = new ConcurrentHistogram(MICROS_MAX, 3);
    private final Histogram plainLookupMicros = new ConcurrentHistogram(MICROS_MAX, 3);
    private final AtomicLong missing = new AtomicLong();
    private final AtomicLong skipped = new AtomicLong();
    private volatile String role = "";

    /**
     * @param leads for each pool, whether the node leads its segment
     */
    VisibilityProbe(FleetNode node, Calls calls, boolean[] leads) {
        this.node = node;
        this.calls = calls;
        this.leads = leads.clone();
    }

    FleetNode node() {
        return node;
    }

    long skipped() {
        return skipped.get();
    }

    /**
     * Tracks a write, unless too many are in flight.
     *
     * @param acknowledgedNanos the time at which this process received the acknowledgement
     */
    void track(PoolLedger ledger, int pool, int subscriber, String token, long acknowledgedNanos) {
        if (permits.tryAcquire()) {
            new TrackedWrite(ledger, pool, subscriber, token, acknowledgedNanos).lookUp();
        } else {
            skipped.incrementAndGet();
        }
    }

    /** Waits, with a timeout, until no tracked write is in flight. */
    void finish() throws InterruptedException {
        permits.tryAcquire(TRACKED_MAX, 2 * TIMEOUT_NANOS, TimeUnit.NANOSECONDS);
    }

    Visibility row() {
        return new Visibility(
                node.name(),
                role,
                visibleMicros.getTotalCount(),
                missing.get(),
                visibleMicros.getValueAtPercentile(50) / 1e3,
                visibleMicros.getValueAtPercentile(99) / 1e3,
                visibleMicros.getMaxValue() / 1e3,
                plainLookupMicros.getValueAtPercentile(50) / 1e3);
    }

    private static void record(Histogram histogram, long sinceNanos) {
        histogram.recordValue(Math.min(MICROS_MAX, (System.nanoTime() - sinceNanos) / 1_000));
    }

    /** One write that is not yet visible on the node. */
    private final class TrackedWrite {
        private final PoolLedger ledger;
        private final int pool;
        private final int subscriber;
        private final LookupRequest request;
        private final long acknowledgedNanos;
        private int unexpectedRoles; // Needs no lock: the lookups run one after another.

        TrackedWrite(PoolLedger ledger, int pool, int subscriber, String token, long acknowledgedNanos) {
            this.ledger = ledger;
            this.pool = pool;
            this.subscriber = subscriber;
            this.acknowledgedNanos = acknowledgedNanos;
            this.request = LookupRequest.newBuilder()
                    .setSubscriberId(ledger.subscriberId(subscriber))
                    .setPoolId(ledger.pool())
                    .setConsistency(Consistency.newBuilder().setToken(token))
                    .build();
        }

        void lookUp() {
            calls.lookup(request, this::onResponse, failure -> retry());
        }

        private void onResponse(LookupResponse response) {
            String respondingRole = response.getAsOfList().stream()
                    .map(AsOf::getRole)
                    .findFirst()
                    .orElse("");
            boolean fromOwnReplica = leads[pool] == respondingRole.equals(LEADER_ROLE);
            if (!fromOwnReplica) {
                unexpectedRoles++;
                retry();
                return;
            }
            record(visibleMicros, acknowledgedNanos);
            role = role.isEmpty() || role.equals(respondingRole) ? respondingRole : SEVERAL_ROLES;
            ledger.checkLookup(subscriber, response.getAllocationsList());
            measurePlainLookup();
        }

        private void retry() {
            if (unexpectedRoles == UNEXPECTED_ROLES_MAX || System.nanoTime() - acknowledgedNanos > TIMEOUT_NANOS) {
                missing.incrementAndGet();
                permits.release();
            } else {
                RETRY_EXECUTOR.execute(this::lookUp);
            }
        }

        /** Repeats the lookup, which no longer has to wait, to measure the cost of the call alone. */
        private void measurePlainLookup() {
            long start = System.nanoTime();
            calls.lookup(
                    request,
                    response -> {
                        record(plainLookupMicros, start);
                        permits.release();
                    },
                    failure -> permits.release());
        }
    }
}
