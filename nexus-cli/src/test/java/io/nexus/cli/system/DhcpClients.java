package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.cli.system.lab.Lab;
import io.nexus.cli.system.lab.LabNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs one {@code udhcpc} for each subscriber, on an interface with the subscriber's name. All interfaces are in one network
 * namespace, so the kernel reports every change of their addresses in one order, and even a brief duplicate shows.
 */
final class DhcpClients implements AutoCloseable {
    private static final Pattern CHANGE = Pattern.compile("(Deleted )?\\d+: (\\S+) +inet (100\\.[\\d.]+)/");

    private final Lab lab;
    private final LabNode host;
    private final Path dir;
    private final Path script;
    private final Daemon monitor;
    private final Map<String, Client> clients = new TreeMap<>();
    private final Map<String, String> addresses = new TreeMap<>();
    private final Set<String> mayLoseAddress = new HashSet<>();
    private int checkedUntil;

    private record Client(Daemon udhcpc, DhcpBng bng) {}

    DhcpClients(Lab lab, LabNode host, Path dir) throws IOException {
        this.lab = lab;
        this.host = host;
        this.dir = Files.createDirectories(dir);
        script = Files.writeString(dir.resolve("configure"), """
                #!/bin/sh
                case $1 in
                  deconfig) ip -4 address flush dev "$interface"; ip link set dev "$interface" up ;;
                  bound | renew) ip address replace "$ip/32" dev "$interface" ;;
                esac
                """);
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
        lab.runOn(host, "echo 0 | tee /proc/sys/net/ipv4/conf/*/rp_filter");
        monitor = new Daemon(
                dir.resolve("addresses.log"), lab.commandOn(host, "ip", "-4", "-o", "-ts", "monitor", "address"));
        await("the monitor listens").atMost(Daemon.TIMEOUT).until(() -> {
            lab.runOn(host, "ip address replace 127.0.0.2/8 dev lo");
            return monitor.log().contains("127.0.0.2");
        });
    }

    /** Starts a client, which asks every two seconds until it has an address. */
    void connect(String subscriber, DhcpBng bng) throws IOException {
        bng.plugIn(subscriber, monitor.pid());
        List<String> command = lab.commandOn(
                host,
                Daemon.executable("udhcpc").orElseThrow(),
                "-f",
                "-T2",
                "-t5",
                "-A1",
                "-i",
                subscriber,
                "-x",
                "hostname:" + subscriber,
                "-s",
                script.toString());
        clients.put(subscriber, new Client(new Daemon(dir.resolve(subscriber + ".log"), command), bng));
    }

    /** Removes a client with its interface, and returns its BNG, which is not told. */
    DhcpBng unplug(String subscriber) {
        allowLoss(subscriber);
        Client client = clients.remove(subscriber);
        client.udhcpc().kill();
        lab.runOn(host, "ip link delete dev " + subscriber);
        await().pollInSameThread()
                .atMost(Daemon.TIMEOUT)
                .until(() -> !addresses().containsKey(subscriber));
        mayLoseAddress.remove(subscriber);
        return client.bng();
    }

    /** Allows the client to lose its address once. */
    void allowLoss(String subscriber) {
        addresses(); // an earlier loss still fails
        mayLoseAddress.add(subscriber);
    }

    List<String> at(DhcpBng bng) {
        return clients.keySet().stream()
                .filter(subscriber -> clients.get(subscriber).bng() == bng)
                .toList();
    }

    /** Returns each interface's address. Fails if two have ever had the same, or if one has lost its address unexpectedly. */
    Map<String, String> addresses() {
        Matcher change = CHANGE.matcher(monitor.log());
        while (change.find(checkedUntil)) {
            checkedUntil = change.end();
            String subscriber = change.group(2);
            if (change.group(1) != null) {
                assertThat(mayLoseAddress.remove(subscriber))
                        .as("%s may lose its address; see %s", subscriber, dir)
                        .isTrue();
                addresses.remove(subscriber);
            } else {
                assertThat(addresses.put(subscriber, change.group(3)))
                        .as("the previous address of %s", subscriber)
                        .isIn(null, change.group(3));
                assertThat(addresses.values()).as("%s; see %s", addresses, dir).doesNotHaveDuplicates();
            }
        }
        return new HashMap<>(addresses);
    }

    @Override
    public void close() {
        clients.values().forEach(client -> client.udhcpc().kill());
        monitor.kill();
    }
}
