package io.nexus.cli.local;

import io.nexus.cli.common.Version;
import io.nexus.server.config.ConfigLoader;
import io.nexus.server.config.NodeConfig;
import io.nexus.server.node.NexusNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Runs a node inside this JVM on free loopback ports, alone or as part of a cluster. Not thread-safe. */
public final class EmbeddedNode implements AutoCloseable {
    private static final long READY_TIMEOUT_NANOS = Duration.ofSeconds(60).toNanos();
    private static final long POLL_INTERVAL_NANOS = Duration.ofMillis(50).toNanos();

    private final Addresses addresses;
    private final @Nullable LocalSecurity security;
    private final NexusNode node;
    private final AtomicReference<String> fatalError = new AtomicReference<>("");

    /** The node's addresses, each as {@code host:port}. */
    private record Addresses(String grpc, String http, String peer, String raft) {}

    /**
     * Starts a one-node cluster and waits until it is ready.
     *
     * @param data the data directory, which may be new or from an earlier run
     * @throws IOException if the node is not ready within a minute
     */
    public EmbeddedNode(Path data) throws IOException {
        this("n1", data, freeAddresses(1).get(0), List.of(), null, Map.of());
        start();
        try {
            awaitReady();
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    private EmbeddedNode(
            String name,
            Path data,
            Addresses addresses,
            List<String> peers,
            @Nullable LocalSecurity security,
            Map<String, String> settings)
            throws IOException {
        this.addresses = addresses;
        this.security = security;
        this.node = new NexusNode(
                config(name, data, peers, settings),
                Version.number(),
                "127.0.0.1",
                (message, cause) -> fatalError.set(message + " " + cause));
    }

    /**
     * Starts a new cluster and waits until every node is ready.
     *
     * @param dir the parent of the nodes' data directories
     * @param settings returns the additional environment variables of each node, counted from 0
     * @throws IOException if a node is not ready within a minute
     */
    public static List<EmbeddedNode> cluster(Path dir, int size, IntFunction<Map<String, String>> settings)
            throws IOException {
        return cluster(dir, freeAddresses(size), null, settings);
    }

    /** Like {@link #cluster}, but with TLS and authentication. The credentials are in {@code dir/security}. */
    public static List<EmbeddedNode> securedCluster(Path dir, int size) throws IOException {
        List<Addresses> addresses = freeAddresses(size);
        LocalSecurity security = LocalSecurity.create(
                dir.resolve("security"),
                IntStream.range(0, size).mapToObj(EmbeddedNode::name).toList(),
                addresses.stream().map(Addresses::grpc).toList());
        return cluster(dir, addresses, security, node -> Map.of());
    }

    private static String name(int index) {
        return "n" + (index + 1);
    }

    private static List<EmbeddedNode> cluster(
            Path dir,
            List<Addresses> addresses,
            @Nullable LocalSecurity security,
            IntFunction<Map<String, String>> settings)
            throws IOException {
        List<String> peers = addresses.stream().map(Addresses::peer).toList();
        List<EmbeddedNode> nodes = new ArrayList<>();
        for (int i = 0; i < addresses.size(); i++) {
            String name = name(i);
            nodes.add(new EmbeddedNode(name, dir.resolve(name), addresses.get(i), peers, security, settings.apply(i)));
        }
        try {
            for (EmbeddedNode node : nodes) {
                node.start();
            }
            for (EmbeddedNode node : nodes) {
                node.awaitReady();
            }
        } catch (IOException | RuntimeException e) {
            nodes.forEach(EmbeddedNode::close);
            throw e;
        }
        return nodes;
    }

    private void start() throws IOException {
        try {
            node.start();
        } catch (IOException | RuntimeException e) {
            node.close();
            throw e;
        }
    }

    /** Returns the gRPC address as {@code host:port}. */
    public String grpc() {
        return addresses.grpc;
    }

    /** Returns the HTTP address as {@code host:port}. */
    public String http() {
        return addresses.http;
    }

    /** Returns the cluster's credentials, or null if it runs in plaintext. */
    public @Nullable LocalSecurity security() {
        return security;
    }

    @Override
    public void close() {
        node.close();
    }

    private NodeConfig config(String name, Path data, List<String> peers, Map<String, String> settings)
            throws IOException {
        Map<String, String> environment = new HashMap<>(Map.of(
                "NEXUS_PEER_ID",
                name,
                "NEXUS_DATA_DIR",
                data.toString(),
                "NEXUS_GRPC_ADDR",
                addresses.grpc,
                "NEXUS_HTTP_ADDR",
                addresses.http,
                "NEXUS_PEER_ADDR",
                addresses.peer,
                "NEXUS_RAFT_ADDR",
                addresses.raft));
        environment.putAll(settings);
        if (!peers.isEmpty()) {
            environment.put("NEXUS_PEERS", String.join(",", peers));
        }
        if (security != null) {
            environment.putAll(security.environment(name));
        }
        ConfigLoader.Loaded loaded = ConfigLoader.load(null, environment, "127.0.0.1");
        NodeConfig config = loaded.config();
        if (config == null) {
            throw new IOException(String.join("; ", loaded.errors()));
        }
        return config;
    }

    private static List<Addresses> freeAddresses(int nodes) throws IOException {
        List<Addresses> addresses = new ArrayList<>();
        for (int i = 0; i < nodes; i++) {
            addresses.add(new Addresses(reserveAddress(), reserveAddress(), reserveAddress(), reserveAddress()));
        }
        return addresses;
    }

    /**
     * Leaves a free port in the TCP state TIME-WAIT. For a minute, the kernel then gives it to no process that asks for any free
     * port, while the node can still bind it by its number.
     */
    private static String reserveAddress() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket client = new Socket(socket.getInetAddress(), socket.getLocalPort())) {
            socket.accept().close(); // The side that closes first enters TIME-WAIT.
            return "127.0.0.1:" + client.getPort();
        }
    }

    private void awaitReady() throws IOException {
        long deadline = System.nanoTime() + READY_TIMEOUT_NANOS;
        while (!node.ready()) {
            String error = String.valueOf(fatalError.get());
            if (!error.isEmpty()) {
                throw new IOException(error);
            }
            if (System.nanoTime() - deadline > 0) {
                throw new IOException("The node did not become ready within a minute.");
            }
            LockSupport.parkNanos(POLL_INTERVAL_NANOS);
        }
    }
}
