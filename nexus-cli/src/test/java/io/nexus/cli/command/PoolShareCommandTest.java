package io.nexus.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.local.EmbeddedNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code nexus pool share} and the export for sqlippool against a node with RADIUS sessions. */
class PoolShareCommandTest {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final String PINNED = "'9999-12-30 00:00:00'";

    @TempDir
    static Path dir;

    private static EmbeddedNode node;
    private static NodeCommands nexus;

    @BeforeAll
    static void start() throws IOException {
        node = new EmbeddedNode(dir);
        nexus = NodeCommands.of(node.grpc());
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void releasedAddress_isPinnedAndExported_whileItIsSuspect() throws IOException {
        nexus.ok("pool create p19 --range 10.19.0.1-8 --ttl 3600");
        new Line(19, "rex", 5).report("Start");
        nexus.ok("release rex --pool p19");

        assertThat(nexus.ok("pool share p19 --old all --radippool main"))
                .contains("'10.19.0.5', '', '', '', " + PINNED);
        Path file = dir.resolve("p19.jsonl");
        nexus.ok("export --pool p19 --to", file);
        assertThat(file).content().contains("SUSPECT", "10.19.0.5");

        nexus.ok("pool release-suspects p19");
        assertThat(nexus.ok("pool share p19 --radippool main")).containsPattern("UPDATE .*'10.19.0.5'");
    }

    @Test
    void sharedAddress_isLeasedByAReport_butGoesToNoLogin() throws IOException {
        nexus.ok("pool create p1 --range 10.1.0.1-8 --ttl 3600");
        nexus.ok("pool share p1 --old all");
        Line suspect = new Line(1, "sue", 5);
        suspect.report("Start");
        post("accounting", suspect.bng(), Map.of("Acct-Status-Type", "Accounting-On", "Acct-Delay-Time", "0"));
        Line held = new Line(1, "hal", 6);
        held.report("Interim-Update");
        held.report("Stop");
        Line online = new Line(1, "ann", 7);
        online.report("Interim-Update");
        assertThat(nexus.json("pool share p1").at("/old/in_use").asInt()).isEqualTo(2);
        List<Line> lines = List.of(suspect, held, online, new Line(1, "new", 8));

        assertThat(lines).allSatisfy(line -> assertThat(line.login("redial")).contains("POOL_EXHAUSTED"));
        assertThat(online.login("s7")).as("a re-authentication").contains("10.1.0.7");

        nexus.ok("pool share p1 --old 50% --take --wait 0");
        assertThat(lines).allSatisfy(line -> assertThat(line.login("redial")).containsPattern("10.1.0.[1-4]"));
        nexus.ok("verify");

        nexus.ok("pool share p1 --old none --take --wait 0");
        assertThat(new Line(1, "next", 9).login("first") + new Line(1, "last", 10).login("first"))
                .contains("10.1.0.6", "10.1.0.8");
    }

    @Test
    void smallerShare_appliesOnlyWithTake() throws IOException {
        nexus.ok("pool create p2 --range 10.2.0.1-8 --exclude 10.2.0.2,10.2.0.6");
        assertThat(nexus.ok("pool share p2 --old all --radippool main --dry-run"))
                .doesNotContain("INSERT");
        assertThat(nexus.ok("pool show p2")).doesNotContain("old allocator");
        nexus.ok("pool share p2 --old all");

        assertThat(nexus.ok("pool share p2 --old 50% --radippool it's"))
                .contains(
                        "DELETE FROM radippool WHERE pool_name = 'it=27s' AND framedipaddress IN ('10.2.0.1', '10.2.0.3', '10.2.0.4');")
                .contains("nexus pool share p2 --old 10.2.0.5-10.2.0.8 --take")
                .doesNotContain("INSERT");
        assertThat(nexus.run(ExitCode.REFUSED, "pool share p2 --old 50% --take"))
                .contains("lacks the accounting");
        assertThat(nexus.json("pool share p2").at("/nexus/size").asInt()).isZero();

        nexus.ok("pool share p2 --old 50% --take --wait 0 --accept-risk");
        nexus.ok("pool update p2 --ttl 600");
        assertThat(nexus.ok("pool share p2")).contains("10.2.0.5-10.2.0.5,10.2.0.7-10.2.0.8");
        assertThat(nexus.ok("export --pool p2 --pools-only -f csv")).contains("shared_range", "10.2.0.5-10.2.0.8");
        for (String invalid : List.of("101%", "10.9.0.0/24", "10.2.0.1-5")) {
            nexus.run(ExitCode.USAGE, "pool share p2 --old " + invalid);
        }
    }

    @Test
    void largerShare_pinsTheAddressesInUse_untilTheirSessionsEnd() {
        nexus.ok("pool create p3 --range 10.3.0.1-5 --ttl 3600");
        nexus.ok("allocate fixed --pool p3 --ip 10.3.0.5 --type permanent");
        assertThat(new Line(3, "dialling", 1).login("first")).contains("10.3.0.1");
        Line online = new Line(3, "o'neil@ISP.example", 2);
        online.report("Interim-Update");

        String sql = nexus.ok("pool share p3 --old all --radippool main");

        assertThat(sql)
                .contains("'10.3.0.1', '', '', '', " + PINNED + ", '', '10.3.0.1'")
                .contains(
                        "'10.3.0.2', '192.0.2.3', '', '02-AB-00-00-03-02', " + PINNED + ", 'o=27neil@ISP.example', '2'")
                .contains("'10.3.0.3', '', '', '', '2000-01-01 00:00:00'")
                .doesNotContain("SELECT 'main', '10.3.0.5'");

        online.report("Stop");
        assertThat(nexus.ok("pool share p3 --radippool main"))
                .contains(PINNED + " AND framedipaddress IN ('10.3.0.2', '10.3.0.3', '10.3.0.4');")
                .doesNotContain("INSERT", "DELETE");
    }

    @Test
    void export_writesWhatTheBngHasSent_andNamesTheOptionsForTheRest() {
        nexus.ok("pool create p4 --range 10.4.0.1-4 --ttl 3600");
        new Line(4, "eve@ISP.example", 2).report("Interim-Update");

        assertThat(nexus.ok("export --pool p4 -f radippool --pool-key port").replace("\"", ""))
                .containsPattern("p4,10.4.0.2,192.0.2.4,,02-AB-00-00-04-02,[^,]+,eve@ISP.example,2\n")
                .doesNotContain("--nas", "--mac-format");

        nexus.ok("allocate other --pool p4 --bng unknown --mac 02:ab:00:00:00:09");
        assertThat(nexus.ok("export --pool p4 -f radippool")).contains("--nas", "--mac-format", "--pool-key port");
    }

    @Test
    void export_pinsARowThatNoInterimUpdateCanMatch() {
        nexus.ok("pool create p5 --range 10.5.0.1-4 --ttl 3600");
        new Line(5, "no-circuit", 2).report("Interim-Update");

        assertThat(nexus.ok("export --pool p5 -f radippool --pool-key circuit"))
                .containsPattern("10.5.0.2.*9999-12-30")
                .contains("WHERE expiry_time = " + PINNED);
        assertThat(nexus.ok("export --pool p5 -f radippool --mac-format AA-BB-CC-DD-EE-FF"))
                .doesNotContain("9999-");
    }

    @Test
    void wayBack_namesALeaseDurationThatCoversTheSessionsOfAnEarlierTtl() {
        nexus.ok("pool create p6 --range 10.6.0.1-8");
        nexus.ok("allocate billed --pool p6 --ip 10.6.0.8 --ttl 999999");
        assertThat(nexus.ok("export --pool p6 -f radippool")).doesNotContain("Set lease_duration");
        assertThat(new Line(6, "early", 1).login("s1")).containsPattern("Acct-Interim-Interval[^}]*\"1200\"");
        assertThat(nexus.ok("export --pool p6 -f radippool")).contains("Set lease_duration = 86400 ");
        new Line(6, "early", 1).report("Interim-Update");
        nexus.ok("pool update p6 --ttl 600");
        new Line(6, "late", 2).report("Interim-Update");

        assertThat(List.of(
                        "export --pool p6 -f radippool",
                        "pool share p6 --old all --dry-run",
                        "pool share p6 --old all --radippool main"))
                .allSatisfy(command -> assertThat(nexus.ok(command)).contains("Set lease_duration = 86400 "));
    }

    @Test
    void radiusReport_namesWhatTheLoginsOfTheModuleLack() {
        nexus.ok("pool create p7 --range 10.7.0.1-8");
        new Line(7, "plain", 1).login("");

        assertThat(nexus.ok("radius report")).containsPattern("bng-7 \\S+ +Acct-Session-Id +1 +0");
    }

    /** A subscriber's line at the BNG of one pool. Its reported address ends with its NAS-Port. */
    private record Line(int pool, String user, int port) {
        Map<String, String> bng() {
            return Map.of("NAS-Identifier", "bng-" + pool, "NAS-IP-Address", "192.0.2." + pool);
        }

        Map<String, String> attributes(String sessionId) {
            Map<String, String> all = new HashMap<>(bng());
            all.put("User-Name", user);
            all.put("NAS-Port", Integer.toString(port));
            all.put("Calling-Station-Id", "02-AB-00-00-%02X-%02X".formatted(pool, port));
            all.put("Acct-Session-Id", sessionId);
            return all;
        }

        String login(String sessionId) {
            return post("access?pool_id=p" + pool, attributes(sessionId), Map.of());
        }

        /** A Start comes a minute late, so that an Accounting-On is clearly newer. */
        void report(String status) {
            Map<String, String> report = Map.of(
                    "Acct-Status-Type",
                    status,
                    "Framed-IP-Address",
                    "10." + pool + ".0." + port,
                    "Acct-Delay-Time",
                    status.equals("Start") ? "60" : "0");
            assertThat(post("accounting", attributes("s" + port), report)).isEmpty();
        }
    }

    private static String post(String route, Map<String, String> attributes, Map<String, String> more) {
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        attributes.forEach(body::put);
        more.forEach(body::put);
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + node.http() + "/api/v1/radius/" + route))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(body.toString()))
                .build();
        return HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .join()
                .body();
    }
}
