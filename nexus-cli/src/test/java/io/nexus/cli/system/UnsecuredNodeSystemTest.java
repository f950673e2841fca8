package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nexus.cli.advice.FollowsAdvice;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.local.NodeProcess;
import io.nexus.cli.system.kubernetes.PodNetwork;
import io.nexus.cli.system.lab.Operator;
import io.nexus.cluster.peer.PeerDialer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs nodes without security settings in network namespaces, and calls them from another namespace. */
class UnsecuredNodeSystemTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String LIST = ":9001/api/v1/allocations";
    private static final String HELLO = ":9002/nexus.peer.v1.ClusterPeerService/Hello";
    private static final String FOREIGN_HOST = "Host: other.example:9001";
    private static final Pattern UUID = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
    private static final Map<String, String> TWO_PEERS = Map.of("NEXUS_PEERS", "nexus-0.nexus,nexus-1.nexus");

    private final Path launcher = Path.of(System.getProperty("nexus.launcher"));
    private final List<Machine> machines = new ArrayList<>();
    private PodNetwork network;
    private List<String> remote;

    @TempDir
    Path dir;

    @BeforeEach
    void createNetwork() throws IOException {
        Optional<String> problem = PodNetwork.problem();
        assumeTrue(problem.isEmpty(), () -> "needs root for namespaces: " + problem.orElseThrow());
        Daemon.requireInstalled("curl");
        network = new PodNetwork();
        remote = network.enterHub();
        Files.writeString(dir.resolve("hosts"), "127.0.0.1 localhost\n");
        Files.write(dir.resolve("empty-message"), new byte[5]);
    }

    @AfterEach
    void stop() {
        machines.forEach(machine -> Optional.ofNullable(machine.node).ifPresent(NodeProcess::kill));
        if (network != null) {
            network.close();
        }
    }

    @Test
    @FollowsAdvice("RemoteAccessAdvice: key create")
    void bareNode_servesOnlyItsOwnMachine_untilTheOperatorTakesAPrintedRemedy() throws IOException {
        Machine machine = new Machine();
        machine.start(launcher, Map.of()).awaitReady();
        String address = machine.endpoint.address();
        curl(machine.shell(), "localhost:9001/api/v1/pools", "--json", "{\"id\":\"p\",\"cidr\":\"100.64.0.0/24\"}");
        eventually(
                () -> assertThat(allocate(machine.shell(), "localhost", "ann")).contains("100.64.0."));

        String refusal = curl(remote, address + LIST);
        assertSoftly(softly -> {
            softly.assertThat(refusal)
                    .as("another machine")
                    .startsWith("HTTP/1.1 401")
                    .contains("NEXUS_AUTH=off")
                    .doesNotContain("100.64.0.");
            softly.assertThat(curl(machine.shell(), "127.0.0.1" + LIST, "-H", FOREIGN_HOST))
                    .as("a web page after DNS rebinding")
                    .startsWith("HTTP/1.1 403");
            softly.assertThat(curl(machine.shell(), "127.0.0.1" + LIST, "-H", "X-Forwarded-For: 127.0.0.1"))
                    .as("a local reverse proxy")
                    .startsWith("HTTP/1.1 401");
            softly.assertThat(grpc(remote, address + HELLO))
                    .as("the peer port")
                    .contains("grpc-status: 7")
                    .doesNotContainPattern(UUID);
        });
        assertRefusesEveryOtherCall(address);
        for (String loopback : List.of("localhost", "127.0.0.1", "[::1]", "[::ffff:127.0.0.1]")) {
            assertThat(curl(machine.shell(), loopback + LIST)).contains("\"ann\"");
        }
        assertThat(grpc(machine.shell(), "127.0.0.1:9000/nexus.v1.PoolService/ListPools", "-H", FOREIGN_HOST))
                .contains("grpc-status: 7");
        for (String probe : List.of("health", "ready", "writable", "connected", "forwarding")) {
            assertThat(curl(remote, address + ":9001/" + probe, "-H", FOREIGN_HOST))
                    .startsWith("HTTP/1.1 200")
                    .doesNotContain("without TLS");
        }
        assertThat(grpc(remote, address + ":9000/grpc.health.v1.Health/Check")).contains("grpc-status: 0");
        assertThat(curl(machine.shell(), "localhost:9001/ready")).contains("it has refused");

        machine.runPrintedCommand(refusal);
        assertThat(allocate(remote, address, "bob")).contains("100.64.0.");
        assertClientCannotActAsANode(address);
        assertThat(curl(remote, address + LIST, "-H", FOREIGN_HOST)).contains("\"ann\"");
        assertThat(curl(remote, address + ":9001/api/v1/pools/p", "-X", "DELETE"))
                .startsWith("HTTP/1.1 403");

        machine.operator().succeed("key", "revoke", "bngs");
        assertThat(curl(remote, address + LIST)).startsWith("HTTP/1.1 401");
        machine.start(launcher, Map.of("NEXUS_AUTH", "off")).awaitReady();
        assertThat(curl(remote, address + LIST, "-H", FOREIGN_HOST)).contains("\"ann\"");
    }

    /** The client has a network credential, with which it reads the ids. */
    private void assertClientCannotActAsANode(String address) {
        String status = curl(remote, address + ":9001/cluster/status");
        String[] ids = {
            "-H",
            idHeader(PeerDialer.CLUSTER.name(), "cluster_id", status),
            "-H",
            idHeader(PeerDialer.NODE.name(), "node_id", status)
        };
        for (String method : List.of(
                HELLO,
                ":9002/nexus.peer.v1.FeedService/CatchUp",
                ":9002/nexus.peer.v1.ForwardService/Forward",
                ":9003/ratis.grpc.RaftServerProtocolService/requestVote",
                ":9003/ratis.grpc.RaftServerProtocolService/appendEntries")) {
            assertThat(grpc(remote, address + method, ids)).as(method).contains("belongs to no member");
        }
    }

    private static String idHeader(String header, String field, String json) {
        Matcher id = Pattern.compile('"' + field + "\":\\s*\"(" + UUID + ")").matcher(json);
        assertThat(id.find()).as(json).isTrue();
        return header + ": " + id.group(1);
    }

    private void assertRefusesEveryOtherCall(String address) {
        assertThat(allocate(remote, address, "eve")).startsWith("HTTP/1.1 401");
        for (String path : List.of("/lookup?subscriber_id=ann", "/api/v1/watch", "/metrics", "/cluster/status")) {
            assertThat(curl(remote, address + ":9001" + path, "-H", "Host: localhost", "-H", "X-Real-IP: 127.0.0.1"))
                    .startsWith("HTTP/1.1 401");
        }
        Map<String, Integer> statusByMethod = Map.of(
                ":9000/nexus.v1.PoolService/ListPools", 16,
                ":9000/nexus.v1.StreamService/Calls", 16,
                ":9000/nexus.v1.WatchService/Watch", 16,
                ":9000/nexus.v1.BackupService/DescribeBackup", 16,
                ":9000/grpc.reflection.v1.ServerReflection/ServerReflectionInfo", 16,
                ":9002/nexus.peer.v1.ClusterPeerService/Replace", 7,
                ":9002/nexus.peer.v1.FeedService/CatchUp", 7,
                ":9002/nexus.peer.v1.ForwardService/Forward", 7,
                ":9003/ratis.grpc.RaftServerProtocolService/requestVote", 14,
                ":9003/ratis.grpc.RaftServerProtocolService/appendEntries", 14);
        statusByMethod.forEach((method, status) -> assertThat(grpc(remote, address + method))
                .as(method)
                .contains("grpc-status: " + status)
                .doesNotContainPattern(UUID));
    }

    @Test
    void listedPeersFormACluster_whichAnUnlistedNodeJoinsOnlyWithAToken() throws IOException {
        Machine first = new Machine();
        Machine second = new Machine();
        Machine third = new Machine();
        first.start(launcher, first.named(TWO_PEERS));
        second.start(launcher, second.named(TWO_PEERS)).awaitReady();
        first.awaitReady();

        first.operator().succeed("pool", "create", "p", "--cidr", "100.64.0.0/24");
        eventually(
                () -> assertThat(allocate(second.shell(), "localhost", "ann")).contains("100.64.0."));
        for (Machine machine : List.of(first, second)) {
            assertThat(machine.operator().succeed("export")).contains("ann");
        }
        first.operator().succeed("backup", dir.resolve("backup").toString());

        third.start(launcher, third.named(TWO_PEERS));
        eventually(() -> assertThat(curl(third.shell(), "localhost:9001/ready"))
                .contains("source address " + third.endpoint.address() + " belongs to no member"));
        third.node.kill();

        third.operator()
                .succeed(
                        "join",
                        "nexus-0.nexus:9000",
                        "--token",
                        first.operator().token("localhost:9000"),
                        "--prepare");
        third.start(launcher, third.named(TWO_PEERS)).awaitReady();
    }

    @Test
    void memberAtANewAddress_isAdmittedOnceThePeersListItsHost_orDnsHasTheAddress() throws IOException {
        Machine first = new Machine();
        Machine second = new Machine();
        Machine target = new Machine();
        first.start(launcher, first.named(TWO_PEERS));
        second.start(launcher, second.named(TWO_PEERS)).awaitReady();
        first.awaitReady();
        second.moveDataTo(target);

        Map<String, String> newPeers = Map.of("NEXUS_PEERS", "nexus-0.nexus,nexus-2.nexus");
        target.start(launcher, target.named(newPeers));
        eventually(() -> assertThat(Files.readString(first.node.log())).contains("list its new host in cluster.peers"));
        eventually(() ->
                assertThat(curl(target.shell(), "localhost:9001/ready")).contains("must list this node's new host"));

        first.start(launcher, first.named(newPeers));
        target.awaitReady();

        // Like a restarted pod, the node keeps its name and gets another address.
        target.moveDataTo(second);
        second.start(launcher, target.named(newPeers));
        eventually(() -> assertThat(Files.readString(first.node.log()))
                .contains("a member's id, but the source address " + second.endpoint.address() + " belongs"));
        Files.writeString(
                dir.resolve("hosts"),
                "127.0.0.1 localhost\n%s nexus-0.nexus\n%s nexus-2.nexus\n"
                        .formatted(first.endpoint.address(), second.endpoint.address()));
        second.awaitReady();
    }

    @Test
    void rollingUpgrade_stopsAtItsFirstNode_untilTheBngsHaveACredential() throws IOException {
        Path release = Release.newest().get(0).launcher();
        Machine first = new Machine();
        Machine second = new Machine();
        first.start(release, first.named(TWO_PEERS));
        second.start(release, second.named(TWO_PEERS)).awaitReady();
        first.awaitReady();

        second.start(launcher, second.named(TWO_PEERS));
        await().atMost(TIMEOUT).until(() -> second.node.exitCode().isPresent());
        assertThat(second.node.exitCode()).hasValue(ExitCode.USAGE.code());
        String refusal = Files.readString(second.node.log());
        assertThat(refusal).contains("members on other machines (nexus-0)", "NEXUS_AUTH=off");

        Map<String, String> open = second.named(TWO_PEERS);
        open.put("NEXUS_AUTH", "off");
        second.start(launcher, open).awaitReady();
        second.runPrintedCommand(refusal.replace("CIDR", "10.79.0.254/32"));
        second.start(launcher, second.named(TWO_PEERS)).awaitReady();
        assertThat(curl(remote, second.endpoint.address() + LIST)).startsWith("HTTP/1.1 200");

        first.start(launcher, first.named(TWO_PEERS)).awaitReady();
        assertThat(curl(remote, first.endpoint.address() + LIST)).startsWith("HTTP/1.1 200");
        eventually(() -> first.operator().succeed("upgrade", "finalize"));
        first.operator().succeed("key", "revoke", "bngs");
    }

    /** A network namespace with a host name, in which one node runs at a time. */
    private final class Machine {
        final PodNetwork.Endpoint endpoint = network.attach();
        final String name = "nexus-" + machines.size();
        final Map<String, String> environment = new HashMap<>();
        NodeProcess node;

        Machine() throws IOException {
            machines.add(this);
            Files.writeString(
                    dir.resolve("hosts"), endpoint.address() + " " + name + ".nexus\n", StandardOpenOption.APPEND);
        }

        List<String> shell() {
            return endpoint.enter();
        }

        Map<String, String> named(Map<String, String> settings) {
            Map<String, String> all = new HashMap<>(settings);
            all.put("NEXUS_PEER_ID", name);
            all.put("NEXUS_ADVERTISE_HOST", name + ".nexus");
            return all;
        }

        /** Stops the running node first. */
        Machine start(Path program, Map<String, String> settings) {
            if (node != null) {
                node.stop();
            }
            environment.clear();
            environment.putAll(settings);
            environment.put("NEXUS_DATA_DIR", dir.resolve(name).resolve("data").toString());
            environment.put("JAVA_TOOL_OPTIONS", "-Djdk.net.hosts.file=" + dir.resolve("hosts"));
            node = new NodeProcess(name, dir.resolve(name), with(shell(), program.toString()), environment, "", "");
            node.start();
            return this;
        }

        void moveDataTo(Machine other) throws IOException {
            node.stop();
            Path destination = Files.createDirectories(dir.resolve(other.name));
            Files.move(dir.resolve(name).resolve("data"), destination.resolve("data"));
        }

        void awaitReady() {
            eventually(
                    () -> assertThat(curl(shell(), "localhost:9001/writable")).startsWith("HTTP/1.1 200"));
        }

        Operator operator() {
            return new Operator(with(shell(), launcher.toString()), environment);
        }

        void runPrintedCommand(String refusal) {
            Matcher command = Pattern.compile("`nexus key create NAME (.*?)`").matcher(refusal);
            assertThat(command.find()).as(refusal).isTrue();
            operator().createKey(("bngs " + command.group(1)).split(" "));
        }
    }

    private static String allocate(List<String> from, String host, String subscriber) {
        return curl(
                from,
                host + ":9001/allocate",
                "--json",
                "{\"pool_id\":\"p\",\"subscriber_id\":\"" + subscriber + "\"}");
    }

    /** Sends one empty message, and returns the headers, the messages and the trailers of the response. */
    private String grpc(List<String> from, String url, String... options) {
        List<String> grpc = List.of(
                "--http2-prior-knowledge",
                "-H",
                "content-type: application/grpc",
                "-H",
                "te: trailers",
                "--data-binary",
                "@" + dir.resolve("empty-message"));
        return curl(from, url, with(grpc, options).toArray(String[]::new));
    }

    /** Returns the response with its status line and headers. */
    private static String curl(List<String> from, String url, String... options) {
        List<String> command = with(from, "curl", "-sSg", "-D", "-", "--noproxy", "*", "-m", "60", "http://" + url);
        return new Operator(command, Map.of()).type(options).text();
    }

    private static List<String> with(List<String> words, String... more) {
        return Stream.concat(words.stream(), Stream.of(more)).toList();
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(500)).untilAsserted(assertion);
    }
}
