package io.nexus.cli.bench;

import com.sun.management.OperatingSystemMXBean;
import io.nexus.api.client.ClientSecurity;
import io.nexus.cli.bench.workload.NodeControl;
import io.nexus.cli.local.DataDirectories;
import io.nexus.cli.local.LocalCluster;
import io.nexus.cli.local.LocalSecurity;
import io.nexus.cli.local.NodeProcess;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of node processes on the loopback interface, started for one benchmark run. A shutdown hook kills the nodes
 * if this JVM exits first.
 */
public final class BenchCluster implements NodeControl, AutoCloseable {
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(3);
    private static final long SMALL_NODE_MIB = 2_048;

    private final LocalCluster cluster;
    private final @Nullable LocalSecurity credentials;
    private final NodesDirectory dir;
    private final boolean keep;
    private final Thread shutdownHook;

    private BenchCluster(LocalCluster cluster, @Nullable LocalSecurity credentials, NodesDirectory dir, boolean keep) {
        this.credentials = credentials;
        this.cluster = cluster;
        this.dir = dir;
        this.keep = keep;
        this.shutdownHook = new Thread(() -> cluster.nodes().forEach(NodeProcess::kill), "bench-end-nodes");
    }

    /**
     * Starts the nodes and waits until they are ready.
     *
     * @param dir the data directory, or null for a temporary one
     * @param keep whether to keep the data when the cluster is closed
     * @param environment variables that the nodes get in addition to those of this process
     * @param secure whether the nodes use TLS on all ports and require an API key
     */
    public static BenchCluster start(
            int size,
            @Nullable Path dir,
            int basePort,
            Path launcher,
            boolean keep,
            Map<String, String> environment,
            boolean secure) {
        return start(size, dir, basePort, launcher, keep, node -> environment, secure);
    }

    /** Starts nodes whose additional environment variables depend on their number, counted from 0. */
    public static BenchCluster start(
            int size,
            @Nullable Path dir,
            int basePort,
            Path launcher,
            boolean keep,
            IntFunction<Map<String, String>> environment,
            boolean secure) {
        LocalCluster.requireFreePorts(size, basePort);
        NodesDirectory dataDir = NodesDirectory.prepare(dir, size);
        LocalCluster cluster = new LocalCluster(size, dataDir.path(), basePort, launcher, environment);
        LocalSecurity credentials = secure ? cluster.secure(dataDir.createSubdirectory("security")) : null;
        BenchCluster started = new BenchCluster(cluster, credentials, dataDir, keep);
        Runtime.getRuntime().addShutdownHook(started.shutdownHook);
        try {
            cluster.start();
            cluster.awaitReady(READY_TIMEOUT, text -> {});
            return started;
        } catch (RuntimeException e) {
            cluster.nodes().forEach(NodeProcess::kill); // Keep the logs for diagnosis.
            throw e;
        }
    }

    /** Returns the environment variables that set the number of segments. A count of 0 keeps the nodes' default. */
    public static Map<String, String> segmentsEnvironment(int count) {
        return count == 0 ? Map.of() : Map.of("NEXUS_SEGMENTS", Integer.toString(count));
    }

    /**
     * Returns the value of {@code NEXUS_NODES_PER_MACHINE} with which the launcher sizes each node for at most 2 GiB.
     */
    public static long sharesOf2GiB(int size) {
        return Math.max(size, (machineMib() + SMALL_NODE_MIB - 1) / SMALL_NODE_MIB);
    }

    public static long machineMib() {
        return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize() >> 20;
    }

    public List<NodeProcess> nodes() {
        return cluster.nodes();
    }

    public List<String> servers() {
        return cluster.servers();
    }

    /** Returns the settings with which a client reaches the nodes as an admin. */
    public ClientSecurity security() {
        return credentials == null ? ClientSecurity.plaintext() : credentials.clientSecurity();
    }

    @Override
    public double cpuSeconds() {
        return cluster.nodes().stream()
                .flatMap(node -> node.handle().stream())
                .flatMap(handle -> handle.info().totalCpuDuration().stream())
                .mapToDouble(used -> used.toNanos() / 1e9)
                .sum();
    }

    @Override
    public void kill(String name) {
        cluster.node(name).kill();
    }

    @Override
    public void start(String name) {
        cluster.node(name).start();
    }

    @Override
    public void pauseAll() {
        cluster.nodes().stream().filter(NodeProcess::running).forEach(NodeProcess::pause);
    }

    @Override
    public void resumeAll() {
        cluster.nodes().stream().filter(NodeProcess::running).forEach(NodeProcess::resume);
    }

    @Override
    public List<String> exitedNodes() {
        return cluster.nodes().stream()
                .filter(node -> !node.running())
                .map(NodeProcess::name)
                .toList();
    }

    /** Stops the nodes. Their data is removed unless it is to be kept or a node did not stop cleanly. */
    @Override
    public void close() {
        boolean stoppedCleanly = cluster.stop();
        Runtime.getRuntime().removeShutdownHook(shutdownHook);
        if (stoppedCleanly && !keep) {
            if (credentials != null) {
                DataDirectories.remove(credentials.dir());
            }
            dir.remove();
        }
    }
}
