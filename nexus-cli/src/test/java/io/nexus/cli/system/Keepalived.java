package io.nexus.cli.system;

import static org.awaitility.Awaitility.await;

import io.nexus.cli.system.lab.Lab;
import io.nexus.cli.system.lab.LabNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Runs keepalived with the files of {@code conf/keepalived} beside the nodes of a lab. The master is the node that has the virtual address. */
final class Keepalived implements AutoCloseable {
    static final Path SHIPPED = Path.of("../conf/keepalived");

    private final Lab lab;
    private final String address;
    private final Map<LabNode, Daemon> daemons = new HashMap<>();
    private int starts;

    /** Lets the nodes bind the virtual address. The lab must have namespaces. */
    Keepalived(Lab lab, String address) {
        this.lab = lab;
        this.address = address;
        lab.nodes().forEach(node -> lab.runOn(node, "/sbin/sysctl --load " + SHIPPED.resolve("sysctl.conf")));
    }

    /** Returns the shipped configuration with the three values that an operator sets. */
    static String configuration(String device, String address, String url) throws IOException {
        return Files.readString(SHIPPED.resolve("keepalived.conf"))
                .replaceFirst("INTERFACE=.*", "INTERFACE=" + device)
                .replaceFirst("VIRTUAL_ADDRESS=.*", "VIRTUAL_ADDRESS=" + address)
                .replaceFirst("NODE_URL=.*", "NODE_URL=" + url);
    }

    void start(LabNode node) throws IOException {
        Path dir = Files.createDirectory(node.process().dir().resolve("keepalived-" + ++starts));
        String url = (node.process().security() == null ? "http://" : "https://")
                + node.process().httpAddress();
        Path file = Files.writeString(dir.resolve("keepalived.conf"), configuration(lab.deviceOf(node), address, url));
        Daemon daemon = Daemon.onHost(
                lab,
                node,
                dir.resolve("log"),
                "keepalived",
                "--dont-fork",
                "--vrrp",
                "--log-console",
                "--no-syslog",
                "--use-file=" + file,
                "--pid=" + dir.resolve("pid"),
                "--vrrp_pid=" + dir.resolve("vrrp-pid"));
        daemons.put(node, daemon);
        daemon.awaitLog("VRRP_Script(nexus_health) succeeded");
    }

    /** Stops keepalived, as systemd does before it stops the node. */
    void stop(LabNode node) {
        daemons.get(node).terminateOnHost();
    }

    /** Stops keepalived on all nodes but the master, which then keeps the address. Returns those nodes. */
    List<LabNode> stopBackups() {
        List<LabNode> backups = new ArrayList<>(lab.nodes());
        backups.remove(awaitMaster());
        backups.forEach(this::stop);
        return backups;
    }

    /** Removes keepalived and the virtual address from a host without telling the others, as a power cut would. */
    void kill(LabNode node) {
        daemons.get(node).kill();
        lab.runOn(node, "ip address flush to " + address);
    }

    /** Waits until the virtual address is on exactly one host, whose node runs, and returns that node. */
    LabNode awaitMaster() {
        return await("one running node has the virtual address")
                .pollInterval(Duration.ofMillis(500))
                .atMost(Daemon.TIMEOUT)
                .until(
                        this::masters,
                        nodes -> nodes.size() == 1 && nodes.get(0).process().running())
                .get(0);
    }

    /** Waits until the latest probe of a node's {@code /writable} has failed. */
    void awaitNotWritable(LabNode node) {
        await("keepalived sees no quorum")
                .atMost(Daemon.TIMEOUT)
                .until(
                        () -> daemons.get(node).log(),
                        log -> log.lastIndexOf("(nexus_writable) succeeded") < log.lastIndexOf("(nexus_writable)"));
    }

    private List<LabNode> masters() {
        return lab.nodes().stream()
                .filter(node -> !lab.runOn(node, "ip -oneline address show to " + address)
                        .isBlank())
                .toList();
    }

    @Override
    public void close() {
        daemons.values().forEach(Daemon::kill);
    }
}
