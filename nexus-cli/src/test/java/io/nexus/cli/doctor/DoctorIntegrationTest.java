package io.nexus.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.cli.NexusCommand;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.local.EmbeddedNode;
import io.nexus.cli.local.LocalSecurity;
import io.nexus.cli.output.JsonOutput;
import io.nexus.cluster.common.ApiKeys;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the command against a secured cluster of two embedded nodes. It ignores the disk's speed and free space. */
final class DoctorIntegrationTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir
    Path dir;

    private record Run(int code, String out) {}

    @Test
    void doctor_findsThePeerOfOneNode_andReportsItsLoss() throws IOException {
        List<EmbeddedNode> nodes = EmbeddedNode.securedCluster(dir, 2);
        try {
            LocalSecurity security = nodes.get(0).security();
            String profile = "--profile=" + security.profileFile();
            String server = "--server=" + nodes.get(0).grpc();

            await().atMost(TIMEOUT).untilAsserted(() -> {
                Run healthy = doctor(profile, server, "--output=json");
                JsonNode json = JsonOutput.parsed(healthy.out());
                assertThat(json.get("findings"))
                        .allMatch(finding -> finding.get("check").asText().equals("disk"));
                assertThat(json.at("/outlasts/nodes").asText()).isEqualTo("0");
                assertThat(json.get("nodes")).hasSize(2).allSatisfy(DoctorIntegrationTest::assertFullyChecked);
                assertThat(healthy.out()).doesNotContain(security.adminKey(), ApiKeys.hash(security.adminKey()));
            });
            try (Stream<Path> files = Files.list(dir.resolve("n1"))) {
                assertThat(files)
                        .noneMatch(file -> file.getFileName().toString().contains("probe"));
            }

            Run plaintext = doctor("--profile=/dev/null", server);
            assertThat(plaintext.code()).isEqualTo(ExitCode.UNAVAILABLE.code());
            assertThat(plaintext.out()).contains("--tls-ca");
            assertThat(doctor("--profile=/dev/null", server, "--tls-ca=" + security.caFile())
                            .code())
                    .isEqualTo(ExitCode.DENIED.code());

            nodes.get(1).close();
            await().atMost(TIMEOUT).untilAsserted(() -> {
                Run broken = doctor(profile, server);
                assertThat(broken.out()).contains("FAIL nodes: n2 is down", "FAIL quorum", "these nodes are down: n2");
                assertThat(broken.code()).isEqualTo(ExitCode.VIOLATED.code());
            });
        } finally {
            nodes.forEach(EmbeddedNode::close);
        }
    }

    private static void assertFullyChecked(JsonNode node) {
        assertThat(node.findValuesAsText("port")).containsExactly("GRPC", "HTTP", "PEER", "RAFT");
        assertThat(node.findValuesAsText("result")).containsOnly("OK");
        assertThat(node.findValuesAsText("usage")).contains("node", "api", "ca", "client_ca");
        assertThat(node.at("/report/disk/failure").asText()).isEmpty();
        assertThat(node.at("/report/disk/total_bytes").asLong()).isPositive();
        assertThat(node.at("/report/settings/security.auth").asText()).isEqualTo("require");
    }

    private static Run doctor(String... options) {
        StringWriter out = new StringWriter();
        int code = NexusCommand.commandLine("doctor")
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(new StringWriter()))
                .execute(Stream.concat(Stream.of("doctor", "--timeout=30"), Stream.of(options))
                        .toArray(String[]::new));
        return new Run(code, out.toString());
    }
}
