package io.nexus.cli.command.setup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.config.ConfigLoader;
import io.nexus.server.config.RadiusClient;
import io.nexus.server.config.RadiusClientsFile;
import io.nexus.server.config.RadiusConfig;
import io.nexus.server.radius.transport.codec.AttributeDictionary;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Covers the RADIUS options of {@code nexus init}. */
final class InitRadiusTest {
    private static final String ONE_NODE = "init --node n1=192.0.2.1 ";
    private static final String CLIENTS = "--radius-clients 198.51.100.0/24 ";

    @TempDir
    Path parent;

    private SetupFixture cluster;

    @BeforeEach
    void chooseDirectory() {
        cluster = new SetupFixture(parent.resolve("prod"));
    }

    @Test
    void clientsAlone_giveShadowModeAndOneRandomSecret() throws IOException {
        String output = cluster.run(
                0,
                ONE_NODE + CLIENTS + "--node n2=192.0.2.1 --node n3=192.0.2.3 --radius-listen n3=[2001:db8::3]:1645");

        assertThat(List.of("n1", "n2", "n3"))
                .extracting(this::ports)
                .containsExactly(
                        "192.0.2.1:1812 192.0.2.1:1813",
                        "192.0.2.1:1822 192.0.2.1:1823",
                        "[2001:db8::3]:1645 [2001:db8::3]:1646");
        RadiusClient client = clients("n1").get(0);
        assertThat(client.mode()).isEqualTo(RadiusClient.Mode.SHADOW);
        assertThat(client.name()).isEqualTo("copies");
        assertThat(output).contains("The BNGs stay unchanged", "The AAA servers need the secret");
        assertThat(client.unsignedClients() || client.unsignedUpstreams()).isFalse();
        assertThat(clients("n3")).containsExactly(client);
        String secret = new String(client.secret().bytes(), UTF_8);
        assertThat(secret).matches("[0-9a-f]{32}");
        assertThat(output).contains("n1/radius.secret", "192.0.2.1:1822").doesNotContain(secret);
        assertThat(mode("n2/radius.secret")).isEqualTo("rw-------");

        cluster = new SetupFixture(parent.resolve("other"));
        cluster.run(0, ONE_NODE + CLIENTS.strip());
        assertThat(clients("n1").get(0).secret()).isNotEqualTo(client.secret());
    }

    @Test
    void upstreams_giveProxyMode() throws IOException {
        Path secret = Files.writeString(parent.resolve("secret"), "a secret\n");
        cluster.run(
                0,
                ONE_NODE + CLIENTS + "--radius-upstream 192.0.2.8,[2001:db8::9]:1645:1646 --radius-unsigned upstreams"
                        + " --radius-pool homes-{NAS-Identifier},homes6 --radius-secret-file " + secret);

        RadiusClient client = clients("n1").get(0);
        assertThat(client.mode()).isEqualTo(RadiusClient.Mode.PROXY);
        assertThat(client.name()).isEqualTo("bngs");
        assertThat(client.upstreams())
                .extracting(RadiusClient.Upstream::auth)
                .containsExactly(new InetSocketAddress("192.0.2.8", 1812), new InetSocketAddress("2001:db8::9", 1645));
        assertThat(client.pools()).containsExactly("homes-{NAS-Identifier}", "homes6");
        assertThat(client.secret().bytes()).asString(UTF_8).isEqualTo("a secret");
        assertThat(client.unsignedUpstreams()).isTrue();
        assertThat(client.unsignedClients()).isFalse();
    }

    @Test
    void everySecretFile_reachesLaterNodes() throws IOException {
        Path secret = Files.writeString(parent.resolve("secret"), "of the server\n");
        String output = cluster.run(
                0, ONE_NODE + CLIENTS + "--radius-upstream 192.0.2.8 --radius-upstream-secret-file " + secret);
        Files.writeString(
                cluster.dir.resolve("n1/radius.yaml"),
                "  secrets_file: table\n  disconnect_secret_file: coa\n",
                StandardOpenOption.APPEND);
        Files.writeString(cluster.dir.resolve("n1/table"), "203.0.113.1 one");
        Files.writeString(cluster.dir.resolve("n1/coa"), "two");
        cluster.run(0, "init --node n2=192.0.2.2");

        assertThat(output).contains("n1/radius-upstream.secret").doesNotContain("of the server");
        assertThat(clients("n2")).isEqualTo(clients("n1"));
        assertThat(clients("n2").get(0).overrides().upstream().bytes())
                .asString(UTF_8)
                .isEqualTo("of the server");
        assertThat(mode("n2/radius-upstream.secret")).isEqualTo("rw-------");
    }

    @Test
    void laterNodes_getTheFilesAsTheOperatorLeftThem() throws IOException {
        cluster.run(0, ONE_NODE + CLIENTS + "--radius-listen n1=192.0.2.1:1645");
        Files.writeString(
                cluster.dir.resolve("n1/radius.yaml"),
                "- {name: lab, networks: [203.0.113.1], secret_file: lab.secret, mode: shadow}\n",
                StandardOpenOption.APPEND);
        assertThat(cluster.run(2, "init --node n2=192.0.2.2")).contains("secret_file that is missing");
        Files.writeString(cluster.dir.resolve("n1/lab.secret"), "another");
        Map<Path, String> before = new HashMap<>(cluster.files());
        before.remove(cluster.dir.resolve("n1/config.yaml")); // its peer list gains the new nodes

        assertThat(cluster.run(2, "init --node n2=192.0.2.2 " + CLIENTS.strip()))
                .contains("only for a new cluster");
        cluster.run(0, "init --node n2=192.0.2.2 --node n3=192.0.2.1");

        assertThat(cluster.files()).containsAllEntriesOf(before);
        assertThat(ports("n2")).isEqualTo("192.0.2.2:1645 192.0.2.2:1646");
        assertThat(ports("n3")).isEqualTo("192.0.2.1:1655 192.0.2.1:1656");
        assertThat(clients("n2")).hasSize(2).isEqualTo(clients("n1"));
        assertThat(mode("n2/lab.secret")).isEqualTo("rw-------");
    }

    @Test
    void kubernetes_getsTheFilesThatTheComponentNames() throws IOException {
        assertThat(cluster.run(0, "init --kubernetes ipam " + CLIENTS.strip())).contains("uncomment `radius`");

        Path pods = cluster.dir.resolve("pods");
        assertThat(cluster.config("pods").radius()).isNull();
        Map<String, String> environment = Map.of(
                "NEXUS_RADIUS_AUTH_ADDR", "192.0.2.1:1812",
                "NEXUS_RADIUS_ACCT_ADDR", "192.0.2.1:1813",
                "NEXUS_RADIUS_CLIENTS_FILE", pods.resolve("radius.yaml").toString());
        assertThat(Path.of("../conf/kubernetes/radius/statefulset-patch.yaml"))
                .content()
                .contains(environment.keySet())
                .contains("/etc/nexus/radius.yaml");
        RadiusConfig radius = ConfigLoader.load(pods.resolve("config.yaml"), environment, "nexus-0")
                .config()
                .radius();
        assertThat(RadiusClientsFile.read(radius, AttributeDictionary.names()).all())
                .hasSize(1);
    }

    @Test
    void badInput_isNamed_andWritesNothing() throws IOException {
        Path empty = Files.createFile(parent.resolve("empty"));
        Map.of(
                        "--radius-upstream 192.0.2.8",
                        "Also give --radius-clients",
                        "--radius-listen n1=192.0.2.1",
                        "has no RADIUS endpoint",
                        "--radius-clients 198.51.100.0/33",
                        "copies.networks",
                        CLIENTS + "--radius-upstream 192.0.2.1",
                        "is this node",
                        CLIENTS + "--radius-unsigned all",
                        "clients or upstreams",
                        CLIENTS + "--radius-secret-file " + empty,
                        "is empty",
                        CLIENTS + "--radius-secret-file hunter2",
                        "Cannot read --radius-secret-file",
                        CLIENTS + "--radius-listen n9=192.0.2.9",
                        "Check n9",
                        CLIENTS + "--radius-listen n1=0.0.0.0",
                        "is a wildcard",
                        CLIENTS + "--node n2=192.0.2.2 --radius-listen n1=192.0.2.1 --radius-listen n2=192.0.2.1:1813",
                        "are not free")
                .forEach((options, message) -> assertThat(cluster.run(2, ONE_NODE + options))
                        .contains(message)
                        .doesNotContain("hunter2"));
        assertThat(cluster.run(2, "init --kubernetes ipam " + CLIENTS + "--radius-listen n1=192.0.2.1"))
                .contains("Omit --radius-listen");
        assertThat(cluster.dir).doesNotExist();
    }

    private String ports(String node) {
        RadiusConfig radius = cluster.config(node).radius();
        return radius.authAddr() + " " + radius.acctAddr();
    }

    private List<RadiusClient> clients(String node) {
        return RadiusClientsFile.read(cluster.config(node).radius(), AttributeDictionary.names())
                .all();
    }

    private String mode(String file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(cluster.dir.resolve(file)));
    }
}
