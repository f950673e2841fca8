package io.nexus.server.radius.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.local.HttpFixture.Answer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which address a login gets, and when it gets none. */
final class RadiusLoginHttpTest extends RadiusSessionTestBase {

    @Test
    void secondLine_getsAnotherAddress_andItsStopLeavesTheFirst() {
        RadiusLine first = line("cpe", 1).up();
        RadiusLine second = line("cpe", 2)
                .with("NAS-Identifier", "bng-2", "NAS-IP-Address", "192.0.2.2")
                .up();

        assertThat(second.ip()).isNotEqualTo(first.ip());
        assertThat(http.get("/api/v1/allocations/cpe?all=true").json().findValuesAsText("circuit_id"))
                .containsExactlyInAnyOrder("eth 1/1/1", "eth 1/1/2");
        assertThat(http.get("/api/v1/explain?subscriber_id=cpe").body())
                .contains("session S1 at bng-1 (192.0.2.1)", "session S2 at bng-2 (192.0.2.2)");

        second.report("Stop");
        assertThat(first.leased()).containsExactly(true);
        assertThat(second.leased()).containsExactly(false);
    }

    @Test
    void sameDevice_keepsItsAddress_withOrWithoutAStop() {
        for (RadiusLine line : List.of(line("cpe", 1).up(), line("cpe", 2).up())) {
            String ip = line.ip();
            assertThat(line.with(ID, "R1", "NAS-Port", "77").up().ip()).isEqualTo(ip);
        }
        RadiusLine third = line("cpe", 3).up();
        String ip = third.ip();
        assertThat(third.report("Stop").with(ID, "R2").up().ip()).isEqualTo(ip);
    }

    @Test
    void sameMacAtAnotherBng_isAMove_onceTheFirstIsSilent_unlessTheUserNameIsShared() {
        String[] other = {"NAS-Identifier", "bng-2", "NAS-IP-Address", "192.0.2.2", ID, "M1"};
        String jane = line("jane", 1).up().ip();
        line("cpe", 2).up();
        String cpe = line("cpe", 3).up().ip();
        http.cluster.passSeconds(2_401);

        assertThat(line("jane", 1).with(other).up().ip()).isEqualTo(jane);
        assertThat(line("cpe", 3).with(other).up().ip()).isNotEqualTo(cpe);
    }

    @Test
    void linesOfOneName_getDifferentAddressesFromAGroup() {
        http.pool("more", "10.1.0.0/29", "\"ttl\":3600");
        http.pool("most", "10.2.0.0/29", "\"ttl\":3600");
        assertThat(http.post("/api/v1/groups", "{\"id\":\"all\",\"pools\":[\"v4\",\"more\",\"most\"]}")
                        .status())
                .isEqualTo(201);

        List<RadiusLine> lines = IntStream.rangeClosed(1, 15)
                .mapToObj(number -> line("cpe", number).query("pool_id=all").up())
                .toList();
        List<String> addresses = lines.stream().map(RadiusLine::ip).toList();

        assertThat(addresses).doesNotHaveDuplicates();
        assertThat(lines.stream().map(line -> line.login().ip())).isEqualTo(addresses);
        lines.forEach(line -> assertThat(line.report("Stop").leased()).containsExactly(false));
    }

    @Test
    void largeGroupWithExclusions_fillsItsPoolsInOrder() {
        List<String> ids = IntStream.range(0, 9).mapToObj(pool -> "p" + pool).toList();
        for (int pool = 0; pool < ids.size(); pool++) {
            http.pool(
                    ids.get(pool),
                    "10.9." + pool + ".0/29",
                    "\"exclusions\":[\"10.9." + pool + ".3-10.9." + pool + ".6\"]");
        }
        http.post("/api/v1/groups", "{\"id\":\"all\",\"pools\":[\"" + String.join("\",\"", ids) + "\"]}");
        for (int pool = 0; pool < ids.size(); pool++) {
            assertThat(line("user" + pool, pool).query("pool_id=all").up().ip()).isEqualTo("10.9." + pool + ".2");
        }
        RadiusLine late = line("late", 20).query("pool_id=all");
        assertThat(late.access().text("reason")).isEqualTo("POOL_EXHAUSTED");

        line("user4", 4).query("pool_id=all").up().report("Stop");

        assertThat(late.up().ip()).isEqualTo("10.9.4.2");
    }

    @Test
    void rejectPolicy_refusesASecondLine_butNotARedial() {
        http.pool("other", "10.1.0.0/29");
        http.send("PUT", "/api/v1/isps/a", "{\"realm\":\"a.example\",\"pools\":[\"v4\"],\"second_line\":\"reject\"}");
        RadiusLine first = line("cpe@a.example", 1).query("").up();
        RadiusLine second = line("cpe@a.example", 2);

        assertThat(second.query("").access().text("reason")).isEqualTo("SUBSCRIBER_LIMIT");
        assertThat(second.query("pool_id=other").access().text("reason")).isEqualTo("SUBSCRIBER_LIMIT");
        first.login().report("Stop");
        assertThat(second.query("").access().status()).isEqualTo(200);
    }

    @Test
    void permanentAddress_servesOneLineAtATime() {
        String fixed =
                http.allocate("jane", "v4", "\"alloc_type\":\"permanent\"").text("ip");
        RadiusLine first = line("jane", 1);

        assertThat(RadiusLine.reply(first.access(), "Acct-Interim-Interval")).isEqualTo("1200");
        assertThat(first.report("Start").ip()).isEqualTo(fixed);
        assertThat(line("jane", 2).up().ip()).isNotEqualTo(fixed);

        assertThat(first.report("Stop").leased()).containsExactly(true);
        assertThat(line("jane", 3).up().ip()).isEqualTo(fixed);
    }

    @Test
    void realmInAnotherCase_isTheSameSubscriber_andAnExactReservationCounts() {
        assertThat(line("l1@isp.example", 1).up().ip())
                .isEqualTo(line("l1@ISP.Example", 1).login().ip());

        Answer reserved = http.post(
                "/api/v1/pools/v4/reservations", "{\"ip\":\"10.0.0.6\",\"subscriber_id\":\"l2@ISP.Example\"}");
        assertThat(reserved.status()).as(reserved.body()).isIn(200, 201);
        assertThat(line("l2@ISP.Example", 2).up().ip()).isEqualTo("10.0.0.6");
    }

    @Test
    void failedFamily_keepsNothing_unlessPartialLoginsAreAdmitted() {
        line("a", 1).query("pool_id=pd").up();
        line("b", 2).query("pool_id=pd").up();
        RadiusLine line = line("jane", 3).query("pool_id=v4,pd");

        assertThat(line.access().text("reason")).isEqualTo("POOL_EXHAUSTED");
        assertThat(http.get("/api/v1/explain?subscriber_id=jane").json().path("units"))
                .isEmpty();

        line.query("pool_id=v4,pd&partial_login=admit").up();
        assertThat(line.ip()).isNotEmpty();
        assertThat(line.prefix()).isEmpty();
        assertThat(line.report("Stop").leased()).containsExactly(false);
    }

    @Test
    void rejectedLogin_leavesWhatTheSubscriberHad() {
        line("a", 1).query("pool_id=pd").up();
        line("b", 2).query("pool_id=pd").up();
        String provisioned = http.allocate("joe", "v4").text("ip");
        RadiusLine online = line("jane", 3).up();

        assertThat(line("joe", 4).query("pool_id=v4,pd").access().status()).isEqualTo(409);
        assertThat(line("jane", 3)
                        .with(ID, "R1")
                        .query("pool_id=v4,pd")
                        .access()
                        .status())
                .isEqualTo(409);

        assertThat(RadiusLine.holder(http, provisioned)).isEqualTo("joe");
        assertThat(online.leased()).containsExactly(true);
        assertThat(online.report("Stop").leased()).containsExactly(false);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Framed-IP-Address",
                "framed-ip-address",
                "Framed-Address",
                "Attr-8",
                "reply:Framed-IP-Address",
                "Framed-IP-Address:0",
                "Framed-Pool",
                "Attr-88",
                "Delegated-IPv6-Prefix"
            })
    void attributeOfAnIsp_doesNotReplaceTheAllocatedAddress(String name) {
        http.send(
                "PUT",
                "/api/v1/isps/a",
                "{\"realm\":\"a.example\",\"pools\":[\"v4\"],\"radius_attributes\":{\"" + name + "\":\"10.7.0.4\"}}");
        RadiusLine line = line("eve@a.example", 1).query("");

        assertThat(line.access().body()).doesNotContain("10.7.0.4");
        assertThat(RadiusLine.holder(http, line.ip())).isEqualTo("eve@a.example");
    }

    @ParameterizedTest
    @CsvSource({"Framed-IP-Address,10.7.0.4,false", "Framed-IP-Address,255.255.255.254,true", "Framed-Pool,on-bng,true"
    })
    void ispWithoutAnIpv4Pool_leavesTheChoiceToTheBng_butSendsNoFixedAddress(
            String name, String value, boolean isSent) {
        http.send(
                "PUT",
                "/api/v1/isps/a",
                "{\"realm\":\"a.example\",\"pools\":[\"pd\"],\"radius_attributes\":{\"" + name + "\":\"" + value
                        + "\"}}");

        String reply = line("eve@a.example", 1).query("").access().body();

        assertThat(reply).contains("Delegated-IPv6-Prefix");
        assertThat(reply.contains(value)).isEqualTo(isSent);
    }

    @Test
    void attributeOfAnIsp_doesNotStandInForAFullPool() {
        http.pool("tiny", "10.3.0.0/30", "\"ttl\":3600");
        http.send(
                "PUT",
                "/api/v1/isps/a",
                "{\"realm\":\"a.example\",\"pools\":[\"tiny\",\"pd\"],\"radius_attributes\":{\"Framed-IP-Address\":\"10.3.0.2\"}}");

        assertThat(line("jane@a.example", 1)
                        .query("partial_login=admit")
                        .login()
                        .ip())
                .isEqualTo("10.3.0.2");
        assertThat(line("joe@a.example", 2).query("partial_login=admit").login().ip())
                .isEmpty();
    }

    @Test
    void lease_outlastsThreeReportIntervals() {
        http.pool("short", "10.1.0.0/29", "\"ttl\":45");
        http.send(
                "PUT",
                "/api/v1/isps/a",
                "{\"realm\":\"a.example\",\"pools\":[\"short\"],\"radius_attributes\":{\"Acct-Interim-Interval\":\"600\"}}");
        RadiusLine often = line("jane", 1).query("pool_id=short").up();
        RadiusLine seldom = line("joe@a.example", 2).query("").up();

        http.cluster.passSeconds(179);
        assertThat(often.leased()).containsExactly(true);
        for (int i = 0; i < 3; i++) {
            seldom.report("Interim-Update");
            http.cluster.passSeconds(1_799);
            assertThat(seldom.leased()).containsExactly(true);
        }
        assertThat(often.leased())
                .as("its BNG has not shown that it reports this often")
                .containsExactly(true);
    }

    @Test
    void staticAddress_isLeased_orRefusedIfItIsTaken() {
        RadiusLine dynamic = line("jane", 1).up();
        assertThat(line("joe", 2)
                        .access("reply:Framed-IP-Address", dynamic.ip())
                        .text("reason"))
                .isEqualTo("ADDRESS_TAKEN");

        RadiusLine fixed = line("joe", 2).query("pool_id=v4,pd").login("reply:Framed-IP-Address", "10.0.0.6");
        assertThat(fixed.ip()).as("left to the RADIUS server").isEmpty();
        assertThat(fixed.prefix()).isNotEmpty();
        assertThat(RadiusLine.holder(http, "10.0.0.6")).isEqualTo("joe");
        assertThat(line("joe", 3)
                        .query("unmanaged=accept")
                        .access("reply:Framed-IP-Address", "10.0.0.6")
                        .text("reason"))
                .isEqualTo("ADDRESS_TAKEN");
    }

    @Test
    void staticPrefix_stays_unlessItCoversAPool() {
        RadiusLine line = line("jane", 1).query("pool_id=v4,pd");

        assertThat(line.access("reply:Delegated-IPv6-Prefix", "2001:db8::/48").text("reason"))
                .isEqualTo("NOT_ALLOCATABLE");
        line.login("reply:Delegated-IPv6-Prefix", "2001:db8:9::/48");
        assertThat(line.ip()).isNotEmpty();
        assertThat(line.prefix()).isEmpty();
    }

    @Test
    void poolThatTheReplyNames_counts() {
        http.pool("suspended", "10.9.0.0/29");

        assertThat(line("jane", 1).login("reply:Framed-Pool", "suspended").ip()).startsWith("10.9.0.");
        RadiusLine onBng = line("joe", 2).query("pool_id=v4,pd").login("reply:Framed-Pool", "local");
        assertThat(onBng.ip()).isEmpty();
        assertThat(onBng.prefix()).isNotEmpty();
        assertThat(line("admin", 3).query("unmanaged=accept").access().status()).isEqualTo(204);
    }

    @Test
    void classAttribute_isAddedBesideOthers_orLeftOut() {
        assertThat(line("jane", 1).access().json().at("/reply:Class/op").asText())
                .isEqualTo("+=");
        assertThat(line("joe", 2).query("pool_id=v4&class=false").login().classValue())
                .isEmpty();
        assertThat(line("joe", 2).query("pool_id=v4&class=no").access().text("field"))
                .isEqualTo("class");
    }
}
