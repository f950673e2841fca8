package io.nexus.server.radius.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.ListingRequest;
import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.service.sync.ListingService;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A user with a static address logs in on another line while the lease still lists the earlier session. */
final class StaticTakeoverHttpTest {
    private static final String ADDRESS = "10.0.0.5";

    private final HttpFixture http = new HttpFixture();
    private final List<String> replaced = new ArrayList<>();
    private int logins;

    enum Change {
        ROUTER,
        PORT_ID,
        BARE_PORT,
        BNG
    }

    @BeforeEach
    void createPool() {
        http.pool("v4", "10.0.0.0/24", "\"ttl\":180");
        http.cluster.allocations.lineLeases().onTakeover((lease, session, context) -> replaced.add(session.id()));
    }

    @AfterEach
    void close() {
        http.close();
    }

    @ParameterizedTest
    @EnumSource
    void byDefault_theRefusalNamesTheEarlierSession_butOnlyToItsUser(Change change) {
        connect(line(change, 1));

        assertThat(line(change, 2).access().body())
                .contains("ADDRESS_TAKEN", "earlier session S1 at bng-1", "nexus release jane");
        assertThat(line(change, 2).access("User-Name", "joe").body())
                .contains("another subscriber")
                .doesNotContain("jane", "S1");
        assertThat(replaced).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void newerLogin_winsAfterAMissedReport_andOnlyAFurtherReportOfTheEarlierSessionIsAConflict(Change change) {
        assertThat(setPolicy("acme", "takeover").text("second_line")).isEqualTo("takeover");
        RadiusLine earlier = connect(line(change, 1)).report("Interim-Update");
        missReport();
        assertThat(line(change, 3).access("User-Name", "joe").body()).contains("ADDRESS_TAKEN");

        RadiusLine newer = connect(line(change, 2)).report("Interim-Update");

        assertThat(replaced).containsExactly("S1");
        assertThat(http.get("/api/v1/alerts").body()).doesNotContain("CONFLICT");
        http.cluster.passSeconds(10);
        earlier.report("Interim-Update");
        assertThat(http.get("/api/v1/alerts").body()).contains("ADDRESS_CONFLICT");
        earlier.report("Stop");
        assertThat(RadiusLine.holder(http, ADDRESS)).isEqualTo("jane");
        newer.report("Stop");
        assertThat(RadiusLine.holder(http, ADDRESS)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void sessionThatReports_isDisconnected_andKeepsTheAddressUntilItsStop(Change change) {
        setPolicy("acme", "takeover");
        RadiusLine earlier = connect(line(change, 1)).report("Interim-Update");
        http.cluster.passSeconds(60);

        assertThat(line(change, 2).access().body()).contains("ADDRESS_TAKEN");
        assertThat(replaced).containsExactly("S1");

        earlier.report("Stop");
        assertThat(line(change, 2).access().status()).isEqualTo(200);
    }

    @Test
    void listedSession_isTakenOverAfterAMissedReport() {
        setPolicy("acme", "takeover");
        connect(line(Change.ROUTER, 1)).report("Interim-Update");
        ListingService listings = new ListingService(http.cluster.router, http.cluster.sync, http.cluster.bngs);
        ListingRequest.Builder listing =
                ListingRequest.newBuilder().setPoolId("v4").setBng("bng-1");
        listing.setToken(listings.compare(listing.build(), LocalCluster.deadline())
                .join()
                .getToken());
        listing.addEntriesBuilder().setIp(ADDRESS);
        listings.apply(listing.build(), LocalCluster.deadline()).join();
        missReport();

        connect(line(Change.ROUTER, 2));

        assertThat(replaced).containsExactly("S1");
    }

    @Test
    void sessionAtABngWithoutInterimUpdates_missesNoReport() {
        setPolicy("acme", "takeover");
        connect(line(Change.ROUTER, 1));
        missReport();

        assertThat(line(Change.ROUTER, 2).access().body()).contains("ADDRESS_TAKEN");
    }

    @Test
    void lateDuplicateOfTheEarlierLogin_andADynamicLogin_replaceNoSession() {
        setPolicy("acme", "takeover");
        RadiusLine earlier = connect(line(Change.ROUTER, 1)).report("Interim-Update");
        missReport();
        connect(line(Change.ROUTER, 2));

        earlier.access("Acct-Session-Id", "", "Packet-Authentication-Vector", "0x01");

        assertThat(new RadiusLine(http, "jane", 3).up().ip()).isNotEqualTo(ADDRESS);
        assertThat(replaced).containsExactly("S1");
    }

    @Test
    void sharedPool_needsThePolicyOfEachIsp() {
        setPolicy("acme", "takeover");
        setPolicy("other", "allow");
        connect(line(Change.ROUTER, 1)).report("Interim-Update");
        missReport();

        assertThat(line(Change.ROUTER, 2).access().body()).contains("ADDRESS_TAKEN");
    }

    @Test
    void outageOfTheCluster_isNoMissedReport() {
        setPolicy("acme", "takeover");
        connect(line(Change.ROUTER, 1)).report("Interim-Update");
        http.cluster.passSeconds(100);

        assertThat(line(Change.ROUTER, 2).access().body()).contains("ADDRESS_TAKEN");
    }

    /** Lets more than 1.5 intervals pass. Without a log entry in between, that time would count as an outage. */
    private void missReport() {
        http.cluster.passSeconds(50);
        new RadiusLine(http, "neighbour", 9).up();
        http.cluster.passSeconds(50);
    }

    private HttpFixture.Answer setPolicy(String isp, String policy) {
        return http.send("PUT", "/api/v1/isps/" + isp, "{\"pools\":[\"v4\"],\"second_line\":\"" + policy + "\"}");
    }

    private RadiusLine connect(RadiusLine line) {
        line.login("Acct-Session-Id", "", "Packet-Authentication-Vector", "0x0" + ++logins)
                .report("Start");
        http.cluster.passSeconds(40);
        return line;
    }

    private RadiusLine line(Change change, int number) {
        RadiusLine line = new RadiusLine(http, "jane", number)
                .with("reply:Framed-IP-Address", ADDRESS, "Framed-IP-Address", ADDRESS);
        return switch (change) {
            case ROUTER -> line.with("ADSL-Agent-Circuit-Id", "olt 1/1");
            case PORT_ID -> line.with("Calling-Station-Id", "02-AA-00-00-00-01");
            case BARE_PORT -> line.with("Calling-Station-Id", "", "NAS-Port-Id", "");
            case BNG -> line.with("NAS-Identifier", "bng-" + number, "NAS-IP-Address", "192.0.2." + number);
        };
    }
}
