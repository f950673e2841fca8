package io.nexus.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.local.EmbeddedNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code nexus bng sync} against a node. Session N has the address 10.0.0.N. */
final class BngSyncCommandTest {
    private static final String COMPLETE = "bng-1 --apply --complete";

    @TempDir
    Path dir;

    private final HttpClient http = HttpClient.newHttpClient();
    private EmbeddedNode node;
    private NodeCommands nexus;

    @BeforeEach
    void start() throws IOException {
        node = new EmbeddedNode(dir.resolve("data"));
        nexus = NodeCommands.of(node.grpc());
        nexus.ok("pool create homes --cidr 10.0.0.0/22 --ttl 3600");
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private void connect(int number, boolean hasPrefix) throws Exception {
        String json = """
{"Acct-Status-Type": "Start", "NAS-Identifier": "bng-1", "User-Name": "user%1$d", "Acct-Session-Id": "S%1$d",
 "Framed-IP-Address": "10.0.0.%1$d"%2$s}""".formatted(
                        number, hasPrefix ? ", \"Delegated-IPv6-Prefix\": \"2001:db8:0:" + number + "00::/56\"" : "");
        report(json);
    }

    private void report(String status, String user, String ip, String more) throws Exception {
        report("""
{"Acct-Status-Type": "%1$s", "NAS-Identifier": "bng-1", "User-Name": "%2$s", "Acct-Session-Id": "S-%2$s",
 "Framed-IP-Address": "%3$s"%4$s}""".formatted(status, user, ip, more));
    }

    private void report(String json) throws Exception {
        HttpRequest start = HttpRequest.newBuilder(URI.create("http://" + node.http() + "/api/v1/radius/accounting"))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(json))
                .build();
        assertThat(http.send(start, HttpResponse.BodyHandlers.discarding()).statusCode())
                .isEqualTo(json.contains("intruder") ? 409 : 204);
    }

    private String sync(ExitCode expected, String options, Object... command) {
        return new NodeCommands(List.of())
                .run(expected, "bng sync --server " + node.grpc() + " " + options + " --", command);
    }

    /** Repeats a comparison, because a leader raises a segment to the cluster's feature level only after its first pool exists. */
    private static void onceFinalized(ThrowingRunnable comparison) {
        await().atMost(Duration.ofMinutes(1)).untilAsserted(comparison);
    }

    @Test
    void poolShow_namesThePromiseAndTheWaitingAddresses() throws Exception {
        assertThat(nexus.ok("pool show homes")).doesNotContain("reuse");
        connect(2, false);
        connect(3, false);
        assertThat(nexus.ok("pool show homes")).containsPattern("reuse +Accounting decides.*\\Rbecause .* BNG bng-1;");

        onceFinalized(() -> sync(ExitCode.OK, COMPLETE + " --every 5m", "echo", "10.0.0.2\n10.0.0.3"));
        nexus.ok("release user3 --pool homes");

        assertThat(nexus.ok("pool show homes"))
                .containsPattern("opted in +bng-1: a table every 5 min, the last at 2")
                .containsPattern("wait +1 address is withheld for BNG bng-1 until two session tables")
                .containsPattern("free +1019");
    }

    @Test
    void differences_areListedAndThenRepaired() throws Exception {
        for (int number = 2; number <= 4; number++) {
            connect(number, false);
        }
        String listing = "username,ip\nuser2,10.0.0.2\neve,10.0.0.3\nbob,10.0.0.9";

        JsonNode json = new ObjectMapper().readTree(sync(ExitCode.VIOLATED, "bng-1 -o json", "echo", listing));
        assertThat(json.findValuesAsText("result")).containsExactly("agreed", "conflict", "only_bng", "only_nexus");
        assertThat(sync(ExitCode.VIOLATED, "bng-1 --apply", "echo", listing))
                .containsPattern("10.0.0.9 +homes +only_bng +bob .* protected");
        nexus.ok("lookup user4");
        assertThat(nexus.ok("explain 10.0.0.9")).contains("in the session table of bng-1");
        assertThat(sync(ExitCode.OK, COMPLETE, "echo", listing.replace("eve", "user3")))
                .containsPattern("user4 +bng-1 +S4 +ended");
        assertThat(sync(ExitCode.OK, "bng-1", "echo", "10.0.0.2 10.0.0.3 10.0.0.9"))
                .contains("2 agreed, 1 protected.");
        nexus.ok("verify");
        nexus.ok("backup", dir.resolve("backup"));
        try (EmbeddedNode restored = new EmbeddedNode(dir.resolve("restored"))) {
            NodeCommands.of(restored.grpc()).ok("restore", dir.resolve("backup"));
            assertThat(NodeCommands.of(restored.grpc()).ok("explain 10.0.0.9")).contains("in the session table");
        }
    }

    @Test
    void doubtfulInput_endsNoSession() throws Exception {
        for (int number = 2; number <= 4; number++) {
            connect(number, false);
        }
        Path file = Files.writeString(dir.resolve("table"), "10.0.0.2\n");

        assertThat(sync(ExitCode.REFUSED, COMPLETE, "true")).contains("no address");
        assertThat(sync(ExitCode.REFUSED, COMPLETE, "cat", file)).contains("2 sessions that sent accounting on time");
        assertThat(sync(ExitCode.REFUSED, COMPLETE, "echo", "10.0.0.2 10.0.0.3\n--More--"))
                .contains("prompt of a pager");
        assertThat(sync(ExitCode.FAILED, COMPLETE + " --force", "false")).contains("exit code is 1");
        assertThat(sync(ExitCode.FAILED, COMPLETE + " --command-timeout 1", "sleep", 60))
                .contains("did not end");
        assertThat(sync(ExitCode.FAILED, COMPLETE, "yes")).contains("32 MiB");
        sync(ExitCode.NOT_FOUND, "bgn-1 --apply", "cat", file);
        nexus.run(ExitCode.USAGE, "bng sync " + COMPLETE + " --file", file);
        assertThat(nexus.ok("bng sync " + COMPLETE + " --as-of 10m --file", file))
                .contains("1 agreed, 2 recent.");
        nexus.ok("pool create other --space vpn --cidr 10.0.0.0/24");
        assertThat(sync(ExitCode.USAGE, COMPLETE, "cat", file)).contains("default, vpn");

        assertThat(sync(ExitCode.OK, COMPLETE + " --pool homes --force", "true"))
                .contains("3 only_nexus");
    }

    @Test
    void prefix_endsOnlyIfTheListingShowsPrefixesAndLacksItsLine() throws Exception {
        nexus.ok("pool create pd --cidr 2001:db8::/48 --prefix-length 56 --ttl 3600");
        for (int number = 2; number <= 4; number++) {
            connect(number, true);
        }

        assertThat(sync(ExitCode.OK, COMPLETE, "echo", "10.0.0.2 10.0.0.3"))
                .contains("2 agreed, 1 only_nexus, 3 not_covered.");
        assertThat(sync(ExitCode.OK, COMPLETE, "echo", "10.0.0.2 2001:db8:0:200::/56 10.0.0.3"))
                .contains("2001:db8:0:400::/56", "3 agreed, 1 only_nexus, 1 unused.");
    }

    @Test
    void wayBack_countsNoEndedSession_andPinsAListedAddress() throws Exception {
        connect(2, false);
        nexus.ok("pool share homes --old all --radippool homes");
        assertThat(nexus.json("radius report").findValuesAsText("direct_sessions"))
                .containsExactly("1");

        sync(ExitCode.OK, COMPLETE, "echo", "10.0.0.9");

        assertThat(nexus.json("radius report").findValuesAsText("direct_sessions"))
                .isEmpty();
        assertThat(nexus.ok("pool share homes --radippool homes"))
                .as("the rows that it frees")
                .contains("'10.0.0.8', '10.0.0.10'");
    }

    @Test
    void longListing_takesSeveralPages() {
        String listing = IntStream.range(256, 900)
                .mapToObj(unit -> "10.0." + unit / 256 + "." + unit % 256)
                .collect(Collectors.joining("\n"));

        assertThat(sync(ExitCode.OK, "bng-1 --apply --force", "echo", listing)).contains("644 only_bng");
        assertThat(sync(ExitCode.OK, COMPLETE + " --force", "true")).contains("644 only_nexus");
        assertThat(sync(ExitCode.OK, "bng-1", "true")).contains("Addresses: 0 agreed.");
    }

    @Test
    void learningPool_refusesAListingWithFewerSessions_butNotOneWithOthers() throws Exception {
        for (int number = 2; number <= 11; number++) {
            connect(number, false);
        }
        nexus.ok("pool learn homes");
        String firstPage = "10.0.0.2 10.0.0.3 10.0.0.4 10.0.0.5 10.0.0.6 10.0.0.7";

        assertThat(sync(ExitCode.REFUSED, COMPLETE, "echo", firstPage)).contains("4 sessions short", "still learns");
        assertThat(sync(ExitCode.OK, COMPLETE, "echo", firstPage + " 10.0.0.20 10.0.0.21"))
                .contains("4 only_nexus")
                .doesNotContain("still learns");
    }

    @Test
    void learningPool_acceptsTheSameListingAfterItsNewcomersHaveReported() throws Exception {
        for (int number = 2; number <= 11; number++) {
            connect(number, false);
        }
        nexus.ok("pool learn homes");
        for (int number = 20; number < 26; number++) {
            report("Interim-Update", "new" + number, "10.0.0." + number, ", \"Acct-Session-Time\": 600");
        }
        String newcomers = " 10.0.0.20 10.0.0.21 10.0.0.22 10.0.0.23 10.0.0.24 10.0.0.25";

        onceFinalized(() -> assertThat(sync(ExitCode.REFUSED, "bng-1 --complete", "echo", newcomers))
                .contains("4 sessions short"));
        assertThat(sync(ExitCode.OK, COMPLETE, "echo", "10.0.0.2 10.0.0.3 10.0.0.4 10.0.0.5" + newcomers))
                .contains("10 agreed, 6 only_nexus");
    }

    @Test
    void listingAfterACrash_endsTheMarkedSessions_althoughFewLinesHaveReturned() throws Exception {
        for (int number = 2; number <= 11; number++) {
            connect(number, false);
        }
        sync(
                ExitCode.OK,
                COMPLETE,
                "echo",
                IntStream.rangeClosed(2, 11).mapToObj(n -> "10.0.0." + n).collect(Collectors.joining(" ")));
        report("{\"Acct-Status-Type\": \"Accounting-On\", \"NAS-Identifier\": \"bng-1\"}");

        assertThat(sync(ExitCode.REFUSED, COMPLETE, "echo", "10.0.0.2"))
                .as("no listed session reports, so the Accounting-On may be false")
                .contains("lacks more of the BNG's addresses than it shows");
        Path file = dir.resolve("table");
        String fromFile = "bng sync " + COMPLETE + " --as-of 1 --file";
        await().atMost(Duration.ofMinutes(1))
                .until(() -> sync(ExitCode.VIOLATED, "bng-1 --as-of 4", "echo", "10.0.0.2 10.0.0.99")
                        .contains("9 only_nexus"));
        Files.writeString(file, "10.0.0.2\n");
        nexus.run(ExitCode.REFUSED, fromFile, file);
        assertThat(nexus.run(ExitCode.REFUSED, fromFile, file))
                .as("the mark of the refused run is no report")
                .contains("lacks more");
        connect(20, false);
        assertThat(sync(ExitCode.OK, COMPLETE, "echo", "10.0.0.20")).contains("1 agreed, 10 only_nexus");
    }

    @Test
    void damagedRow_keepsItsSession_andAnErrorRefusesTheListing() throws Exception {
        nexus.ok("pool create pd --cidr 2001:db8::/48 --prefix-length 56 --ttl 3600");
        for (int number = 98; number <= 100; number++) {
            connect(number, number == 98);
        }
        String rows = "eve     10.0.0.50\nuser98  10.0.0.98\nuser99  10.0.0.99\n";

        assertThat(sync(ExitCode.OK, COMPLETE, "echo", rows + "user100 10.0.0.10"))
                .contains("1 doubtful");
        assertThat(sync(ExitCode.REFUSED, COMPLETE, "echo", rows + "action timed out"))
                .contains("Line 4 of the text is no part of a session table");
        assertThat(sync(
                        ExitCode.VIOLATED,
                        "bng-1",
                        "echo",
                        "user98  vlan 101  up\nuser98  10.0.0.98 up\nuser99  10.0.0.99 up\nuser100 10.0.0.100 u"))
                .as("the holder of an unlisted prefix has a row without an address")
                .doesNotContain("doubtful");
        nexus.ok("lookup user100");
        assertThat(nexus.ok("explain 10.0.0.50")).contains("in the session table of bng-1");
    }

    @Test
    void unfinishedAddress_keepsWhatItCouldMean_andTheRestOfTheTableCounts() throws Exception {
        for (int number : List.of(2, 3, 200, 201)) {
            connect(number, false);
        }
        report("Start", "ann", "10.0.0.202", "");
        report("Stop", "ann", "10.0.0.202", "");

        assertThat(sync(ExitCode.OK, COMPLETE, "echo", "10.0.0.2 up\n10.0.0.20> up"))
                .contains("1 agreed, 1 only_nexus, 11 doubtful.");
        nexus.ok("lookup user200");
        assertThat(nexus.ok("explain 10.0.0.202")).contains("in the session table of bng-1");
        nexus.ok("pool create wide --cidr 10.1.0.0/16");
        assertThat(sync(ExitCode.REFUSED, COMPLETE, "echo", "10.0.0.2 up\n10.1... up"))
                .contains("Line 2 of the session table shows too little of its address");
    }

    @Test
    void rowCutAtTheMargin_keepsTheAddressThatAFalseStopHasEnded() throws Exception {
        connect(98, false);
        report("Start", "ann", "10.0.0.100", "");
        onceFinalized(() -> sync(ExitCode.OK, COMPLETE + " --every 5m", "echo", "user98 10.0.0.98\nann    10.0.0.100"));
        nexus.ok("release ann --pool homes");
        sync(ExitCode.OK, COMPLETE + " --every 5m", "echo", "user98 10.0.0.98");

        sync(ExitCode.OK, COMPLETE + " --every 5m", "echo", "user98 10.0.0.98\nanne   10.0.0.10");

        assertThat(nexus.ok("explain 10.0.0.100")).contains("in the session table of bng-1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"user98,10.0.0.98\nann,", "ANN@isp.example,0.0.0.0\nuser98,10.0.0.98"})
    void rowWithoutAnAddress_keepsTheAddressThatAFalseStopHasEnded(String rows) throws Exception {
        connect(98, false);
        report("Start", "ann", "10.0.0.100", "");
        String regular = COMPLETE + " --every 5m";
        String heading = "username,ip\n";
        onceFinalized(() -> sync(ExitCode.OK, regular, "echo", heading + "user98,10.0.0.98\nann,10.0.0.100"));
        nexus.ok("release ann --pool homes");
        sync(ExitCode.OK, regular, "echo", heading + "user98,10.0.0.98");

        onceFinalized(() ->
                assertThat(sync(ExitCode.OK, regular, "echo", heading + rows)).contains("doubtful"));
        for (int table = 0; table < 2; table++) {
            assertThat(sync(ExitCode.OK, regular, "echo", heading + rows)).contains("1 agreed, 1 doubtful.");
            assertThat(nexus.ok("explain 10.0.0.100")).contains("in the session table of bng-1");
        }
    }

    @Test
    void sentenceBeforeTheRows_isHarmless_unlessReportingSessionsAreMissing() throws Exception {
        for (int number = 2; number <= 5; number++) {
            connect(number, false);
        }
        String rows = "no such command here\nuser2  10.0.0.2\nuser3  10.0.0.3\nuser4  10.0.0.4";

        onceFinalized(
                () -> assertThat(sync(ExitCode.REFUSED, COMPLETE, "echo", rows)).contains("'no such command here'"));

        nexus.ok("lookup user5");
        assertThat(sync(ExitCode.OK, COMPLETE, "echo", rows + "\nuser5  10.0.0.5"))
                .contains("4 agreed.");
    }

    @Test
    void rowsWithoutAnAddress_areRefusedOnlyIfTheirSessionsReportOne() throws Exception {
        String rows = "username,ip\nuser2,10.0.0.2\n";
        for (int number = 2; number <= 6; number++) {
            connect(number, false);
        }

        assertThat(sync(ExitCode.OK, COMPLETE, "echo", rows + "user3,\nuser4,10.0.0.4\nuser5,10.0.0.5\nuser6,10.0.0.6"))
                .contains("4 agreed, 1 doubtful.");
        assertThat(sync(ExitCode.REFUSED, COMPLETE, "echo", rows + "user3,\nuser4,\nuser5,\nuser6,"))
                .contains("lacks 4 sessions that sent accounting on time");
    }

    @Test
    void outputThatIsNoTable_failsEvenWithForce() throws Exception {
        connect(2, false);

        assertThat(sync(ExitCode.FAILED, COMPLETE + " --force", "echo", "% Not authorized"))
                .contains("no session table: '% Not authorized'");
        nexus.ok("lookup user2");
    }

    @Test
    void poolWithoutAListedAddress_keepsItsSessions_unlessItIsNamed() throws Exception {
        nexus.ok("pool create dhcp --cidr 10.1.0.0/24 --ttl 3600");
        connect(2, false);
        report("Start", "router", "10.1.0.2", "");

        assertThat(sync(ExitCode.OK, COMPLETE, "echo", "10.0.0.2"))
                .contains("1 agreed, 1 not_covered", "no address of pool dhcp");
        nexus.ok("lookup router");
        assertThat(sync(ExitCode.OK, COMPLETE + " --pool homes,dhcp", "echo", "10.0.0.2"))
                .contains("1 agreed, 1 only_nexus");
    }

    @Test
    void addressWithTwoUsers_isAConflict_inTheListingOrInTheReports() throws Exception {
        connect(2, false);
        connect(3, false);

        assertThat(sync(
                        ExitCode.VIOLATED,
                        "bng-1 --apply",
                        "echo",
                        "username,ip\neve,10.0.0.2\nuser2,10.0.0.2\nuser3,10.0.0.3"))
                .containsPattern("10.0.0.2 +homes +conflict +eve, user2 +user2");
        report("Start", "intruder", "10.0.0.3", "");
        onceFinalized(() -> assertThat(sync(ExitCode.VIOLATED, "bng-1", "echo", "10.0.0.2 10.0.0.3"))
                .containsPattern("10.0.0.3 +homes +conflict"));
    }

    @Test
    void optedInBng_makesAddressesWait_alsoWhileItIsIdleAndAfterARestore() throws Exception {
        String table = COMPLETE + " --every 5m";
        nexus.ok("pool create pd --cidr 2001:db8::/48 --prefix-length 56 --ttl 3600");
        assertThat(sync(ExitCode.USAGE, "bng-1 --apply --every 5m", "true")).contains("needs --apply and --complete");
        assertThat(sync(ExitCode.USAGE, COMPLETE + " --every 9s", "true")).contains("between 10s and 1d");
        assertThat(sync(ExitCode.OK, table, "true")).contains("0 agreed");
        connect(2, true);
        assertThat(sync(ExitCode.REFUSED, table, "true")).contains("no address");
        assertThat(sync(ExitCode.OK, table, "echo", "10.0.0.2")).contains("1 agreed, 1 not_covered");
        sync(ExitCode.OK, table, "echo", "10.0.0.2 10.0.0.10 10.0.0.11 10.0.0.12 10.0.0.13 10.0.0.14");
        assertThat(sync(ExitCode.OK, table, "echo", "10.0.0.2 10.0.0.10"))
                .as("a crash has ended sessions that never reported")
                .contains("4 only_nexus");
        nexus.ok("release user2 --pool homes");
        assertThat(nexus.run(ExitCode.REFUSED, "allocate eve --pool homes --ip 10.0.0.2"))
                .contains("until two session tables");
        nexus.ok("verify");

        nexus.ok("backup", dir.resolve("backup"));
        try (EmbeddedNode restored = new EmbeddedNode(dir.resolve("restored"))) {
            NodeCommands other = NodeCommands.of(restored.grpc());
            other.ok("restore", dir.resolve("backup"));
            assertThat(other.ok("bng opt-out bng-1"))
                    .as("the listing has shown no prefix")
                    .contains("of bng-1: homes.");
            other.run(ExitCode.NOT_FOUND, "bng opt-out bng-1");
        }
    }

    @Test
    void commandGetsItsArgumentsAsTyped() throws Exception {
        connect(2, false);
        Path file = Files.writeString(dir.resolve("query"), "10.0.0.9");

        assertThat(sync(
                        ExitCode.OK,
                        "bng-1",
                        "sh",
                        "-c",
                        "test $0 = @" + file + " && test $1 = @@x && echo 10.0.0.2",
                        "@" + file,
                        "@@x"))
                .contains("1 agreed.");
    }

    @Test
    void radiusReport_warnsOfNoCutOverIfEveryBngReportsDirectly() throws Exception {
        assertThat(nexus.ok("radius report")).contains("Not safe to cut over");
        connect(2, false);

        assertThat(nexus.ok("radius report"))
                .contains("Findings:", "Not every session had to send accounting")
                .doesNotContain("Not safe", "Steps:", "BLOCKED BY", "old allocator", "shadow");
    }
}
