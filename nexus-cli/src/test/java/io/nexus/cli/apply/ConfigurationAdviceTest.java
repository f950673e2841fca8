package io.nexus.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nexus.cli.advice.FollowsAdvice;
import io.nexus.cli.command.NodeCommands;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.local.EmbeddedNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Provokes each problem of a configuration, runs the commands that Nexus prints, and checks that the problem ends and that
 * subscribers can log in. Each test has its own ids and addresses on one node.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ConfigurationAdviceTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String ADDRESS = "reply:Framed-IP-Address";
    private static final String PREFIX = "reply:Delegated-IPv6-Prefix";

    private final HttpClient http = HttpClient.newHttpClient();
    private Path dir;
    private EmbeddedNode node;
    private NodeCommands nexus;

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        dir = temporary;
        node = new EmbeddedNode(dir.resolve("data"));
        nexus = NodeCommands.of(node.grpc());
    }

    @AfterAll
    void stop() {
        node.close();
    }

    @Test
    void removalOfASharedPoolFromOneIsp_isAdvisedWithoutADrain() throws Exception {
        String file = """
                pools:
                - {id: a4, cidr: 10.1.0.0/24}
                - {id: b4, cidr: 10.1.1.0/24}
                - {id: shared6, cidr: "2001:db8:100::/40", prefix_length: 56}
                isps:
                - {id: a, realm: a.example, pools: [a4, shared6]}
                - {id: b, realm: b.example, pools: [b4, shared6]}
                """;
        apply(ExitCode.OK, file);
        assertThat(login("ann@a.example")).contains(PREFIX);

        String edited = file.replace("[a4, shared6]", "[a4]");
        assertThat(followAdvice(edited)).containsExactly("isp set a --pool=a4");

        assertThat(apply(ExitCode.OK, edited, "--dry-run")).contains("No differences");
        assertThat(login("amy@a.example")).contains(ADDRESS).doesNotContain(PREFIX);
        assertThat(login("bob@b.example")).contains(ADDRESS, PREFIX);
    }

    @Test
    @FollowsAdvice("PoolRemovalAdvice: pool update")
    void drain_isAdvisedOnlyOnceAnotherPoolTakesTheLogins() throws Exception {
        String file =
                "pools: [%s]\ngroups: [{id: move, pools: [%s]}]\nisps: [{id: move, realm: move.example, pools: [move]}]";
        String old = "{id: old, cidr: 10.2.0.0/24, default_ttl_seconds: 1h}";
        String both = old + ", {id: new, cidr: 10.2.1.0/24}";
        apply(ExitCode.OK, file.formatted(old, "old"));
        assertThat(login("ann@move.example")).contains("10.2.0.2");

        assertThat(followAdvice(file.formatted(old.replace("10.2.0.", "10.2.9."), "old")))
                .isEmpty();
        assertThat(followAdvice(file.formatted(both, "new"))).isEmpty();
        apply(ExitCode.OK, file.formatted(both, "old, new"));
        assertThat(apply(ExitCode.REFUSED, file.formatted(both.replace("10.2.0.", "10.2.9."), "old, new")))
                .contains("nexus pool update old --drain");
        assertThat(followAdvice(file.formatted(both, "new"))).containsExactly("pool update old --drain");
        assertThat(login("bob@move.example")).contains("10.2.1.2");

        nexus.ok("release ann@move.example --pool old");
        assertThat(apply(ExitCode.REFUSED, file.formatted(both, "new")))
                .contains("Pool old has no allocation, but waits for addresses that a session may still use");
        assertThat(followAdvice(file.formatted(both, "new"))).containsExactly("group update move new");
        apply(ExitCode.OK, file.formatted(both, "new"));
        assertThat(login("eve@move.example")).contains("10.2.1.3");
    }

    @Test
    void changeThatStopsLogins_isRefusedThroughEveryInterface() throws Exception {
        String file = """
                pools:
                - {id: live, cidr: 10.3.0.0/24}
                - {id: closed, cidr: 10.3.1.0/24}
                - {id: full, range: 10.3.2.1-10.3.2.1}
                - {id: live6, cidr: "2001:db8:300::/40", prefix_length: 56}
                groups: [{id: lives, pools: [live, closed, full]}]
                isps: [{id: live, realm: live.example, pools: [lives, live6]}]
                """;
        apply(ExitCode.OK, file);
        nexus.ok("pool update closed --drain");
        nexus.ok("allocate filler --pool full");
        login("ann@live.example");

        for (String command : List.of(
                "pool update live --drain",
                "pool update live6 --drain",
                "pool update live --on-request 10.3.0.0/24",
                "group update lives closed",
                "isp set live --pool closed,live6",
                "isp set live --pool live6",
                "isp set live --realm other.example",
                "isp set fresh --realm fresh.example --pool closed",
                "isp delete live")) {
            assertThat(nexus.run(ExitCode.REFUSED, command)).contains("UNSAFE_CHANGE", "The logins of ISP", "--force");
        }
        assertThat(send("PATCH", "pools/live", Map.of("draining", true))).contains("UNSAFE_CHANGE");
        assertThat(send("PUT", "groups/lives", Map.of("pools", List.of("closed"))))
                .contains("UNSAFE_CHANGE");
        assertThat(send("DELETE", "isps/live", Map.of())).contains("UNSAFE_CHANGE");
        assertThat(apply(ExitCode.REFUSED, file.replace("[lives, live6]", "[closed, lives, live6]"), "--dry-run"))
                .contains("because pool closed is draining");

        assertThat(login("bob@live.example")).contains(ADDRESS, PREFIX);
        send("DELETE", "isps/live?force=true", Map.of());
        nexus.run(ExitCode.NOT_FOUND, "isp show live");
    }

    @Test
    void poolWhoseAddressesAreReservedOrWithheld_doesNotTakeOverTheLogins() throws Exception {
        String file = """
                pools: [{id: roomy, cidr: 10.10.0.0/24}, {id: spare, range: 10.10.1.1-10.10.1.2}]
                groups: [{id: rooms, pools: [spare, roomy]}]
                isps: [{id: rooms, realm: rooms.example, pools: [rooms]}]
                reservations: [{pool_id: spare, ip: 10.10.1.1, subscriber_id: shop}]
                """;
        apply(ExitCode.OK, file);
        assertThat(login("ann@rooms.example")).contains("10.10.1.2");
        assertThat(login("bob@rooms.example")).contains("10.10.0.2");
        nexus.ok("release ann@rooms.example --pool spare");

        assertThat(nexus.run(ExitCode.REFUSED, "pool update roomy --drain")).contains("UNSAFE_CHANGE");
        assertThat(followAdvice(file.replace("[spare, roomy]", "[spare]"))).isEmpty();
        assertThat(login("eve@rooms.example")).contains("10.10.0.3");
    }

    @Test
    @FollowsAdvice("RouteChecks: pool update")
    void forcedDrain_isACriticalAlertUntilItsCommandEndsIt() throws Exception {
        apply(
                ExitCode.OK,
                "pools: [{id: only, cidr: 10.4.0.0/24}]\nisps: [{id: only, realm: only.example, pools: [only]}]");

        assertThat(nexus.ok("pool update only --drain --force")).contains("warning: The logins of ISP only");
        assertThat(login("ann@only.example")).contains("POOL_DRAINING");

        followAlert("LOGINS_STOPPED", "only", "CRITICAL");
        assertThat(login("ann@only.example")).contains(ADDRESS);
    }

    @Test
    void import_drainsItsOwnPool_butNoOtherThatLoginsNeed() throws Exception {
        Path export = dir.resolve("export.jsonl");
        String draining = "{\"pool\":{\"id\":\"%s\",\"cidr\":\"%s\",\"draining\":true}}";
        send(
                "POST",
                "pools",
                Map.of("id", "own", "cidr", "10.11.0.0/24", "metadata", Map.of("import.unfinished", "true")));
        nexus.ok("pool create needed --cidr 10.11.1.0/24");
        nexus.ok("isp set own --realm own.example --pool own");
        nexus.ok("isp set needed --realm needed.example --pool needed");
        nexus.ok("pool update own --drain --force");

        nexus.ok("import --apply", Files.writeString(export, draining.formatted("own", "10.11.0.0/24")));
        assertThat(login("ann@own.example")).contains("POOL_DRAINING");

        Files.writeString(export, draining.formatted("needed", "10.11.1.0/24"));
        assertThat(nexus.run(ExitCode.REFUSED, "import --apply --drain", export))
                .contains("pool needed stays open")
                .doesNotContain("--force");
        assertThat(login("ann@needed.example")).contains(ADDRESS);
    }

    @Test
    @FollowsAdvice({"RouteChecks: group create", "RouteChecks: isp set"})
    void secondPoolOfAnIsp_isAWarningEverywhere_untilBothAreInAGroup() throws Exception {
        String file = """
                pools: [{id: first, range: 10.5.0.1-10.5.0.1}, {id: next, cidr: 10.5.1.0/24}]
                isps: [{id: two, realm: two.example, pools: [first, next]}]
                """;
        String warning = "use only pool first for Framed-IP-Address, and never next";
        assertThat(apply(ExitCode.DIFFERENT, file, "--dry-run")).contains(warning);
        assertThat(apply(ExitCode.OK, file)).contains(warning);
        assertThat(nexus.ok("isp set two --name Two")).contains(warning);
        assertThat(send("PUT", "isps/two", Map.of("realm", "two.example", "pools", List.of("first", "next"))))
                .contains(warning);

        followAlert("ISP_POOL_UNUSED", "two", "WARNING");
        assertThat(login("ann@two.example")).contains("10.5.0.1");
        assertThat(login("bob@two.example")).contains("10.5.1.2");
    }

    @Test
    void leaseTimeWithoutItsUnit_isAWarningEverywhere() throws Exception {
        String warning = "The lease time of pool brief is only 1 s";
        assertThat(apply(
                        ExitCode.DIFFERENT,
                        "pools: [{id: brief, cidr: 10.6.0.0/24, default_ttl_seconds: 1}]",
                        "--dry-run"))
                .contains(warning);
        assertThat(nexus.ok("pool create brief --cidr 10.6.0.0/24 --ttl 1")).contains(warning);

        followAlert("POOL_LEASE_SHORT", "brief", "WARNING");
        nexus.ok("allocate ann --pool brief");
    }

    @Test
    void defaultGatewayInAnotherPool_mustBeExcludedThere() throws Exception {
        String south = "{id: south, range: 10.7.4.1-10.7.4.254, gateway: 10.7.3.1}";
        String north = "{id: north, range: 10.7.3.1-10.7.3.254}";
        String problem = "Pool north can give a subscriber 10.7.3.1, which is the default gateway of pool south";
        assertThat(apply(ExitCode.REFUSED, "pools: [" + south + ", " + north + "]"))
                .contains(problem);
        nexus.ok("pool create north --range 10.7.3.1-10.7.3.254");
        assertThat(nexus.run(ExitCode.REFUSED, "pool create south --range 10.7.4.1-10.7.4.254 --gateway 10.7.3.1"))
                .contains(problem);

        apply(ExitCode.OK, "pools: [" + south + ", " + north.replace("}", ", exclusions: [10.7.3.1]}") + "]");
        assertThat(apply(ExitCode.REFUSED, "pools: [" + south + ", " + north + "]"))
                .contains(problem)
                .doesNotContain("nexus pool update");
        assertThat(nexus.run(ExitCode.REFUSED, "pool update north --exclude=")).contains(problem);
        assertThat(nexus.run(ExitCode.REFUSED, "pool update north --exclude 10.7.3.9 --force"))
                .contains(problem);
        assertThat(nexus.ok("allocate ann --pool north")).contains("10.7.3.2");

        nexus.ok("pool update north --exclude 10.7.3.1-10.7.3.9");
        assertThat(nexus.run(ExitCode.REFUSED, "pool update south --gateway 10.7.3.2"))
                .contains("ann holds it");
        nexus.ok("pool create east --range 10.7.5.1-10.7.5.254 --gateway 10.7.6.1");
        assertThat(nexus.run(ExitCode.REFUSED, "pool create west --range 10.7.6.1-10.7.6.254"))
                .contains("UNSAFE_CHANGE");
        nexus.ok("pool create west --range 10.7.6.1-10.7.6.254 --space other");
    }

    @Test
    void loginOfARealmWithoutAnIsp_isShownByExplainAndSearch() throws Exception {
        nexus.ok("pool create legacy --cidr 10.8.0.0/24");
        send(
                "POST",
                "radius/access?unmanaged=accept",
                Map.of("User-Name", "legacy@old.example", "NAS-Identifier", "bng-1"));

        for (String command : List.of("explain", "search")) {
            assertThat(nexus.run(ExitCode.NOT_FOUND, command + " legacy@old.example"))
                    .contains("got no address", "no ISP has the realm old.example");
        }
    }

    /** RouterOS' DHCP server sends the client id as Calling-Station-Id, so the MAC address is only in the user name. */
    @Test
    void reservation_appliesToEverySpellingOfItsClaimant() throws Exception {
        apply(ExitCode.OK, """
                pools: [{id: fibre, cidr: 10.9.0.0/24}]
                reservations:
                - {pool_id: fibre, ip: 10.9.0.50, mac: "02:00:0A:BC:00:01"}
                - {pool_id: fibre, ip: 10.9.0.51, subscriber_id: shop@ISP.example}
                - {pool_id: fibre, ip: 10.9.0.52, subscriber_id: 0200.0ABC.0002}
                """);
        Map<String, String> addresses = Map.of(
                "02:00:0A:BC:00:01",
                "10.9.0.50",
                "shop@isp.example",
                "10.9.0.51",
                "02-00-0a-bc-00-02",
                "10.9.0.52",
                "Shop@isp.example",
                "10.9.0.2");

        for (Map.Entry<String, String> user : addresses.entrySet()) {
            Map<String, String> packet = Map.of(
                    "User-Name", user.getKey(), "NAS-Identifier", "bng-1", "Calling-Station-Id", "1:2:0:a:bc:0:1");
            assertThat(send("POST", "radius/access?pool_id=fibre", packet))
                    .as(user.getKey())
                    .contains(user.getValue() + '"');
        }
        assertThat(nexus.ok("explain shop@isp.example")).contains("10.9.0.51", "subscriber shop@ISP.example");
    }

    private String apply(ExitCode expected, String text, String... options) throws IOException {
        return nexus.run(
                expected,
                ("apply " + String.join(" ", options)).strip() + " -f",
                Files.writeString(dir.resolve("pools.yaml"), text));
    }

    /** Expects that the file is refused, and runs and returns the commands that are printed. */
    private List<String> followAdvice(String text) throws IOException {
        List<String> commands = apply(ExitCode.REFUSED, text)
                .lines()
                .filter(line -> line.startsWith("      nexus "))
                .map(line -> line.substring("      nexus ".length()))
                .toList();
        commands.forEach(nexus::ok);
        return commands;
    }

    private void followAlert(String kind, String subject, String severity) throws Exception {
        List<JsonNode> alerts = alerts(kind, subject);
        assertThat(alerts).hasSize(1);
        assertThat(alerts.get(0).path("severity").asText()).isEqualTo(severity);
        assertThat(nexus.output("doctor").replaceAll("\\s+", " "))
                .contains(alerts.get(0).path("summary").asText());

        alerts.get(0)
                .path("commands")
                .forEach(command -> nexus.ok(command.asText().substring("nexus ".length())));

        assertThat(alerts(kind, subject)).isEmpty();
    }

    private List<JsonNode> alerts(String kind, String subject) throws IOException {
        return JSON.readTree(nexus.ok("alerts -o json"))
                .path("alerts")
                .valueStream()
                .filter(alert -> alert.path("kind").asText().equals(kind)
                        && alert.path("subject").asText().equals(subject))
                .toList();
    }

    private String login(String user) throws Exception {
        return send(
                "POST", "radius/access", Map.of("User-Name", user, "NAS-Identifier", "bng-1", "Acct-Session-Id", user));
    }

    private String send(String method, String route, Map<String, ?> body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + node.http() + "/api/v1/" + route))
                .header("Content-Type", "application/json")
                .header("Accept", "application/json")
                .method(
                        method,
                        body.isEmpty()
                                ? HttpRequest.BodyPublishers.noBody()
                                : HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(body)))
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }
}
