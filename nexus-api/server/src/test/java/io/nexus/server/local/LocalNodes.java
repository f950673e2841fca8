package io.nexus.server.local;

import io.nexus.api.client.NexusClient;
import io.nexus.cluster.membership.identity.JoinInstruction;
import io.nexus.cluster.membership.identity.JoinInstructionFile;
import io.nexus.crdt.TestPorts;
import io.nexus.server.config.ConfigLoader;
import io.nexus.server.config.NodeConfig;
import io.nexus.server.node.NexusNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/** A real cluster in this JVM: nodes as {@code nexus serve} makes them, on free ports of loopback, on disk. */
public final class LocalNodes implements AutoCloseable {
    private static final int PORTS = 4;
    private static final int READY_SECONDS = 120;

    private final Path dir;
    private final int size;
    private final IntFunction<Map<String, String>> environment;
    private final int basePort;
    private final Map<Integer, NexusNode> running = new TreeMap<>();
    private final ConcurrentLinkedQueue<String> fatal = new ConcurrentLinkedQueue<>();

    /** Starts the nodes and waits until they are ready. */
    public LocalNodes(int size, Path dir) {
        this(size, size, dir, Map.of());
    }

    /**
     * A cluster that others can join.
     *
     * @param most nodes that there will be at one time or another
     * @param environment of all nodes, beside what they must have
     */
    public LocalNodes(int size, int most, Path dir, Map<String, String> environment) {
        this(size, most, dir, node -> environment);
    }

    /** Like the other constructor, with an environment for each node, which is read at each of its starts. */
    public LocalNodes(int size, int most, Path dir, IntFunction<Map<String, String>> environment) {
        this.dir = dir;
        this.size = size;
        this.environment = environment;
        this.basePort = TestPorts.block(most * PORTS);
        IntStream.range(0, size).forEach(this::start);
        awaitReady();
    }

    public void start(int node) {
        start(node, IntStream.range(0, size).boxed().toList());
    }

    /** Starts a node that is configured to know only some of the others; it is one of them. */
    public void start(int node, List<Integer> peers) {
        NexusNode started = new NexusNode(
                config(node, peers),
                "test",
                "127.0.0.1",
                (what, cause) -> fatal.add("node " + node + ": " + what + cause));
        try {
            started.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (RuntimeException e) {
            started.close();
            throw e;
        }
        running.put(node, started);
    }

    /** Starts a new node with the order to join; returns before it has. */
    public void join(int node, String token, int via) {
        new JoinInstructionFile(dir.resolve("node-" + node)).write(new JoinInstruction(grpcAddress(via), token));
        start(node);
    }

    /** The node itself; its process is this one. */
    public NexusNode node(int node) {
        return running.get(node);
    }

    public void awaitReady() {
        Awaitility.await("all nodes are ready")
                .atMost(READY_SECONDS, TimeUnit.SECONDS)
                .until(() -> running.values().stream().allMatch(NexusNode::ready));
    }

    /** The orderly stop. */
    public void stop(int node) {
        running.remove(node).close();
    }

    /** The orderly stop of several at once, so that none waits for another that is gone. */
    public void stop(List<Integer> nodes) {
        CompletableFuture.allOf(nodes.stream()
                        .map(running::remove)
                        .map(node -> CompletableFuture.runAsync(node::close))
                        .toArray(CompletableFuture[]::new))
                .join();
    }

    public int grpcPort(int node) {
        return basePort + PORTS * node;
    }

    public String grpcAddress(int node) {
        return "127.0.0.1:" + grpcPort(node);
    }

    public String peerAddress(int node) {
        return "127.0.0.1:" + (grpcPort(node) + 2);
    }

    public String raftAddress(int node) {
        return "127.0.0.1:" + (grpcPort(node) + 3);
    }

    public List<String> grpcAddresses() {
        return IntStream.range(0, size).mapToObj(this::grpcAddress).toList();
    }

    /** Calls of the gRPC method that the node served, whatever their end. */
    public long served(int node, String method) {
        String text = metrics(node);
        Matcher matcher = Pattern.compile(
                        "nexus_grpc_requests_total\\{method=\"" + Pattern.quote(method) + "\",code=\"\\w+\"} (\\d+)")
                .matcher(text);
        long sum = 0;
        while (matcher.find()) {
            sum += Long.parseLong(matcher.group(1));
        }
        return sum;
    }

    /** @param series name with its labels, as the text has them; -1 if there is none */
    public double metric(int node, String series) {
        return metrics(node)
                .lines()
                .filter(line -> line.startsWith(series + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(series.length() + 1)))
                .findFirst()
                .orElse(-1);
    }

    private String metrics(int node) {
        try {
            HttpRequest request = HttpRequest.newBuilder(
                            URI.create("http://127.0.0.1:" + (basePort + PORTS * node + 1) + "/metrics"))
                    .build();
            return HttpClient.newHttpClient()
                    .send(request, HttpResponse.BodyHandlers.ofString())
                    .body();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** True if all nodes have the same in every segment, by position and digest. */
    public boolean level() {
        return running.keySet().stream().map(this::content).distinct().count() == 1;
    }

    private List<String> content(int node) {
        try (NexusClient client = new NexusClient(List.of(grpcAddress(node)), Duration.ofSeconds(5))) {
            return client.status().join().getSegmentsList().stream()
                    .map(segment -> segment.getSegment() + "@" + segment.getSeq() + "=" + segment.getDigest())
                    .toList();
        }
    }

    /** What nodes said before they would have ended their process. */
    public List<String> fatalities() {
        return List.copyOf(fatal);
    }

    @Override
    public void close() {
        stop(List.copyOf(running.keySet()));
    }

    private NodeConfig config(int node, List<Integer> peers) {
        Map<String, String> environment = new HashMap<>(this.environment.apply(node));
        environment.put("NEXUS_PEER_ID", "node-" + node);
        environment.put("NEXUS_DATA_DIR", dir.resolve("node-" + node).toString());
        environment.putIfAbsent("NEXUS_SEGMENTS", "3");
        String[] keys = {"NEXUS_GRPC_ADDR", "NEXUS_HTTP_ADDR", "NEXUS_PEER_ADDR", "NEXUS_RAFT_ADDR"};
        for (int i = 0; i < PORTS; i++) {
            environment.put(keys[i], "127.0.0.1:" + (basePort + PORTS * node + i));
        }
        if (node >= size) {
            return load(environment);
        }
        environment.put(
                "NEXUS_PEERS",
                String.join(
                        ",",
                        peers.stream()
                                .map(other -> "127.0.0.1:" + (basePort + PORTS * other + 2))
                                .toList()));
        return load(environment);
    }

    private static NodeConfig load(Map<String, String> environment) {
        ConfigLoader.Loaded loaded = ConfigLoader.load(null, environment, "127.0.0.1");
        if (loaded.config() == null) {
            throw new IllegalStateException(loaded.errors().toString());
        }
        return loaded.config();
    }
}
