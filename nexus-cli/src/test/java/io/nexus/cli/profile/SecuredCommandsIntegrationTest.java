package io.nexus.cli.profile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nexus.cli.NexusCommand;
import io.nexus.cli.bench.fleet.CpuClock;
import io.nexus.cli.bench.fleet.FleetNode;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.local.EmbeddedNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Runs one command for each kind of connection against a node that requires TLS and credentials. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SecuredCommandsIntegrationTest {
    private Path dir;
    private EmbeddedNode node;
    private String admin;

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        dir = temporary;
        node = EmbeddedNode.securedCluster(dir, 1).get(0);
        admin = " --profile " + node.security().profileFile();
        run(ExitCode.OK, "status --wait 60" + admin);
        run(ExitCode.OK, "pool create homes --cidr 10.1.0.0/24 --timeout 30" + admin);
    }

    @AfterAll
    void stop() {
        node.close();
    }

    @Test
    void commands_needCredentials_andSayHowToPassThem() throws IOException {
        Path rows = Files.writeString(dir.resolve("rows.csv"), "subscriber_id,ip,pool_id\njane,10.1.0.9,homes\n");
        String anonymous = " --profile /dev/null --server " + node.grpc() + " --tls-ca "
                + node.security().caFile();
        String[] commands = {
            "status --wait 60",
            "import --apply " + rows,
            "watch --count 1",
            "verify",
            "segment recover",
            "backup " + dir.resolve("backup")
        };
        for (String command : commands) {
            assertThat(run(ExitCode.DENIED, command + anonymous)).contains("no credentials", "--api-key-file");
            run(ExitCode.OK, command + admin);
        }
    }

    @Test
    void plaintext_isExplained() {
        assertThat(run(ExitCode.UNAVAILABLE, "verify --profile /dev/null --server " + node.grpc()))
                .contains("requires TLS", "This command used plaintext", "--tls-ca");
    }

    /** Revokes in a copy of the cluster's directory, so that the node and the other tests see no change. */
    @Test
    void revokedNode_isRefusedThroughTheAdminProfile() throws IOException {
        Path copy = dir.resolve("copy");
        for (String name : List.of("ca.crt", "ca.key", "crl.pem", "issued/n1.1.crt", "admin/profile.yaml")) {
            Files.createDirectories(copy.resolve(name).getParent());
            Files.copy(node.security().dir().resolve(name), copy.resolve(name));
        }

        run(ExitCode.OK, "cert revoke n1 --dir " + copy);

        assertThat(run(ExitCode.UNAVAILABLE, "verify --profile " + copy.resolve("admin")))
                .contains(node.grpc() + " is revoked")
                .doesNotContain("plaintext", "nexus serve");
    }

    @Test
    void bench_callsTheNodeAndReadsItsMetrics() throws IOException {
        String output =
                run(ExitCode.OK, "bench allocate --calls streamed --warmup 0 --count 20 --timeout 30 -o json" + admin);

        JsonNode report = new ObjectMapper().readTree(output.substring(output.indexOf('{')));
        assertThat(report.at("/phases/0/succeeded").asInt()).isEqualTo(20);
        CpuClock cpu = new CpuClock(
                List.of(new FleetNode("id", "n1", node.grpc(), node.http())),
                node.security().clientSecurity());
        await().atMost(Duration.ofSeconds(60)).until(() -> cpu.read().containsKey("n1")); // A scrape can time out.
    }

    private static String run(ExitCode expected, String command) {
        StringWriter output = new StringWriter();
        int code = NexusCommand.commandLine(command.split(" ", -1))
                .setOut(new PrintWriter(output))
                .setErr(new PrintWriter(output))
                .execute(command.split(" ", -1));
        assertThat(code).as("%s: %s", command, output).isEqualTo(expected.code());
        return output.toString();
    }
}
