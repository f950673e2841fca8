package io.nexus.cli.bench.fleet;

import io.grpc.ManagedChannel;
import io.nexus.api.client.ClientSecurity;
import io.nexus.api.client.ClientSettings;
import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.StatusResponse;
import io.nexus.cli.command.bench.CallMode;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/** The nodes of the cluster under test and the connections to them. Thread-safe once {@link #open} has returned. */
public final class Fleet implements AutoCloseable {
    private static final Duration ADMIN_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final int RESPONSE_BYTES_MAX = 16 << 20;

    private final StatusResponse status;
    private final List<FleetNode> nodes;
    private final List<FleetNode> roundRobinNodes;
    private final Map<String, List<ManagedChannel>> connections = new LinkedHashMap<>();
    private final Map<String, Calls> calls = new LinkedHashMap<>();
    private final ClientSecurity security;
    private final NexusClient admin;
    private final LibraryCalls library;

    private Fleet(
            StatusResponse status,
            List<FleetNode> nodes,
            List<FleetNode> roundRobinNodes,
            ClientSecurity security,
            NexusClient admin,
            LibraryCalls library) {
        this.security = security;
        this.status = status;
        this.nodes = nodes;
        this.roundRobinNodes = roundRobinNodes;
        this.admin = admin;
        this.library = library;
    }

    /**
     * Fetches the cluster's membership and connects to every node.
     *
     * @param servers the addresses to contact. If there are several, the target "any" rotates over these nodes only;
     *     with one address it rotates over all members.
     * @param connectionsEach the number of connections to each node
     * @param callMode the transport of the measured calls
     * @param timeout the timeout of each measured call
     */
    public static Fleet open(
            List<String> servers, ClientSecurity security, int connectionsEach, CallMode callMode, Duration timeout) {
        NexusClient admin =
                new NexusClient(ClientSettings.only(servers, ADMIN_TIMEOUT).withSecurity(security));
        StatusResponse status = awaitJoined(admin);
        List<FleetNode> nodes = new ArrayList<>();
        status.getNodesList()
                .forEach(node -> nodes.add(
                        new FleetNode(node.getNodeId(), node.getName(), node.getGrpcAddr(), node.getHttpAddr())));
        List<FleetNode> all = nodes.size() > 1 ? nodes : List.of(singleNode(nodes.get(0), servers.get(0)));
        List<FleetNode> listed =
                all.stream().filter(node -> servers.contains(node.grpc())).toList();
        Fleet fleet = new Fleet(
                status,
                List.copyOf(all),
                servers.size() > 1 && !listed.isEmpty() ? listed : all,
                security,
                admin,
                new LibraryCalls(servers, security, callMode, timeout));
        for (FleetNode node : all) {
            List<ManagedChannel> channels = new ArrayList<>();
            for (int i = 0; i < connectionsEach; i++) {
                channels.add(connect(node.grpc(), security));
            }
            fleet.connections.put(node.id(), channels);
            fleet.calls.put(
                    node.id(),
                    callMode == CallMode.unary
                            ? new UnaryGrpcCalls(channels, timeout)
                            : new StreamedGrpcCalls(channels, timeout));
        }
        return fleet;
    }

    /** Returns the node's status once it has joined a cluster. Until then, it lists only itself. */
    private static StatusResponse awaitJoined(NexusClient admin) {
        long deadline = System.nanoTime() + ADMIN_TIMEOUT.toNanos();
        do {
            StatusResponse status = await(() -> admin.status().join());
            if (!status.getClusterId().isEmpty()) {
                return status;
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        } while (System.nanoTime() - deadline < 0);
        admin.close();
        throw new CommandException(
                ExitCode.UNAVAILABLE, "The node has not joined a cluster yet. Run `nexus status` for details.");
    }

    /** Describes a single-node cluster, using the address at which the node was reached. */
    private static FleetNode singleNode(FleetNode node, String server) {
        return new FleetNode(node.id(), node.name(), server, node.http());
    }

    /** Opens a separate plaintext connection whose callbacks run on the network thread. */
    public static ManagedChannel connect(String server) {
        return connect(server, ClientSecurity.plaintext());
    }

    private static ManagedChannel connect(String server, ClientSecurity security) {
        return security.newChannelBuilder(server)
                .directExecutor()
                .maxInboundMessageSize(RESPONSE_BYTES_MAX)
                .build();
    }

    /** Returns the cluster's status at the time of {@link #open}. */
    public StatusResponse status() {
        return status;
    }

    public ClientSecurity security() {
        return security;
    }

    /** Creates a client that calls only the given node. The caller closes it. */
    public NexusClient newClient(FleetNode node, Duration timeout) {
        return new NexusClient(
                ClientSettings.only(List.of(node.grpc()), timeout).withSecurity(security));
    }

    public List<FleetNode> nodes() {
        return nodes;
    }

    public FleetNode node(String idOrName) {
        return nodes.stream()
                .filter(node -> node.id().equals(idOrName) || node.name().equals(idOrName))
                .findFirst()
                .orElseThrow(() -> new CommandException(
                        ExitCode.USAGE,
                        "The cluster has no node " + idOrName + ". Its nodes are "
                                + nodes.stream().map(FleetNode::name).toList() + "."));
    }

    /** Returns unary calls to the node, whatever the transport of the run. */
    public UnaryGrpcCalls unaryCalls(FleetNode node, Duration timeout) {
        return new UnaryGrpcCalls(Objects.requireNonNull(connections.get(node.id())), timeout);
    }

    public Calls calls(FleetNode node) {
        Calls found = calls.get(node.id());
        if (found == null) {
            throw new IllegalArgumentException("There is no connection to " + node);
        }
        return found;
    }

    /**
     * Returns the client for calls that are not measured. It retries, and fails with the client library's exceptions.
     */
    public NexusClient admin() {
        return admin;
    }

    /**
     * Resolves a {@code --target} value: any (round robin), owner (the segment leader), client (the library) or a node.
     */
    public Target target(String name, BenchPools pools) {
        if (name.equals("any")) {
            List<Calls> all = roundRobinNodes.stream().map(this::calls).toList();
            return (pool, number) -> all.get((int) (number % all.size()));
        }
        if (name.equals("owner")) {
            List<Calls> leaders = pools.ledgers().stream()
                    .map(ledger -> calls(node(pools.leaderId(ledger))))
                    .toList();
            return (pool, number) -> leaders.get(pool);
        }
        Calls fixed = name.equals("client") ? library : calls(node(name));
        return (pool, number) -> fixed;
    }

    /** Returns a target that sends each call to a node that has to forward it. The cluster needs two nodes. */
    public Target nonLeaders(BenchPools pools) {
        List<List<Calls>> others = pools.ledgers().stream()
                .map(pools::leaderId)
                .map(leader -> nodes.stream()
                        .filter(node -> !node.id().equals(leader))
                        .map(this::calls)
                        .toList())
                .toList();
        return (pool, number) -> others.get(pool)
                .get(ThreadLocalRandom.current().nextInt(others.get(pool).size()));
    }

    /** Chooses the node for each call. */
    @FunctionalInterface
    public interface Target {
        /**
         * Returns the destination of the call with the given sequence number.
         *
         * @param pool the index of the pool among those of the run
         */
        Calls of(int pool, long number);
    }

    /** Runs a blocking call of the admin client and unwraps the {@link CompletionException} of a failure. */
    public static <R> R await(java.util.function.Supplier<R> call) {
        try {
            return call.get();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }

    @Override
    public void close() {
        admin.close();
        library.close();
        connections.values().forEach(list -> list.forEach(ManagedChannel::shutdownNow));
    }
}
