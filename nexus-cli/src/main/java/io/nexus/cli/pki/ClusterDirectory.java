package io.nexus.cli.pki;

import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.pki.ConfigWriter.SharedSettings;
import io.nexus.cli.profile.Profile;
import io.nexus.cluster.common.ApiKeys;
import io.nexus.cluster.common.Remedy;
import io.nexus.server.config.HostPort;
import io.nexus.server.config.NodeConfig;
import io.nexus.server.config.RadiusConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Adds nodes and clients to a cluster's directory. It checks a request completely before it writes a file. */
public final class ClusterDirectory {
    /** The data directory of the systemd unit. */
    public static final Path DEFAULT_DATA_DIR = Path.of("/var/lib/nexus");

    private static final Path CA_FILE = Path.of(CertificateStore.CA_FILE);
    private static final List<String> LOCAL_HOSTS = List.of("localhost", "127.0.0.1");

    private final CertificateStore store;
    private final List<NodeFiles> existing;

    /**
     * The nodes to add.
     *
     * @param sharedHosts names that every node's certificate covers
     * @param segments null for the cluster's value, or the default
     * @param dataParent the parent of the nodes' data directories; null for the default
     * @param radius null for the cluster's files, if it has any
     * @param radiusAddresses the nodes' RADIUS listen addresses that differ from the default
     */
    public record Request(
            List<NodeSpec> nodes,
            List<String> sharedHosts,
            int days,
            @Nullable Integer segments,
            @Nullable Path dataParent,
            @Nullable RadiusFiles radius,
            List<NodeSpec> radiusAddresses) {}

    /** A node whose files were written. */
    public record AddedNode(
            NodeSpec spec, Path dataDir, @Nullable RadiusConfig radius) {}

    /**
     * The peer list that every node needs after nodes were added.
     *
     * @param setting the list as a line of YAML
     * @param unchanged the existing nodes whose files the operator has to edit
     */
    public record PeerUpdate(String setting, List<String> unchanged) {}

    public ClusterDirectory(Path dir) throws IOException {
        this.store = CertificateStore.read(dir);
        this.existing = NodeFiles.read(store);
        if (existing.isEmpty() && !store.all().isEmpty()) {
            throw new CommandException(
                    ExitCode.USAGE,
                    dir + " belongs to a cluster, but has no " + ConfigWriter.FILE_NAME + " of a node with an unrevoked"
                            + " certificate. Copy a node's directory back, or give a new cluster its own directory.");
        }
    }

    /** Returns the nodes that the directory had before this object changed it. */
    public List<NodeSpec> existingNodes() {
        return existing.stream().map(NodeFiles::spec).toList();
    }

    /** Writes the nodes that do not exist yet, and for a new cluster also the CA and the admin profile. */
    public List<AddedNode> addNodes(Request request) throws IOException {
        if (existing.stream()
                .anyMatch(node -> node.config().cluster().advertiseHost().isEmpty()
                        && node.spec().name().equals(KubernetesNames.DIRECTORY))) {
            throw new CommandException(
                    ExitCode.USAGE,
                    store.dir() + " belongs to a cluster on Kubernetes. Scale its StatefulSet to add nodes.");
        }
        String adminKey = ApiKeys.generate();
        List<NodeSpec> nodes = NodePlanner.plan(request.nodes(), existingNodes());
        List<String> sharedHosts = Stream.concat(
                        inheritedHosts().stream(),
                        request.sharedHosts().stream().map(Names::requireAlternativeName))
                .toList();
        SharedSettings settings = settings(request, nodes, adminKey);
        RadiusFiles radius = radiusFiles(request);
        Map<String, RadiusConfig> endpoints = radius == null ? Map.of() : radiusEndpoints(request, nodes, radius);
        List<AddedNode> added = new ArrayList<>();
        List<NodeSpec> earlier = new ArrayList<>(existingNodes());
        for (NodeSpec node : nodes) {
            store.requireUnused(node.name());
            added.add(new AddedNode(node, dataDir(node, request.dataParent(), earlier), endpoints.get(node.name())));
            earlier.add(node);
        }
        if (existing.isEmpty()) {
            createCluster(servers(nodes), adminKey);
        }
        for (AddedNode node : added) {
            NodeSpec spec = node.spec();
            List<String> hosts = Stream.of(List.of(spec.host()), sharedHosts, LOCAL_HOSTS)
                    .flatMap(List::stream)
                    .toList();
            store.issueNode(spec.name(), spec.hasPeerId(), hosts, request.days());
            Path home = store.dir().resolve(spec.name());
            if (radius != null) {
                radius.writeTo(home);
            }
            ConfigWriter.write(home, node, settings);
        }
        return added;
    }

    /** Gives the existing nodes the peer list of the added ones, because empty nodes form a cluster only if their lists are equal. */
    public PeerUpdate updatePeers(List<AddedNode> added) throws IOException {
        List<String> peers = peers(added.stream().map(AddedNode::spec).toList());
        List<String> unchanged = new ArrayList<>();
        for (NodeSpec node : existingNodes()) {
            if (!ConfigWriter.replacePeers(store.dir().resolve(node.name()), peers)) {
                unchanged.add(node.name());
            }
        }
        return new PeerUpdate("peers: " + ConfigWriter.list(peers), unchanged);
    }

    /** Returns the RADIUS files of the new nodes, or null if the cluster serves no RADIUS. */
    private @Nullable RadiusFiles radiusFiles(Request request) throws IOException {
        if (request.radius() != null && !existing.isEmpty()) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "--radius-clients is only for a new cluster, because later nodes get the RADIUS files of the existing"
                            + " ones. To change those, see docs/guides/radius.md.");
        }
        for (NodeFiles node : existing) {
            RadiusConfig config = node.config().radius();
            if (config != null) {
                return RadiusFiles.copyOf(store.dir().resolve(node.spec().name()), config);
            }
        }
        if (request.radius() == null && !request.radiusAddresses().isEmpty()) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "The cluster has no RADIUS endpoint. Give --radius-clients, or omit --radius-listen.");
        }
        return request.radius();
    }

    private Map<String, RadiusConfig> radiusEndpoints(Request request, List<NodeSpec> nodes, RadiusFiles files)
            throws IOException {
        List<RadiusConfig> earlier = existing.stream()
                .flatMap(node -> Stream.ofNullable(node.config().radius()))
                .toList();
        Map<String, RadiusConfig> endpoints =
                new RadiusAddresses(earlier).assign(nodes, request.radiusAddresses(), files.clientsFile());
        if (existing.isEmpty()) {
            files.check(endpoints.values());
        }
        return endpoints;
    }

    /**
     * Writes a new cluster whose nodes are the pods of a StatefulSet. The pods mount one secret, so they share one
     * certificate and one configuration. The admin profile points at a forwarded port.
     *
     * @param segments null for the default
     * @param radius null for no RADIUS files; the manifests set the listen addresses
     */
    public void addPods(
            KubernetesNames names,
            List<String> extraHosts,
            int days,
            @Nullable Integer segments,
            @Nullable RadiusFiles radius)
            throws IOException {
        if (!existing.isEmpty()) {
            throw new CommandException(
                    ExitCode.USAGE,
                    store.dir() + " already belongs to a cluster. Give a new cluster its own directory, or add a name"
                            + " to the certificates with `"
                            + Remedy.nexus("cert renew")
                                    .option("--san", "HOST")
                                    .option("--dir", store.dir())
                                    .text() + "`.");
        }
        List<String> hosts = Stream.of(names.hosts(), extraHosts, LOCAL_HOSTS)
                .flatMap(List::stream)
                .map(Names::requireAlternativeName)
                .toList();
        store.requireUnused(KubernetesNames.DIRECTORY);
        if (radius != null) { // The pods' addresses are not known yet.
            radius.check(List.of(RadiusAddresses.endpoint(
                    new HostPort("0.0.0.0", RadiusAddresses.DEFAULT_PORT), radius.clientsFile())));
        }
        String adminKey = ApiKeys.generate();
        createCluster(List.of("127.0.0.1:" + NodeSpec.DEFAULT_PORT), adminKey);
        store.issueNode(KubernetesNames.DIRECTORY, false, hosts, days);
        Path home = store.dir().resolve(KubernetesNames.DIRECTORY);
        if (radius != null) {
            radius.writeTo(home);
        }
        ConfigWriter.writeForPods(home, segments, ApiKeys.hash(adminKey));
    }

    private void createCluster(List<String> servers, String adminKey) throws IOException {
        store.requireUnused(CertificateStore.ADMIN);
        store.initialize();
        new Profile(servers, CA_FILE, null, null, null, adminKey)
                .write(store.copyTrustFiles(CertificateStore.ADMIN).resolve(Profile.FILE_NAME));
    }

    /** Writes a client's certificate, key and CLI profile. */
    public IssuedCertificate addClient(String name, int days) throws IOException {
        store.requireUnused(Names.requireName(name));
        IssuedCertificate issued = store.issueClient(name, days);
        new Profile(servers(existingNodes()), CA_FILE, null, Path.of("client.crt"), Path.of("client.key"), null)
                .write(store.dir().resolve(name).resolve(Profile.FILE_NAME));
        return issued;
    }

    /** The peers of a later node include the existing nodes, so it cannot bootstrap a cluster while they have their data. */
    private List<String> peers(List<NodeSpec> added) {
        return Stream.concat(
                        existing.stream().map(NodeFiles::peerAddress),
                        added.stream().map(node -> node.peer().toString()))
                .toList();
    }

    private SharedSettings settings(Request request, List<NodeSpec> nodes, String adminKey) {
        List<String> peers = peers(nodes);
        Integer segments = request.segments();
        if (existing.isEmpty()) {
            return new SharedSettings(peers, segments, null, List.of(ApiKeys.hash(adminKey)));
        }
        NodeConfig model = existing.get(0).config();
        Integer fixed =
                model.cluster().hasAutoSegments() ? null : model.cluster().segments();
        if (segments != null && fixed != null && !segments.equals(fixed)) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "The nodes' files set cluster.segments to " + fixed
                            + ", and a new node needs the same value. Omit --segments. To let the"
                            + " ring grow with the cluster, set cluster.segments to auto on every node.");
        }
        return new SharedSettings(
                peers,
                fixed == null ? segments : fixed,
                model.hashring(),
                model.security().adminKeyHashes());
    }

    /** Returns the names that all existing nodes' certificates cover besides their own host, which is the first. */
    private List<String> inheritedHosts() {
        List<List<String>> others = existing.stream()
                .map(node -> node.certificate().hosts().stream().skip(1).toList())
                .toList();
        return others.stream()
                .limit(1)
                .flatMap(List::stream)
                .filter(host -> others.stream().allMatch(hosts -> hosts.contains(host)))
                .toList();
    }

    /** Returns an absolute path, so that a node finds its data from any working directory. */
    private Path dataDir(NodeSpec node, @Nullable Path requestedParent, List<NodeSpec> earlier) {
        Path parent = requestedParent != null ? requestedParent : inheritedDataParent();
        Path dataDir;
        if (parent != null) {
            if (!parent.isAbsolute() && !node.isLoopback()) {
                throw new CommandException(
                        ExitCode.USAGE, "--data-dir must be an absolute path on the nodes' machines.");
            }
            dataDir = parent.resolve(node.name());
        } else if (node.isLoopback()) {
            dataDir = store.dir().resolve(node.name()).resolve("data");
        } else {
            boolean sharesHost = earlier.stream().anyMatch(node::sharesHostWith);
            dataDir = sharesHost ? Path.of(DEFAULT_DATA_DIR + "-" + node.name()) : DEFAULT_DATA_DIR;
        }
        if (dataDir.toAbsolutePath().toString().chars().anyMatch(Character::isISOControl)) {
            throw new CommandException(ExitCode.USAGE, "The path of a data directory cannot have control characters.");
        }
        return dataDir.toAbsolutePath().normalize();
    }

    private @Nullable Path inheritedDataParent() {
        return existing.stream()
                .limit(1)
                .filter(node ->
                        node.config().node().dataDir().endsWith(node.spec().name()))
                .map(node -> node.config().node().dataDir())
                .filter(dataDir -> !dataDir.equals(DEFAULT_DATA_DIR))
                .findFirst()
                .map(Path::getParent)
                .orElse(null);
    }

    private static List<String> servers(List<NodeSpec> nodes) {
        return nodes.stream().map(node -> node.grpc().toString()).toList();
    }
}
