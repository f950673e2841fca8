package io.nexus.server.operations;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.HttpFixture.Answer;
import io.nexus.server.local.LocalCluster;
import io.nexus.statemachine.model.Credential.Limits;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.Role;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Searches for what the API, RADIUS and the records have stored. The index is built first, so writes must update it. */
final class SearchHttpTest {
    private final HttpFixture http = new HttpFixture();

    @BeforeEach
    void fill() {
        http.cluster.searchIndex.refresh(LocalCluster.SEGMENTS);
        http.pool("homes", "10.0.0.0/24", "\"ttl\":180");
        http.pool("shops", "10.0.1.0/24", "\"ttl\":180");
        post("pools", "{'id':'six','cidr':'2001:db8::/40','prefix':56}");
        post("groups", "{'id':'all-homes','pools':['homes']}");
        put("isps/acme", "{'name':'Acme Fibre','realm':'acme.example','pools':['shops']}");
        post(
                "allocations",
                "{'subscriber_id':'Jane.Doe@isp.example','pool_id':'homes','ip':'10.0.0.7','mac':'02:ab:cd:00:0e:01',"
                        + "'gateway_id':'api-bng','circuit_id':'OLT-3/1/4'}");
        post(
                "allocations",
                "{'subscriber_id':'router','pool_id':'six','ip':'2001:db8:0:700::/56','duid':'00030001020000000099'}");
    }

    @AfterEach
    void close() {
        http.close();
    }

    @Test
    void names_matchWholeOrFromAWord_withoutCaseOrAccents() {
        put("subscribers/4711", "{'name':'Jörg Müller'}");

        assertThat(find("jane.doe@ISP.example")).containsExactly("SUBSCRIBER Jane.Doe@isp.example subscriber_id");
        for (String part : List.of("jane", " DOE ", "doe@isp", "@isp.example")) {
            assertThat(find(part)).as(part).containsExactly("SUBSCRIBER Jane.Doe@isp.example ~subscriber_id");
        }
        assertThat(find("muller")).containsExactly("SUBSCRIBER 4711 ~name");
        assertThat(search("4711").findValuesAsText("name")).containsExactly("Jörg Müller");
        assertThat(find("ane")).isEmpty();
        assertThat(search("ja").get("note").asText()).contains("Nothing matches", "three characters", "circuit id");
    }

    @Test
    void devicesAndLines_matchInEveryNotation() {
        post("allocations", "{'subscriber_id':'02AA.0000.0001','pool_id':'homes'}");
        post("pools/homes/reservations", "{'ip':'10.0.0.50','mac':'02:00:00:00:00:50'}");
        post("pools/homes/reservations", "{'ip':'10.0.0.51','subscriber_id':'static-sam'}");

        for (String mac : List.of(
                "02:AB:CD:00:0E:01",
                "2:ab:cd:0:e:1",
                "02-ab-cd-00-0e-01",
                "02ab.cd00.0e01",
                "02ab-cd00-0e01",
                "02abcd-000e01",
                "02ABCD000E01",
                "0x02abcd000e01",
                "02 ab cd 00 0e 01")) {
            assertThat(find(mac)).as(mac).containsExactly("SUBSCRIBER Jane.Doe@isp.example mac");
        }
        assertThat(find("02:aa:00:00:00:01")).containsExactly("SUBSCRIBER 02AA.0000.0001 subscriber_id");
        assertThat(find("00:03:00:01:02:00:00:00:00:99")).containsExactly("SUBSCRIBER router duid");
        assertThat(find("0200.0000.0099")).containsExactly("SUBSCRIBER router duid");
        assertThat(find("olt-3/1/4")).containsExactly("SUBSCRIBER Jane.Doe@isp.example circuit_id");
        assertThat(find("0200.0000.0050")).containsExactly("ADDRESS 10.0.0.50 mac");
        assertThat(find("sam")).containsExactly("SUBSCRIBER static-sam ~subscriber_id");
    }

    @Test
    void radiusLogin_isFoundByItsLine_andByItsSessionRecordAfterTheStop() {
        String packet =
                "{'User-Name':'bob','Acct-Session-Id':'s1','NAS-Identifier':'edge-1','NAS-IP-Address':'192.0.2.1',"
                        + "'Calling-Station-Id':'02-00-00-00-00-0B','Agent-Circuit-Id':'olt-9/2','Agent-Remote-Id':'Flat 12'%s}";
        String report = ",'Acct-Status-Type':'%s','Framed-IP-Address':'%s'";
        post("radius/access?pool_id=homes", packet.formatted(""));
        String address = search("bob").findValue("address").asText();
        post("radius/accounting", packet.formatted(report.formatted("Start", address)));

        assertThat(find("0200.0000.000b")).containsExactly("SUBSCRIBER bob mac");
        assertThat(find("olt-9/2")).containsExactly("SUBSCRIBER bob circuit_id");
        assertThat(find("Flat 12")).containsExactly("SUBSCRIBER bob remote_id");
        assertThat(find("edge")).containsExactly("BNG edge-1 ~id");
        assertThat(find("192.0.2.1")).containsExactly("BNG edge-1 address");
        assertThat(search("bob").findValue("sessions").toString()).contains("\"s1\"", "OPEN", "edge-1");

        post("radius/accounting", packet.formatted(report.formatted("Stop", address)));

        assertThat(search("0200.0000.000b").findValuesAsText("source")).containsExactly("session record");
    }

    @Test
    void addressesAndTheCatalogue_match() {
        assertThat(search("10.0.0.7").at("/matches/0/leases/0/subscriber_id").asText())
                .isEqualTo("Jane.Doe@isp.example");
        assertThat(find("2001:DB8:0:7ff::1")).containsExactly("ADDRESS 2001:db8:0:700::/56 address");
        assertThat(find("10.0.0.0/16")).containsExactly("POOL homes ~address", "POOL shops ~address");
        assertThat(find("Homes")).containsExactly("POOL homes id", "GROUP all-homes ~id");
        assertThat(find("fibre")).containsExactly("ISP acme ~name");
        assertThat(find("api-bng")).containsExactly("BNG api-bng id", "SUBSCRIBER Jane.Doe@isp.example gateway_id");
    }

    @Test
    void address_matchesInTheFormsOfAnAbuseReport() {
        for (String text : List.of("10.0.0.7:51234", "10.0.0[.]7", "10.0.0.7 port 80")) {
            assertThat(find(text)).as(text).containsExactly("ADDRESS 10.0.0.7 address");
            assertThat(search(text).get("queried_address").asText()).isEqualTo("10.0.0.7");
        }
        assertThat(find("[2001:db8:0:700::1]:443")).containsExactly("ADDRESS 2001:db8:0:700::/56 address");
    }

    @Test
    void japaneseName_matchesByTwoCharacters() {
        put("subscribers/4712", "{'name':'田中太郎'}");
        put("subscribers/4713", "{'name':'佐藤 ゆきこ'}");

        assertThat(find("田中")).containsExactly("SUBSCRIBER 4712 ~name");
        assertThat(find("太郎")).containsExactly("SUBSCRIBER 4712 ~name");
        assertThat(find("ゆき")).containsExactly("SUBSCRIBER 4713 ~name");
        assertThat(find("田")).isEmpty();
    }

    @Test
    void secondPartyOfAConflict_isFoundAndExplained_butOnlyForItsOwnTenant() {
        startSession("shop@acme.example", "s1");
        startSession("workshop@acme.example", "s2");
        startSession("stranger@other.example", "s3");

        assertThat(find("workshop")).containsExactly("SUBSCRIBER workshop@acme.example ~subscriber_id");
        JsonNode match = search("workshop@acme.example").requiredAt("/matches/0");
        assertThat(match.get("source").asText()).isEqualTo("conflict");
        assertThat(match.requiredAt("/leases/0/subscriber_id").asText()).isEqualTo("shop@acme.example");
        assertThat(match.requiredAt("/leases/0/sessions").findValuesAsText("subscriber_id"))
                .contains("workshop@acme.example");
        assertThat(explain("stranger@other.example"))
                .contains("10.0.1.9", "CONFLICT: session s3 of stranger@other.example");

        String[] tenant = tenant();
        assertThat(explain("workshop@acme.example", tenant)).contains("CONFLICT: session s2 of workshop@acme.example");
        assertThat(search("stranger", tenant).get("matches")).isEmpty();
        assertThat(search("workshop", tenant).toString()).doesNotContain("stranger");
        assertThat(explain("stranger@other.example", tenant)).doesNotContain("10.0.1.9");
    }

    /** The node refuses a report that shows a conflict after it has recorded it, so the status is not checked. */
    private void startSession(String user, String session) {
        http.post("/api/v1/radius/accounting", """
                {"User-Name":"%s","Acct-Session-Id":"%s","NAS-Identifier":"edge-1","Acct-Status-Type":"Start",
                 "Framed-IP-Address":"10.0.1.9"}""".formatted(user, session));
    }

    private String explain(String subscriber, String... headers) {
        return http.get("/api/v1/explain?subscriber_id=" + subscriber, headers).body();
    }

    @Test
    void endedAllocation_isNotListed() {
        post("gateways/api-bng/release", "{}");

        assertThat(find("olt-3/1/4")).isEmpty();
        assertThat(search("jane").findValues("address")).isEmpty();
        assertThat(search("10.0.0.7").findValues("address")).isEmpty();
    }

    @Test
    void manyMatches_areCutOff_butNotTheExactOne_andNotForAnotherTenant() {
        for (int i = 0; i < 60; i++) {
            post("allocations", "{'subscriber_id':'user%d','pool_id':'homes'}".formatted(i));
        }
        post("allocations", "{'subscriber_id':'USER','pool_id':'shops'}");

        assertThat(find("user")).hasSize(50).startsWith("SUBSCRIBER USER subscriber_id");
        assertThat(search("user").get("truncated").asBoolean()).isTrue();
        JsonNode limited = search("user", tenant());
        assertThat(limited.findValuesAsText("id")).containsExactly("USER");
        assertThat(limited.get("truncated").asBoolean()).isFalse();
    }

    @Test
    void sharedName_listsOnlyTheMatchingLine() {
        for (int i = 10; i < 50; i++) {
            post(
                    "radius/access?pool_id=homes",
                    "{'User-Name':'cpe','NAS-Identifier':'edge','Calling-Station-Id':'02:00:00:00:01:%d'}"
                            .formatted(i));
        }

        assertThat(search("02:00:00:00:01:17").findValuesAsText("mac")).containsExactly("02:00:00:00:01:17");
        assertThat(search("cpe").findValues("address")).hasSize(32);
        assertThat(search("cpe").get("truncated").asBoolean()).isTrue();
    }

    @Test
    void limitedCredential_findsNothingOfOtherTenants() {
        put("subscribers/own", "{'name':'Pat Own','isp_id':'acme'}");
        put("subscribers/foreign", "{'name':'Pat Foreign','isp_id':'other'}");
        put("subscribers/own/session", "{'circuit_id':'secret-line'}");
        post("allocations", "{'subscriber_id':'foreign','pool_id':'shops'}");
        post("radius/access?pool_id=homes", "{'User-Name':'bob','NAS-Identifier':'edge-1'}");
        String[] tenant = tenant();

        assertThat(search("pat", tenant).findValuesAsText("id")).containsExactly("own");
        assertThat(search("foreign", tenant).findValuesAsText("name")).containsExactly("");
        assertThat(search("10.0.0.0/8", tenant).findValuesAsText("id")).containsExactly("shops");
        for (String text : List.of(
                "Jane.Doe@isp.example",
                "jane",
                "02ab.cd00.0e01",
                "10.0.0.7",
                "homes",
                "api-bng",
                "edge-1",
                "secret-line")) {
            assertThat(find(text)).as(text).isNotEmpty();
            assertThat(search(text, tenant).get("matches")).as(text).isEmpty();
        }
    }

    @Test
    void invalidText_isRefusedWithItsCause() {
        assertThat(http.get("/api/v1/search", "Accept", "*/*").body()).contains("must not be empty");
        assertThat(http.get("/api/v1/search?q=a%00", "Accept", "*/*").body()).contains("control character");
        assertThat(http.get("/api/v1/search?q=" + "a".repeat(513), "Accept", "*/*")
                        .body())
                .contains("the limit is 512");
        assertThat(find("a".repeat(512))).isEmpty();
    }

    private String[] tenant() {
        String key = http.cluster.access.key(
                "tenant", Role.READER, new Limits(List.of(), List.of(), List.of("acme"), Grants.NONE, ""));
        return new String[] {"Accept", "*/*", "Authorization", "Bearer " + key};
    }

    /** Returns the kind, id and field of each match. A tilde marks a partial match. */
    private List<String> find(String text) {
        List<String> found = new ArrayList<>();
        for (JsonNode match : search(text).get("matches")) {
            found.add(match.get("kind").asText() + " " + match.get("id").asText() + " "
                    + (match.get("exact").asBoolean() ? "" : "~")
                    + match.get("field").asText());
        }
        return found;
    }

    private JsonNode search(String text, String... headers) {
        return succeeded(http.get("/api/v1/search?q=" + URLEncoder.encode(text, UTF_8), headers))
                .json();
    }

    private void post(String path, String body) {
        succeeded(http.post("/api/v1/" + path, body.replace('\'', '"')));
    }

    private void put(String path, String body) {
        succeeded(http.send("PUT", "/api/v1/" + path, body.replace('\'', '"')));
    }

    private static Answer succeeded(Answer answer) {
        assertThat(answer.status()).as(answer.body()).isLessThan(300);
        return answer;
    }
}
