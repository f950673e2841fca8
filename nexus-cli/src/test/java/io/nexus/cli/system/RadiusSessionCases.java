package io.nexus.cli.system;

import static io.nexus.cli.system.RadiusLine.ADDRESS;
import static io.nexus.cli.system.RadiusLine.CALLER;
import static io.nexus.cli.system.RadiusLine.NAS_ADDRESS;
import static io.nexus.cli.system.RadiusLine.NAS_NAME;
import static io.nexus.cli.system.RadiusLine.POOLS;
import static io.nexus.cli.system.RadiusLine.PORT_ID;
import static io.nexus.cli.system.RadiusLine.PREFIX;
import static io.nexus.cli.system.RadiusLine.SESSION;
import static io.nexus.cli.system.RadiusLine.USER;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.Isp;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.system.RadiusLab.Pool;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Lines, sessions, BNGs and names: the cases that must hold over UDP and with every release of conf/freeradius. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class RadiusSessionCases {
    private static final String MULTI_SESSION = "Acct-Multi-Session-Id";

    /** Runs a case for a BNG that echoes the Class, and for one that does not. */
    @Retention(RetentionPolicy.RUNTIME)
    @ParameterizedTest(name = "echoesClass={0}")
    @ValueSource(booleans = {true, false})
    @interface WithAndWithoutClass {}

    abstract RadiusLab lab();

    RadiusLine withSecondPool(RadiusLine line, String pool) {
        return line.with(POOLS, line.get(POOLS) + "," + pool);
    }

    RadiusLine withPoolsOfRealm(RadiusLine line) {
        return line.without(POOLS);
    }

    @WithAndWithoutClass
    void secondLineOfAName_getsAnotherAddress_andItsStopFreesOnlyThat(boolean echoesClass) {
        Pool pool = lab().pool();
        RadiusLine first = pool.line(pool.user("cpe"), 1).up(echoesClass);
        RadiusLine second = pool.line(pool.user("cpe"), 2).up(echoesClass);
        RadiusLine neighbour = pool.line(pool.user("cpe"), 1).up(echoesClass);

        pool.assertUsedOnlyBy(first, second, neighbour);
        assertThat(lab().leasesOf(pool.user("cpe"))).hasSize(3);
        second.stop();
        neighbour.stop();
        pool.assertUsedOnlyBy(first);
    }

    @WithAndWithoutClass
    void redialWithoutAStop_keepsTheAddress(boolean echoesClass) {
        Pool pool = lab().pool();
        RadiusLine line = pool.line(pool.user("cpe"))
                .with("ADSL-Agent-Circuit-Id", "olt1 eth 1/3")
                .with("ADSL-Agent-Remote-Id", "olt1")
                .up(echoesClass);

        RadiusLine again = line.redial().up(echoesClass);

        assertThat(again.address()).isEqualTo(line.address());
        pool.assertUsedOnlyBy(again);
    }

    /** False for the first release's configuration, which sends a vendor's MAC attribute only in reports. */
    boolean sendsVendorMacAtLogin() {
        return true;
    }

    @Test
    void redialWithTheMacInAVendorAttribute_keepsTheAddress_ifTheLoginShowsIt() {
        Pool pool = lab().pool();
        RadiusLine line = pool.line(pool.user("cpe"))
                .with(CALLER, "#bng#1/1/1#100")
                .with("Cisco-AVPair", "client-mac-address=02ab.0000.0007")
                .up(false);

        RadiusLine again = line.redial().up(false);
        line.stop();

        assertThat(again.address().equals(line.address())).isEqualTo(sendsVendorMacAtLogin());
        pool.assertUsedOnlyBy(again);
    }

    @WithAndWithoutClass
    void stopOfAService_keepsTheAddress_untilTheParentStops(boolean echoesClass) {
        Pool pool = lab().pool();
        RadiusLine parent = pool.line(pool.user("cpe")).up(echoesClass);
        String id = parent.get(SESSION);

        parent.with(SESSION, "F1").with(MULTI_SESSION, id).start().stop();
        parent.with(SESSION, "F2")
                .with("Cisco-AVPair", "parent-session-id=" + id)
                .start()
                .stop();
        parent.with(SESSION, id + ":7")
                .with("ERX-Service-Session", "video")
                .start()
                .stop();

        pool.assertUsedOnlyBy(parent);
        parent.stop();
        pool.assertUsedOnlyBy();
    }

    /** The Start of the parent was lost, so only the vendor's attribute shows that the session is not the login's own. */
    @Test
    void stopOfANokiaService_keepsTheAddress_ofAParentThatHasNotReported() {
        Pool pool = lab().pool();
        RadiusLine parent = pool.line(pool.user("cpe")).without(SESSION).login();

        parent.with(SESSION, "F1")
                .with("Attr-26.6527.151", "0x766964656f")
                .start()
                .stop();

        pool.assertUsedOnlyBy(parent);
    }

    @WithAndWithoutClass
    void linksOfABundle_keepTheAddress_untilTheLastStops(boolean echoesClass) {
        Pool pool = lab().pool();
        RadiusLine first = pool.line(pool.user("cpe")).with(MULTI_SESSION, "M1").up(echoesClass);
        RadiusLine second = first.with(SESSION, "L2").start();
        RadiusLine third = first.with(SESSION, "L3").start();

        third.stop();
        first.stop();
        pool.assertUsedOnlyBy(second);
        second.stop();
        pool.assertUsedOnlyBy();
    }

    @WithAndWithoutClass
    void stopOfOneFamily_keepsTheOther_andTheLastStopFreesBoth(boolean echoesClass) {
        Pool pool = lab().pool();
        RadiusLine line = withSecondPool(pool.line(pool.user("cpe")), lab().prefixPool(48))
                .login(echoesClass);
        RadiusLine ipv4 = line.without(PREFIX).start();

        line.without(ADDRESS).with(SESSION, "H1").start().stop();

        pool.assertUsedOnlyBy(ipv4);
        ipv4.stop();
        assertThat(lab().leasesOf(pool.user("cpe"))).isEmpty();
    }

    @WithAndWithoutClass
    void stopOfTheOldSession_beforeTheNewStart_keepsTheAddress(boolean echoesClass) {
        Pool pool = lab().pool();
        RadiusLine old = pool.line(pool.user("cpe"))
                .without(SESSION)
                .login(echoesClass)
                .with(SESSION, "S1")
                .start();
        RadiusLine next = old.redial().without(SESSION).login(echoesClass);

        old.stop();

        pool.assertUsedOnlyBy(next);
        next.with(SESSION, "S2").start().stop();
        pool.assertUsedOnlyBy();
    }

    @WithAndWithoutClass
    void lateReportsOfTheOldSession_keepTheAddressForTheNewOne(boolean echoesClass) {
        Pool pool = lab().pool();
        RadiusLine old = pool.line(pool.user("cpe")).up(echoesClass);
        RadiusLine next = old.redial().up(echoesClass);

        old.interim().stop();

        pool.assertUsedOnlyBy(next);
        next.stop();
        pool.assertUsedOnlyBy();
    }

    @Test
    void restartOfABng_freesOnlyItsLeases_althoughAnotherHasItsName() {
        Pool pool = lab().pool();
        RadiusLine kept =
                pool.line(pool.user("ann"), 1).with(NAS_NAME, "MikroTik").up();
        RadiusLine ended =
                pool.line(pool.user("bob"), 2).with(NAS_NAME, "MikroTik").up();

        restartUntilFreed(ended, NAS_NAME, NAS_ADDRESS);

        pool.assertWithheldUntilReleased(ended, kept);
    }

    @Test
    void restartWithOnlyTheNasAddress_freesTheLeasesOfTheBng() {
        Pool pool = lab().pool();
        RadiusLine kept = pool.line(pool.user("ann"), 1).up();
        RadiusLine ended = pool.line(pool.user("bob"), 2).up();

        restartUntilFreed(ended, NAS_ADDRESS);

        pool.assertWithheldUntilReleased(ended, kept);
    }

    /** Reports without a Class show that the name is the same in the Access-Request and in accounting. */
    @Test
    void anyUserName_isServed_andStaysDifferentFromOthers() {
        String pool = lab().create(PoolSpec.newBuilder().setId("names").setCidr("10.2.0.0/24"));
        List<String> names = List.of(
                "0012345#0001@dsl.example",
                "+15550100@isp.example",
                "NORTH\\line7",
                "NORTH\\new\\\\table",
                "olt1 eth 1/1/3:100",
                "büro@isp.example",
                "buro@isp.example",
                "a=\"b\"'%41%{User-Name}{}");
        List<RadiusLine> lines = names.stream()
                .map(name -> lab().line(name).with(POOLS, pool).up(false))
                .toList();

        assertThat(lines.stream().map(line -> lab().lease(line.address()).getSubscriberId()))
                .containsExactlyElementsOf(names);
        lines.forEach(RadiusLine::stop);
        assertThat(names.stream().flatMap(name -> lab().leasesOf(name).stream()))
                .isEmpty();
    }

    @Test
    void redialWithTheRealmInAnotherCase_keepsTheAddress() {
        Pool pool = lab().pool();
        lab().isp("case.example", Isp.newBuilder().addPools(pool.id()));
        RadiusLine line = withPoolsOfRealm(pool.line("line1@case.example")).up();
        pool.assertUsedOnlyBy(line);

        RadiusLine again = line.redial().with(USER, "line1@CASE.Example").up();

        assertThat(again.address()).isEqualTo(line.address());
    }

    @WithAndWithoutClass
    void reportsUnderAnotherNameOrNone_extendTheLease_andFreeIt(boolean echoesClass) {
        Pool pool = lab().pool();
        RadiusLine renamed = pool.line(pool.user("line") + "@isp.example")
                .login(echoesClass)
                .with(USER, pool.user("line"))
                .start();
        RadiusLine nameless =
                pool.line(pool.user("cpe")).login(echoesClass).without(USER).start();
        List<RadiusLine> lines = List.of(renamed, nameless);
        List<Long> expiries = lines.stream()
                .map(line -> lab().lease(line.address()).getExpiresAt())
                .toList();

        for (int i = 0; i < lines.size(); i++) {
            RadiusLine line = lines.get(i);
            long expiry = expiries.get(i);
            inALaterSecond(
                    () -> assertThat(lab().lease(line.interim().address()).getExpiresAt())
                            .isGreaterThan(expiry));
        }

        pool.assertUsedOnlyBy(renamed, nameless);
        lines.forEach(RadiusLine::stop);
        pool.assertUsedOnlyBy();
    }

    @Test
    void deviceAndLine_areRecorded() {
        Pool pool = lab().pool();
        RadiusLine binary = pool.line(pool.user("ann"))
                .with(CALLER, "02ABCDEF0102")
                .without(PORT_ID)
                .with("ADSL-Agent-Circuit-Id", "0x000400640103")
                .up();
        RadiusLine text = pool.line(pool.user("bob"), 2)
                .with(PORT_ID, "Süd 1/2")
                .with(NAS_NAME, "Köln-1")
                .up();

        assertThat(lab().lease(binary.address()))
                .extracting(Allocation::getMac, Allocation::getCircuitId)
                .containsExactly("02:ab:cd:ef:01:02", "0x000400640103");
        assertThat(lab().lease(text.address()))
                .extracting(Allocation::getGatewayId, Allocation::getCircuitId)
                .containsExactly("Köln-1", "Süd 1/2");
    }

    /** A restart keeps the leases that were renewed in its own second, so the BNG restarts until that second is over. */
    void restartUntilFreed(RadiusLine line, String... identifiers) {
        inALaterSecond(() -> {
            line.accountingOn(identifiers);
            assertThat(lab().leasesOf(line.get(USER))).isEmpty();
        });
    }

    private static void inALaterSecond(ThrowingRunnable assertion) {
        Awaitility.await()
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(200))
                .untilAsserted(assertion);
    }
}
