package io.nexus.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cli.NexusCommand;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.local.EmbeddedNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What commands say of a real node to whoever types them. */
final class AnswersToPeopleTest {
    @TempDir
    static Path dir;

    private static EmbeddedNode node;

    @BeforeAll
    static void start() throws IOException {
        node = new EmbeddedNode(dir.resolve("data"));
        run(ExitCode.OK, "pool", "create", "homes", "--cidr", "10.0.0.0/28");
        run(ExitCode.OK, "allocate", "anna", "--pool", "homes");
        run(ExitCode.OK, "pool", "create", "shops", "--cidr", "10.5.0.0/28");
        run(ExitCode.OK, "allocate", "ines", "--pool", "shops", "--ip", "10.5.0.9");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static String run(ExitCode expected, String... args) {
        StringWriter text = new StringWriter();
        List<String> all = new ArrayList<>(List.of(args));
        all.addAll(List.of("--server", node.grpc()));
        int code = NexusCommand.commandLine()
                .setOut(new PrintWriter(text))
                .setErr(new PrintWriter(text))
                .execute(all.toArray(new String[0]));
        assertThat(code).as("%s", text).isEqualTo(expected.code());
        return text.toString();
    }

    @Test
    void nodes_areCalledByTheirNames() {
        assertThat(run(ExitCode.OK, "lookup", "anna")).contains("answered by n1,");
        assertThat(run(ExitCode.OK, "allocations")).contains("answered by n1,");
        assertThat(run(ExitCode.OK, "get", "/nexus/pools/homes/config")).contains("answered by n1,");
        assertThat(run(ExitCode.OK, "pool", "show", "homes")).containsPattern("owner +n1\\s");
    }

    @Test
    void whateverIsRead_canBeAskedToShowAWrite() {
        run(ExitCode.OK, "pool", "create", "young", "--cidr", "10.7.0.0/28");
        token(run(ExitCode.OK, "group", "create", "all", "young"));
        String token = token(run(ExitCode.OK, "isp", "set", "acme", "--pool", "all"));
        for (String command : List.of(
                "lookup anna",
                "allocations",
                "pool list",
                "pool show young",
                "reservation list young",
                "group list",
                "group show all",
                "isp list",
                "isp show acme",
                "whohad 10.0.0.1")) {
            List<String> words = new ArrayList<>(List.of(command.split(" ")));
            words.addAll(List.of("--max-staleness", "60000", "--owner", "--token"));
            words.add(token);
            assertThat(run(
                            command.startsWith("whohad") ? ExitCode.NOT_FOUND : ExitCode.OK,
                            words.toArray(new String[0])))
                    .as(command)
                    .isNotEmpty();
            words.set(words.size() - 1, "nonsense");
            assertThat(run(ExitCode.USAGE, words.toArray(new String[0])))
                    .as(command)
                    .contains("'nonsense' is not a valid consistency token");
            words.set(words.size() - 1, "");
            assertThat(run(ExitCode.USAGE, words.toArray(new String[0])))
                    .as(command)
                    .contains("--token", "it is empty");
            words.set(words.indexOf("60000"), "0");
            assertThat(run(ExitCode.USAGE, words.toArray(new String[0])))
                    .as(command)
                    .contains("--max-staleness", "1 or more");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--gateway", "--circuit"})
    void renewAll_refusesAnAttachment(String option) {
        assertThat(run(ExitCode.USAGE, "renew", "anna", "--all", option, "bng2"))
                .contains("--all can be combined only");
    }

    @ParameterizedTest
    @CsvSource({
        "lookup 10.5.0.9, --pool, homes",
        "lookup anna, --space, red",
        "explain anna, --space, red",
        "explain anna --pool homes, --space, red",
        "whohad 10.5.0.9 --csv, --output, json",
        "drain n1 --undo, --wait, 5"
    })
    void optionWithoutEffect_causesAWarning(String command, String option, String value) {
        assertThat(run(ExitCode.OK, command.split(" "))).doesNotContain("is ignored");
        assertThat(run(ExitCode.OK, (command + " " + option + " " + value).split(" ")))
                .contains("warning: " + option + " is ignored, because");
    }

    @Test
    void bngCommands_sayThatNoBngHasSessions() {
        assertThat(run(ExitCode.OK, "bng", "list")).contains("No BNG has a RADIUS session.");
        assertThat(run(ExitCode.NOT_FOUND, "bng", "show", "edge")).contains("No BNG with the name or address 'edge'");
        assertThat(run(ExitCode.OK, "bng", "list", "--output", "json")).contains("\"total\" : 0");
    }

    private static String token(String written) {
        return written.lines()
                .filter(line -> line.startsWith("token "))
                .map(line -> line.substring("token ".length()).strip())
                .findFirst()
                .orElseThrow();
    }

    @Test
    void addressInTwoSpaces_isLookedUpInTheOneThatIsNamed() {
        run(ExitCode.OK, "pool", "create", "red", "--cidr", "10.9.0.0/28");
        run(ExitCode.OK, "pool", "create", "blue", "--cidr", "10.9.0.0/28", "--space", "vrf-blue");
        run(ExitCode.OK, "allocate", "rosa", "--pool", "red", "--ip", "10.9.0.5");
        run(ExitCode.OK, "allocate", "bert", "--pool", "blue", "--ip", "10.9.0.5");
        for (String command : List.of("lookup", "explain", "whohad")) {
            assertThat(run(ExitCode.OK, command, "10.9.0.5"))
                    .as(command)
                    .contains("rosa")
                    .doesNotContain("bert");
            assertThat(run(ExitCode.OK, command, "10.9.0.5", "--space", "vrf-blue"))
                    .as(command)
                    .contains("bert")
                    .doesNotContain("rosa");
        }
    }

    @Test
    void whoHadIt_isNotAnsweredByNobody_whereItIsNotKnown() {
        for (String form : List.of("--csv", "--reservations-csv", "--output=table")) {
            assertThat(run(ExitCode.OK, "whohad", "10.0.0.9", "--at", "2001-01-01T00:00Z", form))
                    .as(form)
                    .contains("answered by n1,", "earlier holders are not known");
            assertThat(run(ExitCode.NOT_FOUND, "whohad", "10.0.0.9", "--at", "2999-01-01T00:00Z", form))
                    .as(form)
                    .contains("answered by n1,")
                    .doesNotContain("not known");
        }
    }

    @Test
    void poolInUse_isNotDeleted_andTheAnswerSaysHowToEmptyIt() {
        assertThat(run(ExitCode.REFUSED, "pool", "delete", "homes"))
                .contains(
                        "still has 1 allocation.",
                        "POOL_IN_USE",
                        "nexus pool update homes --drain",
                        "nexus allocations --pool homes",
                        "nexus pool delete homes");
        run(ExitCode.OK, "pool", "update", "homes", "--drain");
        assertThat(run(ExitCode.REFUSED, "pool", "delete", "homes"))
                .contains("The pool is draining", "nexus allocations --pool homes")
                .doesNotContain("--drain");
    }

    @Test
    void whatWouldBeLeftOutOfAccount_isRefused() {
        run(ExitCode.OK, "pool", "create", "cafes", "--cidr", "10.3.0.0/28");
        run(ExitCode.OK, "allocate", "bea", "--pool", "cafes", "--gateway", "bng-1");
        assertThat(run(ExitCode.USAGE, "release", "--gateway", "bng-1", "--pool", "cafes", "--ip", "10.3.0.9"))
                .contains("--ip");
        assertThat(run(ExitCode.USAGE, "release", "bea", "--pool", "cafes", "--duid", "000300", "--iaid", "4294967297"))
                .contains("4294967297", "4294967295");
        assertThat(run(ExitCode.USAGE, "release", "bea", "--all", "--pool", "")).contains("--pool", "it is empty");
        for (String unset : List.of("--gateway", "--ip", "--duid", "--request-id")) {
            assertThat(run(ExitCode.USAGE, "release", "bea", "--pool", "cafes", unset, ""))
                    .contains(unset, "it is empty");
        }
        assertThat(run(ExitCode.OK, "lookup", "bea")).contains("10.3.0.");
    }

    @Test
    void record_isChangedFieldByField_andNewWhereThereIsNone() {
        run(ExitCode.OK, "subscriber", "set", "jane", "--name", "Jane");
        run(ExitCode.OK, "subscriber", "set", "jane", "--plan", "gold");
        assertThat(run(ExitCode.OK, "subscriber", "get", "jane")).contains("Jane", "gold");
        run(ExitCode.OK, "subscriber", "set", "jane", "--plan", "silver", "--replace");
        assertThat(run(ExitCode.OK, "subscriber", "get", "jane"))
                .contains("silver")
                .doesNotContain("Jane");
    }
}
