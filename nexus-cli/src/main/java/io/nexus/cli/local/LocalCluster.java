package io.nexus.cli.local;

import io.nexus.api.client.ClientSettings;
import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.SegmentStatus;
import io.nexus.api.v1.StatusResponse;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/** Manages a cluster of node processes on this machine. Not thread-safe. */
public final class LocalCluster {
    private static final long POLL_INTERVAL_NANOS = 200_000_000;

    private final List<NodeProcess> nodes = new ArrayList<>();

    /**
     * Configures the nodes without starting them.
     *
     * @param basePort node i, counted from 0, uses four ports starting at {@code basePort + 10 * i}
     * @param extraEnvironment additional environment variables for every node
     */
    public LocalCluster(int size, Path dir, int basePort, Path launcher, Map<String, String> extraEnvironment) {
        this(size, dir, basePort, launcher, node -> extraEnvironment);
    }

    /** Configures nodes whose additional environment variables depend on their number. */
    public LocalCluster(
            int size, Path dir, int basePort, Path launcher, IntFunction<Map<String, String>> extraEnvironment) {
        List<Integer> peerPorts = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            peerPorts.add(basePort + 10 * i + 2);
        }
        for (int i = 0; i < size; i++) {
            String name = "n" + (i + 1);
            nodes.add(new NodeProcess(
                    name, dir.resolve(name), basePort + 10 * i, peerPorts, launcher, extraEnvironment.apply(i)));
        }
    }

    /** Wraps nodes that are already configured. */
    public LocalCluster(List<NodeProcess> nodes) {
        this.nodes.addAll(nodes);
    }

    /**
     * Makes all nodes use TLS and authentication from their next start.
     *
     * @param dir the directory for the CA, the certificates and the admin profile; existing ones are kept
     */
    public LocalSecurity secure(Path dir) {
        LocalSecurity security =
                LocalSecurity.create(dir, nodes.stream().map(NodeProcess::name).toList(), servers());
        nodes.forEach(node -> node.secure(security));
        return security;
    }

    public List<NodeProcess> nodes() {
        return List.copyOf(nodes);
    }

    public NodeProcess node(String name) {
        return nodes.stream()
                .filter(node -> node.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("Unknown node: " + name));
    }

    public List<String> servers() {
        return nodes.stream().map(NodeProcess::grpcAddress).toList();
    }

    /** Throws if one of the cluster's ports is in use. */
    public static void requireFreePorts(int size, int basePort) {
        for (int i = 0; i < size; i++) {
            for (int offset = 0; offset < 4; offset++) {
                int port = basePort + 10 * i + offset;
                try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                    probe.setReuseAddress(true);
                } catch (IOException e) {
                    throw new CommandException(
                            ExitCode.REFUSED,
                            "Port " + port
                                    + " on 127.0.0.1 is in use. Stop the process that uses it, or choose other ports with --base-port.");
                }
            }
        }
    }

    public void start() {
        nodes.forEach(NodeProcess::start);
    }

    /** Waits until every running node is ready. If one exits or times out, the exception names its log file. */
    public void awaitReady(Duration timeout, Consumer<String> progress) {
        long deadline = System.nanoTime() + timeout.toNanos();
        for (NodeProcess node : nodes) {
            if (node.running()) {
                awaitReady(node, deadline, progress);
            }
        }
    }

    /** Waits until one node is ready. */
    public void awaitReady(NodeProcess node, Duration timeout) {
        awaitReady(node, System.nanoTime() + timeout.toNanos(), text -> {});
    }

    private static void awaitReady(NodeProcess node, long deadline, Consumer<String> progress) {
        String last = "";
        // One connection serves all polls, because TLS handshakes would slow the node's start.
        try (NexusClient client = client(node)) {
            while (System.nanoTime() < deadline) {
                if (!node.running()) {
                    throw new CommandException(
                            ExitCode.FAILED, "Node " + node.name() + " has exited. See " + node.log());
                }
                try {
                    StatusResponse status = client.status().join();
                    if (status.getReady()) {
                        return;
                    }
                    last = String.join("; ", status.getNotReadyBecauseList());
                } catch (CompletionException e) {
                    last = "it does not respond yet";
                }
                progress.accept(node.name() + ": " + last);
                LockSupport.parkNanos(POLL_INTERVAL_NANOS);
            }
        }
        throw new CommandException(
                ExitCode.UNAVAILABLE, "Node " + node.name() + " is not ready (" + last + "). See " + node.log());
    }

    public static StatusResponse status(NodeProcess node) {
        try (NexusClient client = client(node)) {
            return client.status().join();
        }
    }

    private static NexusClient client(NodeProcess node) {
        return new NexusClient(ClientSettings.only(List.of(node.grpcAddress()), Duration.ofSeconds(2))
                .withSecurity(node.clientSecurity()));
    }

    /** Returns whether every running node has the same position and digest in every segment. */
    private boolean isConverged() {
        List<List<String>> views = new ArrayList<>();
        for (NodeProcess node : nodes) {
            if (node.running()) {
                try {
                    views.add(status(node).getSegmentsList().stream()
                            .map(LocalCluster::content)
                            .toList());
                } catch (CompletionException e) {
                    return false;
                }
            }
        }
        return views.stream().distinct().count() <= 1;
    }

    private static String content(SegmentStatus segment) {
        return segment.getSegment() + "@" + segment.getIncarnation() + "/" + segment.getSeq() + "="
                + segment.getDigest();
    }

    /** Waits until the replicas have converged, and returns false on timeout. */
    public boolean awaitConvergence(Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (System.nanoTime() < deadline) {
            if (isConverged()) {
                return true;
            }
            LockSupport.parkNanos(POLL_INTERVAL_NANOS);
        }
        return false;
    }

    /** Stops all nodes gracefully, and returns false if one had to be killed. */
    public boolean stop() {
        nodes.forEach(NodeProcess::terminate);
        boolean graceful = true;
        for (NodeProcess node : nodes) {
            graceful &= node.stop();
        }
        return graceful;
    }
}
