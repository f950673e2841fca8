package io.nexus.server.radius.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.local.LocalCluster;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.service.Requests;
import io.nexus.server.service.query.AllocationFilter;
import io.nexus.server.service.query.AllocationQueryService;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Everyday Stops must leave no inferred ends. */
final class RadiusStopHttpTest extends RadiusSessionTestBase {
    private static final String QUEUE = "Acct-Multi-Session-Id";
    private static final String SOURCE = "Packet-Src-IP-Address";

    private void limitSilence() {
        http.cluster.router.expiryLimits(
                new ExpiryLimits(TimeUnit.DAYS.toMillis(7), 0).at(FeatureLevel.HIGHEST, false));
    }

    private void restart() {
        pass(1, 10);
        RadiusLine.restart(http, "NAS-Identifier", "bng-1", "NAS-IP-Address", "192.0.2.1", "Acct-Delay-Time", "0");
        pass(1, 10);
    }

    private void copyRestart() {
        pass(1, 10);
        Map<String, List<String>> attributes = Map.of(
                "Acct-Status-Type",
                List.of("Accounting-On"),
                "NAS-Identifier",
                List.of("bng-1"),
                "NAS-IP-Address",
                List.of("192.0.2.1"),
                "Acct-Delay-Time",
                List.of("0"),
                SOURCE,
                List.of("203.0.113.9"),
                RadiusPacket.MODE,
                List.of("shadow"));
        http.radius
                .accounting()
                .report(new RadiusPacket(attributes, "", "bng-1", 0), "", LocalCluster.deadline())
                .join();
    }

    /** Runs a session as SR OS reports it without its vendor attributes. */
    private RadiusLine nokiaSession(int number, boolean hasIdInLogin) {
        RadiusLine line = line("user" + number, number).login(ID, hasIdInLogin ? "S" + number : "");
        line.with(QUEUE, "Q" + number, "Class", line.classValue()).report("Start");
        pass(1, 10, line);
        return line.report("Stop");
    }

    private String unit(String address) {
        return http.get("/api/v1/explain?ip=" + address).body();
    }

    @Test
    void unusedPrefix_goesBeforeThatOfAnInferredEnd() {
        limitSilence();
        RadiusLine ann = line("ann", 1).query("pool_id=v4,pd").up();
        restart();
        line("bob", 2)
                .query("pool_id=v4,pd")
                .login()
                .report("Start", "Delegated-IPv6-Prefix", "")
                .report("Stop", "Delegated-IPv6-Prefix", "");

        assertThat(line("eve", 3).query("pool_id=v4,pd").login().prefix()).isNotEqualTo(ann.prefix());
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void nokiaSessions_spareTheAddressOfAnInferredEnd(boolean hasIdInLogin) {
        limitSilence();
        RadiusLine ann = line("ann", 1).up();
        restart();

        assertThat(IntStream.range(2, 42)
                        .anyMatch(number ->
                                nokiaSession(number, hasIdInLogin).ip().equals(ann.ip())))
                .isFalse();
    }

    @Test
    void nokiaStop_endsTheLease_withoutAWarningInTheHistory() {
        limitSilence();
        RadiusLine line = nokiaSession(1, true);
        assertThat(nokiaSession(2, false).leased()).containsExactly(false);

        assertThat(http.get("/api/v1/history/" + line.ip()).body().contains("SUSPECT"))
                .isFalse();
    }

    @Test
    void nokiaStopInShadowMode_letsTheNextSessionHaveTheAddress() {
        limitSilence();
        line("ann", 1)
                .with(QUEUE, "Q1", "Framed-IP-Address", "10.0.0.5")
                .report("Start")
                .report("Stop");
        pass(1, 7);

        assertThat(line("bob", 2)
                        .with(QUEUE, "Q2", "Framed-IP-Address", "10.0.0.5")
                        .accounting("Start")
                        .status())
                .isEqualTo(204);
        assertThat(RadiusLine.holder(http, "10.0.0.5")).isEqualTo("bob");
    }

    @Test
    void nokiaStopWithItsVendorAttribute_isProof() {
        limitSilence();
        RadiusLine ann = line("ann", 1)
                .with("Calling-Station-Id", "", "Alc-Client-Hardware-Addr", "02:00:00:00:00:01")
                .login(ID, "")
                .with(QUEUE, "Q1")
                .report("Start")
                .stop();

        assertThat(unit(ann.ip()).contains("HELD")).isTrue();
    }

    @Test
    void newRouter_getsTheHeldAddressAfterAStopWithoutClass() {
        String address = line("ann", 1).up().report("Stop").ip();

        assertThat(line("ann", 2).up().ip()).isEqualTo(address);
    }

    @Test
    void stopOfAServiceOrOfOneOfTwoSessions_keepsTheLease() {
        RadiusLine ann = line("ann", 1)
                .login(ID, "")
                .with(QUEUE, "Q1", "Cisco-Service-Info", "Nvideo")
                .report("Start")
                .report("Stop");
        RadiusLine bob = line("bob", 2)
                .login(ID, "")
                .with(QUEUE, "Q2")
                .report("Start")
                .report("Start", ID, "H2")
                .report("Stop");

        assertThat(ann.leased()).containsExactly(true);
        assertThat(bob.leased()).containsExactly(true);
    }

    @Test
    void stopWithoutClass_leavesTheAddressSuspectForALeaseTime_andThenHeld() {
        http.pool("long", "10.1.0.0/29", "\"ttl\":180", "\"hold_seconds\":86400");
        RadiusLine ann = line("ann", 1).query("pool_id=long").up().report("Stop");
        RadiusLine bob = line("bob", 2).query("pool_id=long").up();
        bob.stop();
        assertThat(unit(bob.ip())).contains("HELD");
        pass(1, 170);
        assertThat(unit(ann.ip())).contains("STOP_WITHOUT_CLASS");

        pass(1, 20);
        assertThat(unit(ann.ip())).contains("HELD").doesNotContain("STOP_WITHOUT_CLASS");
    }

    @Test
    void probableEnd_lastsWhileItsBngIsSilent() {
        RadiusLine other = line("bob", 2).up();
        RadiusLine ann = line("ann", 1).up().report("Stop");
        pass(5, 1_200);
        assertThat(unit(ann.ip())).contains("STOP_WITHOUT_CLASS");

        pass(7, 1_200, other);
        assertThat(unit(ann.ip())).doesNotContain("STOP_WITHOUT_CLASS");
    }

    @Test
    void export_hasAProbableEndOnlyIfNexusAssignedTheAddress() {
        line("ann", 1).up().report("Stop");
        line("bob", 2).with("Framed-IP-Address", "10.0.0.5").report("Start").report("Stop");

        assertThat(http.cluster
                        .queries
                        .list(
                                AllocationFilter.of("v4", "", "", 0).with(AllocationFilter.Suspects.INCLUDED),
                                new AllocationQueryService.PageRequest(10, ""),
                                Requests.Freshness.ANY,
                                LocalCluster.deadline())
                        .join()
                        .toString())
                .contains("ann")
                .doesNotContain("bob");
    }

    @ParameterizedTest
    @CsvSource({"203.0.113.9", "192.0.2.1"})
    void stopOfARenamedBng_isProof(String source) {
        limitSilence();
        RadiusLine ann = line("ann", 1).with(SOURCE, source).up();
        ann.with("Class", ann.classValue(), "NAS-Identifier", "renamed");
        pass(source.equals("192.0.2.1") ? 0 : 1, 1_200, ann);

        assertThat(ann.report("Stop").leased()).containsExactly(false);
        assertThat(unit(ann.ip())).doesNotContain("SUSPECT");
    }

    @ParameterizedTest
    @CsvSource({"192.0.2.1", "198.51.100.1"})
    void copiedAccountingOn_endsTheSessionsFromTheProxy(String source) {
        limitSilence();
        RadiusLine ann = line("ann", 1).with(SOURCE, source).up();
        copyRestart();

        assertThat(ann.leased()).containsExactly(false);
    }

    @Test
    void copiedAccountingOn_sparesTwoBngsThatOnlyTheirSourcesTellApart() {
        RadiusLine ann = line("ann", 1).with(SOURCE, "198.51.100.1").up();
        RadiusLine bob = line("bob", 2).with(SOURCE, "198.51.100.2").up();
        copyRestart();

        assertThat(ann.leased()).containsExactly(true);
        assertThat(bob.leased()).containsExactly(true);
    }
}
