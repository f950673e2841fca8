package io.nexus.cli.bench;

import io.nexus.cli.bench.workload.NodeSwitch;
import io.nexus.cli.local.LocalCluster;
import io.nexus.cli.local.NodeProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Node processes on loopback in a directory of their own, for one run. They end with this process, however it ends. */
public final class OwnCluster implements NodeSwitch, AutoCloseable {
    private static final Duration READY_MAX = Duration.ofSeconds(180);

    private final LocalCluster cluster;
    private final NodesDirectory dir;
    private final boolean keep;
    private final Thread atExit;

    private OwnCluster(LocalCluster cluster, NodesDirectory dir, boolean keep) {
        this.cluster = cluster;
        this.dir = dir;
        this.keep = keep;
        this.atExit = new Thread(() -> cluster.nodes().forEach(NodeProcess::kill), "bench-end-nodes");
    }

    /**
     * Starts the nodes and waits until they are ready.
     *
     * @param dir null: a temporary one
     * @param keep leave the directory where it is in the end
     */
    public static OwnCluster start(int size, @Nullable Path dir, int basePort, Path launcher, boolean keep) {
        return start(size, dir, basePort, launcher, keep, Map.of());
    }

    /** @param environment of the nodes, beside this process' own */
    public static OwnCluster start(
            int size, @Nullable Path dir, int basePort, Path launcher, boolean keep, Map<String, String> environment) {
        LocalCluster.requireFreePorts(size, basePort);
        NodesDirectory place = NodesDirectory.take(dir, size);
        LocalCluster cluster = new LocalCluster(size, place.path(), basePort, launcher, environment);
        OwnCluster own = new OwnCluster(cluster, place, keep);
        Runtime.getRuntime().addShutdownHook(own.atExit);
        try {
            cluster.start();
            cluster.awaitReady(READY_MAX, text -> {});
            return own;
        } catch (RuntimeException e) {
            cluster.nodes().forEach(NodeProcess::kill); // the logs stay for whoever wants to know why
            throw e;
        }
    }

    /**
     * For the environment of the nodes.
     *
     * @param count 0: as many as a node has that was told nothing
     */
    public static Map<String, String> segments(int count) {
        return count == 0 ? Map.of() : Map.of("NEXUS_SEGMENTS", Integer.toString(count));
    }

    public List<String> servers() {
        return cluster.servers();
    }

    /** Of all its processes so far. */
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

    /** Ends the nodes and removes their data, and nothing else. */
    @Override
    public void close() {
        boolean orderly = cluster.stop();
        Runtime.getRuntime().removeShutdownHook(atExit);
        if (orderly && !keep) {
            dir.remove();
        }
    }
}
