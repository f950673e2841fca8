package io.nexus.server.radius.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.LocalRouter;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.model.Credential.Limits;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.Role;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a RADIUS lease expires only on evidence. The pool's lease lasts 180 s, so a report is due every 60 s. */
class RadiusSilenceHttpTest extends RadiusSessionTestBase {
    private static final String[] SECOND_BNG = {"NAS-Identifier", "bng-2", "NAS-IP-Address", "192.0.2.2"};
    private static final int ADDRESSES = 5;

    @BeforeEach
    void createPool() {
        http.pool("short", "10.1.0.0/29", "\"ttl\":180", "\"hold_seconds\":5");
    }

    private RadiusLine user(int number) {
        return line("user" + number, number).query("pool_id=short");
    }

    private RadiusLine[] fillPool() {
        return IntStream.rangeClosed(1, ADDRESSES)
                .mapToObj(number -> user(number).up())
                .toArray(RadiusLine[]::new);
    }

    @Test
    void outageLongerThanTheLease_freesNothing_andALostStopIsFreedAfterwards() {
        http.cluster.router.featureLevel(FeatureLevel.LEVEL_5); // level 6 withholds the address for longer
        RadiusLine[] lines = fillPool();
        pass(5, 60, lines);
        http.cluster.passSeconds(21_600);
        http.cluster.router.reload();
        http.cluster.passSeconds(10);

        assertThat(user(6).access().text("reason")).isEqualTo("POOL_EXHAUSTED");
        RadiusLine[] live = Arrays.copyOf(lines, ADDRESSES - 1);
        pass(3, 60, live);
        assertThat(lines[ADDRESSES - 1].leased()).containsExactly(true);
        pass(1, 60, live);
        assertThat(user(6).up().ip()).isEqualTo(lines[ADDRESSES - 1].ip());
    }

    @Test
    void overdueSession_keepsItsAddressFromAnotherLineOfItsName() {
        RadiusLine first = line("cpe", 1).query("pool_id=short").up();
        http.cluster.passSeconds(190);

        assertThat(line("cpe", 2).query("pool_id=short").up().ip()).isNotEqualTo(first.ip());
        assertThat(first.report("Stop").leased()).containsExactly(false);
    }

    @Test
    void loginsWhileOnlyAccountingIsDown_keepTheirAddresses() {
        RadiusLine first = user(1).login();
        for (int number = 2; number <= ADDRESSES; number++) {
            http.cluster.passSeconds(100);
            user(number).login();
        }

        assertThat(user(6).access().text("reason")).isEqualTo("POOL_EXHAUSTED");
        assertThat(first.report("Start").report("Stop").leased()).containsExactly(false);
    }

    @Test
    void lostStop_ofTheOnlySessionInThePool_isFreedAfterOneLease() {
        RadiusLine witness = witness(180);
        RadiusLine lost = user(1).up();
        RadiusLine atSilentBng = user(2).with(SECOND_BNG).up();
        pass(1, 60, lost, atSilentBng, witness);

        pass(2, 60, witness);
        assertThat(lost.leased()).containsExactly(true);
        pass(1, 61, witness);
        http.cluster.passSeconds(6);
        assertThat(lost.leased()).containsExactly(false);
        assertThat(atSilentBng.leased()).containsExactly(true);
    }

    @Test
    void reportsInOtherPools_doNotCountWhileThePoolIsUnreachable() {
        RadiusLine witness = witness(180);
        RadiusLine cutOff = user(1).up();
        pass(1, 60, cutOff, witness);
        int instance = http.cluster.directory.byId("short").instance();
        http.cluster.router.fail(
                command -> command instanceof ExpiryCommand.RelayHeartbeat relay && relay.instance() == instance);
        pass(10, 60, witness);
        http.cluster.router.fail(command -> false);
        pass(2, 60, witness);

        assertThat(cutOff.leased()).containsExactly(true);
    }

    @Test
    void bngWithTheSameNameAndAddress_isNoEvidenceForAnother() {
        RadiusLine silent = user(1).with("Packet-Src-IP-Address", "203.0.113.1").up();
        pass(1, 60, silent);
        pass(10, 60, user(2).with("Packet-Src-IP-Address", "203.0.113.2").up());

        assertThat(silent.leased()).containsExactly(true);
    }

    @Test
    void bngThatMovesToAnotherProxy_isStillEvidence() {
        RadiusLine lost = user(1).with("Packet-Src-IP-Address", "203.0.113.1").up();
        RadiusLine live = user(2).with("Packet-Src-IP-Address", "203.0.113.1").up();
        pass(1, 60, lost, live);
        pass(4, 60, live.with("Packet-Src-IP-Address", "203.0.113.2"));

        assertThat(lost.leased()).containsExactly(false);
    }

    @Test
    void aliasOfABng_isEvidenceOnlyInThePoolsOfTheSameIsp() {
        http.pool("sibling", "10.2.0.0/29", "\"ttl\":180");
        http.pool("foreign", "10.3.0.0/29", "\"ttl\":180");
        http.send("PUT", "/api/v1/isps/own", "{\"pools\":[\"short\",\"sibling\"]}");
        http.send("PUT", "/api/v1/isps/other", "{\"pools\":[\"foreign\"]}");
        String[] firstProxy = {"Packet-Src-IP-Address", "203.0.113.1"};
        RadiusLine sibling = user(1).query("pool_id=sibling").with(firstProxy).up();
        RadiusLine foreign = user(2).query("pool_id=foreign").with(firstProxy).up();
        pass(1, 60, sibling, foreign);
        pass(6, 60, user(3).with(firstProxy).up().with("Packet-Src-IP-Address", "203.0.113.2"));

        assertThat(sibling.leased()).containsExactly(false);
        assertThat(foreign.leased()).containsExactly(true);
    }

    @Test
    void aliasOfABng_inATenantsPoolWithoutAnIsp_isNoEvidenceInOtherPools() {
        http.pool("foreign", "10.3.0.0/29", "\"ttl\":180");
        http.cluster.access.key(
                "tenant", Role.BNG, new Limits(List.of("short"), List.of(), List.of(), Grants.NONE, ""));
        String[] firstProxy = {"Packet-Src-IP-Address", "203.0.113.1"};
        RadiusLine foreign = user(2).query("pool_id=foreign").with(firstProxy).up();
        pass(1, 60, foreign);
        pass(6, 60, user(3).with(firstProxy).up().with("Packet-Src-IP-Address", "203.0.113.2"));

        assertThat(foreign.leased()).containsExactly(true);
    }

    @Test
    void bngWithALongerIntervalOfItsOwn_isJudgedByThatInterval() {
        RadiusLine live = user(1).up();
        for (int minute = 0; minute < 60; minute++) { // Starts and Stops say nothing about Interim-Updates
            http.cluster.passSeconds(60);
            user(2).with(ID, "short" + minute).up().report("Stop");
        }
        assertThat(live.leased()).containsExactly(true);
        pass(2, 3_600, live.report("Interim-Update"));

        RadiusLine lost = user(3).up();
        pass(1, 3_600, lost, live);
        pass(2, 3_600, live);
        assertThat(lost.leased()).containsExactly(true);
        pass(1, 3_600, live);
        http.cluster.passSeconds(6);
        assertThat(lost.leased()).containsExactly(false);
        assertThat(live.leased()).containsExactly(true);
    }

    @Test
    void updateThatAnEventTriggersAfterEachStart_isNoEvidence() {
        RadiusLine live = user(1).up();
        for (int number = 0; number < 11; number++) {
            RadiusLine brief = user(2).with(ID, "B" + number).up();
            pass(1, 50, brief);
            brief.report("Stop");
        }

        assertThat(live.leased()).containsExactly(true);
    }

    @Test
    void loginWithoutAStart_lapsesAlthoughAccountingTakesAnotherProxy() {
        String[] loginProxy = {"Packet-Src-IP-Address", "203.0.113.1"};
        RadiusLine live = user(1).with("Packet-Src-IP-Address", "203.0.113.2")
                .login(loginProxy)
                .report("Start");
        RadiusLine failed = user(2).login(loginProxy);
        pass(5, 60, live);

        assertThat(failed.leased()).containsExactly(false);
    }

    @Test
    void retransmissionOfASessionWithoutItsOwnLogin_showsNoInterval() {
        RadiusLine service = user(1).up().with(ID, "F1", "Acct-Multi-Session-Id", "S1", "Acct-Session-Time", "60");
        pass(1, 60, service);
        pass(3, 5, service);

        int pool = http.cluster.directory.byId("short").instance();
        assertThat(http.cluster.directory.bngsIn(pool))
                .extracting(row -> row.observedMillis())
                .containsExactly(0L);
    }

    @Test
    void outageBetweenTwoReportsOfASlowerIsp_doesNotCountForTheFasterSessions() {
        http.send(
                "PUT",
                "/api/v1/isps/slow",
                "{\"realm\":\"slow.example\",\"pools\":[\"short\"],\"radius_attributes\":{\"Acct-Interim-Interval\":\"200\"}}");
        RadiusLine[] fast = {user(1).up(), user(2).up()};
        RadiusLine slow = line("joe@slow.example", 3).query("").up();
        for (int round = 0; round < 3; round++) {
            pass(3, 60, fast);
            pass(1, 20, slow);
        }
        pass(1, 200, slow);
        pass(2, 6, fast[0]);

        assertThat(fast[1].leased()).containsExactly(true);
    }

    @Test
    void manySessionsThatFallSilentTogether_areNotJudgedByAnotherPool() {
        http.pool("realm", "10.2.0.0/26", "\"ttl\":180");
        RadiusLine witness = witness(180);
        List<RadiusLine> lines = IntStream.range(0, 33)
                .mapToObj(number -> user(number).query("pool_id=realm").up())
                .toList();
        pass(10, 60, witness);

        assertThat(lines).allMatch(line -> line.leased().get(0));
    }

    @Test
    void onlySessionInAPool_lapsesAfterItsBngHasMovedToAnotherProxy() {
        RadiusLine lost = user(1).with("Packet-Src-IP-Address", "203.0.113.1").up();
        http.pool("other", "10.2.0.0/29", "\"ttl\":180");
        RadiusLine live = user(2).query("pool_id=other")
                .with("Packet-Src-IP-Address", "203.0.113.1")
                .up();
        pass(1, 60, lost, live);
        pass(5, 60, live.with("Packet-Src-IP-Address", "203.0.113.2"));

        assertThat(lost.leased()).containsExactly(false);
    }

    @Test
    void overdueSession_keepsItsAddress_butDoesNotCountAgainstTheOneLinePolicy() {
        RadiusLine lost = user(1).up();
        RadiusLine next = line("user1", 2).query("pool_id=short&second_line=reject");
        assertThat(next.access().text("reason")).isEqualTo("SUBSCRIBER_LIMIT");
        http.cluster.passSeconds(181);

        assertThat(next.up().ip()).isNotEqualTo(lost.ip());
    }

    @Test
    void sessionThatIsSlowerThanTheOthers_neverLapses() {
        RadiusLine fast = user(1).up();
        RadiusLine slow = user(2).up();
        pass(10, 60, fast);
        assertThat(slow.leased()).as("its interval is unknown").containsExactly(true);

        for (int report = 1; report <= 4; report++) {
            slow.report("Interim-Update", "Acct-Session-Time", "" + 600 * report);
            pass(10, 60, fast);
            assertThat(slow.leased()).containsExactly(true);
        }
    }

    @Test
    void sessionThatReportsAfterTwoLosses_restartsTheCountForTheOthers() {
        RadiusLine witness = user(1).up();
        RadiusLine lucky = user(2).up();
        RadiusLine unlucky = user(3).up();
        pass(1, 60, witness, lucky, unlucky);
        pass(2, 60, witness);
        pass(1, 59, lucky, witness);
        pass(1, 60, lucky, witness);

        assertThat(unlucky.leased()).containsExactly(true);
    }

    @Test
    void silentBng_losesItsLeasesAtTheLimit_andCostsNoEntriesUntilThen() {
        http.cluster.router.expiryLimits(new ExpiryLimits(1_000_000, 0));
        http.cluster.passSeconds(0);
        RadiusLine[] lines = fillPool();
        RadiusLine elsewhere = line("other", 9).with(SECOND_BNG).query("pool_id=short");
        for (int i = 0; i < 3; i++) {
            http.cluster.passSeconds(61);
            assertThat(elsewhere.access().status()).isEqualTo(409);
        }
        List<LocalRouter.LogEntry> entries = new ArrayList<>();
        http.cluster.router.log(entries::add);
        pass(99, 10);

        assertThat(entries).isEmpty();
        assertThat(lines[0].leased()).containsExactly(true);
        pass(20, 10); // the test's leader does not tick, so the limit seems to be reached in an outage
        assertThat(lines[0].leased()).containsExactly(false);
    }

    @Test
    void silentBng_losesItsLeasesAtAccountingOn() {
        RadiusLine line = user(1).up();
        http.cluster.passSeconds(1_000);
        RadiusLine.restart(http, "NAS-Identifier", "bng-1", "NAS-IP-Address", "192.0.2.1");

        assertThat(line.leased()).containsExactly(false);
        assertThat(http.cluster.directory.bngsIn(
                        http.cluster.directory.byId("short").instance()))
                .isEmpty();
    }

    @Test
    void releaseOfASilentBng_endsItsSessions_butNotTheLeasesThatAnotherBngReports() {
        RadiusLine gone = user(1).up();
        RadiusLine takenOver = user(2).up();
        RadiusLine redialled = user(3).up();
        pass(4, 60, takenOver.with(SECOND_BNG));
        redialled.with(SECOND_BNG).with(ID, "R3").up().report("Stop");

        assertThat(http.post("/api/v1/gateways/bng-1/release", "{}").status()).isEqualTo(200);
        assertThat(Stream.of(gone, takenOver, redialled)
                        .map(line -> line.leased().get(0)))
                .containsExactly(false, true, false);
        assertThat(takenOver.report("Stop").leased()).containsExactly(false);
    }

    @ParameterizedTest
    @CsvSource({"bng-1, 192.0.2.2, bng-1", "bng-1, 192.0.2.1, bng-1", "bng-1, '', bng-1", "'', 192.0.2.1, 192.0.2.1"})
    void releaseOfANameThatASilentAndAReportingBngShare_isRefused(String name, String otherAddress, String shared) {
        RadiusLine gone = user(1).with("NAS-Identifier", name, "Packet-Src-IP-Address", "203.0.113.1")
                .up();
        RadiusLine online = user(2).with(
                        "NAS-Identifier", name, "NAS-IP-Address", otherAddress, "Packet-Src-IP-Address", "203.0.113.2")
                .up();
        pass(4, 60, online);

        assertThat(release(shared, "{}").text("reason")).isEqualTo("INVALID_FIELD");
        assertThat(release(shared, "{\"pool_id\":\"pd\"}").status()).isEqualTo(200);
        assertThat(gone.leased()).containsExactly(true);
        assertThat(online.leased()).containsExactly(true);
    }

    /** The reporting BNG has too many leases in the second pool for its other reports to count there. */
    @Test
    void releaseByNasAddress_sparesEveryPoolOfABngThatReports() {
        http.pool("big", "10.2.0.0/24", "\"ttl\":180");
        RadiusLine gone = user(1).with("Packet-Src-IP-Address", "203.0.113.1").up();
        RadiusLine online = user(2).with("Packet-Src-IP-Address", "203.0.113.2").up();
        List<RadiusLine> unheard = IntStream.range(10, 50)
                .mapToObj(number -> user(number)
                        .query("pool_id=big")
                        .with("Packet-Src-IP-Address", "203.0.113.2")
                        .up())
                .toList();
        pass(4, 60, online);

        assertThat(release("192.0.2.1", "{}").status()).isEqualTo(200);

        assertThat(gone.leased()).containsExactly(false);
        assertThat(unheard.get(0).leased()).containsExactly(true);
        assertThat(release("bng-1", "{}").status())
                .as("the name is no longer shared")
                .isEqualTo(200);
        assertThat(online.leased()).containsExactly(false);
    }

    @Test
    void bngThatIsLateOnlyInItsPoolWithTheShortestLease_countsAsReportingForARelease() {
        user(1).up();
        RadiusLine online =
                user(2).query("pool_id=v4").with("NAS-IP-Address", "192.0.2.2").up();
        RadiusLine lostStop = user(3).with("NAS-IP-Address", "192.0.2.2").up();
        pass(1, 60, online, lostStop);
        http.cluster.passSeconds(130);

        assertThat(release("bng-1", "{}").text("reason")).isEqualTo("INVALID_FIELD");
    }

    @Test
    void bngThatIsSilentOnlyInItsPoolWithTheShortestLease_alreadyMakesItsNameAmbiguous() {
        user(1).up();
        user(2).query("pool_id=v4").up();
        RadiusLine online = user(3).with("NAS-IP-Address", "192.0.2.2").up();
        pass(3, 60, online);

        assertThat(release("bng-1", "{}").text("reason")).isEqualTo("INVALID_FIELD");
    }

    @ParameterizedTest
    @CsvSource({"192.0.2.2, 0", "192.0.2.1, 0", "192.0.2.2, 4"})
    void releaseOfANameThatTwoReportingOrTwoSilentBngsShare_isRefused(String otherAddress, int silentIntervals) {
        RadiusLine first = user(1).with("Packet-Src-IP-Address", "203.0.113.1").up();
        RadiusLine second = user(2).with("NAS-IP-Address", otherAddress, "Packet-Src-IP-Address", "203.0.113.2")
                .up();
        pass(silentIntervals, 60);

        assertThat(release("bng-1", "{}").body()).contains("INVALID_FIELD", "names 2 BNGs");
        assertThat(first.leased()).containsExactly(true);
        assertThat(second.leased()).containsExactly(true);
    }

    @Test
    void silentBngThatHasUsedTwoProxies_isReleasedByItsName() {
        RadiusLine first = user(1).with("Packet-Src-IP-Address", "203.0.113.1").up();
        RadiusLine second = user(2).with("Packet-Src-IP-Address", "203.0.113.2").up();
        pass(4, 60);

        assertThat(release("bng-1", "{}").status()).isEqualTo(200);
        assertThat(first.leased()).containsExactly(false);
        assertThat(second.leased()).containsExactly(false);
    }

    private HttpFixture.Answer release(String bng, String body) {
        return http.post("/api/v1/gateways/" + bng + "/release", body);
    }

    @Test
    void sessionsOfFeatureLevel1_areProtectedOnceTheLevelIsRaised() {
        RadiusOldSessions old = new RadiusOldSessions(http.cluster);
        RadiusLine[] lines = IntStream.rangeClosed(1, ADDRESSES)
                .mapToObj(number -> old.upAtLevel1(user(number), "short", "10.1.0." + (number + 1)))
                .toArray(RadiusLine[]::new);
        http.cluster.router.expiryLimits(ExpiryLimits.DEFAULT.at(FeatureLevel.HIGHEST, false));
        http.cluster.passSeconds(1);
        http.cluster.passSeconds(1_000);

        assertThat(user(6).access().text("reason")).isEqualTo("POOL_EXHAUSTED");
        assertThat(lines[0].report("Interim-Update").report("Stop").leased()).containsExactly(false);
    }

    @Test
    void disputedAddress_staysWithTheOtherSessionThroughAnOutage() {
        RadiusLine holder = user(1).up();
        RadiusLine other = user(2).with("Framed-IP-Address", holder.ip());
        assertThat(other.accounting("Start").text("reason")).isEqualTo("ADDRESS_TAKEN");
        holder.report("Stop");
        http.cluster.passSeconds(1_000);

        assertThat(RadiusLine.holder(http, holder.ip())).isEqualTo("user2");
        other.report("Interim-Update").report("Stop");
        assertThat(RadiusLine.holder(http, holder.ip())).isEmpty();
    }

    @Test
    void stopOfOneSession_provesNothingAboutAnotherThatHasLapsed() {
        RadiusLine line = user(1).up();
        RadiusLine silent =
                user(1).with(ID, "other", "Framed-IP-Address", line.ip()).report("Start");
        pass(1, 60, line, silent);
        pass(5, 60, line);

        assertThat(line.report("Stop").leased()).containsExactly(false);
        assertThat(http.get("/api/v1/explain?ip=" + line.ip()).body()).contains("SUSPECT");
    }

    @Test
    void stopOfTheHolder_provesNothingAboutAConflictingSession() {
        RadiusLine line = user(1).up();
        user(2).accounting("Start", "Framed-IP-Address", line.ip());
        http.cluster.passSeconds(10);
        RadiusLine.restart(http, "NAS-Identifier", "bng-1", "NAS-IP-Address", "192.0.2.1");
        line.report("Stop");

        assertThat(http.get("/api/v1/explain?ip=" + line.ip()).body()).contains("SUSPECT");
    }
}
