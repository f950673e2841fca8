package io.nexus.cli.system.lab;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A {@link SwitchedNetwork} whose nodes reach each other by host name, so that a node can change its IP address like a
 * rescheduled pod. The names come from a hosts file that only the nodes' JVMs read. They resolve to a second subnet,
 * which exists only inside the namespaces; clients keep using the addresses of the underlying network.
 */
final class NamedNetwork implements Network {
    private static final String PREFIX_LENGTH = "/24";
    /** No host on the switch has this MAC address, so the switch drops frames for it. */
    private static final String UNUSED_MAC = "02:4e:58:00:00:fe";

    private final SwitchedNetwork network;
    private final Path hostsFile;
    private final List<String> addresses = new ArrayList<>();
    private int addressesUsed;

    NamedNetwork(SwitchedNetwork network, int nodes, Path hostsFile) {
        this.network = network;
        this.hostsFile = hostsFile;
        for (int node = 0; node < nodes; node++) {
            addresses.add(addAddress(node));
        }
        writeHostsFile();
    }

    /**
     * Removes the node's IP address. The host can no longer send a FIN or a reset, and the other hosts' packets for
     * that address are dropped without an ARP failure or an ICMP error, as on a routed network.
     */
    void removeAddress(int node) {
        String address = addresses.get(node);
        ip(node, "addr", "del", address + PREFIX_LENGTH);
        for (int other = 0; other < addresses.size(); other++) {
            if (other != node) {
                ip(other, "neigh", "replace", address, "lladdr", UNUSED_MAC, "nud", "permanent");
            }
        }
    }

    /** Gives the node an IP address that no node had before, and points the node's name at it. */
    void assignNewAddress(int node) {
        addresses.set(node, addAddress(node));
        writeHostsFile();
    }

    private String addAddress(int node) {
        addressesUsed++;
        String address = "10.78.0." + addressesUsed;
        ip(node, "addr", "add", address + PREFIX_LENGTH);
        return address;
    }

    private void ip(int node, String... arguments) {
        List<String> command = new ArrayList<>(on(node));
        command.add("ip");
        command.addAll(List.of(arguments));
        command.addAll(List.of("dev", network.deviceOf(node)));
        Shell.run(command.toArray(String[]::new));
    }

    private void writeHostsFile() {
        StringBuilder hosts = new StringBuilder("127.0.0.1 localhost\n");
        for (int node = 0; node < addresses.size(); node++) {
            hosts.append(addresses.get(node)).append(' ').append(name(node)).append('\n');
        }
        try {
            Path next = Files.writeString(hostsFile.resolveSibling(hostsFile.getFileName() + ".new"), hosts);
            Files.move(next, hostsFile, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String name(int node) {
        return "n" + (node + 1) + ".lab.test";
    }

    @Override
    public String kind() {
        return network.kind() + ", host names";
    }

    @Override
    public List<String> on(int node) {
        return network.on(node);
    }

    @Override
    public Map<String, String> configuration(int node) {
        return Map.of(
                "NEXUS_GRPC_ADDR",
                grpc(node),
                "NEXUS_HTTP_ADDR",
                http(node),
                "NEXUS_PEER_ADDR",
                "0.0.0.0:9002",
                "NEXUS_RAFT_ADDR",
                "0.0.0.0:9003",
                "NEXUS_ADVERTISE_HOST",
                name(node),
                "JAVA_TOOL_OPTIONS",
                "-Djdk.net.hosts.file=" + hostsFile);
    }

    @Override
    public String grpc(int node) {
        return network.grpc(node);
    }

    @Override
    public String http(int node) {
        return network.http(node);
    }

    @Override
    public String peer(int node) {
        return name(node) + ":9002";
    }

    @Override
    public void shape(Shape shape) {
        network.shape(shape);
    }

    @Override
    public void dropPackets(int from, int to, Port port) {
        network.dropPackets(from, to, port);
    }

    @Override
    public void close() {
        network.close();
    }
}
