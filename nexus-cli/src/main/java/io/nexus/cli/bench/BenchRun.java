package io.nexus.cli.bench;

import io.nexus.cli.bench.fleet.Fleet;
import io.nexus.cli.bench.fleet.FleetNode;
import io.nexus.cli.bench.report.BenchReport;
import io.nexus.cli.bench.verify.Verdict;
import io.nexus.cli.bench.workload.NodeSwitch;
import io.nexus.cli.bench.workload.Plan;
import io.nexus.cli.bench.workload.Session;
import io.nexus.cli.bench.workload.Watching;
import io.nexus.cli.bench.workload.Workloads;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Runs one workload against a cluster and returns its report.
 *
 * @param servers the nodes' gRPC addresses
 * @param connections the number of connections to each node
 * @param keep whether the user asked to leave the benchmark's pools in the cluster
 * @param cleanUp false if the cluster is discarded after the run, which makes deleting its pools unnecessary
 */
public record BenchRun(
        Workloads workload, Plan plan, List<String> servers, int connections, boolean keep, boolean cleanUp) {

    /**
     * Connects to the cluster and runs the workload.
     *
     * @param nodeSwitch stops and starts nodes, or null if the benchmark did not start the cluster
     */
    public BenchReport run(Watching watching, @Nullable NodeSwitch nodeSwitch) throws InterruptedException {
        try (Fleet fleet = Fleet.open(servers, connections, plan.carriage(), plan.timeout())) {
            BenchReport report = new BenchReport(
                    workload.toString(),
                    Instant.now(),
                    options(),
                    fleet.nodes().stream().map(FleetNode::name).toList(),
                    new Verdict());
            Session session = new Session(fleet, plan, report, watching, nodeSwitch);
            try {
                workload.make().run(session);
            } finally {
                if (cleanUp && !keep) {
                    session.cleanUp();
                }
            }
            return report;
        }
    }

    private Map<String, Object> options() {
        Map<String, Object> options = new LinkedHashMap<>();
        options.put("target", plan.target());
        options.put("calls", plan.carriage().name());
        options.put("connections", connections);
        options.put("duration_seconds", plan.duration().toMillis() / 1e3);
        options.put("warmup_seconds", plan.warmup().toMillis() / 1e3);
        options.put("count", plan.count());
        options.put("pools", plan.pools());
        options.put("subscribers", plan.subscribers());
        options.put("timeout_seconds", plan.timeout().toMillis() / 1e3);
        return options;
    }
}
