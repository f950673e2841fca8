package io.nexus.cli.bench.workload;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.StatusResponse;
import io.nexus.cli.bench.fleet.FleetNode;
import io.nexus.cli.bench.load.FunctionJob;
import io.nexus.cli.bench.load.Job;
import io.nexus.cli.bench.report.BenchReport.Figure;
import io.nexus.cluster.metrics.MetricNames;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Measures how a cluster's speed and size change when its leases grow tenfold. It runs the same phases with a tenth of
 * the subscribers and with all of them. If the benchmark started the cluster, it finally kills and restarts a node.
 */
final class ScaleWorkload implements Workload {
    private static final int GROWTH_FACTOR = 10;
    private static final long TTL_SECONDS = 86_400;
    private static final double MIB = 1 << 20;
    private static final Duration STATUS_TIMEOUT = Duration.ofMillis(500);

    private record Rates(double lookups, double renewals, double allocations) {}

    @Override
    public void run(WorkloadContext context) throws InterruptedException {
        WorkloadPlan plan = context.plan();
        int all = plan.subscribers();
        int tenth = Math.max(1, all / GROWTH_FACTOR);
        long capacity = all + 2 * (plan.count() / plan.pools() + 1);
        CheckedCalls calls = context.createPools(capacity, capacity);
        Job allocate = new NewSubscriberJob(calls, all);

        context.populate(calls, tenth, TTL_SECONDS);
        context.warmUp(renew(calls, tenth, TTL_SECONDS));
        context.warmUp(lookUp(calls, tenth));
        Rates small = measure(context, "a tenth", calls, tenth, 2 * TTL_SECONDS, allocate);
        context.populate(calls, tenth, all, TTL_SECONDS);
        Rates large = measure(context, "all", calls, all, 3 * TTL_SECONDS, allocate);

        context.report().add(new Figure("lookup rate kept", 100 * large.lookups / small.lookups, "%"));
        context.report().add(new Figure("renewal rate kept", 100 * large.renewals / small.renewals, "%"));
        context.report().add(new Figure("allocation rate kept", 100 * large.allocations / small.allocations, "%"));
        context.nodeControl().ifPresent(control -> restartLastNode(context, control));
    }

    private static Rates measure(
            WorkloadContext context, String size, CheckedCalls calls, int subscribers, long ttlSeconds, Job allocate)
            throws InterruptedException {
        Rates rates = new Rates(
                context.measure("look up, " + size, lookUp(calls, subscribers)).perSecond(),
                context.measure("renew, " + size, renew(calls, subscribers, ttlSeconds))
                        .perSecond(),
                context.measure("allocate, " + size, allocate).perSecond());
        context.largestMetric(MetricNames.PROCESS_RSS)
                .ifPresent(bytes -> context.report().add(new Figure("resident memory, " + size, bytes / MIB, "MiB")));
        context.largestMetric(MetricNames.STORE_SIZE)
                .ifPresent(bytes -> context.report().add(new Figure("store on disk, " + size, bytes / MIB, "MiB")));
        return rates;
    }

    private static Job lookUp(CheckedCalls calls, int subscribers) {
        return FunctionJob.of(
                "by subscriber",
                ticket -> calls.lookup(randomBelow(calls.pools()), randomBelow(subscribers), ticket, 0));
    }

    /** The TTL must exceed all earlier ones, because a renewal that does not extend the lease writes nothing. */
    private static Job renew(CheckedCalls calls, int subscribers, long ttlSeconds) {
        return FunctionJob.of("renew", ticket -> {
            long ttl = ttlSeconds + 1 + ticket.number() % TTL_SECONDS;
            calls.renew(randomBelow(calls.pools()), randomBelow(subscribers), ttl, ticket, 0);
        });
    }

    private static void restartLastNode(WorkloadContext context, NodeControl control) {
        List<FleetNode> nodes = context.fleet().nodes();
        FleetNode node = nodes.get(nodes.size() - 1);
        context.progress().step("kill and start " + node.name());
        control.kill(node.name());
        long start = System.nanoTime();
        control.start(node.name());
        try (NexusClient client = context.fleet().newClient(node, STATUS_TIMEOUT)) {
            NodePolling.await(
                    () -> NodePolling.status(client)
                            .filter(StatusResponse::getReady)
                            .isPresent(),
                    node.name() + " did not become ready");
        }
        context.report().add(new Figure("ready after its start", (System.nanoTime() - start) / 1e9, "s"));
    }

    private static int randomBelow(int bound) {
        return ThreadLocalRandom.current().nextInt(bound);
    }
}
