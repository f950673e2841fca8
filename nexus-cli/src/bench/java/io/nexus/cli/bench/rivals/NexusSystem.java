package io.nexus.cli.bench.rivals;

import io.nexus.cli.bench.BenchCluster;
import io.nexus.cli.bench.fleet.BenchPools;
import io.nexus.cli.bench.fleet.Fleet;
import io.nexus.cli.bench.load.Job;
import io.nexus.cli.bench.verify.PoolLedger;
import io.nexus.cli.bench.verify.Verification;
import io.nexus.cli.bench.workload.StripedCalls;
import io.nexus.cli.command.bench.Benchmarks.PeersOptions;
import io.nexus.cli.command.bench.CallMode;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Runs a three-node Nexus cluster for the comparison. The nodes are called round robin, and every response is verified.
 */
public final class NexusSystem implements Rival {
    private static final int NODES = 3;
    private static final int CONNECTIONS = 2;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final BenchCluster cluster;
    private final Fleet fleet;
    private final Verification verification = new Verification();
    private final StripedCalls calls;
    private final SubscriberJobs jobs;

    /** @param environment the nodes' additional environment variables */
    NexusSystem(PeersOptions options, Path dir, int addresses, CallMode callMode, Map<String, String> environment) {
        this.jobs = new SubscriberJobs(addresses);
        this.cluster =
                BenchCluster.start(NODES, dir, options.basePort(), options.launcher(), false, environment, false);
        try {
            this.fleet = Fleet.open(cluster.servers(), cluster.security(), CONNECTIONS, callMode, TIMEOUT);
            BenchPools pools = new BenchPools(fleet, verification, 0);
            int each = (addresses + options.pools() - 1) / options.pools();
            List<PoolLedger> ledgers = pools.create(options.pools(), each, each);
            this.calls = new StripedCalls(ledgers, fleet.target("any", pools));
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    @Override
    public String version() {
        return "Nexus " + fleet.status().getVersion();
    }

    @Override
    public String durability() {
        return "3 copies, fsync";
    }

    @Override
    public Job allocate() {
        return jobs.allocate(calls::allocate);
    }

    @Override
    public Job lookup() {
        return jobs.lookup(calls::lookup);
    }

    @Override
    public double cpuSeconds() {
        return cluster.cpuSeconds();
    }

    /** Stops the cluster, and throws if any response failed verification. */
    @Override
    public void close() {
        fleet.close();
        cluster.close();
        if (verification.violations() > 0) {
            throw new CommandException(ExitCode.FAILED, verification + ": " + verification.firstViolations());
        }
    }
}
