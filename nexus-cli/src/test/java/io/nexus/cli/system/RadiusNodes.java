package io.nexus.cli.system;

import io.nexus.cli.local.LocalCluster;
import io.nexus.cli.local.NodeProcess;
import io.nexus.cli.system.lab.Operator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Runs a cluster with TLS and one segment, whose nodes serve RADIUS on loopback and share one clients file. */
final class RadiusNodes implements AutoCloseable {
    private final Path dir;
    private final List<Ports> ports = new ArrayList<>();
    private final LocalCluster cluster;
    private final Operator operator;

    /** The UDP ports of one node. */
    record Ports(int auth, int accounting) {}

    /** @param clients the text of the clients file, whose entries name the {@code secret_file} "secret" */
    RadiusNodes(Path dir, int size, String clients) throws IOException {
        this(dir, size, clients, Map.of());
    }

    /** @param extraEnvironment further environment variables of every node */
    RadiusNodes(Path dir, int size, String clients, Map<String, String> extraEnvironment) throws IOException {
        this.dir = dir;
        Files.setPosixFilePermissions(
                Files.writeString(dir.resolve("secret"), AaaServer.SECRET + "\n"),
                PosixFilePermissions.fromString("rw-------"));
        setClients(clients);
        Path launcher = Path.of(System.getProperty("nexus.launcher"));
        int base = FreePorts.base();
        List<Integer> peerPorts =
                IntStream.range(0, size).mapToObj(i -> base + 10 * i + 2).toList();
        List<NodeProcess> nodes = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            String name = "n" + (i + 1);
            ports.add(new Ports(FreePorts.udp(), FreePorts.udp()));
            Path configuration = Files.writeString(dir.resolve(name + ".yaml"), """
                    radius:
                      auth_addr: 127.0.0.1:%d
                      acct_addr: 127.0.0.1:%d
                      clients_file: %s
                    """.formatted(
                            ports(i).auth(), ports(i).accounting(), dir.resolve("radius.yaml")));
            Map<String, String> environment = new HashMap<>(extraEnvironment);
            environment.putAll(Map.of("NEXUS_CONFIG", configuration.toString(), "NEXUS_SEGMENTS", "1"));
            nodes.add(new NodeProcess(name, dir.resolve(name), base + 10 * i, peerPorts, launcher, environment));
        }
        cluster = new LocalCluster(nodes);
        Path profile = cluster.secure(dir.resolve("pki")).profileFile();
        operator = Operator.inThisJvm(Map.of("NEXUS_PROFILE", profile.toString()));
    }

    void start() {
        cluster.start();
        cluster.awaitReady(Duration.ofMinutes(2), text -> {});
    }

    /** Replaces the clients file. The nodes reload it a little later. */
    void setClients(String clients) throws IOException {
        Path next = Files.writeString(dir.resolve("radius.yaml.new"), clients);
        Files.move(next, dir.resolve("radius.yaml"), StandardCopyOption.ATOMIC_MOVE);
    }

    LocalCluster cluster() {
        return cluster;
    }

    Operator operator() {
        return operator;
    }

    Ports ports(int node) {
        return ports.get(node);
    }

    /**
     * Returns a BNG that sends to a node from the given loopback address. The BNG retransmits, because a node repeats a
     * timed-out call to the cluster only when the request arrives again.
     */
    Radclient client(int node, String source) throws IOException {
        return client(node, source, AaaServer.SECRET);
    }

    Radclient client(int node, String source, String secret) throws IOException {
        return new Radclient(
                        dir.resolve("client"),
                        ports(node).auth(),
                        ports(node).accounting(),
                        secret,
                        Map.of("Packet-Src-IP-Address", source))
                .retransmitting();
    }

    @Override
    public void close() {
        cluster.nodes().forEach(NodeProcess::kill);
    }
}
