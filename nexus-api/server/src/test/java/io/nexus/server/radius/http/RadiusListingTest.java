package io.nexus.server.radius.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.api.v1.ListingFinding;
import io.nexus.api.v1.ListingRequest;
import io.nexus.api.v1.ListingResponse;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.service.sync.ListingService;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.PoolEntry;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the steps of a session listing against logins and reports. The pool has five addresses, and a lease lasts an hour. */
class RadiusListingTest extends RadiusSessionTestBase {
    private static final String UPDATE = "Interim-Update";
    private static final String FREE = "10.0.0.6";

    private final ListingService service =
            new ListingService(http.cluster.router, http.cluster.sync, http.cluster.bngs);
    private int newcomers = 100;

    private final class Listing {
        final ListingRequest.Builder base = ListingRequest.newBuilder().setPoolId("v4");

        Listing(String bng) {
            http.cluster.passSeconds(1);
            base.setToken(service.compare(base.setBng(bng).build(), LocalCluster.deadline())
                    .join()
                    .getToken());
            http.cluster.passSeconds(1);
        }

        /** Returns the verdicts. An entry is an address, or an address and a name. */
        List<String> apply(String step, String... entries) {
            ListingRequest.Builder request = base.clone().setStep(step);
            for (String entry : entries) {
                String[] words = (entry + " ").split(" ", -1);
                request.addEntriesBuilder().setIp(words[0]).setSubscriberId(words[1]);
            }
            ListingResponse response =
                    service.apply(request.build(), LocalCluster.deadline()).join();
            http.cluster.router.reload();
            http.cluster.passSeconds(1);
            return response.getFindingsList().stream()
                    .map(ListingFinding::getVerdict)
                    .toList();
        }
    }

    /** Returns the addresses that newcomers get until the pool refuses one. */
    private List<String> fill() {
        return Stream.generate(() -> line("new" + newcomers, newcomers++))
                .takeWhile(line -> line.access().status() == 200)
                .map(RadiusLine::ip)
                .toList();
    }

    private RadiusLine unknown(String address) {
        return line("bob", 9).with("Framed-IP-Address", address);
    }

    private static RadiusLine atSecondBng(RadiusLine line) {
        return line.with("NAS-Identifier", "bng-2", "NAS-IP-Address", "192.0.2.2");
    }

    private void loseWrites() {
        http.cluster.passSeconds(10);
        PoolEntry pool = http.cluster.directory.byId("v4");
        http.cluster
                .router
                .submit(pool.segment(), 1, new LearningCommand.Begin(pool.instance(), 1, 0, 0, 0), Long.MAX_VALUE)
                .join();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " bob", " alias"})
    void listedAddress_staysInAFullPoolUntilItsSessionReportsAndStops(String name) {
        assertThat(new Listing("bng-1").apply("PROTECT", FREE + name)).containsExactly("ONLY_BNG");
        http.cluster.passSeconds(86_400);

        assertThat(fill()).hasSize(4).doesNotContain(FREE);
        assertThat(line("bob", 10).access().text("reason")).isEqualTo("POOL_EXHAUSTED");
        assertThat(http.post(
                                "/api/v1/allocations",
                                "{\"pool_id\":\"v4\",\"subscriber_id\":\"eve\",\"ip\":\"" + FREE + "\"}")
                        .text("reason"))
                .isEqualTo("ADDRESS_HELD");
        RadiusLine bob = unknown(FREE).report(UPDATE);
        assertThat(RadiusLine.holder(http, FREE)).isEqualTo("bob");
        bob.report("Stop");
        assertThat(fill()).containsExactly(FREE);
    }

    @Test
    void listedAddress_isSettledOnlyByALaterStopOfItsBng() {
        new Listing("192.0.2.1").apply("PROTECT", FREE);
        atSecondBng(unknown(FREE)).report("Stop", "Event-Timestamp", inSeconds(0));
        unknown(FREE).report("Stop", ID, "undated");
        unknown(FREE).report("Stop", ID, "replayed", "Event-Timestamp", inSeconds(-60));
        unknown(FREE).report("Stop", ID, "fast clock", "Event-Timestamp", inSeconds(3_600));
        unknown(FREE).report("Stop", ID, "earlier", "Acct-Delay-Time", "60");
        assertThat(fill()).doesNotContain(FREE);

        unknown(FREE).report("Stop", "Event-Timestamp", inSeconds(0));
        assertThat(fill()).containsExactly(FREE);
    }

    @Test
    void replayedReportAndStop_leaveAListedAddressProtectedForALeaseTime() {
        new Listing("bng-1").apply("PROTECT", FREE);
        unknown(FREE)
                .report("Start", "Event-Timestamp", inSeconds(-600))
                .report(UPDATE, "Event-Timestamp", inSeconds(-600))
                .report("Stop", "Event-Timestamp", inSeconds(-590));
        assertThat(fill()).hasSize(4).doesNotContain(FREE);

        http.cluster.passSeconds(3_601);
        assertThat(fill()).contains(FREE);
    }

    private String inSeconds(long seconds) {
        return Long.toString(http.cluster.clockMillis.get() / 1_000 + seconds);
    }

    @Test
    void addressThatTwoBngsList_needsALaterListingOfEach() {
        Listing older = new Listing("bng-2");
        new Listing("bng-1").apply("PROTECT", FREE);
        new Listing("bng-2").apply("PROTECT", FREE);
        new Listing("bng-1").apply("END_MISSING", FREE);
        assertThat(older.apply("END_MISSING", FREE)).containsExactly("RECENT");
        assertThat(fill()).doesNotContain(FREE);

        new Listing("bng-2").apply("END_MISSING", FREE);
        assertThat(fill()).containsExactly(FREE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Stop", "listing", "restart", "release", "release of the BNG"})
    void conflict_outlastsTheHoldersLease(String end) {
        RadiusLine ann = line("ann", 1).up();
        String address = ann.ip();
        assertThat(new Listing("bng-2").apply("PROTECT", address)).containsExactly("CONFLICT");
        http.cluster.passSeconds(10);
        switch (end) {
            case "Stop" -> ann.report(UPDATE).report("Stop");
            case "listing" -> new Listing("bng-1").apply("END_MISSING", address);
            case "restart" -> RadiusLine.restart(http, "NAS-Identifier", "bng-1", "NAS-IP-Address", "192.0.2.1");
            case "release" ->
                assertThat(http.send("DELETE", "/api/v1/allocations/ann?pool_id=v4", "")
                                .status())
                        .isLessThan(300);
            default ->
                assertThat(http.post("/api/v1/gateways/bng-1/release", "{}").status())
                        .isEqualTo(200);
        }

        assertThat(ann.with(ID, "redial").up().ip()).isNotEqualTo(address);
        assertThat(fill()).hasSize(3).doesNotContain(address);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void listedSessionWhoseReportsAreLost_keepsItsLeaseForItsLine(int lostBeforeListing) {
        RadiusLine ann = line("ann", 1).up();
        String address = ann.ip();
        RadiusLine witness = witness(3_600);
        pass(1, 1_200, ann, witness);
        pass(lostBeforeListing, 1_200, witness);
        assertThat(new Listing("bng-1").apply("PROTECT", address)).containsExactly("AGREED");
        unknown(address).report("Stop"); // a replay from the address's previous user
        pass(8, 1_200, witness);

        assertThat(fill()).doesNotContain(address);
        assertThat(ann.with(ID, "redial").up().ip()).isEqualTo(address);
    }

    @Test
    void sessionThatStopsAfterTheToken_isNotProtected() {
        RadiusLine ann = line("ann", 1).up();
        Listing listing = new Listing("bng-1");
        ann.report("Stop");

        assertThat(listing.apply("PROTECT", ann.ip())).containsExactly("RECENT");
        assertThat(fill()).hasSize(5);
    }

    @Test
    void missingAddress_endsOnlyIfItsUseIsOlderThanTheListing() {
        http.cluster.router.featureLevel(FeatureLevel.LEVEL_5); // level 6 withholds the address for longer
        RadiusLine gone = line("gone", 1).up();
        RadiusLine redials = line("redials", 2).up();
        RadiusLine reports = line("reports", 3).up();
        http.cluster.passSeconds(600);
        RadiusLine underWay = line("slow", 4).login();
        http.cluster.passSeconds(100);
        Listing listing = new Listing("bng-1");
        RadiusLine later = line("later", 5).up();
        redials.with(ID, "next").login();
        reports.report(UPDATE);

        assertThat(listing.apply("END_MISSING", gone.ip(), redials.ip(), reports.ip(), underWay.ip(), later.ip()))
                .containsExactly("ENDED", "RECENT", "REPORTED_SINCE", "RECENT", "RECENT");
        assertThat(fill()).containsExactly(gone.ip());
        assertThat(listing.apply("END_MISSING", gone.ip())).as("a retry").containsExactly("RECENT");
    }

    @Test
    void wrongEnd_goesLastAndIsUndoneByTheNextReport() {
        RadiusLine ann = line("ann", 1).up();
        new Listing("bng-1").apply("END_MISSING", ann.ip());
        assertThat(ann.leased()).containsExactly(false);

        assertThat(IntStream.range(2, 6)
                        .mapToObj(number -> line("user" + number, number).up().ip()))
                .doesNotContain(ann.ip());
        assertThat(ann.report(UPDATE).leased()).containsExactly(true);
    }

    @Test
    void replacedSession_endsAndLeavesTheAddressToTheOneThatReports() {
        RadiusLine ann = line("ann", 1).up();
        RadiusLine bob = unknown(ann.ip());
        http.cluster.passSeconds(1_200);
        assertThat(bob.accounting(UPDATE).text("reason")).isEqualTo("ADDRESS_TAKEN");
        assertThat(new Listing("bng-1").apply("END_REPLACED", ann.ip())).containsExactly("RECENT");
        http.cluster.passSeconds(1_200);
        assertThat(bob.accounting(UPDATE).text("reason")).isEqualTo("ADDRESS_TAKEN");
        Listing listing = new Listing("bng-1");
        listing.apply("PROTECT", ann.ip() + " bob");

        assertThat(listing.apply("END_REPLACED", ann.ip())).containsExactly("ENDED");
        assertThat(RadiusLine.holder(http, ann.ip())).isEqualTo("bob");
    }

    @Test
    void sessionBeforeARedial_endsAtOnce_andItsAddressGoesLast() {
        RadiusLine ann = line("ann", 1).up();
        Listing beforeCrash = new Listing("bng-1");
        String address = ann.with(ID, "redial").up().ip();
        assertThat(beforeCrash.apply("END_REPLACED", address)).containsExactly("RECENT");

        Listing listing = new Listing("bng-1");
        listing.apply("PROTECT", address);
        assertThat(listing.apply("END_REPLACED", address)).containsExactly("ENDED");
        assertThat(ann.leased()).containsExactly(true);

        assertThat(ann.report("Stop").leased()).containsExactly(false);
        assertThat(http.get("/api/v1/explain?ip=" + address).body()).contains("possibly still used");
        assertThat(fill()).hasSize(5).endsWith(address);
    }

    @Test
    void sessionThatReportsAfterARedial_isNotReplaced() {
        RadiusLine first = line("ann", 1).up();
        http.cluster.passSeconds(60);
        assertThat(line("ann", 1).with(ID, "second").up().ip()).isEqualTo(first.ip());
        http.cluster.passSeconds(60);
        first.accounting(UPDATE);

        assertThat(new Listing("bng-1").apply("END_REPLACED", first.ip())).containsExactly("RECENT");
    }

    @Test
    void restoredPool_servesAfterEachBngsListing_andTrustsNoRestoredHolder() {
        http.cluster.router.featureLevel(FeatureLevel.LEVEL_5); // level 6 withholds the address for longer
        RadiusLine ann = line("ann", 1).up();
        RadiusLine stays = line("stays", 2).up();
        RadiusLine cid = atSecondBng(line("cid", 3)).up();
        RadiusLine reports = unknown(FREE).with("User-Name", "eve", ID, "E");
        String takenByBob = ann.ip();
        String kept = stays.ip();
        Listing outdated = new Listing("bng-2");
        loseWrites();
        assertThatThrownBy(() -> outdated.apply("STOP_AWAITING")).hasMessageContaining("older than the pool's restore");
        pass(1, 10, reports);
        Listing first = new Listing("bng-1");
        first.apply("PROTECT", takenByBob, kept, FREE);
        first.apply("STOP_AWAITING");
        assertThat(fill()).isEmpty();
        Listing second = new Listing("bng-2");
        second.apply("STOP_AWAITING");
        second.apply("END_MISSING", cid.ip());

        assertThat(stays.login().ip()).as("a re-authentication").isEqualTo(kept);
        assertThat(ann.with(ID, "redial").up().ip()).isEqualTo("10.0.0.5");
        assertThat(fill()).containsExactly(cid.ip());
        unknown(takenByBob).report(UPDATE);
        assertThat(RadiusLine.holder(http, takenByBob)).isEqualTo("bob");
    }

    @Test
    void sharedName_andAnotherBngsOrAnOldToken_areRefused() {
        RadiusLine ann = line("ann", 1).up();
        line("bob", 2).with("NAS-IP-Address", "192.0.2.2").up();
        Listing listing = new Listing("bng-1");
        assertThatThrownBy(() -> listing.apply("END_MISSING", ann.ip())).hasMessageContaining("Several BNGs");
        listing.base.setBng("192.0.2.1");
        assertThatThrownBy(() -> listing.apply("END_MISSING", ann.ip())).hasMessageContaining("another BNG");
        Listing old = new Listing("192.0.2.1");
        http.cluster.passSeconds(3_601);
        assertThatThrownBy(() -> old.apply("END_MISSING", ann.ip())).hasMessageContaining("an hour old");
    }

    private RadiusLine from(int source, String user, int device) {
        return line(user, device).with("Packet-Src-IP-Address", "203.0.113." + source);
    }

    @Test
    void routerBehindThreeProxies_endsItsSessionsOnceTheStrayPacketsAreOld() {
        RadiusLine ann = from(1, "ann", 1).up();
        RadiusLine bob = from(2, "bob", 2).up();
        RadiusLine cid = from(3, "cid", 3).login();
        pass(1, 130, ann);
        assertThat(new Listing("bng-1").apply("END_MISSING", bob.ip())).containsExactly("RECENT");
        ListingRequest survey =
                ListingRequest.newBuilder().setBng("bng-1").setStep("SURVEY").build();
        assertThat(service.compare(survey, LocalCluster.deadline()).join().getNamesakeLeases())
                .isEqualTo(1);
        pass(1, 2_500, ann);

        assertThat(new Listing("bng-1").apply("END_MISSING", ann.ip(), bob.ip(), cid.ip()))
                .containsExactly("ENDED", "ENDED", "ENDED");
    }

    @Test
    void routerWithCopiedSettings_keepsItsSessionsThroughAnOutageOfItsAccounting() {
        RadiusLine ann = from(1, "ann", 1).up();
        RadiusLine bob = from(2, "bob", 2).up();
        RadiusLine cid = from(2, "cid", 3).up();
        pass(2, 1_200, ann, bob);
        pass(4, 1_200, ann);

        assertThat(new Listing("bng-1").apply("END_MISSING", bob.ip(), cid.ip()))
                .containsExactly("RECENT", "RECENT");
        assertThat(fill()).hasSize(2).doesNotContain(ann.ip(), bob.ip(), cid.ip());
    }

    @Test
    void tableOfANamesake_removesItsMarks() {
        from(1, "ann", 1).up().report(UPDATE);
        from(2, "bob", 2).up().report(UPDATE);
        new Listing("bng-1").apply("PROTECT", FREE);
        assertThat(fill()).doesNotContain(FREE);

        assertThat(new Listing("bng-1").apply("END_MISSING", FREE)).containsExactly("ENDED");
        assertThat(fill()).containsExactly(FREE);
    }

    @Test
    void restoredPool_awaitsTheAccountingOfANamesake() {
        RadiusLine ann = from(1, "ann", 1).up();
        RadiusLine bob = from(2, "bob", 2).up();
        pass(3, 60, ann, bob);
        loseWrites();
        new Listing("bng-1").apply("STOP_AWAITING");
        assertThat(fill()).isEmpty();

        pass(20, 60, ann, bob);
        assertThat(fill()).hasSize(3);
    }

    /** The members have one NAS-Identifier and one NAS address, and the pair's table has the rows of both without names. */
    @Test
    void redundantPair_hasAConflictOnlyForTwoSessionsOnOneAddress() {
        RadiusLine ann = from(1, "ann", 1).up().report(UPDATE);
        RadiusLine bob = from(2, "bob", 2).up().report(UPDATE);
        String[] addresses = {ann.ip(), bob.ip()};
        Listing listing = new Listing("bng-1");
        listing.base.setPeriodSeconds(300);
        assertThat(listing.apply("PROTECT", addresses)).containsExactly("AGREED", "AGREED");
        listing.apply("COUNT_TABLE");

        ann.report("Stop");
        bob.report("Stop");
        assertThat(from(1, "ann", 1).with(ID, "again").up().ip()).isEqualTo(addresses[0]);
        assertThat(from(2, "bob", 2).with(ID, "anew").up().ip()).isEqualTo(addresses[1]);

        from(2, "eve", 3).with("Framed-IP-Address", addresses[0]).accounting(UPDATE);
        assertThat(new Listing("bng-1").apply("PROTECT", addresses)).containsExactly("CONFLICT", "AGREED");
    }

    @Test
    void comparison_refusesAStepThatWrites() {
        ListingRequest request =
                new Listing("bng-1").base.setStep("END_MISSING").build();

        assertThatThrownBy(
                        () -> service.compare(request, LocalCluster.deadline()).join())
                .hasMessageContaining("must be one of");
    }

    @Test
    void addressListedAfterAnUnprovenStop_outlastsTheProbableEnd() {
        RadiusLine witness = witness(3_600);
        unknown(FREE).report("Start").report("Stop");
        assertThat(new Listing("bng-1").apply("PROTECT", FREE)).containsExactly("ONLY_BNG");
        pass(8, 1_200, witness);
        assertThat(fill()).doesNotContain(FREE);

        new Listing("bng-1").apply("END_MISSING", FREE);
        pass(1, 1_200, witness);
        assertThat(http.get("/api/v1/explain?ip=" + FREE).json().toString()).contains("possibly still used");
        assertThat(fill()).containsExactly(FREE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"bng-1", ""})
    void listedAddress_returnsOnlyToItsLineAfterAnAccountingOn(String bngName) {
        RadiusLine ann = line("ann", 1).with("NAS-Identifier", bngName).up();
        String address = ann.ip();
        new Listing("192.0.2.1").apply("PROTECT", address);
        http.cluster.passSeconds(60);
        RadiusLine.restart(http, "NAS-Identifier", bngName, "NAS-IP-Address", "192.0.2.1");

        assertThat(fill()).hasSize(4).doesNotContain(address);
        assertThat(ann.with(ID, "redial").up().ip()).isEqualTo(address);
        ann.report("Stop");
        assertThat(fill()).containsExactly(address);
    }

    @Test
    void history_warnsOfASessionThatOnlyAListingHasShown() {
        RadiusLine ann = line("ann", 1).up();
        new Listing("bng-1").apply("PROTECT", ann.ip(), FREE);
        assertThat(warnings(ann.ip())).isEmpty();
        assertThat(warnings(FREE)).containsExactly("SUSPECT");

        new Listing("bng-1").apply("END_MISSING", FREE);
        assertThat(fill()).contains(FREE);
        assertThat(warnings(FREE)).containsExactly("SUSPECT");
    }

    @Test
    void history_warnsFromTheEndOfThePreviousHolder_becauseAListingHasNoStartTimes() {
        RadiusLine ann = line("ann", 1).up();
        String address = ann.ip();
        http.cluster.passSeconds(10);
        Instant duringAnn = now();
        http.cluster.passSeconds(10);
        ann.report("Stop");
        http.cluster.passSeconds(600);
        Instant beforeListing = now();
        http.cluster.passSeconds(600);

        new Listing("bng-1").apply("PROTECT", address + " bob", FREE);
        for (int round = 0; round < 2; round++) { // first with the marks, and then with the notes that they leave
            assertThat(warnings(address, "at=" + beforeListing)).containsExactly("SUSPECT");
            assertThat(warnings(FREE, "at=" + duringAnn)).containsExactly("SUSPECT");
            assertThat(warnings(address, "at=" + duringAnn)).isEmpty();
            new Listing("bng-1").apply("END_MISSING", address, FREE);
        }
    }

    private Instant now() {
        return Instant.ofEpochMilli(http.cluster.clockMillis.get());
    }

    private List<String> warnings(String address) {
        return warnings(address, "from=2000-01-01T00:00:00Z&to=2100-01-01T00:00:00Z");
    }

    private List<String> warnings(String address, String time) {
        return http.get("/api/v1/history/" + address + "?" + time)
                .json()
                .path("warnings")
                .findValuesAsText("kind");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void restoredPool_awaitsAnUnknownBngThatSendsLogins(boolean isListed) {
        RadiusLine ann = line("ann", 1).up();
        loseWrites();
        RadiusLine cid = atSecondBng(line("cid", 3));
        assertThat(cid.access().text("reason")).isEqualTo("SEGMENT_RECOVERING");
        new Listing("bng-1").apply("STOP_AWAITING");
        pass(40, 60, ann);
        assertThat(cid.access().text("reason")).isEqualTo("SEGMENT_RECOVERING");

        if (isListed) {
            new Listing("bng-2").apply("STOP_AWAITING");
        } else {
            pass(20, 60, ann);
        }
        assertThat(cid.access().status()).isEqualTo(200);
    }

    /** No session of the unknown BNG can report during the outage, so that time proves nothing about them. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void outage_prolongsTheWaitForAnUnknownBng(boolean isListedFirst) {
        http.cluster.router.expiryLimits(ExpiryLimits.DEFAULT.at(FeatureLevel.HIGHEST, false));
        RadiusLine ann = line("ann", 1).up();
        loseWrites();
        RadiusLine cid = atSecondBng(line("cid", 3));
        assertThat(cid.access().text("reason")).isEqualTo("SEGMENT_RECOVERING");
        if (isListedFirst) {
            new Listing("bng-1").apply("STOP_AWAITING");
        }
        http.cluster.passSeconds(3_600);
        ann.report(UPDATE);
        new Listing("bng-1").apply("STOP_AWAITING");

        assertThat(fill()).isEmpty();
        pass(49, 60, ann);
        assertThat(fill()).isEmpty();
        pass(2, 60, ann);
        assertThat(fill()).hasSize(4);
    }

    @Test
    void listedSessionWhoseStopIsLost_countsAsALineOnlyForItsLeaseTime() {
        RadiusLine ann = line("ann", 1).up();
        RadiusLine next = line("ann", 2).query("pool_id=v4&second_line=reject");
        new Listing("bng-1").apply("PROTECT", ann.ip());
        assertThat(next.access().text("reason")).isEqualTo("SUBSCRIBER_LIMIT");
        http.cluster.passSeconds(3_601);

        assertThat(next.up().ip()).isNotEqualTo(ann.ip());
    }
}
