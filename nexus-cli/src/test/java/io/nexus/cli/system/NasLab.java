package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.BngIdentity;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.ListBngsRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.system.lab.Ability;
import io.nexus.cli.system.lab.Lab;
import io.nexus.cli.system.lab.LabNode;
import io.nexus.cli.system.lab.Operator;
import io.nexus.cli.system.lab.Trees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Runs a small ISP: three nodes that proxy RADIUS to FreeRADIUS behind one virtual address, and a {@link PppoeNas} and an
 * {@link ImpatientBng} that share one pool. The lease time is 180 seconds, so the NAS reports once a minute.
 */
final class NasLab implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final int nodeCount;
    private final String virtualAddress;
    private final Deque<Runnable> cleanups = new ArrayDeque<>();
    private final Map<String, String> operatorEnvironment = new HashMap<>();
    private Path detailFile;
    private Lab lab;
    private AaaServer aaa;
    private NexusClient nexus;
    private Keepalived keepalived;
    private PppoeNas nas;
    private ImpatientBng bng;

    NasLab() {
        this(3, Lab.addressOnLink(100));
    }

    private NasLab(int nodeCount, String virtualAddress) {
        this.nodeCount = nodeCount;
        this.virtualAddress = virtualAddress;
    }

    /** Returns a lab whose only node gets RADIUS at its own address. Without keepalived's probes, it needs much less CPU time. */
    static NasLab withOneNode() {
        return new NasLab(1, Lab.addressOnLink(1));
    }

    /** Starts everything, or skips the calling test if it lacks root or a program. */
    void start(Path dir, PppoeNas.Server server, boolean tls) throws IOException {
        Daemon.requireInstalled("linux.uml", "pppd", "pppoe-server", "busybox");
        prepare(dir, tls);
        nas = PppoeNas.behindSpareHost(lab, dir.resolve("nas"), server, virtualAddress);
        cleanups.push(nas::close);
        nas.boot();
        startCluster();
    }

    /** Starts everything but the NAS and the nodes, and returns their hosts. The AAA server ignores host numbers above 127. */
    Lab prepare(Path dir, boolean tls) throws IOException {
        Daemon.requireInstalled("keepalived", "curl", "freeradius", "openssl");
        Map<String, String> environment = Map.of(
                "NEXUS_SEGMENTS",
                "1",
                "NEXUS_RADIUS_AUTH_ADDR",
                virtualAddress,
                "NEXUS_RADIUS_ACCT_ADDR",
                virtualAddress,
                "NEXUS_RADIUS_CLIENTS_FILE",
                dir.resolve("radius.yaml").toString());
        lab = new Lab(
                dir, new Lab.Setup(nodeCount, 1, Path.of(System.getProperty("nexus.launcher")), 1, environment, tls));
        cleanups.push(lab::close);
        assumeTrue(lab.machine().can(Ability.NAMESPACES), "needs root for network namespaces");
        operatorEnvironment.put("NEXUS_SERVER", lab.nodes().get(0).grpcAddress());
        if (tls) {
            operatorEnvironment.put(
                    "NEXUS_PROFILE", dir.resolve("pki/admin/profile.yaml").toString());
        }
        startAaaServer(dir);
        if (nodeCount > 1) {
            keepalived = new Keepalived(lab, virtualAddress);
            cleanups.push(keepalived::close);
        }
        bng = new ImpatientBng(virtualAddress);
        cleanups.push(bng::close);
        return lab;
    }

    /** Starts the nodes, and creates the pool. */
    void startCluster() throws IOException {
        startNodes(lab.nodes());
        nexus = lab.adminClient(lab.cluster().servers(), TIMEOUT);
        cleanups.push(nexus::close);
        PoolSpec.Builder pool =
                PoolSpec.newBuilder().setId("homes").setCidr("100.64.0.0/27").setDefaultTtlSeconds(180);
        nexus.createPool(CreatePoolRequest.newBuilder().setSpec(pool).build()).join();
        assertThat(lab.cluster().awaitConvergence(TIMEOUT))
                .as("every node has the pool")
                .isTrue();
    }

    private void startAaaServer(Path dir) throws IOException {
        String host = Lab.addressOnLink(0);
        int authPort = FreePorts.udp();
        int accountingPort = FreePorts.udp();
        String listeners = """
                client nodes {
                  ipaddr = %5$s/25
                  secret = %2$s
                }
                listen {
                  type = auth
                  ipaddr = %1$s
                  port = %3$d
                  virtual_server = default
                }
                listen {
                  type = acct
                  ipaddr = %1$s
                  port = %4$d
                  virtual_server = default
                }
                """.formatted(host, AaaServer.SECRET, authPort, accountingPort, Lab.addressOnLink(1));
        String users = """
                DEFAULT NAS-Identifier == "impatient", Auth-Type := Accept
                DEFAULT
                \tService-Type = Framed-User,
                \tFramed-Protocol = PPP
                """;
        detailFile = dir.resolve("aaa/detail");
        aaa = new AaaServer(
                dir.resolve("aaa"),
                SelfSignedCertificate.create(dir),
                users,
                new AaaServer.Extension(listeners, "detail {\nfilename = " + detailFile + "\n}", "", "detail"));
        cleanups.push(aaa::close);
        Files.setPosixFilePermissions(
                Files.writeString(dir.resolve("secret"), AaaServer.SECRET + "\n"),
                PosixFilePermissions.fromString("rw-------"));
        Files.writeString(dir.resolve("radius.yaml"), """
                - name: bngs
                  networks: [192.0.2.2, %1$s, %2$s]
                  secret_file: secret
                  mode: proxy
                  upstreams: ["%2$s:%3$d:%4$d"]
                  pools: [homes]
                  unsigned: [clients, upstreams]
                  disconnect_port: 3799
                """.formatted(
                        Lab.addressOnLink(lab.spare().number() + 1), host, authPort, accountingPort));
    }

    /** Starts nodes and then their keepalived, in the order of the shipped systemd units. */
    void startNodes(List<LabNode> nodes) throws IOException {
        nodes.forEach(node -> node.process().start());
        for (LabNode node : nodes) {
            lab.cluster().awaitReady(node.process(), TIMEOUT);
            if (keepalived != null) {
                keepalived.start(node);
            }
        }
    }

    /** Stops the node that has the virtual address as systemd would, and returns it. */
    LabNode stopMaster() {
        LabNode node = keepalived.awaitMaster();
        keepalived.stop(node);
        node.process().stop();
        return node;
    }

    /** Cuts the power of the host that has the virtual address, and returns its node. */
    LabNode killMasterHost() {
        LabNode node = keepalived.awaitMaster();
        keepalived.kill(node);
        node.process().kill();
        return node;
    }

    /** Runs a {@code nexus} command, which must succeed, and returns its output. */
    String run(String... words) {
        return Operator.inThisJvm(operatorEnvironment).succeed(words);
    }

    String createKey(String... arguments) {
        return Operator.inThisJvm(operatorEnvironment).createKey(arguments);
    }

    /** Destroys all nodes with their data, and restores a backup into new ones before they get the virtual address. */
    void loseClusterAndRestore(Path backup) throws IOException {
        for (LabNode node : lab.nodes()) {
            if (keepalived != null) {
                keepalived.kill(node);
            }
            node.process().kill();
            Trees.delete(node.data());
        }
        lab.nodes().forEach(node -> node.process().start());
        lab.nodes().forEach(node -> lab.cluster().awaitReady(node.process(), TIMEOUT));
        run("restore", backup.toString());
        if (keepalived != null) {
            for (LabNode node : lab.nodes()) {
                keepalived.start(node);
            }
        }
    }

    /** Gives Nexus the NAS's session table, without user names, as a complete listing. */
    void syncNas() {
        BngIdentity identity = nexus.listBngs(ListBngsRequest.newBuilder()
                        .setConsistency(ReadAt.OWNER.consistency())
                        .build())
                .join()
                .getBngs(0)
                .getIdentities(0);
        String online = "{ state[$3] = $1 } END { for (address in state) if (state[address] == \"up\") print address }";
        run(
                "bng",
                "sync",
                identity.getSource(),
                "--apply",
                "--complete",
                "--",
                "awk",
                online,
                nas.sessionLog().toString());
    }

    Lab hosts() {
        return lab;
    }

    FalseAccounting falseAccounting() {
        return new FalseAccounting(nas, detailFile);
    }

    Keepalived keepalived() {
        return keepalived;
    }

    PppoeNas nas() {
        return nas;
    }

    ImpatientBng bng() {
        return bng;
    }

    /** Waits until the AAA server has received another Interim-Update of each user. */
    void awaitInterimUpdates(String... users) throws IOException {
        Map<String, Long> before = new HashMap<>();
        for (String user : users) {
            before.put(user, interimUpdates(user));
        }
        before.forEach((user, count) ->
                await("an Interim-Update of " + user).atMost(TIMEOUT).until(() -> interimUpdates(user) > count));
    }

    private long interimUpdates(String user) throws IOException {
        return aaa.accountingOf(user).stream()
                .filter(line -> line.startsWith("Interim-Update"))
                .count();
    }

    /** Returns the users to whom the leader has leased an address. */
    List<String> holdersOf(String address) {
        return nexus.lookupByIp(address, ReadAt.OWNER).join().getAllocationsList().stream()
                .map(Allocation::getSubscriberId)
                .toList();
    }

    /** Logs newcomers in until the pool is full. One of them gets any address that Nexus has freed by mistake. */
    void fillPool() {
        int newcomers = 0;
        while (bng.logIn("newcomer" + newcomers)) {
            assertThat(++newcomers).as("newcomers in a /27").isLessThan(32);
        }
    }

    /** Requires that no session has ended, that no two have one address, and that each has its lease. Needs a quorum. */
    void assertSessionsIntact() throws IOException {
        bng.awaitReports();
        Map<String, String> sessions = new TreeMap<>(nas.sessions());
        sessions.putAll(bng.sessions());
        assertThat(sessions.values())
                .as("addresses of %s", sessions)
                .isNotEmpty()
                .doesNotHaveDuplicates();
        sessions.forEach((user, address) ->
                assertThat(holdersOf(address)).as("holders of %s", address).containsExactly(user));
    }

    @Override
    public void close() {
        cleanups.forEach(Runnable::run);
    }
}
