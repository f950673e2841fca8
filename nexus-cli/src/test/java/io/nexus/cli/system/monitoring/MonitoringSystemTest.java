package io.nexus.cli.system.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nexus.cli.local.LocalCluster;
import io.nexus.cli.local.LocalSecurity;
import io.nexus.cli.local.NodeProcess;
import io.nexus.cli.system.FreePorts;
import io.nexus.cli.system.lab.Operator;
import io.nexus.server.radius.transport.codec.Attribute;
import io.nexus.server.radius.transport.codec.PacketSigner;
import io.nexus.server.radius.transport.codec.RadiusMessage;
import java.io.IOException;
import java.io.OutputStream;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Monitors a secured three-node cluster with the shipped scrape configuration, rules and dashboard. */
@Tag("release")
final class MonitoringSystemTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Path CONF = Path.of("..", "conf").toAbsolutePath().normalize();
    private static final String RULES = "nexus-alerts.yml";
    /** A port of the cluster's range that no node uses. */
    private static final int PROMETHEUS_PORT_OFFSET = 5;
    /** The UDP port on which the first node takes accounting. */
    private static final int RADIUS_PORT_OFFSET = 6;

    private static final String RADIUS_SECRET = "a secret";
    /** Omits the alerts that depend on the speed and the free disk space of the test machine, and the one about its backups. */
    private static final String ACTIVE_ALERTS =
            "ALERTS{alertname!~'.*Slow|NexusDisk.*|NexusRadiusDropping|NexusBackupMissing'}";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path dir;

    private LocalCluster cluster;
    private LocalSecurity security;
    private HttpClient client;
    private PrometheusServer prometheus;
    private int subscribers;

    @BeforeAll
    static void requireTools() {
        boolean installed = Stream.of("prometheus", "promtool")
                .allMatch(tool -> Stream.of(System.getenv("PATH").split(":"))
                        .anyMatch(directory -> Files.isExecutable(Path.of(directory, tool))));
        String reason = "needs prometheus and promtool, from Debian's package prometheus";
        assertThat(installed || !Boolean.getBoolean("nexus.tools.required"))
                .as(reason)
                .isTrue();
        assumeTrue(installed, reason);
    }

    @AfterEach
    void stopProcesses() {
        if (prometheus != null) {
            prometheus.close();
        }
        if (cluster != null) {
            cluster.nodes().forEach(NodeProcess::kill);
        }
    }

    @Test
    void rules_passTheirUnitTests() throws Exception {
        assertThat(promtool(
                        "",
                        "test",
                        "rules",
                        CONF.resolve("prometheus/nexus-alerts.test.yml").toString()))
                .contains("SUCCESS")
                .doesNotContain("FAILED");
    }

    @Test
    void dashboardHasData_andAlertsFollowTheClusterState() throws Exception {
        int basePort = FreePorts.base();
        Path launcher = Path.of(System.getProperty("nexus.launcher"));
        cluster = newCluster(basePort, launcher);
        security = cluster.secure(dir.resolve("pki"));
        client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(security.clientSecurity().newSslContext().orElseThrow())
                .build();
        cluster.start();
        cluster.awaitReady(TIMEOUT, text -> {});
        Operator admin = new Operator(
                List.of(launcher.toString()),
                Map.of("NEXUS_PROFILE", security.profileFile().toString()));
        String key = new ObjectMapper()
                .readTree(admin.createKey("prometheus", "--role", "monitor", "-o", "json"))
                .required("key")
                .asText();
        Path config = installConfiguration(key);
        assertThat(promtool("", "check", "config", config.toString()))
                .contains("SUCCESS")
                .doesNotContain("FAILED");
        prometheus = new PrometheusServer(config, basePort + PROMETHEUS_PORT_OFFSET);
        NodeProcess first = cluster.nodes().get(0);
        eventually(() -> post(first, "/api/v1/pools", "{'id':'homes','cidr':'10.0.0.0/16'}", 200, 201));
        eventually(() -> post(first, "/api/v1/pools", "{'id':'tiny','cidr':'10.1.0.0/30'}", 200, 201));

        eventually(() -> {
            sendLoad();
            sendAccounting(basePort + RADIUS_PORT_OFFSET);
            assertThat(prometheus.query("nexus_ready == 1")).hasSize(3);
            assertDashboardHasData();
        });
        assertMetricsPassLint(key);
        eventually(() -> {
            assertThat(prometheus.ruleHealth()).containsOnly("ok");
            assertThat(activeAlerts()).isEmpty();
        });

        // All three nodes report the full pool and the refusals, but each alert must appear once.
        post(first, "/api/v1/allocations", "{'subscriber_id':'a','pool_id':'tiny'}", 201);
        eventually(() -> {
            for (NodeProcess node : cluster.nodes()) {
                post(node, "/api/v1/allocations", "{'subscriber_id':'c','pool_id':'tiny'}", 409);
            }
            assertThat(activeAlerts()).containsExactly("NexusPoolExhausted", "NexusPoolNearlyFull");
        });

        cluster.nodes().get(2).kill();
        eventually(() -> assertThat(activeAlerts())
                .containsExactly(
                        "NexusNodeDown",
                        "NexusPoolExhausted",
                        "NexusPoolNearlyFull",
                        "NexusSessionExpirySuspended",
                        "NexusUnderReplicated"));
        assertThat(prometheus.query("ALERTS{alertname='NexusNodeDown'}"))
                .extracting(alert -> alert.at("/metric/instance").asText())
                .containsExactly(cluster.nodes().get(2).httpAddress());

        cluster.nodes().get(1).kill();
        eventually(() -> assertThat(activeAlerts()).containsOnlyOnce("NexusNoLeader"));
        assertThat(prometheus.ruleHealth()).containsOnly("ok");
    }

    /** Configures three nodes, of which the first serves RADIUS in shadow mode. */
    private LocalCluster newCluster(int basePort, Path launcher) throws IOException {
        Files.writeString(dir.resolve("secret"), RADIUS_SECRET);
        Path clients = Files.writeString(
                dir.resolve("radius.yaml"), "- {name: bngs, networks: [127.0.0.1], secret_file: secret, mode: shadow}");
        List<Integer> peerPorts = List.of(basePort + 2, basePort + 12, basePort + 22);
        List<NodeProcess> nodes = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            Map<String, String> environment = new HashMap<>(Map.of("NEXUS_SEGMENTS", "3"));
            if (i == 0) {
                environment.put("NEXUS_RADIUS_ACCT_ADDR", "127.0.0.1:" + (basePort + RADIUS_PORT_OFFSET));
                environment.put("NEXUS_RADIUS_CLIENTS_FILE", clients.toString());
            }
            String name = "n" + (i + 1);
            nodes.add(new NodeProcess(name, dir.resolve(name), basePort + 10 * i, peerPorts, launcher, environment));
        }
        return new LocalCluster(nodes);
    }

    private static void sendAccounting(int port) throws IOException {
        byte[] stop = new PacketSigner(RADIUS_SECRET.getBytes(StandardCharsets.UTF_8))
                .signRequest(new RadiusMessage(
                        RadiusMessage.ACCOUNTING_REQUEST,
                        0,
                        List.of(
                                Attribute.text(Attribute.USER_NAME, "gone"),
                                Attribute.integer(Attribute.ACCT_STATUS_TYPE, 2))));
        try (DatagramSocket socket = new DatagramSocket(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            socket.send(new DatagramPacket(
                    stop, stop.length, new InetSocketAddress(InetAddress.getLoopbackAddress(), port)));
        }
    }

    /** Copies the shipped files, and changes only the targets and the intervals. */
    private Path installConfiguration(String key) throws IOException {
        Path home = Files.createDirectory(dir.resolve("prometheus"));
        Files.copy(CONF.resolve("prometheus").resolve(RULES), home.resolve(RULES));
        Files.copy(security.caFile(), home.resolve("nexus-ca.crt"));
        Files.writeString(home.resolve("nexus-api-key"), key + "\n");
        List<String> targets =
                cluster.nodes().stream().map(NodeProcess::httpAddress).toList();
        return Files.writeString(
                home.resolve("prometheus.yml"),
                Files.readString(CONF.resolve("prometheus/prometheus.yml"))
                        .replaceAll("targets: .*", "targets: " + targets)
                        .replace("_interval: 15s", "_interval: 1s"));
    }

    /** Sends each node allocations, lookups, RADIUS requests and an invalid request. */
    private void sendLoad() throws IOException, InterruptedException {
        for (NodeProcess node : cluster.nodes()) {
            String subscriber = "user" + subscribers++;
            post(
                    node,
                    "/api/v1/allocations",
                    "{'subscriber_id':'" + subscriber + "','pool_id':'homes','gateway_id':'edge'}",
                    201);
            assertThat(send(request(node, "/api/v1/allocations/" + subscriber, security.adminKey()))
                            .statusCode())
                    .isEqualTo(200);
            String packet = "{'User-Name':'" + subscriber + "-ppp','NAS-Identifier':'bng','Acct-Session-Id':'1'";
            post(node, "/api/v1/radius/access?pool_id=homes", packet + "}", 200);
            post(node, "/api/v1/radius/accounting", packet + ",'Acct-Status-Type':'Stop'}", 204);
            post(node, "/api/v1/allocations", "{}", 400);
        }
    }

    private void assertDashboardHasData() throws IOException, InterruptedException {
        JsonNode dashboard =
                new ObjectMapper().readTree(CONF.resolve("grafana/nexus.json").toFile());
        List<String> queries = new ArrayList<>(dashboard.findValuesAsText("expr"));
        for (String variable : dashboard.findValuesAsText("definition")) {
            queries.add(variable.replaceAll("label_values\\((.*), (\\w+)\\)", "count by ($2) ($1)"));
        }
        assertThat(queries).isNotEmpty();
        for (String query : queries) {
            // Without its fallback, a query that matches nothing would still return a value. With its filter, a
            // query for the faults of BNGs would return nothing, because all BNGs are healthy here.
            String strict = query.contains("ALERTS") || query.contains("nexus_stream_calls_total")
                    ? query
                    : query.replace(" or vector(0)", "").replaceFirst(" > 0$", "");
            assertThat(prometheus.query(strict.replace("$job", "nexus")
                            .replace("$instance", ".*")
                            .replace("$__rate_interval", "1m")))
                    .as(query)
                    .isNotEmpty()
                    .extracting(series -> series.at("/value/1").asText())
                    .doesNotContain("NaN", "+Inf", "-Inf");
        }
    }

    private void assertMetricsPassLint(String key) throws IOException, InterruptedException {
        for (NodeProcess node : cluster.nodes()) {
            String metrics = send(request(node, "/metrics", key)).body();
            assertThat(promtool(metrics, "check", "metrics").lines())
                    .containsExactly(
                            "nexus_clset_entries_total non-counter metrics should not have \"_total\" suffix",
                            "nexus_cluster_peers_total non-counter metrics should not have \"_total\" suffix");
        }
    }

    /** Returns the sorted names of the pending and firing alerts, once for each label set. */
    private List<String> activeAlerts() throws IOException, InterruptedException {
        return prometheus.query(ACTIVE_ALERTS).stream()
                .map(alert -> alert.at("/metric/alertname").asText())
                .sorted()
                .toList();
    }

    /** Posts JSON that is written with single quotes. */
    private void post(NodeProcess node, String path, String json, Integer... expectedStatuses)
            throws IOException, InterruptedException {
        HttpResponse<String> response = send(request(node, path, security.adminKey())
                .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"'))));
        assertThat(response.statusCode()).as("%s: %s", path, response.body()).isIn(List.of(expectedStatuses));
    }

    private static HttpRequest.Builder request(NodeProcess node, String path, String key) {
        return HttpRequest.newBuilder(URI.create("https://" + node.httpAddress() + path))
                .header("Authorization", "Bearer " + key)
                .timeout(TIMEOUT);
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(250))
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(assertion);
    }

    /** Returns the standard output and the standard error. */
    private static String promtool(String input, String... arguments) throws IOException {
        Process process = new ProcessBuilder(Stream.concat(Stream.of("promtool"), Stream.of(arguments))
                        .toList())
                .redirectErrorStream(true)
                .start();
        try (OutputStream stdin = process.getOutputStream()) {
            stdin.write(input.getBytes(UTF_8));
        }
        return new String(process.getInputStream().readAllBytes(), UTF_8);
    }
}
