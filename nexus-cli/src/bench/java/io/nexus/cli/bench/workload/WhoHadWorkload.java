package io.nexus.cli.bench.workload;

import io.nexus.api.v1.Tenure;
import io.nexus.api.v1.WhoHadRequest;
import io.nexus.cli.bench.fleet.Fleet;
import io.nexus.cli.bench.load.FunctionJob;
import io.nexus.cli.bench.load.Job;
import io.nexus.cli.bench.report.BenchReport;
import io.nexus.cli.bench.verify.PoolLedger;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Measures history lookups, for one point in time and for all time. To build up history, each subscriber keeps its
 * address and moves from BNG to BNG, which adds one entry per move.
 */
final class WhoHadWorkload implements Workload {
    /** The number of history entries per address, including the current allocation. */
    private static final int ENTRIES_PER_ADDRESS = 10;

    private static final long TTL_SECONDS = 604_800;

    /** The period from the first subscriber's first move to its last, by the clock of the segment's log. */
    private record Span(long fromMillis, long toMillis) {
        long randomTime() {
            return ThreadLocalRandom.current().nextLong(fromMillis, Math.max(fromMillis + 1, toMillis));
        }
    }

    @Override
    public void run(WorkloadContext context) throws InterruptedException {
        int subscribers = context.plan().subscribers();
        CheckedCalls calls = context.createPools(subscribers, subscribers);
        int pools = calls.pools();
        context.populate(calls, subscribers, TTL_SECONDS);
        for (int i = 1; i < ENTRIES_PER_ADDRESS; i++) {
            String bngId = "bng-" + i;
            context.prepare(
                    "move all to " + bngId,
                    (long) subscribers * pools,
                    (number, ticket) ->
                            calls.renew((int) (number % pools), (int) (number / pools), TTL_SECONDS, bngId, ticket, 0));
        }
        List<Span> spans = new ArrayList<>();
        for (int pool = 0; pool < pools; pool++) {
            spans.add(span(context, calls.ledger(pool)));
        }
        context.report()
                .add(new BenchReport.Figure(
                        "intervals of history", (double) subscribers * pools * ENTRIES_PER_ADDRESS, ""));
        Job pointInTime = FunctionJob.of("whohad, at a time", ticket -> {
            int pool = randomBelow(pools);
            long at = spans.get(pool).randomTime();
            calls.whoHad(pool, randomBelow(subscribers), at, at + 1, 1, ticket, 0);
        });
        Job allTime = FunctionJob.of(
                "whohad, ever",
                ticket -> calls.whoHad(
                        randomBelow(pools),
                        randomBelow(subscribers),
                        0,
                        Long.MAX_VALUE,
                        ENTRIES_PER_ADDRESS,
                        ticket,
                        0));
        context.warmUp(pointInTime);
        context.measure("at a time", pointInTime);
        context.measure("ever", allTime);
    }

    /**
     * Returns a period in which every subscriber held its address: all had one before the first move, and none released
     * it.
     */
    private static Span span(WorkloadContext context, PoolLedger ledger) {
        WhoHadRequest first = WhoHadRequest.newBuilder()
                .setIp(ledger.address(0))
                .setSpace(ledger.space())
                .setToMs(Long.MAX_VALUE)
                .build();
        List<Tenure> entries =
                Fleet.await(() -> context.fleet().admin().whoHad(first).join()).getTenuresList();
        return new Span(
                entries.get(0).getToMs(), entries.get(entries.size() - 1).getFromMs());
    }

    private static int randomBelow(int bound) {
        return ThreadLocalRandom.current().nextInt(bound);
    }
}
