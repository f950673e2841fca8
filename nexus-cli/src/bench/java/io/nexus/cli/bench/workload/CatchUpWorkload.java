package io.nexus.cli.bench.workload;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.SegmentStatus;
import io.nexus.api.v1.StatusResponse;
import io.nexus.cli.bench.fleet.FleetNode;
import io.nexus.cli.bench.report.BenchReport.Figure;
import io.nexus.cli.bench.verify.PoolLedger;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Stops a node, writes in its absence, and measures how long the restarted node takes to respond, to become ready and
 * to catch up. The benchmark kills and restarts the node if it started the cluster; otherwise it prompts the user to do
 * so.
 */
final class CatchUpWorkload implements Workload {
    private static final Duration STATUS_TIMEOUT = Duration.ofMillis(500);

    @Override
    public void run(WorkloadContext context) throws InterruptedException {
        if (context.fleet().nodes().size() < 2) {
            throw new CommandException(ExitCode.USAGE, "The catchup workload needs a cluster of at least two nodes.");
        }
        int subscribers = context.plan().subscribers();
        context.progress().step("create a pool");
        PoolLedger ledger = context.pools().create(1, subscribers, subscribers).get(0);
        FleetNode stopped = chooseNode(context, ledger);
        FleetNode leader = context.fleet().node(context.pools().leaderId(ledger));
        try (NexusClient nodeClient = context.fleet().newClient(stopped, STATUS_TIMEOUT);
                NexusClient leaderClient = context.fleet().newClient(leader, Duration.ofSeconds(5))) {
            stop(context, stopped, nodeClient);
            CheckedCalls calls = new CheckedCalls(
                    List.of(ledger), (pool, number) -> context.fleet().calls(leader));
            context.populate(calls, subscribers, 0);
            Map<Integer, Long> targetPositions = positions(leaderClient.status().join());
            context.report().add(new Figure("allocations while it was away", subscribers, ""));
            start(context, stopped, nodeClient);
            measureCatchUp(context, nodeClient, targetPositions);
        }
    }

    private static FleetNode chooseNode(WorkloadContext context, PoolLedger ledger) {
        String leaderId = context.pools().leaderId(ledger);
        if (!context.plan().node().isEmpty()) {
            FleetNode node = context.fleet().node(context.plan().node());
            if (node.id().equals(leaderId)) {
                context.report().note(node.name() + " led the pool's segment, so the figures include an election.");
            }
            return node;
        }
        return context.fleet().nodes().stream()
                .filter(node -> !node.id().equals(leaderId))
                .reduce((first, second) -> second)
                .orElseThrow();
    }

    private static void stop(WorkloadContext context, FleetNode node, NexusClient nodeClient) {
        if (context.nodeControl().isPresent()) {
            context.progress().step("kill " + node.name());
            context.nodeControl().get().kill(node.name());
            return;
        }
        context.progress().step("waiting: stop " + node.name() + " now");
        NodePolling.await(() -> NodePolling.status(nodeClient).isEmpty(), node.name() + " was not stopped");
    }

    private static void start(WorkloadContext context, FleetNode node, NexusClient nodeClient) {
        if (context.nodeControl().isPresent()) {
            context.progress().step("start " + node.name());
            context.nodeControl().get().start(node.name());
            return;
        }
        context.progress().step("waiting: start " + node.name() + " again now");
        NodePolling.await(() -> NodePolling.status(nodeClient).isPresent(), node.name() + " was not started again");
        context.report()
                .note("The times count from the node's first response, because the benchmark did not start it.");
    }

    private static void measureCatchUp(
            WorkloadContext context, NexusClient nodeClient, Map<Integer, Long> targetPositions) {
        long start = System.nanoTime();
        double[] secondsUntil = {-1, -1, -1}; // Seconds until the node responds, is ready and has caught up.
        NodePolling.await(
                () -> {
                    StatusResponse status = NodePolling.status(nodeClient).orElse(null);
                    double now = (System.nanoTime() - start) / 1e9;
                    if (status != null) {
                        recordOnce(secondsUntil, 0, now);
                        if (status.getReady()) {
                            recordOnce(secondsUntil, 1, now);
                        }
                        if (reached(positions(status), targetPositions)) {
                            recordOnce(secondsUntil, 2, now);
                        }
                    }
                    return secondsUntil[1] >= 0 && secondsUntil[2] >= 0;
                },
                "The node did not catch up");
        // The figures' names identify them in the JSON report. The last one is the time to catch up.
        context.report().add(new Figure("first answer after its start", secondsUntil[0], "s"));
        context.report().add(new Figure("ready after its start", secondsUntil[1], "s"));
        context.report().add(new Figure("level with what was written after its start", secondsUntil[2], "s"));
    }

    private static void recordOnce(double[] secondsUntil, int milestone, double now) {
        if (secondsUntil[milestone] < 0) {
            secondsUntil[milestone] = now;
        }
    }

    /** Returns the node's feed sequence number for each segment. */
    private static Map<Integer, Long> positions(StatusResponse status) {
        Map<Integer, Long> positions = new HashMap<>();
        for (SegmentStatus segment : status.getSegmentsList()) {
            positions.put(segment.getSegment(), segment.getSeq());
        }
        return positions;
    }

    static boolean reached(Map<Integer, Long> positions, Map<Integer, Long> targetPositions) {
        return targetPositions.entrySet().stream()
                .allMatch(target -> positions.getOrDefault(target.getKey(), -1L) >= target.getValue());
    }
}
