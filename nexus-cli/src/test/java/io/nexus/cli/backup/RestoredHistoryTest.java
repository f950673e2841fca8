package io.nexus.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.cli.NexusCommand;
import io.nexus.cli.local.EmbeddedNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the history's warnings and reported sessions pass through backups. */
class RestoredHistoryTest {
    private static final String IP = "100.64.0.9";

    @TempDir
    Path dir;

    @Test
    void lostPeriodAndReportedSession_outlastTheDeletionOfThePoolAndAnotherRestore() throws Exception {
        Instant lostSince;
        try (EmbeddedNode node = new EmbeddedNode(dir.resolve("first"))) {
            run(node, "pool", "create", "homes", "--cidr", "100.64.0.0/28");
            reportStop(node);
            run(node, "backup", dir.resolve("early").toString());
            lostSince = Instant.now();
            run(node, "pool", "delete", "homes");
            run(node, "restore", dir.resolve("early").toString(), "--pool", "homes");
            assertThat(run(node, "whohad", IP, "--csv")).containsOnlyOnce("bob");
            run(node, "pool", "delete", "homes");
            run(node, "backup", dir.resolve("late").toString());
        }
        try (EmbeddedNode node = new EmbeddedNode(dir.resolve("second"))) {
            run(node, "restore", dir.resolve("late").toString());

            assertThat(run(
                            node,
                            "whohad",
                            IP,
                            "--at",
                            lostSince.minusSeconds(1_800).toString()))
                    .contains("bob", "the BNG's accounting alone")
                    .doesNotContain("may be wrong");
            assertThat(run(node, "whohad", IP, "--at", lostSince.toString())).contains("may have lost sessions");
            assertThat(run(node, "whohad", IP, "--csv")).contains(",warnings", ",released,LOST_WRITES");
        }
    }

    @Test
    void quietTimeBeforeTheBackup_isNotInDoubt() throws Exception {
        String backup = dir.resolve("backup").toString();
        Instant quiet;
        try (EmbeddedNode node = new EmbeddedNode(dir.resolve("first"))) {
            run(node, "pool", "create", "homes", "--cidr", "100.64.0.0/28");
            run(node, "allocate", "ann", "--pool", "homes", "--ip", IP);
            quiet = Instant.now().plusSeconds(1);
            await().until(() -> Instant.now().isAfter(quiet.plusSeconds(4)));
            run(node, "backup", backup);
        }
        try (EmbeddedNode node = new EmbeddedNode(dir.resolve("second"))) {
            run(node, "restore", backup);

            assertThat(run(node, "whohad", IP, "--at", quiet.toString()))
                    .contains("ann")
                    .doesNotContain("may have lost sessions");
        }
    }

    private static void reportStop(EmbeddedNode node) throws IOException, InterruptedException {
        String stop = """
                {"User-Name":{"value":["bob"]},"NAS-Identifier":{"value":["bng-1"]},"Acct-Status-Type":{"value":["Stop"]},
                 "Acct-Session-Id":{"value":["S1"]},"Acct-Session-Time":{"value":[3600]},"Framed-IP-Address":{"value":["%s"]}}
                """.replace("%s", IP);
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + node.http() + "/api/v1/radius/accounting"))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(stop))
                .build();
        HttpResponse<String> response = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(204);
    }

    static String run(EmbeddedNode node, String... words) {
        String[] args = Stream.concat(Stream.of(words), Stream.of("--server", node.grpc()))
                .toArray(String[]::new);
        StringWriter text = new StringWriter();
        int code = NexusCommand.commandLine(args)
                .setOut(new PrintWriter(text))
                .setErr(new PrintWriter(text))
                .execute(args);
        assertThat(code).as("%s", text).isZero();
        return text.toString();
    }
}
