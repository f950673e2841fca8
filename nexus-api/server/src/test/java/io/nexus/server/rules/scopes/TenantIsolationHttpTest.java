package io.nexus.server.rules.scopes;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.HttpFixture.Answer;
import io.nexus.server.radius.http.RadiusLine;
import io.nexus.statemachine.model.Credential.Limits;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.Role;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two tenants share subscriber ids, BNG names and, in different address spaces, addresses. */
final class TenantIsolationHttpTest {
    private static final String ACCESS = "/api/v1/radius/access";
    private static final String ACCOUNTING = "/api/v1/radius/accounting";

    private final HttpFixture http = new HttpFixture();
    private final Caller admin = new Caller(null);
    private final Caller red = caller("red", Role.BNG, List.of(), List.of("red"), List.of());
    private final Caller blue = caller("blue", Role.BNG, List.of(), List.of(), List.of("blue-isp"));

    @BeforeEach
    void createTenants() {
        for (String tenant : List.of("red", "blue")) {
            http.pool(tenant + "-1", "10.0.0.0/24", "\"space\":\"" + tenant + "\"");
            admin.expect(201, "POST", "/api/v1/groups", "{'id':'%1$s-group','pools':['%1$s-1']}".formatted(tenant));
            admin.expect(
                    201,
                    "PUT",
                    "/api/v1/isps/" + tenant + "-isp",
                    "{'realm':'%1$s.example','pools':['%1$s-group']}".formatted(tenant));
        }
    }

    @AfterEach
    void close() {
        http.close();
    }

    @Test
    void aForeignIdIsRefusedLikeOneThatDoesNotExist() {
        Caller provisioner = caller("provisioner", Role.PROVISIONER, List.of(), List.of("red"), List.of());
        Caller historian = caller("historian", Role.READER, List.of(), List.of("red"), List.of());
        String body = "{'subscriber_id':'jane','pool_id':'ID'}";
        for (String path : List.of(
                "/allocate",
                "/offer",
                "/confirm",
                "/decline",
                "/release",
                "/renew",
                "/api/v1/allocations",
                "/api/v1/offers")) {
            assertRefused(red, "POST", path, body);
        }
        for (String path : List.of(
                "/lookup?subscriber_id=jane&pool_id=ID",
                "/api/v1/allocations/jane?pool_id=ID",
                "/api/v1/allocations?pool_id=ID",
                "/api/v1/allocations/expiring?within=1h&pool_id=ID",
                "/api/v1/pools/ID/allocations?format=csv",
                "/api/v1/pools/ID/reservations",
                "/api/v1/pools/ID",
                "/api/v1/pools/ID?owner=true",
                "/api/v1/groups/ID",
                "/api/v1/groups/ID?owner=true",
                "/api/v1/isps/ID")) {
            assertRefused(red, "GET", path, null);
        }
        assertRefused(red, "DELETE", "/api/v1/allocations/jane?pool_id=ID", null);
        assertRefused(red, "POST", "/api/v1/allocations/jane/renew?pool_id=ID", "{}");
        assertRefused(red, "POST", "/api/v1/gateways/bng/release", "{'pool_id':'ID'}");
        assertRefused(red, "POST", "/api/v1/radius/access?pool_id=red-1,ID", packet("jane", ""));
        assertRefused(historian, "GET", "/api/v1/explain?subscriber_id=jane&pool_id=ID", null);
        assertRefused(provisioner, "PATCH", "/api/v1/pools/ID", "{'draining':true}");
        assertRefused(provisioner, "DELETE", "/api/v1/pools/ID", null);
        assertRefused(provisioner, "POST", "/api/v1/pools", "{'id':'ID','cidr':'10.9.0.0/24','space':'blue'}");
        assertRefused(provisioner, "POST", "/api/v1/pools/ID/reservations", "{'ip':'10.0.0.9','subscriber_id':'jane'}");
        assertRefused(provisioner, "DELETE", "/api/v1/pools/ID/reservations/10.0.0.9", null);
        assertRefused(provisioner, "POST", "/api/v1/groups", "{'id':'mine','pools':['ID']}");
        assertRefused(provisioner, "PUT", "/api/v1/groups/red-group", "{'pools':['ID']}");
        assertRefused(provisioner, "PUT", "/api/v1/groups/ID", "{'pools':['red-1']}");
        assertRefused(provisioner, "DELETE", "/api/v1/groups/ID", null);
        assertRefused(provisioner, "PUT", "/api/v1/isps/ID", "{'pools':['red-1']}");
        assertRefused(provisioner, "DELETE", "/api/v1/isps/ID", null);

        assertThat(admin.get("/api/v1/allocations").text("count")).isEqualTo("0");
    }

    private static void assertRefused(Caller caller, String method, String path, String body) {
        List<String> errors = new ArrayList<>();
        for (String id : List.of("blue-1", "blue-group", "blue-isp", "missing")) {
            Answer answer =
                    caller.expect(403, method, path.replace("ID", id), body == null ? null : body.replace("ID", id));
            errors.add(answer.body().replace(id, "ID"));
        }
        assertThat(errors).as(path).containsOnly(errors.get(0)).allMatch(error -> error.contains("outside the scope"));
    }

    @Test
    void readsShowOnlyTheCallersPools() {
        String ip = blue.allocate("jane", "blue-group").text("ip");
        Caller historian = caller("historian", Role.READER, List.of("red-1"), List.of(), List.of());
        red.expect(404, "GET", "/api/v1/allocations/jane", null);
        red.expect(404, "GET", "/api/v1/allocations/by-ip/" + ip + "?space=blue", null);
        assertThat(historian.get("/api/v1/history/" + ip + "?space=blue").text("count"))
                .isEqualTo("0");
        assertThat(historian.get("/api/v1/explain?space=blue&ip=" + ip).body()).doesNotContain("jane");

        String ownIp = red.allocate("jane", "red-1").text("ip");
        for (String path : List.of(
                "/api/v1/allocations/jane",
                "/api/v1/allocations/jane?all=true",
                "/lookup?subscriber_id=jane",
                "/api/v1/allocations",
                "/api/v1/allocations?format=csv",
                "/api/v1/allocations?format=jsonl",
                "/api/v1/allocations/expiring?within=1d",
                "/api/v1/pools",
                "/api/v1/groups")) {
            assertThat(red.get(path).body()).as(path).contains("red-1").doesNotContain("blue");
            assertThat(blue.get(path).body()).as(path).contains("blue-1").doesNotContain("red-");
        }
        assertThat(red.get("/api/v1/allocations?page_size=1").text("count")).isEqualTo("1");
        assertThat(red.get("/api/v1/isps").text("count")).isEqualTo("0");
        assertThat(blue.get("/api/v1/isps").body()).contains("blue-isp").doesNotContain("red-");
        assertThat(historian.get("/api/v1/history/" + ownIp + "?space=red").text("count"))
                .isEqualTo("1");
        assertThat(historian.get("/api/v1/explain?subscriber_id=jane").body())
                .contains("red-1")
                .doesNotContain("blue");
    }

    @Test
    void bulkWritesLeaveForeignAllocationsAloneEvenWithEqualRequestIds() {
        blue.allocate("jane", "blue-1");
        red.expect(404, "POST", "/api/v1/allocations/jane/renew", "{}");
        red.expect(404, "DELETE", "/api/v1/allocations/jane?all=true&request_id=r1", null);
        red.allocate("jane", "red-1");
        red.expect(200, "POST", "/api/v1/gateways/bng/release", "{}");
        red.expect(404, "GET", "/api/v1/allocations/jane", null);
        blue.get("/api/v1/allocations/jane");

        blue.expect(204, "DELETE", "/api/v1/allocations/jane?all=true&request_id=r1", null);

        admin.expect(404, "GET", "/api/v1/allocations/jane", null);
    }

    @Test
    void aForeignAllocationAffectsNeitherSpellingNorConflictStatus() {
        blue.allocate("02-AA-00-00-00-01", "blue-1");
        blue.allocate("jane", "blue-1");
        red.allocate("02:aa:00:00:00:01", "red-1");
        assertThat(red.get("/api/v1/allocations").body()).contains("02:aa:00").doesNotContain("02-AA");

        admin.expect(200, "PATCH", "/api/v1/pools/red-1?force=true", "{'draining':true}");
        String request = "{'subscriber_id':'jane','pool_id':'red-1'}";
        admin.expect(422, "POST", "/api/v1/allocations", request);
        red.expect(409, "POST", "/api/v1/allocations", request);
    }

    @Test
    void theScopeFollowsTheLeaderWhileTheLocalDirectoryLags() {
        http.pool("moved", "10.2.0.0/24", "\"space\":\"red\"");
        http.cluster.directory.lag(true);
        http.pool("new", "10.1.0.0/24", "\"space\":\"red\"");
        admin.expect(204, "DELETE", "/api/v1/pools/moved", null);
        http.pool("moved", "10.2.0.0/24", "\"space\":\"blue\"");

        red.allocate("jane", "new");
        red.expect(403, "POST", "/allocate", "{'subscriber_id':'jane','pool_id':'moved'}");
    }

    @Test
    void aProvisionerCannotWidenAnyScope() {
        Caller bySpace = caller("by-space", Role.PROVISIONER, List.of(), List.of("red"), List.of());
        Caller byIsp = caller("by-isp", Role.PROVISIONER, List.of(), List.of(), List.of("blue-isp"));
        Grants inRed = new Grants(List.of("red=10.0.0.0/8"), List.of(), false);
        Caller byPool = new Caller(http.cluster.access.key(
                "by-pool",
                Role.PROVISIONER,
                new Limits(List.of("blue-1", "planned"), List.of(), List.of(), inRed, "")));

        bySpace.expect(201, "POST", "/api/v1/pools", "{'id':'red-2','cidr':'10.1.0.0/24','space':'red'}");
        bySpace.expect(200, "PUT", "/api/v1/groups/red-group", "{'pools':['red-1','red-2']}");
        bySpace.expect(403, "POST", "/api/v1/pools", "{'id':'blue-1','cidr':'10.2.0.0/24','space':'red'}");
        bySpace.expect(403, "POST", "/api/v1/pools", "{'id':'planned','cidr':'10.2.0.0/24','space':'red'}");
        bySpace.expect(403, "POST", "/api/v1/groups", "{'id':'planned','pools':['red-1']}");
        assertThat(bySpace.send("DELETE", "/api/v1/groups/red-group", null).body())
                .contains("POOL_IN_USE")
                .doesNotContain("red-isp");

        byIsp.expect(
                200, "PUT", "/api/v1/isps/blue-isp", "{'name':'Blue','realm':'blue.example','pools':['blue-group']}");
        byIsp.expect(403, "PUT", "/api/v1/isps/blue-isp", "{'realm':'other.example','pools':['blue-group']}");
        byIsp.expect(403, "PUT", "/api/v1/isps/blue-isp", "{'realm':'blue.example','pools':['blue-group','red-1']}");
        byIsp.expect(403, "POST", "/api/v1/pools", "{'id':'blue-2','cidr':'10.1.0.0/24','space':'blue'}");

        byPool.expect(201, "POST", "/api/v1/groups", "{'id':'mine','pools':['blue-1']}");
        byPool.expect(204, "DELETE", "/api/v1/groups/mine", null);
        byPool.expect(403, "PUT", "/api/v1/groups/blue-group", "{'pools':['blue-1']}");
        assertThat(byPool.send("POST", "/api/v1/pools", "{'id':'planned','cidr':'10.0.0.0/25','space':'red'}")
                        .body())
                .contains("POOL_OVERLAPS")
                .doesNotContain("red-1", "/24");
    }

    @Test
    void aLoginThatLeadsElsewhereLeavesNothingBehind() {
        red.expect(403, "POST", "/api/v1/radius/access", packet("jane@blue.example", ""));
        red.expect(403, "POST", "/api/v1/radius/access", packet("jane@unknown.example", ""));
        red.expect(403, "POST", "/api/v1/radius/access?pool_id=red-1", packet("jane@blue.example", ""));
        http.pool("wholesale", "10.5.0.0/24", "\"space\":\"blue\"");
        blue.expect(
                403,
                "POST",
                "/api/v1/radius/access",
                packet("jane@blue.example", ",'reply:Framed-IP-Address':'10.5.0.9'"));

        assertThat(admin.get("/api/v1/allocations").text("count")).isEqualTo("0");
        assertThat(admin.get("/api/v1/sessions").body()).doesNotContain("jane");
        red.expect(200, "POST", "/api/v1/radius/access", packet("jane@red.example", ""));
    }

    @Test
    void accountingReachesOnlyTheCallersSessions() {
        Answer accept = admin.expect(200, "POST", "/api/v1/radius/access?pool_id=blue-1", packet("jane", ""));
        String session = ",'Class':'%s','Framed-IP-Address':'%s'"
                .formatted(RadiusLine.reply(accept, "Class"), RadiusLine.reply(accept, "Framed-IP-Address"));
        admin.expect(204, "POST", ACCOUNTING + "?space=blue", report("Start", session));
        String record = admin.get("/api/v1/subscribers/jane/session").text("version");
        red.expect(200, "POST", "/api/v1/radius/access?pool_id=red-1", packet("jane", ""));
        red.expect(204, "POST", ACCOUNTING, report("Start", ""));
        http.cluster.passSeconds(60);

        red.expect(
                204,
                "POST",
                ACCOUNTING + "?space=blue",
                packet("joe", ",'Acct-Status-Type':'Start','Framed-IP-Address':'10.0.0.77'"));
        red.expect(204, "POST", ACCOUNTING, report("Accounting-On", ""));
        red.expect(404, "GET", "/api/v1/allocations/jane", null);
        red.expect(204, "POST", ACCOUNTING + "?space=blue", report("Stop", session));

        assertThat(blue.get("/api/v1/allocations").text("count")).isEqualTo("1");
        assertThat(admin.get("/api/v1/subscribers/jane/session").text("version"))
                .isNotEmpty()
                .isEqualTo(record);
        blue.expect(204, "POST", ACCOUNTING + "?space=blue", report("Stop", session));
        blue.expect(404, "GET", "/api/v1/allocations/jane", null);
    }

    @Test
    void aUserOfAForeignRealm_getsNoAddressReservationOrRecord() {
        Caller provisioner = caller("provisioner", Role.PROVISIONER, List.of(), List.of(), List.of("red-isp"));
        for (String user : List.of("zoe@blue.example", "zoe@BLUE.Example", "zoe@red.example@blue.example")) {
            for (String path : List.of("/allocate", "/offer", "/api/v1/allocations", "/api/v1/offers")) {
                red.expect(403, "POST", path, "{'subscriber_id':'" + user + "','pool_id':'red-1'}");
                red.expect(403, "POST", path, "{'subscriber_id':'" + user + "','pool_id':'red-group'}");
            }
            String login = ACCESS + "?subscriber_id=" + user;
            red.expect(403, "POST", login, packet("eve@red.example", ""));
            red.expect(403, "POST", login + "&pool_id=red-1", packet("eve", ""));
            red.expect(403, "POST", login + "&space=red", packet("eve", ",'reply:Framed-IP-Address':'10.0.0.9'"));
            provisioner.expect(
                    403,
                    "POST",
                    "/api/v1/pools/red-1/reservations",
                    "{'ip':'10.0.0.9','subscriber_id':'" + user + "'}");
            provisioner.expect(403, "GET", "/api/v1/explain?pool_id=red-1&subscriber_id=" + user, null);
            provisioner.expect(403, "PUT", "/api/v1/subscribers/" + user, "{'isp_id':'red-isp'}");
        }

        assertThat(admin.get("/api/v1/allocations").text("count")).isEqualTo("0");
    }

    @Test
    void onePoolOfAnIsp_sufficesToServeItsUsers() {
        http.pool("red-2", "10.1.0.0/24", "\"space\":\"red\"");
        admin.expect(200, "PUT", "/api/v1/groups/red-group", "{'pools':['red-1','red-2']}");
        Caller byPool = caller("by-pool", Role.BNG, List.of("red-2"), List.of(), List.of());

        byPool.allocate("ann@red.example", "red-2");
        byPool.allocate("ann@unknown.example", "red-2");
        byPool.expect(200, "POST", ACCESS + "?pool_id=red-2", packet("joe@red.example", ""));
    }

    @Test
    void aReportForAForeignRealm_keepsItsAddressUnderAnotherName() {
        String session = ",'Framed-IP-Address':'10.0.0.9','Acct-Status-Type':";
        String address = "/api/v1/allocations/by-ip/10.0.0.9?space=red";
        red.expect(204, "POST", ACCOUNTING + "?space=red", packet("zoe@Blue.example", session + "'Start'"));

        assertThat(red.get(address).text("subscriber_id")).isEqualTo("session:S1");
        admin.expect(404, "GET", "/api/v1/allocations/zoe@blue.example", null);
        red.expect(204, "POST", ACCOUNTING + "?space=red", packet("zoe@Blue.example", session + "'Interim-Update'"));
        assertThat(admin.get("/api/v1/allocations").text("count")).isEqualTo("1");
    }

    @Test
    void leasesFromBeforeARealmWasRegistered_neitherBlockNorHideItsUsers() {
        blue.allocate("ann@new.example", "blue-1");
        http.cluster.passSeconds(1);
        red.allocate("ann@new.example", "red-1");
        Answer accept = red.expect(200, "POST", ACCESS + "?pool_id=red-1", packet("zoe@new.example", ""));
        String session = ",'Framed-IP-Address':'%s','Acct-Status-Type':"
                .formatted(RadiusLine.reply(accept, "Framed-IP-Address"));
        admin.expect(
                200,
                "PUT",
                "/api/v1/isps/blue-isp?force=true",
                "{'realm':'new.example','pools':['blue-group'],'second_line':'reject'}");
        red.expect(204, "POST", ACCOUNTING, packet("zoe@new.example", session + "'Start'"));

        assertThat(admin.get("/api/v1/allocations/ann@new.example").text("pool_id"))
                .isEqualTo("blue-1");
        admin.expect(200, "POST", ACCESS, onLine(2, "zoe@new.example"));
        red.allocate("joe@blue.example", "red-1"); // no ISP has this realm any more
        red.expect(200, "POST", "/api/v1/allocations/ann@new.example/renew", "{}");
        red.expect(204, "DELETE", "/api/v1/allocations/ann@new.example", null);
        red.expect(204, "POST", ACCOUNTING, packet("zoe@new.example", session + "'Stop'"));
        red.expect(404, "GET", "/api/v1/allocations/zoe@new.example", null);
    }

    @Test
    void theOneLinePolicy_countsOnlyThePoolsOfTheIsp() {
        http.pool("blue-2", "10.1.0.0/24", "\"space\":\"blue\"");
        admin.expect(200, "PUT", "/api/v1/isps/blue-isp", "{'realm':'blue.example','pools':['blue-group','blue-2']}");
        String login = ACCESS + "?second_line=reject&subscriber_id=";
        for (String user : List.of("zoe", "joe@blue.example")) {
            String id = user.substring(0, 3);
            red.expect(200, "POST", login + id + "&pool_id=red-1", onLine(1, id));
            red.expect(204, "POST", ACCOUNTING, onLine(1, id).replace("}", ",'Acct-Status-Type':'Start'}"));

            admin.expect(200, "POST", login + id + "&pool_id=blue-1", onLine(2, user));
            admin.expect(204, "POST", ACCOUNTING, onLine(2, id).replace("}", ",'Acct-Status-Type':'Start'}"));
            assertThat(admin.send("POST", login + id + "&pool_id=blue-2", onLine(3, user))
                            .text("reason"))
                    .isEqualTo("SUBSCRIBER_LIMIT");
        }
    }

    @Test
    void withoutAnIsp_theOneLinePolicyCountsOnlyThePoolsOfTheSameCredentials() {
        for (int i = 1; i <= 3; i++) {
            http.pool("shared-" + i, "10.%d.0.0/24".formatted(i), "\"ttl\":3600");
        }
        Caller green = caller("green", Role.BNG, List.of("shared-1"), List.of(), List.of());
        caller("noc", Role.READER, List.of("shared-2"), List.of(), List.of());
        String login = ACCESS + "?second_line=reject&pool_id=";
        green.expect(200, "POST", login + "shared-1", onLine(1, "zoe"));
        green.expect(204, "POST", ACCOUNTING, onLine(1, "zoe").replace("}", ",'Acct-Status-Type':'Start'}"));

        admin.expect(200, "POST", login + "shared-2", onLine(2, "zoe"));
        admin.expect(204, "POST", ACCOUNTING, onLine(2, "zoe").replace("}", ",'Acct-Status-Type':'Start'}"));
        assertThat(admin.send("POST", login + "shared-3", onLine(3, "zoe")).text("reason"))
                .isEqualTo("SUBSCRIBER_LIMIT");
    }

    @Test
    void aReportWithoutClass_reachesItsSessionAlthoughAnotherTenantHasTheNameAndAddress() {
        List<String> tenants = List.of("red", "blue");
        for (int stopping = 0; stopping < 2; stopping++) {
            String user = "user" + stopping;
            String address = "10.0.0.1" + stopping;
            String report = ",'Framed-IP-Address':'" + address + "','Acct-Status-Type':";
            for (int line = 0; line < 2; line++) {
                String login = onLine(line, user).replace("}", ",'reply:Framed-IP-Address':'" + address + "'}");
                admin.expect(200, "POST", ACCESS + "?space=" + tenants.get(line), login);
                String start = onLine(line, user).replace("}", report + "'Start'}");
                admin.expect(204, "POST", ACCOUNTING + "?space=" + tenants.get(line), start);
            }

            admin.expect(204, "POST", ACCOUNTING, onLine(stopping, user).replace("}", report + "'Stop'}"));

            assertThat(admin.get("/api/v1/allocations/" + user + "?all=true").body())
                    .contains(tenants.get(1 - stopping) + "-1")
                    .doesNotContain(tenants.get(stopping) + "-1");
        }
    }

    @Test
    void anotherTenantsSpellingOfAMacAddress_hidesNeitherLeaseNorReservation() {
        String login = ACCESS + "?pool_id=blue-1";
        String ip =
                RadiusLine.reply(admin.expect(200, "POST", login, onLine(1, "02-AA-00-00-00-01")), "Framed-IP-Address");
        admin.expect(
                201,
                "POST",
                "/api/v1/pools/blue-1/reservations",
                "{'ip':'10.0.0.99','subscriber_id':'02:aa:00:00:00:02'}");
        red.allocate("02:aa:00:00:00:01", "red-1");
        red.allocate("02-AA-00-00-00-02", "red-1");

        String packet = onLine(1, "02:aa:00:00:00:01");
        assertThat(RadiusLine.reply(admin.expect(200, "POST", login, packet), "Framed-IP-Address"))
                .isEqualTo(ip);
        admin.expect(204, "POST", ACCOUNTING, packet.replace("}", ",'Acct-Status-Type':'Start'}"));
        admin.expect(204, "POST", ACCOUNTING, packet.replace("}", ",'Acct-Status-Type':'Stop'}"));
        assertThat(blue.get("/api/v1/allocations").text("count")).isEqualTo("0");
        assertThat(RadiusLine.reply(
                        admin.expect(200, "POST", login, onLine(2, "02:aa:00:00:00:02")), "Framed-IP-Address"))
                .isEqualTo("10.0.0.99");
    }

    @Test
    void aTenantsIdForAPoolOrGroup_doesNotCaptureAnotherIspsFramedPool() {
        http.pool("red-2", "10.2.0.0/24", "\"space\":\"other\"");
        http.pool("red-3", "10.3.0.0/24", "\"space\":\"other\"");
        http.pool("garden", "10.4.0.0/24", "\"space\":\"other\"");
        admin.expect(201, "POST", "/api/v1/groups", "{'id':'gardens','pools':['garden']}");
        admin.expect(200, "PUT", "/api/v1/isps/red-isp", "{'realm':'red.example','pools':['red-1','red-3']}");
        Caller tenant = caller("tenant", Role.PROVISIONER, List.of("red-2"), List.of("red"), List.of("red-isp"));
        tenant.expect(201, "POST", "/api/v1/pools", "{'id':'pool','cidr':'10.1.0.0/24','space':'red'}");
        tenant.expect(201, "POST", "/api/v1/groups", "{'id':'by-space','pools':['red-1']}");
        tenant.expect(201, "POST", "/api/v1/groups", "{'id':'by-pool','pools':['red-2']}");
        tenant.expect(201, "POST", "/api/v1/groups", "{'id':'red-isp-spare','pools':['red-3']}");

        // The tenant can drop red-3 from its scope, after which only a group's id would show who chose it.
        assertThat(tenant.expect(403, "POST", "/api/v1/groups", "{'id':'by-isp','pools':['red-3']}")
                        .body())
                .contains("starts with red-isp- or");
        tenant.expect(403, "PUT", "/api/v1/groups/by-pool", "{'pools':['red-3']}");
        tenant.expect(200, "PUT", "/api/v1/isps/red-isp", "{'realm':'red.example','pools':['red-1']}");
        http.cluster.access.revoke("tenant");

        for (String id : List.of("pool", "by-space", "by-pool", "red-isp-spare")) {
            assertThat(addressFromNamedPool("blue", id)).as(id).isEmpty();
            assertThat(addressFromNamedPool("red", id)).as(id).isNotEmpty();
        }
        assertThat(addressFromNamedPool("blue", "garden")).startsWith("10.4.0.");
        assertThat(addressFromNamedPool("blue", "gardens")).startsWith("10.4.0.");

        caller("vouching", Role.READER, List.of("pool"), List.of(), List.of());
        admin.expect(200, "PUT", "/api/v1/isps/blue-isp", "{'realm':'blue.example','pools':['blue-1','by-pool']}");
        assertThat(addressFromNamedPool("blue", "pool")).startsWith("10.1.0.");
        assertThat(addressFromNamedPool("blue", "by-pool")).startsWith("10.2.0.");
    }

    private String addressFromNamedPool(String tenant, String id) {
        String login = packet(id + "@" + tenant + ".example", ",'reply:Framed-Pool':'" + id + "'");
        return RadiusLine.reply(admin.expect(200, "POST", ACCESS, login), "Framed-IP-Address");
    }

    @Test
    void aGroupThatTwoIspsList_canBeChangedByEitherTenantButNotDeleted() {
        admin.expect(200, "PUT", "/api/v1/isps/red-isp", "{'realm':'red.example','pools':['blue-group']}");
        Caller tenant = caller("tenant", Role.PROVISIONER, List.of(), List.of(), List.of("red-isp"));

        tenant.expect(200, "PATCH", "/api/v1/pools/blue-1", "{'ttl':600}");
        tenant.expect(200, "PUT", "/api/v1/groups/blue-group", "{'pools':['blue-1']}");
        for (String path : List.of("/api/v1/pools/blue-1", "/api/v1/groups/blue-group")) {
            assertThat(tenant.send("DELETE", path, null).text("reason")).isEqualTo("POOL_IN_USE");
        }
        tenant.expect(200, "PUT", "/api/v1/isps/red-isp", "{'realm':'red.example'}");
        tenant.expect(403, "DELETE", "/api/v1/groups/blue-group", null);
    }

    private static String onLine(int line, String user) {
        return "{'User-Name':'%s','NAS-Identifier':'bng','Calling-Station-Id':'02:00:00:00:00:1%2$d','Acct-Session-Id':'L%2$d'}"
                .formatted(user, line);
    }

    private static String packet(String user, String more) {
        return "{'User-Name':'" + user + "','NAS-Identifier':'bng','NAS-Port':'1','Acct-Session-Id':'S1'" + more + "}";
    }

    private static String report(String type, String more) {
        return packet("jane", ",'Acct-Status-Type':'" + type + "'" + more);
    }

    @Test
    void reusedIdOfADeletedPool_doesNotOpenItsHistory() {
        Caller provisioner = caller("both", Role.PROVISIONER, List.of(), List.of("red"), List.of("red-isp"));
        List<String> queries = new ArrayList<>();
        for (int i = 1; i <= 2; i++) {
            http.pool("old-" + i, "10.%d.0.0/24".formatted(i), "\"space\":\"blue\"");
            queries.add("/api/v1/history/" + admin.allocate("jane", "old-" + i).text("ip") + "?space=blue");
            http.cluster.clockMillis.addAndGet(1_000);
            admin.expect(204, "DELETE", "/api/v1/allocations/jane", null);
            admin.expect(204, "DELETE", "/api/v1/pools/old-" + i, null);
        }
        Caller owner = caller("owner", Role.READER, List.of("old-1", "old-2"), List.of(), List.of());
        queries.forEach(query -> assertThat(owner.get(query).body()).contains("jane"));
        http.cluster.access.revoke("owner"); // A live credential would keep the ids from being reused.

        provisioner.expect(201, "POST", "/api/v1/pools", "{'id':'old-1','cidr':'10.7.0.0/24','space':'red'}");
        provisioner.expect(201, "POST", "/api/v1/groups", "{'id':'old-2','pools':['red-1']}");
        provisioner.expect(200, "PUT", "/api/v1/isps/red-isp", "{'realm':'red.example','pools':['old-1','old-2']}");

        assertThat(queries).noneMatch(query -> provisioner.get(query).body().contains("jane"));
    }

    @Test
    void limitedCredential_canNeitherPreventASplitNorPassAsIt() {
        Caller provisioner = caller("provisioner", Role.PROVISIONER, List.of(), List.of("red"), List.of());
        provisioner.expect(403, "POST", "/api/v1/groups", "{'id':'nexus-import-split','pools':['red-1']}");
        admin.expect(
                201,
                "POST",
                "/api/v1/pools",
                "{'id':'nexus-import-split','cidr':'192.0.2.0/30',"
                        + "'metadata':{'pool':'red-1','space':'red','range':'10.0.0.0-10.0.1.255'}}");
        String row = "{'subscriber_id':'eve','ip':'10.0.0.9','request_id':'import-split-1'}";
        String pool = "{'id':'red-2','cidr':'10.0.1.0/24','space':'red','request_id':'import-split-2'}";

        provisioner.expect(503, "POST", "/api/v1/pools/red-1/reservations", row);
        provisioner.expect(503, "POST", "/api/v1/pools", pool);
        red.expect(503, "POST", "/api/v1/allocations", row.replace("{", "{'pool_id':'red-1',"));
        admin.expect(201, "POST", "/api/v1/pools", pool);
    }

    @Test
    void export_endsWhenItsCredentialIsRevoked() {
        admin.allocate("jane", "red-1");
        http.cluster.access.revokeDuringNextRequest("red");

        assertThat(red.get("/api/v1/allocations?format=jsonl").body())
                .contains("UNAUTHENTICATED")
                .doesNotContain("jane");
    }

    private Caller caller(String name, Role role, List<String> pools, List<String> spaces, List<String> isps) {
        return new Caller(http.cluster.access.key(name, role, new Limits(pools, spaces, isps, Grants.NONE, "")));
    }

    /** Sends requests with one key, or with none. Bodies use single quotes. */
    private final class Caller {
        private final String[] headers;

        Caller(String key) {
            headers = key == null ? new String[0] : new String[] {"Accept", "*/*", "Authorization", "Bearer " + key};
        }

        Answer send(String method, String path, String body) {
            return http.send(method, path, body == null ? null : body.replace('\'', '"'), headers);
        }

        Answer expect(int status, String method, String path, String body) {
            Answer answer = send(method, path, body);
            assertThat(answer.status())
                    .as("%s %s %s: %s", method, path, body, answer.body())
                    .isEqualTo(status);
            return answer;
        }

        Answer get(String path) {
            return expect(200, "GET", path, null);
        }

        Answer allocate(String subscriber, String pool) {
            return expect(
                    201,
                    "POST",
                    "/api/v1/allocations",
                    "{'subscriber_id':'%s','pool_id':'%s','gateway_id':'bng','ttl':3600}".formatted(subscriber, pool));
        }
    }
}
