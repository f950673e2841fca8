package io.nexus.cli.bench.soak;

import io.nexus.cli.bench.BenchCluster;
import io.nexus.cli.bench.fleet.Fleet;
import io.nexus.cli.bench.fleet.FleetNode;
import io.nexus.cli.bench.fleet.HttpCalls;
import io.nexus.cli.bench.fleet.NodeMetrics;
import io.nexus.cli.bench.rivals.NodeEnvironment;
import io.nexus.cli.bench.rivals.login.NexusBackend;
import io.nexus.cli.bench.rivals.login.ProxySettings;
import io.nexus.cli.command.bench.Benchmarks.SoakOptions;
import io.nexus.cli.command.bench.CallMode;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.local.NodeProcess;
import io.nexus.cluster.metrics.MetricNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** The node processes of a soak test, as RADIUS proxies with the heap and caches of a 2 GB machine. */
final class SoakCluster implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(10);
    private static final long READY_POLL_MILLIS = 100;

    private final BenchCluster cluster;
    private final List<FleetNode> endpoints;
    private final HttpCalls http;
    private final NodeMetrics metrics;
    private final String description;

    /** Starts the nodes and creates the pools. */
    SoakCluster(SoakOptions options, Path dir, ProxySettings proxy, AddressPlan plan) {
        long shares = BenchCluster.sharesOf2GiB(options.nodes());
        Map<String, String> common =
                new HashMap<>(NodeEnvironment.withDefaultCompiler(options.segments(), System.getenv()));
        common.put("NEXUS_NODES_PER_MACHINE", Long.toString(shares));
        this.cluster = BenchCluster.start(
                options.nodes(),
                dir,
                options.basePort(),
                options.launcher(),
                true,
                node -> proxy.environment(node, common),
                false);
        try (Fleet fleet = Fleet.open(cluster.servers(), cluster.security(), 1, CallMode.unary, TIMEOUT)) {
            NexusBackend.createPools(fleet, plan.pools(), plan::cidr);
            this.endpoints = fleet.nodes().stream()
                    .sorted(Comparator.comparing(FleetNode::name))
                    .toList();
            this.description = "Nexus " + fleet.status().getVersion() + ", each node sized for "
                    + BenchCluster.machineMib() / shares + " MiB";
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
        this.http = new HttpCalls(cluster.security(), TIMEOUT);
        this.metrics = new NodeMetrics(endpoints, cluster.security());
    }

    String description() {
        return description;
    }

    List<NodeProcess> nodes() {
        return cluster.nodes();
    }

    /** Starts a node again, and returns once its {@code /ready} answers 200. */
    void restart(int node) throws InterruptedException {
        NodeProcess process = nodes().get(node);
        process.start();
        long deadline = System.nanoTime() + READY_TIMEOUT.toNanos();
        while (!http.get(endpoints.get(node), "/ready")
                .handle((response, thrown) -> response != null && response.statusCode() == 200)
                .join()) {
            if (process.exitCode().isPresent() || System.nanoTime() - deadline > 0) {
                throw new CommandException(
                        ExitCode.FAILED, "Node " + process.name() + " did not become ready. See " + process.log());
            }
            TimeUnit.MILLISECONDS.sleep(READY_POLL_MILLIS);
        }
    }

    /** Returns how many reports each node has acknowledged before their commit, since its start. */
    Map<String, Double> uncommittedResponses() {
        return metrics.read(MetricNames.RADIUS_RESPONSES + "{type=\"uncommitted\"}");
    }

    /** Returns a node's resident set size, or nothing if it is down or the system has no {@code /proc}. */
    static Optional<Long> residentMib(NodeProcess node) {
        return node.handle().flatMap(process -> {
            try {
                return Files.readAllLines(Path.of("/proc/" + process.pid(), "status")).stream()
                        .filter(line -> line.startsWith("VmRSS:"))
                        .map(line -> Long.parseLong(line.replaceAll("\\D", "")) >> 10)
                        .findFirst();
            } catch (IOException e) {
                return Optional.empty();
            }
        });
    }

    @Override
    public void close() {
        cluster.close();
    }
}
