package io.nexus.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.cli.common.ExitCode;
import io.nexus.cli.local.EmbeddedNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code nexus bng sync-all} against a node. The BNG bng-N has one session, with the address 10.0.0.N. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class BngSyncAllCommandTest {
    private Path dir;
    private EmbeddedNode node;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        dir = temporary;
        node = new EmbeddedNode(dir.resolve("data"));
        NodeCommands nexus = NodeCommands.of(node.grpc());
        nexus.ok("pool create homes --cidr 10.0.0.0/24 --ttl 3600");
        nexus.ok("pool create first --cidr 10.1.0.0/24 --ttl 3600 --exclude 10.1.0.9");
        nexus.ok("pool create second --cidr 10.2.0.0/24 --ttl 3600");
        nexus.ok("pool create spare --cidr 10.3.0.0/24 --ttl 3600");
        for (int number = 2; number <= 5; number++) {
            connect(number, "10.0.0." + number);
        }
        // A leader raises a segment to the cluster's feature level only after its first pool exists.
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> syncAll(ExitCode.OK, "- {name: bng-2, command: [echo, 10.0.0.2]}"));
    }

    @AfterAll
    void stop() {
        node.close();
    }

    private void connect(int number, String ip) throws Exception {
        String json = """
                {"Acct-Status-Type": "Start", "NAS-Identifier": "bng-%1$d", "User-Name": "user%1$d",
                 "Acct-Session-Id": "S%1$d", "Framed-IP-Address": "%2$s"}""".formatted(number, ip);
        HttpRequest start = HttpRequest.newBuilder(URI.create("http://" + node.http() + "/api/v1/radius/accounting"))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(json))
                .build();
        assertThat(HttpClient.newHttpClient()
                        .send(start, HttpResponse.BodyHandlers.discarding())
                        .statusCode())
                .isEqualTo(204);
    }

    private List<String> syncAll(ExitCode expected, String entries) throws IOException {
        return syncAll(expected, node.grpc(), "5m", entries);
    }

    private List<String> syncAll(ExitCode expected, String server, String period, String entries) throws IOException {
        Path file = Files.writeString(dir.resolve("bngs.yaml"), "period: " + period + "\nbngs:\n" + entries);
        return new NodeCommands(List.of("--server", server))
                .run(expected, "bng sync-all --config", file)
                .lines()
                .toList();
    }

    /** The first command ends only after the second has begun, so the two must run at the same time. */
    @Test
    void bngs_runAtTheSameTime() throws IOException {
        assertThat(syncAll(ExitCode.OK, """
                        - {name: bng-2, command: [sh, -c, "until test -e $0; do sleep 0.05; done; echo 10.0.0.2", "%1$s"]}
                        - {name: bng-3, command: [sh, -c, "touch $0; echo banner >&2; echo 10.0.0.3", "%1$s"], pools: [homes]}
                        """.formatted(dir.resolve("begun"))))
                .containsExactlyInAnyOrder("bng-2: ok: 1 agreed.", "bng-3 (homes): ok: 1 agreed.");
    }

    @Test
    void failuresOfSomeBngs_leaveTheOthersAlone() throws IOException {
        Path pid = dir.resolve("pid");

        List<String> lines = syncAll(ExitCode.FAILED, """
                - {name: bng-2, command: [sh, -c, "echo $$ >$0; exec sleep 600", "%s"], command_timeout: 1s}
                - {name: bng-3, command: [sh, -c, "echo banner >&2; echo Host key changed >&2; exit 255"]}
                - {name: bng-4, command: [echo, 10.0.0.4]}
                """.formatted(pid));

        assertThat(lines)
                .containsExactlyInAnyOrder(
                        "bng-2: failed: The command did not end within 1 s. Check that the BNG is reachable, turn its pager off, or raise command_timeout or the period. Nothing was changed.",
                        "bng-3: failed: The command failed: its exit code is 255 (Host key changed). Nothing was changed.",
                        "bng-4: ok: 1 agreed.");
        long hanging = Long.parseLong(Files.readString(pid).strip());
        await().until(() -> ProcessHandle.of(hanging).isEmpty());
    }

    @Test
    void endText_decidesInsteadOfTheExitCode() throws IOException {
        assertThat(syncAll(ExitCode.FAILED, """
                - {name: bng-2, command: [sh, -c, "echo 10.0.0.2; echo '<bng-2>quit'; exit 255"], ends_with: quit}
                - {name: bng-3, command: [sh, -c, "echo quit; echo 10.0.0.3"], ends_with: quit}
                - {name: bng-4, command: [sh, -c, "echo No route to host >&2"], ends_with: quit}
                """))
                .containsExactlyInAnyOrder(
                        "bng-2: ok: 1 agreed.",
                        "bng-3: failed: The command failed: its output does not end with 'quit', and its exit code is 0. Nothing was changed.",
                        "bng-4: failed: The command failed: its output does not end with 'quit', and its exit code is 0 (No route to host). Nothing was changed.");
    }

    @Test
    void conflict_hasItsOwnExitCodeUnlessAnotherBngFails() throws IOException {
        String conflict = "- {name: bng-5, command: [echo, \"username,ip\\neve,10.0.0.5\"]}\n";

        assertThat(syncAll(ExitCode.VIOLATED, conflict))
                .containsExactly("bng-5: differences remain: 0 agreed, 1 conflict.");
        assertThat(syncAll(ExitCode.REFUSED, conflict + "- {name: bng-4, command: [printf, 10.0.0.4]}"))
                .anyMatch(line -> line.startsWith("bng-4: failed: The session table looks cut short"));
    }

    @Test
    void failedTable_isShownWithItsReason_evenIfItIsTheFirst() throws IOException {
        NodeCommands nexus = NodeCommands.of(node.grpc());
        // The command waits only briefly for its report, and a segment may not have reached feature level 6 yet.
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            syncAll(ExitCode.FAILED, "- {name: new, command: [sh, -c, \"echo No route to host >&2; exit 255\"]}");
            new NodeCommands(List.of())
                    .run(
                            ExitCode.REFUSED,
                            "bng sync bng-2 --server " + node.grpc() + " --apply --complete --every 5m -- true");

            assertThat(nexus.ok("bng show new"))
                    .containsPattern("opted in +no")
                    .containsPattern("last failure +2.*No route to host");
            assertThat(nexus.ok("bng show bng-2"))
                    .containsPattern(
                            "opted in +yes\\Rperiod +5 min\\Rlast good table +2.*\\Rlast failure +2.*no session was ended");
        });
    }

    @Test
    void entry_followsItsPoolGroup_andNamesWhatItLeavesOut() throws Exception {
        NodeCommands nexus = NodeCommands.of(node.grpc());
        nexus.ok("group create residential first");
        connect(6, "10.1.0.6");
        String entry = "- {name: bng-6, command: [echo, 10.1.0.6 10.1.0.9 10.1.1.7 10.2.0.6], pools: [residential]}\n";
        String other = "- {name: bng-6, command: [echo, 10.2.0.6], pools: [second]}";

        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(syncAll(ExitCode.OK, entry))
                        .singleElement()
                        .asString()
                        .contains(
                                "addresses of second, which no entry of this BNG covers",
                                "10.1.0.9 and 1 more next to a pool"));
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() ->
                        assertThat(syncAll(ExitCode.OK, entry + other)).noneMatch(line -> line.contains("no entry")));

        nexus.ok("group update residential first second spare");
        assertThat(syncAll(ExitCode.USAGE, entry + other))
                .hasSize(2)
                .allMatch(line -> line.contains("failed: Another entry of this BNG also covers second."));
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            assertThat(syncAll(ExitCode.OK, entry)).noneMatch(line -> line.contains("no entry"));
            assertThat(nexus.ok("pool show spare -o json")).contains("bng-6");
        });
        assertThat(nexus.ok("pool show homes -o json")).doesNotContain("bng-6");
    }

    /** The socket accepts connections, and never answers. */
    @Test
    void clusterThatHangs_endsTheRunWithALineForEachBng() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 10, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}))) {
            assertThat(syncAll(ExitCode.UNAVAILABLE, "127.0.0.1:" + silent.getLocalPort(), "10s", """
                            - {name: bng-2, command: [echo, 10.0.0.2]}
                            - {name: bng-3, command: [echo, 10.0.0.3]}
                            """))
                    .hasSize(2)
                    .allMatch(line -> line.matches("bng-[23]: failed: .+"));
        }
    }
}
