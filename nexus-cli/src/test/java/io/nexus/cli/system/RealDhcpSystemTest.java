package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.ReadAt;
import io.nexus.cli.system.lab.Ability;
import io.nexus.cli.system.lab.Lab;
import io.nexus.cli.system.lab.LabNode;
import io.nexus.cli.system.lab.Operator;
import io.nexus.cli.system.lab.Trees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Serves {@link DhcpClients} from two {@link DhcpBng}s and three TLS nodes. <em>Residents</em> keep 58 of the pool's 61 addresses.
 * At least eight <em>newcomers</em> compete for the rest, and each that gets in makes way for another. They would therefore soon get any
 * address that Nexus frees by mistake.
 *
 * <p>The DHCP servers use the manual's Python example, and the clients are Debian's {@code udhcpc}. The test first cuts one BNG off for
 * three DHCP lease times of 30 seconds. For the last of them, it also kills two nodes, and restarts that BNG from its saved table. It
 * then moves a client to the other BNG, and crashes a BNG, which loses its table. Finally, it destroys all nodes, and restores a backup
 * in which some addresses have other holders. A new client must get in within a minute.
 *
 * <p>{@code ip monitor} records every change on the clients' interfaces. No two may have one address, and no client of a running BNG may
 * lose its own. At the end, the pool must fill, and the leases must equal the interfaces. A failed test keeps its temporary directory,
 * with {@code clients/addresses.log} and the servers' {@code bng-*.log}.
 */
@Tag("release")
class RealDhcpSystemTest {
    private static final int RESIDENTS = 58;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** The residents whose addresses go to others after the backup. */
    private static final List<String> FORMER_RESIDENTS = List.of("home0", "home1", "home2", "home3");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path dir;

    private final long started = System.nanoTime();
    private final Deque<Runnable> cleanups = new ArrayDeque<>();
    private final List<String> newcomers = new ArrayList<>();
    private Lab lab;
    private Operator operator;
    private DhcpBng first;
    private DhcpBng second;
    private DhcpClients clients;
    private int arrivals;
    private int admitted;

    @BeforeEach
    void startLab() throws IOException {
        Daemon.requireInstalled("udhcpc");
        assumeTrue(Files.exists(Path.of(DhcpBng.PYTHON)), "needs the Python that `.ci/release dhcp` installs");
        Map<String, String> environment = Map.of("NEXUS_SEGMENTS", "1", "NEXUS_COMPILER", "quick");
        lab = new Lab(dir, new Lab.Setup(3, 3, Path.of(System.getProperty("nexus.launcher")), 1, environment, true));
        cleanups.push(lab::close);
        assumeTrue(lab.machine().can(Ability.NAMESPACES), "needs root for network namespaces");
        lab.nodes().forEach(node -> node.process().start());
        awaitNodes();
        operator = Operator.inThisJvm(Map.of(
                "NEXUS_PROFILE", lab.node(0).operator().environment().get("NEXUS_PROFILE"),
                "NEXUS_SERVER", String.join(",", lab.cluster().servers())));
        operator.succeed("pool", "create", "homes", "--cidr", "100.64.0.0/26", "--ttl", "20");
        DhcpBng.install(
                dir,
                operator.createKey("bngs", "--role", "bng")
                        .lines()
                        .filter(line -> line.matches("\\S+"))
                        .findFirst()
                        .orElseThrow());
        first = startBng(1);
        second = startBng(2);
        clients = new DhcpClients(lab, lab.hosts().get(5), dir.resolve("clients"));
        cleanups.push(clients::close);
    }

    private DhcpBng startBng(int number) throws IOException {
        DhcpBng bng = new DhcpBng(lab, lab.hosts().get(2 + number), dir, "bng-" + number);
        cleanups.push(bng::close);
        bng.start();
        return bng;
    }

    private void awaitNodes() {
        lab.nodes().forEach(node -> lab.cluster().awaitReady(node.process(), TIMEOUT));
    }

    @AfterEach
    void stopLab() {
        cleanups.forEach(Runnable::run);
    }

    @Test
    void outages_doubleNoAddressAndEndNoSession() throws IOException {
        fillPoolAndBackUp();
        cutOffBngAndLoseQuorum();
        moveClient();
        crashBngWithoutTable();
        restoreBackup();
        assertLeasesEqualInterfaces();
    }

    private void fillPoolAndBackUp() throws IOException {
        for (int i = 0; i < RESIDENTS; i++) {
            clients.connect("home" + i, i % 2 == 0 ? first : second);
        }
        runUntil("the residents are online", this::areResidentsOnline);
        operator.succeed("backup", dir.resolve("backup").toString());
        for (String resident : FORMER_RESIDENTS) {
            clients.connect("after-" + resident, hangUp(resident));
        }
        runUntil("some residents have been replaced", this::areResidentsOnline);
    }

    /** The cut lasts three of the clients' lease times. The quorum stays for three of the pool's, so leases could expire. */
    private void cutOffBngAndLoseQuorum() throws IOException {
        first.setCutOff(true);
        for (int i = 0; i < 4; i++) {
            addNewcomer(first);
            addNewcomer(second);
        }
        clients.connect("home4", hangUp("home4")); // the release is lost, and the new session has to wait
        runFor("bng-1 has been cut off", DhcpBng.LEASE.multipliedBy(2));
        assertThat(first.log()).contains("SyncGateway failed", "Release failed");
        assertThat(admitted).as("newcomers at bng-2").isGreaterThan(3);

        first.crash();
        first.start();
        List<LabNode> majority = lab.nodes().subList(0, 2);
        majority.forEach(node -> node.process().kill());
        runFor("bng-1 has restarted from its table, and the quorum has been lost", DhcpBng.LEASE);
        majority.forEach(node -> node.process().start());
        first.setCutOff(false);
        runUntil("bng-1 admits clients again", this::areResidentsOnline);
    }

    private void moveClient() throws IOException {
        String address = clients.addresses().get("home5");
        clients.unplug("home5");
        clients.connect("home5", first);
        runUntil(
                "bng-2 has ended the moved session",
                () -> second.log().contains("end home5 MOVED") && areResidentsOnline());
        assertThat(clients.addresses()).containsEntry("home5", address);
    }

    /** As the gRPC guide says, a DHCP server that has lost its table waits until its clients' leases have ended. */
    private void crashBngWithoutTable() throws IOException {
        second.crash();
        second.loseSavedTable();
        clients.at(second).stream()
                .filter(client -> !newcomers.contains(client))
                .forEach(clients::allowLoss);
        runUntil(
                "the leases of the crashed bng-2 have ended",
                () -> Collections.disjoint(
                        clients.at(second), clients.addresses().keySet()));
        second.start();
        runUntil("the residents of bng-2 are back", this::areResidentsOnline);
    }

    private void restoreBackup() throws IOException {
        for (LabNode node : lab.nodes()) {
            node.process().kill();
            Trees.delete(node.data());
        }
        lab.nodes().forEach(node -> node.process().start());
        for (String resident : FORMER_RESIDENTS) {
            clients.connect(resident, first);
            newcomers.add(resident);
        }
        awaitNodes();
        replaceAdmittedNewcomers();
        int before = admitted;
        operator.succeed("restore", dir.resolve("backup").toString());
        long restored = System.nanoTime();
        report("the backup has been restored");
        runUntil("a new client is online", () -> admitted > before);
        assertThat(since(restored)).as("the wait of new clients").isLessThan(Duration.ofMinutes(1));
        runUntil("more new clients are online", () -> admitted > before + 6);
    }

    /** The newcomers now stay, so they must fill the pool. */
    private void assertLeasesEqualInterfaces() {
        newcomers.clear();
        runUntil("all addresses are in use", () -> clients.addresses().size() == 61);
        Map<String, String> leases = new HashMap<>();
        try (NexusClient nexus = lab.adminClient(lab.cluster().servers(), TIMEOUT)) {
            for (String address : clients.addresses().values()) {
                nexus.lookupByIp(address, ReadAt.OWNER)
                        .join()
                        .getAllocationsList()
                        .forEach(lease -> leases.put(lease.getSubscriberId(), lease.getIp()));
            }
        }
        assertThat(leases).isEqualTo(clients.addresses());
        // A client notices the end of its session only at its next renewal.
        assertThat(first.log() + second.log()).doesNotContainPattern("end \\S+ (?!HUNG_UP)");
    }

    private boolean areResidentsOnline() {
        return clients.addresses().keySet().stream()
                        .filter(client -> !newcomers.contains(client))
                        .count()
                == RESIDENTS;
    }

    private DhcpBng hangUp(String subscriber) throws IOException {
        DhcpBng bng = clients.unplug(subscriber);
        bng.lineDown(subscriber);
        return bng;
    }

    private void addNewcomer(DhcpBng bng) throws IOException {
        String newcomer = "new" + arrivals++;
        clients.connect(newcomer, bng);
        newcomers.add(newcomer);
    }

    private void replaceAdmittedNewcomers() throws IOException {
        for (String client : clients.addresses().keySet()) {
            if (newcomers.remove(client)) {
                admitted += FORMER_RESIDENTS.contains(client) ? 0 : 1;
                addNewcomer(hangUp(client));
            }
        }
    }

    private void runFor(String event, Duration duration) {
        long began = System.nanoTime();
        runUntil(event, () -> since(began).compareTo(duration) >= 0);
    }

    private void runUntil(String event, BooleanSupplier condition) {
        await(event + "; see " + dir)
                .pollInSameThread()
                .pollInterval(Duration.ofSeconds(1))
                .atMost(TIMEOUT)
                .until(() -> {
                    replaceAdmittedNewcomers();
                    return condition.getAsBoolean();
                });
        report(event);
    }

    private void report(String event) {
        System.out.printf("%3d s, %3d newcomers admitted: %s%n", since(started).toSeconds(), admitted, event);
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }
}
