package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.nexus.api.client.ClientSecurity;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.local.LocalCluster;
import io.nexus.cli.local.LocalSecurity;
import io.nexus.cli.local.NodeProcess;
import io.nexus.cli.system.lab.Operator;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Moves a plaintext cluster under load to TLS and authentication, in three rounds of rolling restarts. */
@Tag("release")
class SecurityMigrationSystemTest {
    private static final Duration READY = Duration.ofMinutes(2);
    private static final int SESSIONS_PER_STEP = 6;
    /** A node's working directory is its own directory, so each node reads its own file. */
    private static final String CONFIG = "nexus.yaml";

    private static final String OLD_SETTINGS = "cluster:\n  segments: 2\n";
    private static final String SUBSCRIBER = "resident";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path dir;

    private final Path launcher = Path.of(System.getProperty("nexus.launcher"));
    private Path pki;
    private LocalCluster cluster;
    /** The same processes, queried over TLS as the admin. It never starts a node. */
    private LocalCluster adminView;

    @BeforeEach
    void startInPlaintext() throws IOException {
        pki = dir.resolve("pki");
        int basePort = FreePorts.base();
        cluster = new LocalCluster(3, dir, basePort, launcher, Map.of("NEXUS_CONFIG", CONFIG));
        adminView = new LocalCluster(3, dir, basePort, launcher, Map.of());
        for (NodeProcess node : cluster.nodes()) {
            Files.writeString(Files.createDirectories(node.dir()).resolve(CONFIG), OLD_SETTINGS);
        }
        cluster.start();
        cluster.awaitReady(READY, text -> {});
    }

    @AfterEach
    void killNodes() {
        cluster.nodes().forEach(NodeProcess::kill);
    }

    @Test
    void migration_failsNoCall_losesNothing_andEndsWithEverythingRequired() throws IOException {
        Operator anonymous = cli(Map.of("NEXUS_SERVER", cluster.servers().get(0), "NEXUS_PROFILE", "/dev/null"));
        anonymous.succeed("pool", "create", "v4", "--cidr", "10.0.0.0/16");
        anonymous.succeed("pool", "create", "v6", "--cidr", "2001:db8::/32", "--prefix-length", "56");
        anonymous.succeed("allocate", SUBSCRIBER, "--pool", "v4");
        assertThat(cluster.awaitConvergence(READY)).isTrue();
        LocalSecurity security = init(anonymous);
        Operator admin = cli(Map.of("NEXUS_PROFILE", pki.resolve("admin").toString()));

        LedgerLoad load = new LedgerLoad(cluster.servers(), List.of("v4", "v6"));
        HttpLookupLoad lookups = new HttpLookupLoad(
                cluster.nodes().stream().map(NodeProcess::httpAddress).toList(), SUBSCRIBER);
        String bngKey;
        String readerKey;
        try (load;
                lookups) {
            load.awaitSessions(SESSIONS_PER_STEP);

            restartAll(load, lookups, "peer_tls: accept", "client_tls: optional", "auth: optional");
            assertAllWarn("the latest was");

            bngKey = createKey(admin, "bng-1", "bng");
            readerKey = createKey(admin, "portal", "reader");
            load.switchTo(ClientSecurity.tls(security.caFile()).withApiKey(bngKey));
            lookups.switchTo(ClientSecurity.tls(security.caFile()).withApiKey(readerKey));
            lookups.awaitRound();

            restartAll(load, lookups, "peer_tls: dial", "client_tls: optional", "auth: optional");
            assertAllWarn("there was none in the last ten minutes");

            restartAll(load, lookups);
        }

        assertThat(adminView.awaitConvergence(READY)).as("equal digests").isTrue();
        admin.succeed("verify");
        Operator.Typed plaintext = anonymous.type("status", "--timeout", "1");
        assertThat(plaintext.exit()).as(plaintext.text()).isEqualTo(ExitCode.UNAVAILABLE.code());
        Operator.Typed keyless = anonymous.type(
                "lookup", SUBSCRIBER, "--tls-ca", security.caFile().toString());
        assertThat(keyless.exit()).as(keyless.text()).isEqualTo(ExitCode.DENIED.code());
        for (NodeProcess node : adminView.nodes()) {
            load.verifyOn(node.grpcAddress());
            assertThat(LocalCluster.status(node).getWarningsList())
                    .noneMatch(warning -> warning.contains("plaintext") || warning.contains("security."));
            assertThat(lookUp(node, ClientSecurity.plaintext()).body()).contains("This port requires TLS");
            assertThat(lookUp(node, ClientSecurity.tls(security.caFile())).statusCode())
                    .isEqualTo(401);
        }

        // A clean stop flushes the audit logs.
        assertThat(cluster.stop()).isTrue();
        assertLogsHaveNone(security.adminKey(), bngKey, readerKey);
        System.out.printf("[migration] %d sessions, no failed call%n", load.sessions());
    }

    /** Runs {@code nexus init} for the existing members, and copies their PEM files to them. */
    private LocalSecurity init(Operator operator) throws IOException {
        List<String> words = new ArrayList<>(List.of("init", "--dir", pki.toString(), "--segments", "2"));
        cluster.nodes().forEach(node -> words.addAll(List.of("--node", node.name() + "=" + node.grpcAddress())));
        operator.succeed(words.toArray(String[]::new));
        for (NodeProcess node : cluster.nodes()) {
            for (String file : List.of("node.crt", "node.key", "ca.crt", "crl.pem")) {
                Files.copy(pki.resolve(node.name()).resolve(file), node.dir().resolve(file));
            }
        }
        return adminView.secure(pki);
    }

    /** Restarts each node with the security section from {@code nexus init}, plus the given settings. */
    private void restartAll(LedgerLoad load, HttpLookupLoad lookups, String... transitional) throws IOException {
        for (NodeProcess node : cluster.nodes()) {
            String generated = Files.readString(pki.resolve(node.name()).resolve("config.yaml"));
            String section = generated.substring(generated.indexOf("\nsecurity:"));
            Files.writeString(
                    node.dir().resolve(CONFIG),
                    OLD_SETTINGS + section + String.join("\n", transitional).indent(2));
            assertThat(node.stop()).as("%s stops in time", node.name()).isTrue();
            load.setThrottled(true);
            node.start();
            adminView.awaitReady(adminView.node(node.name()), READY);
            load.setThrottled(false);
            load.awaitSessions(SESSIONS_PER_STEP);
            lookups.awaitRound();
        }
    }

    private static String createKey(Operator admin, String name, String role) throws IOException {
        String output = admin.createKey(name, "--role", role, "-o", "json");
        return new ObjectMapper().readTree(output).required("key").asText();
    }

    private void assertAllWarn(String text) {
        for (NodeProcess node : adminView.nodes()) {
            assertThat(LocalCluster.status(node).getWarningsList())
                    .as("warnings of %s", node.name())
                    .anyMatch(warning -> warning.contains(text));
        }
    }

    private void assertLogsHaveNone(String... keys) throws IOException {
        StringBuilder audit = new StringBuilder();
        for (NodeProcess node : cluster.nodes()) {
            assertThat(Files.readString(node.log())).doesNotContain(keys).doesNotContain("PRIVATE KEY");
            audit.append(Files.readString(node.dir().resolve("data/audit/audit.log")));
            audit.append(Files.readString(node.dir().resolve("data/audit/audit.log.anonymous")));
        }
        assertThat(audit.toString())
                .contains("bng-1", "portal", "UNAUTHENTICATED")
                .doesNotContain(keys);
    }

    private static HttpResponse<String> lookUp(NodeProcess node, ClientSecurity security) {
        return new HttpLookups(security, READY).get(node.httpAddress(), SUBSCRIBER);
    }

    private Operator cli(Map<String, String> environment) {
        return Operator.inThisJvm(environment);
    }
}
