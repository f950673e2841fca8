package io.nexus.cli.bench.workload;

import io.nexus.cli.bench.fleet.FleetNode;
import io.nexus.cli.bench.load.FunctionJob;
import io.nexus.cli.bench.load.Job;
import io.nexus.cli.bench.load.LoadModel;
import io.nexus.cli.bench.load.RunLimits;
import io.nexus.cli.common.Plurals;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Measures replication lag. It allocates at a fixed rate and, for a sample of the writes, times the interval from the
 * acknowledgement until each node returns the write from its own replica.
 */
final class SyncWorkload implements Workload {
    private static final double DEFAULT_CALLS_PER_SECOND = 200;
    private static final double SAMPLES_PER_SECOND = 25;

    @Override
    public void run(WorkloadContext context) throws InterruptedException {
        WorkloadPlan plan = context.plan();
        double rate = plan.loadModel() instanceof LoadModel.Open open ? open.perSecond() : DEFAULT_CALLS_PER_SECOND;

        long calls = plan.count() + plan.warmupCount();
        CheckedCalls checked = context.createPools(calls, calls);
        AtomicLong next = new AtomicLong();
        context.warmUp(FunctionJob.of("allocate", ticket -> allocate(checked, next, ticket, List.of(), 1)));
        measure(context, checked, next, rate);
    }

    /** @param next numbers the subscribers, which are striped over the pools */
    static void measure(WorkloadContext context, CheckedCalls checked, AtomicLong next, double rate)
            throws InterruptedException {
        WorkloadPlan plan = context.plan();
        LoadModel loadModel =
                new LoadModel.Open(rate, Math.max(1_024, plan.loadModel().inFlight()));
        long sampleInterval = Math.max(1, Math.round(rate / SAMPLES_PER_SECOND));
        List<String> leaders = leaders(context, checked); // Read after the warm-up: a new cluster still moves leaders.
        List<VisibilityProbe> probes = probes(context, leaders);
        Job job = FunctionJob.of("allocate", ticket -> allocate(checked, next, ticket, probes, sampleInterval));
        context.measure("sync", job, loadModel, new RunLimits(plan.duration(), plan.count(), plan.drain()));
        context.progress().step("wait for the last writes to become visible");
        for (VisibilityProbe probe : probes) {
            probe.finish();
            context.report().add(probe.row());
            if (probe.skipped() > 0) {
                context.report()
                        .note(probe.node().name() + ": " + Plurals.count(probe.skipped(), "write was", "writes were")
                                + " not sampled, because too many samples were in flight.");
            }
        }
        if (!leaders(context, checked).equals(leaders)) {
            context.report()
                    .note("A segment leader changed. Later writes count as missing on the old and the new leader.");
        }
    }

    private static List<VisibilityProbe> probes(WorkloadContext context, List<String> leaders) {
        return context.fleet().nodes().stream()
                .map(node -> new VisibilityProbe(node, context.fleet().calls(node), ledBy(node, leaders)))
                .toList();
    }

    /** Returns the node id of each pool's current segment leader. */
    private static List<String> leaders(WorkloadContext context, CheckedCalls checked) {
        return IntStream.range(0, checked.pools())
                .mapToObj(pool -> context.pools().leaderId(checked.ledger(pool)))
                .toList();
    }

    /** Returns for each pool whether the node leads its segment. */
    private static boolean[] ledBy(FleetNode node, List<String> leaders) {
        boolean[] leads = new boolean[leaders.size()];
        for (int i = 0; i < leads.length; i++) {
            leads[i] = leaders.get(i).equals(node.id());
        }
        return leads;
    }

    private static void allocate(
            CheckedCalls checked,
            AtomicLong next,
            Job.Ticket ticket,
            List<VisibilityProbe> probes,
            long sampleInterval) {
        long number = next.getAndIncrement();
        int pool = (int) (number % checked.pools());
        int subscriber = (int) (number / checked.pools());
        checked.allocate(pool, subscriber, 0, ticket, 0, response -> {
            if (number / checked.pools() % sampleInterval == pool * sampleInterval / checked.pools()) {
                long now = System.nanoTime();
                probes.forEach(probe -> probe.track(checked.ledger(pool), pool, subscriber, response.getToken(), now));
            }
        });
    }
}
