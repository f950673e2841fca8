package io.nexus.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cli.NexusCommand;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.local.EmbeddedNode;
import io.nexus.cli.profile.Connection;
import io.nexus.cli.profile.ConnectionResolver;
import io.nexus.cli.profile.SecurityOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Values as people type them, sent to a real node. */
class TypedValuesTest {
    @TempDir
    static Path dir;

    private static EmbeddedNode node;

    @BeforeAll
    static void start() throws IOException {
        node = new EmbeddedNode(dir.resolve("data"));
        run(
                ExitCode.OK,
                "pool",
                "create",
                "p",
                "--cidr",
                "10.0.0.0/255.255.255.0",
                "--exclude",
                "10.0.0.2-20",
                "--ttl",
                "2h");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static String run(ExitCode expected, String... args) {
        return execute(
                expected,
                Stream.concat(Stream.of(args), Stream.of("--server", "http://" + node.grpc() + "/"))
                        .toArray(String[]::new));
    }

    private static String execute(ExitCode expected, String... args) {
        StringWriter text = new StringWriter();
        int code = NexusCommand.commandLine(args)
                .setOut(new PrintWriter(text))
                .setErr(new PrintWriter(text))
                .execute(args);
        assertThat(code).as("%s", text).isEqualTo(expected.code());
        return text.toString();
    }

    @Test
    void poolHasTheExpandedValues() {
        assertThat(run(ExitCode.OK, "pool", "show", "p", "-o", "json", "--timeout", "1m"))
                .contains("10.0.0.0/24", "10.0.0.2-10.0.0.20", "7200");
        assertThat(run(ExitCode.USAGE, "allocate", "a", "--pool", "p", "--ttl", "500ms"))
                .contains("not a whole number of seconds");
    }

    @Test
    void historyNeedsAZone_andTablesEscapeWhatCsvKeeps() {
        String circuit = "eth" + (char) 0x202e + "1";
        run(ExitCode.OK, "allocate", "anna", "--pool", "p", "--ip", "10.0.0.30", "--circuit", circuit);
        String now = "" + Instant.now().plusSeconds(60).getEpochSecond();
        assertThat(run(ExitCode.OK, "whohad", "10.0.0.30", "--at", now)).contains("anna", "eth\\u202e1");
        assertThat(run(ExitCode.OK, "whohad", "10.0.0.30", "--at", now, "--csv"))
                .contains(circuit);
        assertThat(run(ExitCode.USAGE, "whohad", "10.0.0.30", "--at", "2026-03-01 10:00"))
                .contains("has no time zone");
        String local = Instant.now()
                .plusSeconds(60)
                .atOffset(ZoneOffset.ofHours(9))
                .toLocalDateTime()
                .toString();
        assertThat(run(ExitCode.OK, "whohad", "10.0.0[.]30:51234", "--at", local, "--zone", "Asia/Tokyo"))
                .contains("anna");
        assertThat(run(ExitCode.USAGE, "whohad", "10.0.0.30", "--at", "2025-10-26 02:30", "--zone", "Europe/Berlin"))
                .contains("occurs twice");
    }

    @Test
    void keyExpiryIsNeverABareCountOfSeconds() {
        assertThat(run(ExitCode.USAGE, "key", "expire", "k", "--in", "315360000"))
                .contains("is not a duration");
        assertThat(run(ExitCode.USAGE, "key", "expire", "k", "--at", "2030-03-01 10:00"))
                .contains("has no time zone");
    }

    @Test
    void errorsShowControlCharactersAsEscapes() {
        assertThat(run(ExitCode.USAGE, "allocations", "--limit", "\033[31m"))
                .contains("\\u001b[31m")
                .doesNotContain("\033");
        assertThat(run(ExitCode.USAGE, "status", "--profile", "\033[31m"))
                .contains("\\u001b[31m")
                .doesNotContain("\033");
    }

    @Test
    void urlOfTheHttpPortAsksForTheGrpcAddress() {
        assertThat(execute(
                        ExitCode.UNAVAILABLE, "pool", "list", "--server", "http://" + node.http(), "--timeout", "2s"))
                .contains("gRPC address");
        assertThat(execute(ExitCode.USAGE, "status", "--server", "http://127.0.0.1"))
                .contains("has no port");
        assertThat(execute(ExitCode.USAGE, "status", "--server", "http://u:secret@127.0.0.1:1"))
                .contains("gRPC address")
                .doesNotContain("secret");
    }

    @Test
    void httpsUrlTurnsTlsOn() throws IOException {
        Path profile = Files.writeString(dir.resolve("profile.yaml"), "servers: [https://n1:9000/]");
        Connection connection = new ConnectionResolver(
                        new SecurityOptions(), Map.of("NEXUS_PROFILE", profile.toString()), warning -> {})
                .resolve(List.of());
        assertThat(connection.servers()).containsExactly("n1:9000");
        assertThat(connection.security().isPlaintext()).isFalse();
    }

    @Test
    void importedPoolInShortFormsEqualsTheCreatedPool() throws IOException {
        String pool = "{'pool':{'id':'i','cidr':'10.1.0.0/255.255.255.0','exclusions':['10.1.0.2-20']}}";
        String file = Files.writeString(dir.resolve("pool.jsonl"), pool.replace('\'', '"'))
                .toString();
        run(ExitCode.OK, "import", file, "--apply");
        assertThat(run(ExitCode.OK, "import", file)).doesNotContain("different settings");
    }
}
