package io.nexus.server.radius.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.metrics.MetricNames;
import io.nexus.server.local.LocalCluster;
import io.nexus.statemachine.model.Credential.Limits;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.Role;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which accounting reports keep a lease, and which end it. */
final class RadiusSessionHttpTest extends RadiusSessionTestBase {

    @Test
    void serviceStop_keepsTheLease_untilItsParentStops() {
        String[] service = {ID, "F1", "Acct-Multi-Session-Id", "S1"};
        RadiusLine line = line("jane", 1).up().report("Start", service).report("Stop", service);

        assertThat(line.leased()).containsExactly(true);
        assertThat(line.report("Stop").leased()).containsExactly(false);
    }

    @Test
    void serviceStop_keepsTheLease_whenItsParentsStartIsLost() {
        String[] service = {ID, "F1", "Acct-Multi-Session-Id", "S1"};
        RadiusLine line = line("jane", 1).login(ID, "").report("Start", service).report("Stop", service);

        assertThat(line.leased()).containsExactly(true);
        assertThat(line.report("Stop").leased()).containsExactly(false);
    }

    @Test
    void stopOfOneFamily_keepsBothLeases_andTheLastStopFreesWhatItDoesNotName() {
        String[] host = {ID, "H1", "Framed-IP-Address", ""};
        String[] main = {"Delegated-IPv6-Prefix", ""};
        RadiusLine line = line("jane", 1).query("pool_id=v4,pd").login(ID, "").report("Start", main);

        assertThat(line.report("Start", host).report("Stop", host).leased()).containsExactly(true, true);
        assertThat(line.report("Stop", main).leased()).containsExactly(false, false);
    }

    @Test
    void bundle_endsWithItsLastLink_alsoWhenALinksStartIsLost() {
        RadiusLine line = line("jane", 1)
                .with("Acct-Multi-Session-Id", "M", "Acct-Link-Count", "1")
                .up();

        assertThat(line.report("Stop", "Acct-Link-Count", "2").leased()).containsExactly(true);
        line.report("Stop", ID, "L2", "Acct-Link-Count", "2", "Calling-Station-Id", "02-BB-00-00-00-01");
        assertThat(line.leased()).containsExactly(false);
    }

    /** The prefix pool has seen one of two Stops, so the other link may still be up. */
    @Test
    void lateStopOfABundle_keepsTheNextLoginsNewPrefix_untilItExpires() {
        RadiusLine bundle = line("jane", 1)
                .with("Acct-Multi-Session-Id", "M", "Acct-Link-Count", "2")
                .up();
        bundle.report("Stop", ID, "L2");
        http.cluster.passSeconds(60);
        RadiusLine next =
                line("jane", 1).query("pool_id=v4,pd").with(ID, "next").login();
        bundle.report("Stop");

        assertThat(next.report("Start").report("Stop").leased()).containsExactly(false, true);
        pass(4, 1_200, line("witness", 2).query("pool_id=v4,pd").up());
        assertThat(next.leased()).containsExactly(false, false);
    }

    @Test
    void lateStop_leavesTheNextLogin_withOrWithoutItsStart() {
        RadiusLine line = line("jane", 1).login(ID, "").report("Start").login(ID, "");

        assertThat(line.report("Stop").report("Stop").leased()).containsExactly(true);
        line.with(ID, "S2").report("Start").report("Interim-Update", ID, "S1").report("Stop", ID, "S1");
        assertThat(line.leased()).containsExactly(true);
        assertThat(line.report("Stop").leased()).containsExactly(false);
    }

    @Test
    void lateStop_leavesALeaseThatOnlyTheNextLoginHas() {
        RadiusLine line = line("jane", 1).login(ID, "").report("Start");

        line.query("pool_id=v4,pd").login(ID, "").report("Stop", "Delegated-IPv6-Prefix", "");

        assertThat(line.leased()).containsExactly(true, true);
    }

    @Test
    void repeatedStop_leavesALeaseThatOnlyTheNextLoginHas() {
        RadiusLine line = line("jane", 1).login(ID, "").report("Start").report("Stop");

        line.query("pool_id=v4,pd").login(ID, "").report("Stop", "Delegated-IPv6-Prefix", "");

        assertThat(line.leased()).containsExactly(true, true);
    }

    @Test
    void sessionIdThatARebootedBngReuses_keepsTheLease() {
        RadiusLine line = line("jane", 1).up().report("Stop");
        http.cluster.passSeconds(60);

        line.login(ID, "").report("Start", ID, "S0").report("Start").report("Stop", ID, "S0");

        assertThat(line.leased()).containsExactly(true);
        assertThat(line.report("Stop").leased()).containsExactly(false);
    }

    @Test
    void consecutiveServices_areNoBundle_whenTheirParentsStartIsLost() {
        RadiusLine line = line("jane", 1).login(ID, "");

        for (String id : List.of("F1", "F2")) {
            String[] service = {ID, id, "Acct-Multi-Session-Id", "S1"};
            line.report("Start", service).report("Stop", service);
        }

        assertThat(line.leased()).containsExactly(true);
    }

    @Test
    void reportAfterItsStop_takesNothing() {
        RadiusLine line = line("jane", 1).up().report("Stop").report("Interim-Update");

        assertThat(line.leased()).containsExactly(false);
        assertThat(http.get("/api/v1/subscribers/jane/session").text("state")).isEqualTo("stopped");
    }

    @Test
    void sessionWithoutAStop_keepsTheLeaseUntilItLapses() {
        RadiusLine line = line("jane", 1).up().with(ID, "S2").up().report("Stop");
        assertThat(line.leased()).containsExactly(true);

        pass(3, 1_200, line.with(ID, "S3").up());
        assertThat(line.report("Stop").leased()).containsExactly(false);
    }

    @Test
    void moreSessionsThanFitIntoTheRow_areNotForgotten() {
        RadiusLine line = line("jane", 1).up();
        IntStream.range(0, 2 * LeaseUsage.SESSIONS_MAX).forEach(i -> line.report("Start", ID, "F" + i));
        IntStream.range(0, 2 * LeaseUsage.SESSIONS_MAX).forEach(i -> line.report("Stop", ID, "F" + i));

        assertThat(line.leased()).containsExactly(true);
        pass(3, 1_201, line("joe", 2).up());
        http.cluster.passSeconds(6);
        assertThat(line.leased()).containsExactly(false);
    }

    @Test
    void reportsUnderAnotherName_orNone_keepAndEndTheLease() {
        for (String name : List.of("line", "4711", "")) {
            String[] renamed = {"User-Name", name, "Delegated-IPv6-Prefix", ""};
            RadiusLine line = line("line@isp.example", 1)
                    .with(ID, "S" + name)
                    .query("pool_id=v4,pd")
                    .login();
            for (int i = 0; i < 3; i++) {
                line.report("Interim-Update", renamed);
                http.cluster.passSeconds(3_000);
            }

            assertThat(line.leased()).as(name).containsExactly(true, true);
            assertThat(line.report("Stop", renamed).leased()).as(name).containsExactly(false, false);
        }
    }

    @Test
    void classAlone_findsTheLeases() {
        RadiusLine line = line("jane", 1).query("pool_id=v4,pd").login();
        String[] bare = {
            "User-Name", "", "Framed-IP-Address", "", "Delegated-IPv6-Prefix", "", "Class", line.classValue()
        };

        http.cluster.passSeconds(3_000);
        line.report("Interim-Update", bare);
        http.cluster.passSeconds(3_000);
        assertThat(line.leased()).containsExactly(true, true);
        assertThat(line.report("Stop", bare).leased()).containsExactly(false, false);
    }

    @Test
    void conflict_namesNoSubscriberOfAForeignRealmToATenant() {
        http.pool("blue", "10.77.0.0/24", "\"ttl\":180");
        String isp = "{\"name\":\"Blue\",\"realm\":\"blue.example\",\"pools\":[\"blue\"]}";
        assertThat(http.send("PUT", "/api/v1/isps/blue", isp).status()).isLessThan(300);
        RadiusLine holder = line("jane", 1).up();
        line("joe@blue.example", 2).with("Framed-IP-Address", holder.ip()).accounting("Start");
        String key = http.cluster.access.key(
                "tenant", Role.READER, new Limits(List.of("v4"), List.of(), List.of(), Grants.NONE, ""));
        String explain = "/api/v1/explain?ip=" + holder.ip();

        assertThat(http.get(explain).body()).contains("of joe@blue.example");
        assertThat(http.get(explain, "Authorization", "Bearer " + key).body())
                .contains("CONFLICT: another ISP's subscriber")
                .doesNotContain("joe", "session S2");
        assertThat(http.get("/api/v1/search?q=" + holder.ip(), "Authorization", "Bearer " + key)
                        .body())
                .contains("\"S1\"", "CONFLICT")
                .doesNotContain("\"S2\"");
    }

    @Test
    void conflict_isCounted_namesBoth_andKeepsTheAddressFromOthers() {
        RadiusLine holder = line("jane", 1).up();
        RadiusLine other = line("joe", 2).with("Framed-IP-Address", holder.ip());

        assertThat(other.accounting("Start").text("reason")).isEqualTo("ADDRESS_TAKEN");
        assertThat(http.cluster
                        .meters
                        .counter(MetricNames.ADDRESS_CONFLICTS, "pool", "v4")
                        .getCount())
                .isOne();
        assertThat(http.get("/api/v1/explain?ip=" + holder.ip()).body())
                .contains("allocated to jane", "session S1 at bng-1", "CONFLICT: session S2 of joe at bng-1");

        holder.report("Stop");
        List<String> given = new ArrayList<>();
        for (int number = 3; line("user" + number, number).access().status() == 200; number++) {
            given.add(line("user" + number, number).login().ip());
        }
        assertThat(given).hasSize(4).doesNotContain(holder.ip());
        other.report("Interim-Update");
        assertThat(RadiusLine.holder(http, holder.ip())).isEqualTo("joe");
    }

    @Test
    void conflict_movesTheHolderToAnotherAddress_whenItRedials() {
        RadiusLine holder = line("jane", 1).up();
        String disputed = holder.ip();
        line("joe", 2).with("Framed-IP-Address", disputed).accounting("Start");

        String other = holder.with(ID, "R1").up().ip();

        assertThat(other).isNotEqualTo(disputed);
        assertThat(holder.with(ID, "R2").up().ip()).isEqualTo(other);
    }

    @Test
    void conflict_reachesWatchers() throws IOException {
        RadiusLine holder = line("jane", 1).up();
        line("joe", 2).with("Framed-IP-Address", holder.ip()).accounting("Start");

        try (Socket watch = http.open("GET /api/v1/watch?subscriber=jane HTTP/1.1\r\nHost: localhost\r\n\r\n")) {
            String entry = new BufferedReader(new InputStreamReader(watch.getInputStream(), StandardCharsets.UTF_8))
                    .lines()
                    .filter(text -> text.contains("/allocations/"))
                    .findFirst()
                    .orElseThrow();
            assertThat(entry)
                    .contains(
                            "\"holder\":{\"subscriber_id\":\"jane\",\"bng\":\"bng-1 (192.0.2.1)\",\"session_id\":\"S1\"}")
                    .contains("\"reporter\":{\"subscriber_id\":\"joe\"");
        }
    }

    @Test
    void reports_needOnlyTheLeadersOfTheirOwnPools() {
        RadiusLine line = line("jane", 1).login();
        int own = http.cluster.directory.byId("v4").segment();
        LocalCluster.segments().forEach(segment -> http.cluster.router.leaderless(segment, segment != own));

        line.report("Start").report("Stop");

        LocalCluster.segments().forEach(segment -> http.cluster.router.leaderless(segment, false));
        assertThat(line.leased()).containsExactly(false);
    }

    @Test
    void shorterLeaseTime_leavesRoomForTheOldReportInterval() {
        RadiusLine line = line("jane", 1).up();
        assertThat(http.send("PATCH", "/api/v1/pools/v4", "{\"ttl\":300}").status())
                .isEqualTo(200);

        for (int i = 0; i < 6; i++) {
            http.cluster.passSeconds(1_200);
            assertThat(line.leased()).containsExactly(true);
            line.report("Interim-Update");
        }
    }

    @Test
    void sessionsFromFeatureLevelZero_keepTheirAddresses_andFreeThem() {
        RadiusOldSessions old = new RadiusOldSessions(http.cluster);
        RadiusLine reporting = old.upAtLevel0(line("cpe", 1), "v4", "10.0.0.2");
        old.upAtLevel0(reporting, "pd", "2001:db8::/56");
        RadiusLine redialling = old.upAtLevel0(line("joe", 2), "v4", "10.0.0.3");
        String ip = redialling.ip();

        assertThat(line("cpe", 3).up().ip()).isNotEqualTo(reporting.ip());
        assertThat(redialling.with(ID, "R1").up().ip()).isEqualTo(ip);
        assertThat(redialling.report("Stop", ID, "S2").leased()).containsExactly(true);
        for (int i = 0; i < 2; i++) {
            http.cluster.passSeconds(3_000);
            reporting.report("Interim-Update");
        }
        assertThat(reporting.leased()).containsExactly(true, true);
        assertThat(reporting.report("Stop").leased()).containsExactly(false, false);
    }
}
