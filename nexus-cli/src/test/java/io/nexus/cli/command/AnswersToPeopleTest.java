package io.nexus.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cli.NexusCommand;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.local.EmbeddedNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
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
        int code = NexusCommand.commandLine(args)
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
        assertThat(run(ExitCode.OK, "pool", "show", "homes")).containsPattern("leader +n1\\s");
    }

    @Test
    void status_callsTheLeaderALeader_andKeepsTheReleasedValueInJson() {
        assertThat(run(ExitCode.OK, "status"))
                .containsPattern("n1 +n1 +leader ")
                .doesNotContain("owner");
        assertThat(run(ExitCode.OK, "status", "-o", "json")).containsPattern("\"role\" ?: ?\"owner\"");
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
    @ValueSource(strings = {"--bng", "--circuit"})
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

    @ParameterizedTest
    @CsvSource({
        "pool create dropped --cidr 10.9.0.0/16 --prefix-length 24, does not apply to an IPv4 pool",
        "pool create dropped --range 10.9.0.2-20 --prefix-length 30, does not apply to an IPv4 pool",
        "pool create dropped --cidr 10.9.0.0/16 --meta a=1 --meta a=2, --meta gives 'a' two values",
        "isp set dropped --radius Filter-Id=in --radius Filter-Id=out, two values",
        "reservation add homes 10.0.0.9 --subscriber bo --iaid 4, --iaid needs --duid",
        "release anna --all --iaid 0, --all can be combined only",
        "allocations --expiring 0, at least 1s",
        "import - --map ip=a --map ip=b, two values"
    })
    void optionThatWouldBeDropped_isRefused(String command, String cause) {
        assertThat(run(ExitCode.USAGE, command.split(" "))).contains(cause);
    }

    @Test
    void twoValuesInOneList_areRefused() {
        assertThat(run(ExitCode.USAGE, "import", "-", "--map", "mac=m,ip=a,ip=b"))
                .contains("'ip' two values");
    }

    @Test
    void redundantOptions_areAccepted() {
        assertThat(run(ExitCode.OK, "list", "--limit", "0")).contains("warning: --limit is ignored");
        run(ExitCode.OK, "pool create plain --cidr 10.8.0.0/28 --prefix-length 32 --meta a=1 --meta a=1".split(" "));
        assertThat(run(ExitCode.OK, "allocate bo --pool plain --length 32".split(" ")))
                .doesNotContain("warning");
        assertThat(run(ExitCode.OK, "allocate bo --pool plain --length 29".split(" ")))
                .contains("warning: --length 29 was not met");
    }

    @Test
    void pastedAddresses_areAccepted() {
        assertThat(run(
                        ExitCode.OK,
                        "pool",
                        "create",
                        "pasted",
                        "--cidr",
                        "10.6.0.0 netmask 255.255.255.0",
                        "--range",
                        "range 10.6.0.10 10.6.0.200;",
                        "--exclude",
                        "10.6.0.20 \u2013 10.6.0.22, 10.6.0.30-33",
                        "--gateway",
                        " 10.6.0.1",
                        "--dns",
                        "10.6.0.2, 10.6.0.3"))
                .contains("10.6.0.10-10.6.0.200", "10.6.0.0/24", "10.6.0.20-10.6.0.22, 10.6.0.30-10.6.0.33");
        run(ExitCode.OK, "allocate", "cy", "--pool", "pasted", "--ip", " 10.6.0.50\t");
        assertThat(run(ExitCode.OK, "lookup", "10.6.0.50/255.255.255.255 ")).contains(" cy ");
        run(ExitCode.USAGE, "release", "cy", "--pool", "pasted", "--ip", "\u00a0");
        run(ExitCode.OK, "release", "cy", "--pool", "pasted", "--ip", "10.6.0.50 ");
    }

    @Test
    void importedClient_getsTheLeaseGrantedLast_evenIfAnOlderOneEndsLater() throws IOException {
        run(ExitCode.OK, "pool", "create", "moved", "--cidr", "10.4.0.0/28", "--ttl", "3600");
        long now = Instant.now().getEpochSecond();
        String lease =
                "lease 10.4.0.%d { starts epoch %d; ends epoch %d; binding state active; hardware ethernet 02:00:00:00:04:01; }\n";
        Path dhcpd = Files.writeString(
                dir.resolve("dhcpd.leases"),
                lease.formatted(5, now - 900, now + 86_400) + lease.formatted(6, now - 60, now + 3_600));
        Path kea = Files.writeString(dir.resolve("kea-leases4.csv"), """
    address,hwaddr,client_id,valid_lifetime,expire,subnet_id,fqdn_fwd,fqdn_rev,hostname,state,user_context
    10.4.0.7,02:00:00:00:04:02,,87300,%d,1,0,0,,0,
    10.4.0.8,02:00:00:00:04:02,,3660,%d,1,0,0,,0,
    """.formatted(now + 86_400, now + 3_600));
        for (Path file : List.of(dhcpd, kea)) {
            run(
                    ExitCode.OK,
                    "import",
                    file.toString(),
                    "--apply",
                    "--receipts",
                    dir.resolve("receipts").toString());
        }
        assertThat(run(ExitCode.OK, "allocate", "02:00:00:00:04:01", "--pool", "moved"))
                .contains("10.4.0.6");
        assertThat(run(ExitCode.OK, "renew", "02:00:00:00:04:02", "--pool", "moved"))
                .contains("10.4.0.8");
        assertThat(run(ExitCode.OK, "lookup", "02:00:00:00:04:01")).containsSubsequence("10.4.0.6", "10.4.0.5");
    }

    @Test
    void bngCommands_sayThatNoBngHasSessions() {
        assertThat(run(ExitCode.OK, "bng", "list")).contains("No BNG has a session.");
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
    void poolInUse_isNotDeleted_andOnlyADrainingPoolGetsTheStepsThatEmptyIt() {
        assertThat(run(ExitCode.REFUSED, "pool", "delete", "homes"))
                .contains("still has 1 allocation.", "POOL_IN_USE", "docs/daily/renumber-pool.md")
                .doesNotContain("--drain", "nexus disconnect");
        run(ExitCode.OK, "pool", "update", "homes", "--drain");
        assertThat(run(ExitCode.REFUSED, "pool", "delete", "homes"))
                .contains(
                        "The pool is draining",
                        "nexus disconnect --pool homes --apply",
                        "Never release an address that is in use",
                        "nexus allocations --pool homes",
                        "nexus pool delete homes")
                .doesNotContain("--drain");
    }

    @Test
    void whatWouldBeLeftOutOfAccount_isRefused() {
        run(ExitCode.OK, "pool", "create", "cafes", "--cidr", "10.3.0.0/28");
        run(ExitCode.OK, "allocate", "bea", "--pool", "cafes", "--bng", "bng-1");
        assertThat(run(ExitCode.USAGE, "release", "--bng", "bng-1", "--pool", "cafes", "--ip", "10.3.0.9"))
                .contains("--ip");
        assertThat(run(ExitCode.USAGE, "release", "bea", "--pool", "cafes", "--duid", "000300", "--iaid", "4294967297"))
                .contains("4294967297", "4294967295");
        assertThat(run(ExitCode.USAGE, "release", "bea", "--all", "--pool", "")).contains("--pool", "it is empty");
        for (String unset : List.of("--bng", "--ip", "--duid", "--request-id")) {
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

    @Test
    void csvHistoryWithoutAStartTime_statesTheRetention() {
        assertThat(run(ExitCode.NOT_FOUND, "whohad", "10.0.0.9", "--csv")).contains("is not retained");
        assertThat(run(ExitCode.OK, "whohad", "10.0.0.9", "--to", "2001-01-01T00:00Z", "--csv"))
                .contains("is not retained");
    }

    @Test
    void emptyHistory_warnsOfANearbyEntry_andKeepsItsExitCode() {
        Instant start = Instant.parse(run(ExitCode.OK, "whohad", "10.5.0.9")
                .lines()
                .toList()
                .get(1)
                .strip()
                .split(" ", 2)[0]);
        for (String form : List.of("--csv", "--output=table")) {
            assertThat(run(ExitCode.NOT_FOUND, "whohad", "10.5.0.9", "--at=" + start.minusMillis(738), form))
                    .contains("within 5 minutes", "the entry from " + start);
            assertThat(run(ExitCode.OK, "whohad", "10.5.0.9", "--at=" + start, form))
                    .contains("The allocation began or ended within 5 minutes");
            assertThat(run(ExitCode.NOT_FOUND, "whohad", "10.5.0.9", "--at=" + start.minusSeconds(86_400), form))
                    .contains("before Nexus served the pool are unknown")
                    .doesNotContain("within 5 minutes");
        }
    }

    @Test
    void emptyLookupAndExplain_sayWhatWasSearched() {
        assertThat(run(ExitCode.NOT_FOUND, "lookup", "10.0.0.9")).contains("in the address space default");
        assertThat(run(ExitCode.NOT_FOUND, "lookup", "10.0.0.9", "--space=red")).contains("in the address space red");
        assertThat(run(ExitCode.NOT_FOUND, "lookup", "ann")).doesNotContain("address space");
        assertThat(run(ExitCode.NOT_FOUND, "explain", "ann")).contains("`nexus search`");
        assertThat(run(ExitCode.OK, "explain", "10.0.0.9")).contains("has no allocation, hold or reservation");
    }
}
