package io.nexus.cli.system.lab;

import io.nexus.api.client.ClientSecurity;
import io.nexus.api.client.ClientSettings;
import io.nexus.api.client.NexusClient;
import io.nexus.cli.local.LocalCluster;
import io.nexus.cli.local.LocalSecurity;
import io.nexus.cli.local.NodeProcess;
import io.nexus.cli.system.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster whose hosts, network, disks and clocks are ours, with hosts to spare for nodes that join it. One thread.
 */
public final class Lab implements AutoCloseable {
    private static final String PEERS_FILE = "nexus.yaml";

    private final Path dir;
    private final Machine machine;
    private final Network network;
    private final @Nullable LocalSecurity security;
    private final List<LabNode> hosts = new ArrayList<>();
    private final List<LabNode> nodes;
    private final Set<Set<Integer>> brokenLinks = new HashSet<>();

    /**
     * How a lab is set up.
     *
     * @param nodes that found the cluster
     * @param spares hosts beside them, on which nothing runs at first
     * @param launcher of the build that is tested
     * @param extra further configuration of every node, as variables
     * @param secure true for TLS on all ports and authentication
     */
    public record Setup(int nodes, int spares, Path launcher, long seed, Map<String, String> extra, boolean secure) {
        /** Sets up a plaintext cluster. */
        public Setup(int nodes, int spares, Path launcher, long seed, Map<String, String> extra) {
            this(nodes, spares, launcher, seed, extra, false);
        }

        int hosts() {
            return nodes + spares;
        }
    }

    /** @param dir for logs, and data where there are no disks */
    public Lab(Path dir, Setup setup) throws IOException {
        this(dir, setup, false);
    }

    /** Creates a lab whose nodes reach each other by host name, provided that it has {@link Ability#NAMESPACES}. */
    static Lab withHostNames(Path dir, Setup setup) throws IOException {
        return new Lab(dir, setup, true);
    }

    private Lab(Path dir, Setup setup, boolean hostNames) throws IOException {
        this.dir = dir;
        this.machine = new Machine(dir.resolve("tools"));
        if (machine.can(Ability.DISKS)) {
            LoopDisk.removeLeftovers();
        }
        if (machine.can(Ability.NAMESPACES)) {
            SwitchedNetwork switched = new SwitchedNetwork(setup.hosts(), machine, setup.seed);
            this.network = hostNames ? new NamedNetwork(switched, setup.hosts(), dir.resolve("hosts")) : switched;
        } else {
            this.network = new ProxiedNetwork(setup.hosts(), FreePorts.base(), this::pid);
        }
        this.security = setup.secure ? issueCertificates(setup.hosts()) : null;
        for (int i = 0; i < setup.hosts(); i++) {
            hosts.add(node(i, setup));
        }
        this.nodes = new ArrayList<>(hosts.subList(0, setup.nodes));
        tellPeers();
    }

    /** Behind proxies, the nodes reach each other at other addresses than the clients do. */
    private LocalSecurity issueCertificates(int count) {
        List<Integer> numbers = IntStream.range(0, count).boxed().toList();
        return LocalSecurity.create(
                dir.resolve("pki"),
                numbers.stream().map(number -> "n" + (number + 1)).toList(),
                numbers.stream().map(network::grpc).toList(),
                numbers.stream()
                        .filter(number -> !host(network.peer(number)).equals(host(network.grpc(number))))
                        .map(number -> host(network.peer(number)))
                        .toList());
    }

    private static String host(String address) {
        return address.substring(0, address.lastIndexOf(':'));
    }

    private LabNode node(int number, Setup setup) throws IOException {
        Path home = Files.createDirectories(dir.resolve("n" + (number + 1)));
        Disk disk = machine.can(Ability.DISKS)
                ? new LoopDisk(machine.tool("labdisk"), home.resolve("disk"))
                : new PlainDisk(Files.createDirectories(home.resolve("disk")));
        Map<String, String> environment = new HashMap<>(setup.extra);
        environment.putAll(network.configuration(number));
        environment.put("NEXUS_PEER_ID", "n" + (number + 1));
        environment.put("NEXUS_DATA_DIR", disk.dir().resolve("data").toString());
        environment.put("NEXUS_CONFIG", home.resolve(PEERS_FILE).toString());
        if (environment.containsKey("NEXUS_RADIUS_CLIENTS_FILE")) {
            // RADIUS uses UDP, so it can have the port numbers of gRPC and HTTP.
            environment.putIfAbsent("NEXUS_RADIUS_AUTH_ADDR", network.grpc(number));
            environment.putIfAbsent("NEXUS_RADIUS_ACCT_ADDR", network.http(number));
        }
        Clock clock = machine.can(Ability.CLOCKS) ? new Clock(home.resolve("clock")) : null;
        if (clock != null) {
            environment.put("LAB_TIME", clock.file().toString());
            environment.put("LD_PRELOAD", machine.tool("labtime").toString());
        }
        if (security == null) {
            environment.putIfAbsent("NEXUS_AUTH", "off"); // The clients may be outside the node's network namespace.
        }
        List<String> command = new ArrayList<>(network.on(number));
        command.add(setup.launcher.toString());
        NodeProcess process = new NodeProcess(
                "n" + (number + 1), home, command, environment, network.grpc(number), network.http(number));
        if (security != null) {
            process.secure(security);
            // The operator needs the admin's profile, and the node's own certificate for `nexus join`.
            environment.putAll(security.environment(process.name()));
            environment.put("NEXUS_PROFILE", security.profileFile().toString());
        }
        return new LabNode(number, process, new Operator(command, environment), disk, clock);
    }

    /** What an operator keeps up to date: a node that lost its disk asks those on the list for its replicas. */
    private void tellPeers() {
        List<String> peers =
                nodes.stream().map(node -> network.peer(node.number())).toList();
        for (LabNode host : hosts) {
            try {
                Files.writeString(
                        host.process().dir().resolve(PEERS_FILE),
                        "cluster:\n  peers: [" + String.join(", ", peers) + "]\n");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private Optional<Long> pid(int host) {
        return host < hosts.size() ? hosts.get(host).process().pid() : Optional.empty();
    }

    /** Returns the settings with which a client connects with all permissions. */
    public ClientSecurity adminSecurity() {
        return hosts.get(0).process().clientSecurity();
    }

    /** Returns a client of the given servers with all permissions. */
    public NexusClient adminClient(List<String> servers, Duration timeout) {
        return new NexusClient(ClientSettings.only(servers, timeout).withSecurity(adminSecurity()));
    }

    /** Returns an address of the link between the namespaces. This process has host number 0, and the nodes count from 1. */
    public static String addressOnLink(int host) {
        return SwitchedNetwork.host(host);
    }

    /** Returns a command line that runs the command on a node's host. */
    public List<String> commandOn(LabNode host, String... command) {
        List<String> line = new ArrayList<>(network.on(host.number()));
        line.addAll(List.of(command));
        return line;
    }

    /** Runs a shell script on a node's host, and returns its output. */
    public String runOn(LabNode host, String script) {
        return Shell.run(commandOn(host, "sh", "-ec", script).toArray(String[]::new));
    }

    /** Returns the network device of a host. The lab must have {@link Ability#NAMESPACES} and no host names. */
    public String deviceOf(LabNode host) {
        return ((SwitchedNetwork) network).deviceOf(host.number());
    }

    public Machine machine() {
        return machine;
    }

    /** In a few words, for the report. */
    public String networkKind() {
        return network.kind();
    }

    /** Those that are in the cluster, or on their way into it. */
    public List<LabNode> nodes() {
        return List.copyOf(nodes);
    }

    /** Returns the nodes of all hosts, including the spare ones. */
    public List<LabNode> hosts() {
        return List.copyOf(hosts);
    }

    /** A host whose node is not in the cluster. */
    public LabNode spare() {
        return hosts.stream()
                .filter(host -> !nodes.contains(host))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no host to spare"));
    }

    /** From now on it counts as one of the cluster, and nodes that are started know of it. */
    public void takeIn(LabNode spare) {
        nodes.add(spare);
        tellPeers();
    }

    /** From now on it is a spare host, whatever runs there. */
    public void letGo(LabNode node) {
        nodes.remove(node);
        tellPeers();
    }

    public LabNode node(int place) {
        return nodes.get(place);
    }

    public int size() {
        return nodes.size();
    }

    public LocalCluster cluster() {
        return new LocalCluster(nodes.stream().map(LabNode::process).toList());
    }

    /** gRPC addresses of all hosts, in their order. */
    public List<String> servers() {
        return hosts.stream().map(LabNode::grpcAddress).toList();
    }

    /** @param shape of the network between the {@link #nodes}, by their places; the other hosts are not touched */
    public void shape(Shape shape) {
        shapeHosts(shape.among(hosts.size(), nodes.stream().map(LabNode::number).toList()));
    }

    private void shapeHosts(Shape shape) {
        network.shape(shape);
        brokenLinks.clear();
        for (int from = 0; from < hosts.size(); from++) {
            for (int to = 0; to < hosts.size(); to++) {
                if (from != to && shape.link(from, to).isCut()) {
                    brokenLinks.add(Set.of(from, to));
                }
            }
        }
    }

    /** Returns whether two nodes can call each other in both directions and on both ports. */
    public boolean areLinked(LabNode a, LabNode b) {
        return a == b || !brokenLinks.contains(Set.of(a.number(), b.number()));
    }

    /** Drops the packets that one node sends to a port of another, until the network is shaped or healed. */
    public void dropPackets(LabNode from, LabNode to, Port port) {
        network.dropPackets(from.number(), to.number(), port);
        brokenLinks.add(Set.of(from.number(), to.number()));
    }

    /** The network of a lab that was created {@link #withHostNames}. */
    NamedNetwork namedNetwork() {
        return (NamedNetwork) network;
    }

    public void healNetwork() {
        shapeHosts(Shape.clear(hosts.size()));
    }

    /**
     * Cuts the power of these nodes while each appends to a Raft log, and mounts their disks again. Each disk keeps a random
     * subset of its unsynced sectors or, one time in four, pages. The nodes see no I/O error, because their accesses hang until they are killed.
     */
    public void cutPowerDuringAppends(List<LabNode> victims, Random random) {
        boolean wholePages = random.nextInt(4) == 0;
        victims.forEach(node -> node.drive().watch(node.data(), "log_inprogress_*"));
        victims.forEach(node -> node.drive().beginTornCut(random, wholePages));
        victims.forEach(node -> node.drive().awaitTornCut());
        victims.forEach(LabNode::powerOff);
        victims.forEach(LabNode::mountDiskAgain);
    }

    /** Ends all processes and removes what was made outside of the directory. */
    @Override
    public void close() {
        hosts.forEach(LabNode::close);
        network.close();
    }
}
