package io.nexus.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.nexus.cli.NexusCommand;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.local.EmbeddedNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** What the commands tell a new user, who repeats a command or forgets an option. */
final class NewUserMessagesTest {
    @TempDir
    static Path dir;

    private static EmbeddedNode node;

    @BeforeAll
    static void start() throws IOException {
        node = new EmbeddedNode(dir.resolve("data"));
        run(ExitCode.OK, "pool create homes --cidr 10.0.0.0/24 --ttl 1h --dns 192.0.2.53");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static String run(ExitCode expected, String line) {
        return execute(expected, (line + " --server " + node.grpc()).split(" "));
    }

    private static String execute(ExitCode expected, String... words) {
        StringWriter text = new StringWriter();
        int code = NexusCommand.commandLine(words)
                .setOut(new PrintWriter(text))
                .setErr(new PrintWriter(text))
                .execute(words);
        assertThat(code).as("%s", text).isEqualTo(expected.code());
        return text.toString();
    }

    /** Runs the command with which the refusal ends. The create command must then succeed. */
    private static void assertAdviceWorks(String create) {
        String refusal = run(ExitCode.REFUSED, create);
        assertThat(refusal).contains("[POOL_EXISTS]", "\n  nexus ").doesNotContain("delete");
        run(
                ExitCode.OK,
                refusal.substring(refusal.indexOf("\n  nexus ")).strip().substring("nexus ".length()));
        run(ExitCode.OK, create);
    }

    @Test
    void repeatedPoolCreate_namesEachDifference_andUpdatesOnlyWhatWasGiven() {
        assertThat(run(ExitCode.REFUSED, "pool create homes --cidr 10.0.0.0/24 --ttl 2h --meta owner=it's"))
                .contains(
                        "default_ttl_seconds: the pool has 1 h, and you asked for 2 h",
                        "dns: the pool has 192.0.2.53, and the default is none")
                .endsWith("\n  nexus pool update homes --ttl=2h '--meta=owner=it'\\''s'\n");
    }

    @Test
    void repeatedPoolCreate_printsAnUpdateThatWorks_forEveryOption() {
        run(ExitCode.OK, "pool create all --cidr 10.1.0.0/24");
        assertAdviceWorks(
                "pool create all --cidr 10.1.0.0/23 --gateway 10.1.0.1 --exclude 10.1.0.5,10.1.0.7 --dns 192.0.2.1"
                        + " --dns 192.0.2.2 --meta a=1 --meta b=2 --ttl 2h --policy lowest --hold-policy strict --hold 1m --quarantine 2m"
                        + " --decline 3m --offer 4m --limit 5 --history 6d --threshold 80,90 --threshold-hysteresis 2 --all-addresses"
                        + " --radius-attribute Framed-IP-Address --block-length 28 --on-request 10.1.0.9");
    }

    @Test
    void repeatedPoolCreate_printsAnUpdateThatWorks_betweenRangesAndCidrs() {
        run(ExitCode.OK, "pool create low --range 10.2.0.10-10.2.0.20 --cidr 10.2.0.0/24 --all-addresses");
        assertAdviceWorks("pool create low --range 10.2.0.10-10.2.0.99 --cidr 10.2.0.0/24 --all-addresses");
        assertAdviceWorks("pool create low --cidr 10.2.0.0/24 --all-addresses");
    }

    @ParameterizedTest
    @CsvSource({
        "--cidr 10.0.0.0/24 --space blue, An update cannot change space.",
        "--cidr 10.9.0.0/24, An update can only grow or shrink",
        "--cidr 10.0.0.0/25, To shrink the pool",
        "--cidr 10.0.0.0/24, already has every setting that you gave"
    })
    void repeatedPoolCreate_saysWhatAnUpdateCanDo(String options, String advice) {
        assertThat(run(ExitCode.REFUSED, "pool create homes " + options)).contains(advice);
    }

    @Test
    void importOfAnEditedPool_namesTheField() throws IOException {
        Path file = Files.writeString(
                dir.resolve("edited.jsonl"),
                run(ExitCode.OK, "export --pools-only --pool homes")
                        .lines()
                        .filter(line -> line.startsWith("{"))
                        .map(line -> line.replace("192.0.2.53", "192.0.2.54") + "\n")
                        .collect(Collectors.joining()));

        assertThat(run(ExitCode.REFUSED, "import " + file)).contains("different settings (dns)");
    }

    @Test
    void repeatedGroupCreate_printsAnUpdateThatWorks() {
        run(ExitCode.OK, "pool create shops --cidr 10.3.0.0/24");
        run(ExitCode.OK, "group create town homes");
        assertAdviceWorks("group create town homes shops");
        assertThat(run(ExitCode.REFUSED, "pool create town --cidr 10.4.0.0/24")).contains("already the id of a group");
    }

    @ParameterizedTest
    @CsvSource({
        "pool create homes, 100.64.0.0/16, --cidr",
        "pool update homes, 2001:db8::/32, --cidr",
        "pool create homes, 10.0.0.1-10.0.0.9, --range",
        "allocate jane --pool homes, 10.0.0.9, --ip"
    })
    void addressWithoutItsOption_getsAHint(String command, String value, String option) {
        assertThat(run(ExitCode.USAGE, command + " " + value)).contains("Did you mean `" + option + " " + value + "`?");
    }

    @Test
    void noOptionCallsABngAGateway() {
        assertThat(withSubcommands(NexusCommand.commandLine())
                        .flatMap(command -> command.getCommandSpec().options().stream())
                        .filter(option -> option.longestName().contains("gateway"))
                        .filter(option -> !option.paramLabel().equals("ADDRESS")))
                .isEmpty();
        assertThat(run(ExitCode.USAGE, "block bind 10.0.0.0/28 --pool homes")).contains("'--bng=BNG'");
    }

    private static Stream<CommandLine> withSubcommands(CommandLine command) {
        return Stream.concat(
                Stream.of(command),
                command.getSubcommands().values().stream().flatMap(NewUserMessagesTest::withSubcommands));
    }

    @Test
    void joinPrepare_printsOneLineWithTheNextCommand() throws IOException {
        Path config = Files.write(dir.resolve("n4.yaml"), List.of("node:", "  data_dir: " + dir.resolve("n4")));

        assertThat(execute(ExitCode.OK, "join", node.grpc(), "--token=typo", "--config=" + config, "--prepare"))
                .hasLineCount(1)
                .contains("Stored", "not checked", "nexus serve --config=" + config);
    }

    @Test
    void status_atAPortWithoutTheApi_suggestsTheGrpcPort() throws IOException {
        Server peerPort = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .build()
                .start();
        try {
            assertThat(execute(ExitCode.FAILED, "status", "--server=127.0.0.1:" + peerPort.getPort()))
                    .contains("gRPC port", "not its peer or Raft port");
        } finally {
            peerPort.shutdownNow();
        }
    }

    @Test
    void ring_withFewSegments_printsOnlyTheTables() {
        assertThat(run(ExitCode.OK, "ring")).matches("(?s)Ring version [^\n]* per node\\.\n\nNODE .*");
    }

    @Test
    void poolShow_givesDurationsInReadableUnits() {
        assertThat(run(ExitCode.OK, "pool show homes"))
                .containsPattern("lease +1 h\n")
                .containsPattern("hold +1 h, soft\n")
                .containsPattern("history +180 d\n");
    }
}
