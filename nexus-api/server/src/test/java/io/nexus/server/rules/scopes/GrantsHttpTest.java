package io.nexus.server.rules.scopes;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.local.HttpFixture;
import io.nexus.statemachine.command.CatalogueCommand;
import io.nexus.statemachine.model.Credential.Limits;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.Role;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A limited provisioner writes only those addresses, placements and RADIUS attributes that the operator granted. */
final class GrantsHttpTest {
    private static final String ISP = "{'realm':'green.example','pools':['green'],'radius_attributes':{%s}}";

    private final HttpFixture http = new HttpFixture();
    private String operatorKey = "";
    private String key = "";

    @BeforeEach
    void createPoolAndIsp() {
        operatorKey = http.cluster.access.key("operator", Role.ADMIN, Limits.NONE);
        key = operatorKey;
        expect(201, "POST", "pools", "{'id':'green','cidr':'100.67.0.0/24'}");
        expect(201, "PUT", "isps/green", ISP.formatted("'Filter-Id':'wholesale','Idle-Timeout':'60'"));
    }

    @AfterEach
    void close() {
        http.close();
    }

    @Test
    void withoutGrants_aPoolCanBeChangedButNeitherGrownNorMoved() {
        expect(204, "DELETE", "isps/green", "");
        actAs(List.of("green"), List.of(), Grants.NONE);

        expect(200, "POST", "pools", "{'id':'green','cidr':'100.67.0.0/24'}");
        expect(200, "PATCH", "pools/green", "{'dns':['192.0.2.53'],'ttl':600}");
        assertThat(expect(403, "PATCH", "pools/green", "{'cidr':'100.67.0.0/16'}"))
                .contains("--range default=100.67.0.0/16");
        expect(403, "PATCH", "pools/green", "{'range':'100.67.0.0-100.67.1.9','cidr':'100.67.0.0/16'}");
        expect(403, "POST", "pools", "{'id':'green','cidr':'100.67.0.0/24','space':'new'}");
        expect(403, "POST", "pools", "{'id':'green','cidr':'100.67.0.0/24','replicas':1}");
        expect(200, "PATCH", "pools/green", "{'cidr':'100.67.0.0/25'}");

        expect(204, "DELETE", "pools/green", "");
        expect(403, "POST", "pools", "{'id':'green','cidr':'10.128.0.0/9','space':'blue'}");
        expect(403, "POST", "pools", "{'id':'green','cidr':'100.65.0.0/24','space':'new'}");
        expect(403, "POST", "pools", "{'id':'green','cidr':'100.65.0.0/24'}");
    }

    @Test
    void ranges_addUpWithinTheirAddressSpace() {
        List<String> ranges = List.of(
                "100.67.2.0/23",
                "100.67.1.0/24",
                "100.67.5.0/24",
                "vrf=10.0.0.0/16",
                "2001:db8::/49",
                "2001:db8:0:8000::/49");
        actAs(List.of("green", "a", "b"), List.of(), new Grants(ranges, List.of(), false));

        expect(200, "PATCH", "pools/green", "{'cidr':'100.67.0.0/22'}");
        expect(403, "PATCH", "pools/green", "{'cidr':'100.67.0.0/21'}");
        expect(403, "POST", "pools", "{'id':'a','cidr':'100.67.4.0/23'}");
        expect(403, "POST", "pools", "{'id':'a','cidr':'100.67.5.0/24','space':'vrf'}");
        expect(403, "POST", "pools", "{'id':'a','cidr':'10.0.0.0/24'}");
        expect(403, "POST", "pools", "{'id':'unnamed','cidr':'100.67.5.0/24'}");
        expect(201, "POST", "pools", "{'id':'a','cidr':'10.0.0.0/24','space':'vrf'}");
        expect(403, "POST", "pools", "{'id':'b','cidr':'2001:db8::/47','prefix':56}");
        expect(201, "POST", "pools", "{'id':'b','cidr':'2001:db8::/48','prefix':56}");
    }

    @Test
    void namedSpace_isOpenUnlessItHasARange() {
        actAs(List.of(), List.of("open", "narrow"), new Grants(List.of("narrow=10.0.0.0/16"), List.of(), false));
        expect(201, "POST", "pools", "{'id':'a','cidr':'10.9.0.0/24','space':'open'}");
        expect(403, "POST", "pools", "{'id':'b','cidr':'10.9.0.0/24','space':'narrow'}");

        actAs(List.of("c"), List.of("narrow"), new Grants(List.of("10.0.0.0/16"), List.of(), false));
        expect(403, "POST", "pools", "{'id':'b','cidr':'10.9.0.0/24','space':'narrow'}");
        expect(403, "POST", "pools", "{'id':'c','cidr':'10.0.0.0/24'}");
        expect(201, "POST", "pools", "{'id':'b','cidr':'10.0.0.0/24','space':'narrow'}");
    }

    @Test
    void singleReplicaPool_needsItsGrant() {
        String pool = "{'id':'a','cidr':'10.9.0.0/24','space':'own','replicas':1}";
        actAs(List.of(), List.of("own"), Grants.NONE);
        assertThat(expect(403, "POST", "pools", pool)).contains("--allow-single-replica");

        actAs(List.of(), List.of("own"), new Grants(List.of(), List.of(), true));
        assertThat(send("POST", "pools", pool).status()).isNotEqualTo(403);
    }

    @Test
    void attribute_needsAGrantUnlessItIsHarmless() {
        actAs(List.of(), List.of(), new Grants(List.of(), List.of("mikrotik-rate-limit"), false));
        for (String name : List.of(
                "Framed-IP-Address",
                "Attr-8",
                "Framed-Route",
                "Framed-Pool",
                "Class",
                "Service-Type",
                "Cisco-AVPair",
                "Filter-Id",
                "filter-id",
                "control:Session-Timeout")) {
            assertThat(expect(403, "PUT", "isps/green", ISP.formatted("'" + name + "':'1'")))
                    .contains("--allow-attribute " + name);
        }

        assertThat(expect(200, "PUT", "isps/green", ISP.formatted("'Mikrotik-Rate-Limit':'1M','Session-Timeout':'9'")))
                .contains("Mikrotik-Rate-Limit", "Session-Timeout");
    }

    @Test
    void attributeOfTheOperator_survivesEveryWriteOfTheTenant() {
        actAs(List.of(), List.of(), Grants.NONE);

        assertThat(expect(200, "PUT", "isps/green", ISP.formatted("'Filter-Id':'wholesale'")))
                .doesNotContain("Idle-Timeout");
        assertThat(expect(200, "PUT", "isps/green", ISP.formatted(""))).contains("wholesale");
        assertThat(expect(403, "DELETE", "isps/green", "")).contains("--allow-attribute Filter-Id");

        actAs(List.of(), List.of(), new Grants(List.of(), List.of("Filter-Id"), false));
        expect(204, "DELETE", "isps/green", "");
        expect(204, "DELETE", "isps/green", "");
    }

    @Test
    void ispWrite_neverReplacesARevisionThatWasNotChecked() {
        String operators = ISP.formatted("'Filter-Id':'%s'");
        assertOperatorWinsRace("PUT", "isps/green", ISP.formatted(""), operators.formatted("first"));
        assertThat(expect(200, "GET", "isps/green", "")).contains("first");

        key = operatorKey;
        expect(200, "PUT", "isps/green", ISP.formatted(""));
        assertOperatorWinsRace("DELETE", "isps/green", "", operators.formatted("second"));
        assertThat(expect(200, "GET", "isps/green", "")).contains("second");
    }

    @Test
    void groupWrite_neverReplacesARevisionThatWasNotChecked() {
        expect(201, "POST", "pools", "{'id':'blue','cidr':'100.65.0.0/24'}");
        expect(201, "POST", "groups", "{'id':'spare','pools':['green']}");

        assertOperatorWinsRace("PUT", "groups/spare", "{'pools':['green']}", "{'pools':['blue']}");

        key = operatorKey;
        assertThat(expect(200, "GET", "groups/spare", "")).contains("blue").doesNotContain("green");
    }

    /**
     * Lets the operator write between the check of a tenant's request and its commit. The tenant first guesses the revision
     * that the operator's write creates, and then names none.
     */
    private void assertOperatorWinsRace(String method, String path, String tenantsBody, String operatorsBody) {
        actAs(List.of(), List.of(), Grants.NONE);
        long next = send("GET", path, "").json().path("revision").asLong() + 1;
        AtomicBoolean hasRaced = new AtomicBoolean();
        http.cluster.router.fail(command -> {
            if (!(command instanceof CatalogueCommand.FindGroup) && !hasRaced.getAndSet(true)) {
                assertThat(sendAs(operatorKey, "PUT", path, operatorsBody)
                                .json()
                                .path("revision")
                                .asLong())
                        .isEqualTo(next);
            }
            return false;
        });

        assertThat(sendAs(key, method, path, tenantsBody, "If-Match", "\"" + next + "\"")
                        .text("reason"))
                .isEqualTo("VERSION_MISMATCH");
        assertThat(send(method, path, tenantsBody).text("reason")).isEqualTo("VERSION_MISMATCH");
        assertThat(hasRaced).isTrue();
    }

    /** Sends the following requests as a provisioner of the ISP green with these further limits. */
    private void actAs(List<String> pools, List<String> spaces, Grants grants) {
        key = http.cluster.access.key(
                "tenant", Role.PROVISIONER, new Limits(pools, spaces, List.of("green"), grants, ""));
    }

    private HttpFixture.Answer send(String method, String path, String body) {
        return sendAs(key, method, path, body);
    }

    private HttpFixture.Answer sendAs(String apiKey, String method, String path, String body, String... moreHeaders) {
        String[] headers = Stream.concat(
                        Stream.of("Accept", "application/json", "Authorization", "Bearer " + apiKey),
                        Stream.of(moreHeaders))
                .toArray(String[]::new);
        return http.send(method, "/api/v1/" + path, body.isEmpty() ? null : body.replace('\'', '"'), headers);
    }

    private String expect(int status, String method, String path, String body) {
        HttpFixture.Answer answer = send(method, path, body);
        assertThat(answer.status())
                .as("%s %s %s: %s", method, path, body, answer.body())
                .isEqualTo(status);
        return answer.body();
    }
}
