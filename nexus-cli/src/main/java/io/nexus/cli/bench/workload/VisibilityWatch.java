package io.nexus.cli.bench.workload;

import io.nexus.api.v1.AsOf;
import io.nexus.api.v1.Consistency;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.LookupResponse;
import io.nexus.cli.bench.fleet.Calls;
import io.nexus.cli.bench.fleet.FleetNode;
import io.nexus.cli.bench.report.BenchReport.Visibility;
import io.nexus.cli.bench.verify.PoolBook;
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
final class VisibilityWatch {
    private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int FOLLOWED_MAX = 512;
    private static final long MICROS_MAX = TimeUnit.MINUTES.toMicros(1);
    private static final Executor AFTER_A_PAUSE = CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS);
    /**
     * A node waits far longer than replication should take, so this many responses from the wrong role mean a new
     * leader.
     */
    private static final int OTHERS_WORDS_MAX = 3;

    private static final String OWNER = "owner";
    private static final String SEVERAL = "several";

    private final FleetNode node;
    private final Calls calls;
    private final boolean[] owns;
    private final Semaphore free = new Semaphore(FOLLOWED_MAX);
    private final Histogram seen = new ConcurrentHistogram(MICROS_MAX, 3);
    private final Histogram floor = new ConcurrentHistogram(MICROS_MAX, 3);
    private final AtomicLong missing = new AtomicLong();
    private final AtomicLong skipped = new AtomicLong();
    private volatile String role = "";

    /**
     * @param owns for each pool, whether the node leads its segment
     */
    VisibilityWatch(FleetNode node, Calls calls, boolean[] owns) {
        this.node = node;
        this.calls = calls;
        this.owns = owns.clone();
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
    void follow(PoolBook book, int pool, int subscriber, String token, long acknowledgedNanos) {
        if (free.tryAcquire()) {
            new Followed(book, pool, subscriber, token, acknowledgedNanos).ask();
        } else {
            skipped.incrementAndGet();
        }
    }

    /** Waits, with a timeout, until no tracked write is in flight. */
    void finish() throws InterruptedException {
        free.tryAcquire(FOLLOWED_MAX, 2 * LIMIT_NANOS, TimeUnit.NANOSECONDS);
    }

    Visibility row() {
        return new Visibility(
                node.name(),
                role,
                seen.getTotalCount(),
                missing.get(),
                seen.getValueAtPercentile(50) / 1e3,
                seen.getValueAtPercentile(99) / 1e3,
                seen.getMaxValue() / 1e3,
                floor.getValueAtPercentile(50) / 1e3);
    }

    private static void record(Histogram histogram, long sinceNanos) {
        histogram.recordValue(Math.min(MICROS_MAX, (System.nanoTime() - sinceNanos) / 1_000));
    }

    /** One write that is not yet visible on the node. */
    private final class Followed {
        private final PoolBook book;
        private final int pool;
        private final int subscriber;
        private final LookupRequest request;
        private final long acknowledgedNanos;
        private int othersWords; // Needs no lock: the lookups run one after another.

        Followed(PoolBook book, int pool, int subscriber, String token, long acknowledgedNanos) {
            this.book = book;
            this.pool = pool;
            this.subscriber = subscriber;
            this.acknowledgedNanos = acknowledgedNanos;
            this.request = LookupRequest.newBuilder()
                    .setSubscriberId(book.name(subscriber))
                    .setPoolId(book.pool())
                    .setConsistency(Consistency.newBuilder().setToken(token))
                    .build();
        }

        void ask() {
            calls.lookup(request, this::answered, failure -> askAgain());
        }

        private void answered(LookupResponse answer) {
            String from =
                    answer.getAsOfList().stream().map(AsOf::getRole).findFirst().orElse("");
            boolean itsOwnWord = owns[pool] == from.equals(OWNER);
            if (!itsOwnWord) {
                othersWords++;
                askAgain();
                return;
            }
            record(seen, acknowledgedNanos);
            role = role.isEmpty() || role.equals(from) ? from : SEVERAL;
            book.found(subscriber, answer.getAllocationsList());
            askForTheFloor();
        }

        private void askAgain() {
            if (othersWords == OTHERS_WORDS_MAX || System.nanoTime() - acknowledgedNanos > LIMIT_NANOS) {
                missing.incrementAndGet();
                free.release();
            } else {
                AFTER_A_PAUSE.execute(this::ask);
            }
        }

        /** Repeats the lookup, which no longer has to wait, to measure the cost of the call alone. */
        private void askForTheFloor() {
            long start = System.nanoTime();
            calls.lookup(
                    request,
                    answer -> {
                        record(floor, start);
                        free.release();
                    },
                    failure -> free.release());
        }
    }
}
