package io.nexus.cli.bench;

import io.nexus.api.client.ClientSecurity;
import io.nexus.cli.bench.fleet.Fleet;
import io.nexus.cli.bench.fleet.FleetNode;
import io.nexus.cli.bench.report.BenchReport;
import io.nexus.cli.bench.verify.Verification;
import io.nexus.cli.bench.workload.NodeControl;
import io.nexus.cli.bench.workload.ProgressListener;
import io.nexus.cli.bench.workload.Workload;
import io.nexus.cli.bench.workload.WorkloadContext;
import io.nexus.cli.bench.workload.WorkloadPlan;
import io.nexus.cli.command.bench.Workloads;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Runs one workload against a cluster and returns its report.
 *
 * @param servers the nodes' gRPC addresses
 * @param security the TLS settings and credentials for all connections
 * @param connections the number of connections to each node
 * @param keep whether the user asked to leave the benchmark's pools in the cluster
 * @param cleanUp false if the cluster is discarded after the run, which makes deleting its pools unnecessary
 */
public record BenchRun(
        Workloads workload,
        WorkloadPlan plan,
        List<String> servers,
        ClientSecurity security,
        int connections,
        boolean keep,
        boolean cleanUp) {

    /**
     * Connects to the cluster and runs the workload.
     *
     * @param nodeControl stops and starts nodes, or null if the benchmark did not start the cluster
     */
    public BenchReport run(ProgressListener progress, @Nullable NodeControl nodeControl) throws InterruptedException {
        return run(Workload.create(workload), progress, nodeControl);
    }

    /** Connects to the cluster and runs the given steps in place of the workload's own. */
    public BenchReport run(Workload steps, ProgressListener progress, @Nullable NodeControl nodeControl)
            throws InterruptedException {
        try (Fleet fleet = Fleet.open(servers, security, connections, plan.callMode(), plan.timeout())) {
            BenchReport report = new BenchReport(
                    workload.toString(),
                    Instant.now(),
                    options(),
                    fleet.nodes().stream().map(FleetNode::name).toList(),
                    new Verification());
            WorkloadContext context = new WorkloadContext(fleet, plan, report, progress, nodeControl);
            try {
                steps.run(context);
            } finally {
                if (cleanUp && !keep) {
                    context.cleanUp();
                }
            }
            return report;
        }
    }

    private Map<String, Object> options() {
        Map<String, Object> options = new LinkedHashMap<>();
        options.put("target", plan.target());
        options.put("calls", plan.callMode().name());
        options.put("connections", connections);
        options.put("secure", !security.isPlaintext());
        options.put("duration_seconds", plan.duration().toMillis() / 1e3);
        options.put("warmup_seconds", plan.warmup().toMillis() / 1e3);
        options.put("count", plan.count());
        options.put("pools", plan.pools());
        options.put("subscribers", plan.subscribers());
        if (plan.bngs() != 0) {
            options.put("bngs", plan.bngs());
        }
        if (plan.blockLength() != 0) {
            options.put("block_length", plan.blockLength());
        }
        options.put("timeout_seconds", plan.timeout().toMillis() / 1e3);
        return options;
    }
}
