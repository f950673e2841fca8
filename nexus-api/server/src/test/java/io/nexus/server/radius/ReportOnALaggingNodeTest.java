package io.nexus.server.radius;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.nexus.api.v1.PoolSpec;
import io.nexus.cluster.error.ProblemException;
import io.nexus.server.config.InterimInterval;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.NewPools;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.SessionCommand;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.PoolEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests reports that omit an address and the Class, and whose logins the node's replica does not show yet. */
class ReportOnALaggingNodeTest {
    private static final String ID = "Acct-Session-Id";
    private static final String TYPE = "Acct-Status-Type";
    private static final String MAC = "Calling-Station-Id";
    private static final String CIRCUIT = "ADSL-Agent-Circuit-Id";
    private static final String REMOTE = "ADSL-Agent-Remote-Id";
    private static final String DEVICE = "02:00:00:00:00:01";
    private static final String IPV4 = "10.1.0.6";
    private static final String FIRST_PREFIX = "2001:db8::/56";

    private final RadiusNode node = new RadiusNode();
    private int featureLevel = FeatureLevel.HIGHEST;

    @BeforeEach
    void createPools() {
        node.createPool("a", "10.1.0.0/29", 3_600);
        node.createPool("b", "10.2.0.0/29", 3_600);
    }

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void startThatMatchesALeftover_alsoReachesTheLeaseOfItsLogin() {
        node.login(packet(MAC, DEVICE, ID, "1"), "a");
        AtomicReference<String> address = new AtomicReference<>();

        reportBefore(
                () -> address.set(node.login(packet(MAC, DEVICE, ID, "2"), "b")),
                packet(TYPE, "Start", MAC, DEVICE, ID, "2"));
        node.cluster.passSeconds(40);

        RadiusPacket other = packet(MAC, "02:00:00:00:00:02", ID, "3", "reply:Framed-IP-Address", address.get());
        assertThatThrownBy(() -> node.login(other, "b", "Acct-Interim-Interval"))
                .hasMessageContaining(address.get());
    }

    @Test
    void stopThatFitsLoginsInTwoPools_endsNeither() {
        reportBefore(
                () -> {
                    node.login(packet("NAS-Port", "7", "Packet-Authentication-Vector", "0x01"), "a");
                    node.login(packet("NAS-Port", "7", "Packet-Authentication-Vector", "0x02"), "b");
                },
                packet(TYPE, "Stop", "NAS-Port", "7", ID, "1"));

        assertThat(node.held("cpe")).hasSize(2);
    }

    @Test
    void start_keepsNoPrefixOfALineThatLooksTheSame() {
        createPrefixPool();
        String first = node.login(packet(ID, "1"), "a,pd");

        reportBefore(
                () -> node.login(packet(ID, "2", "reply:Framed-IP-Address", "10.1.0.6"), "a,pd", "Class"),
                packet(TYPE, "Start", ID, "2", "Framed-IP-Address", "10.1.0.6"));
        node.accounting()
                .report(packet(TYPE, "Stop", ID, "1", "Framed-IP-Address", first), "", LocalCluster.deadline())
                .join();

        assertThat(node.held("cpe")).hasSize(2);
    }

    @Test
    void repeatedStart_reachesThePrefixThatItsFirstAttemptMissed() {
        createPrefixPool();
        int failing = node.cluster.directory.byId("pd").instance();
        RadiusPacket start = packet(TYPE, "Start", MAC, DEVICE, ID, "1", "Framed-IP-Address", "10.1.0.6");
        reportBefore(
                () -> {
                    node.login(
                            packet(MAC, DEVICE, "reply:Framed-IP-Address", "10.1.0.6"),
                            "a,pd",
                            "Delegated-IPv6-Prefix");
                    node.cluster.router.fail(
                            command -> command instanceof SessionCommand.Report report && report.instance() == failing);
                    assertThatThrownBy(() -> report(start)).hasCauseInstanceOf(ProblemException.class);
                    node.cluster.router.fail(command -> false);
                },
                start);

        report(packet(TYPE, "Start", MAC, DEVICE, ID, "2", "Framed-IP-Address", "10.1.0.6"));
        report(packet(TYPE, "Stop", MAC, DEVICE, ID, "2", "Framed-IP-Address", "10.1.0.6"));

        assertThat(node.held("cpe")).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({"ipv4, suspect", "prefix, leased", "both, suspect"})
    void secondSessionsStop_doesNotFreeAMissedPrefix(String named, String state) {
        startWithoutThePrefixPool();

        report(session("Start", "2", named));
        report(session("Stop", "2", named));

        assertThat(prefixState()).isEqualTo(state);
    }

    @Test
    void stopThatNamesOnlyAMissedPrefix_leavesItSuspect() {
        startWithoutThePrefixPool();

        report(session("Start", "2", "both"));
        report(session("Stop", "2", "prefix"));

        assertThat(prefixState()).isEqualTo("suspect");
    }

    @ParameterizedTest
    @CsvSource({"ipv4, cpe", "both, cpe", "ipv4, wholesale"})
    void ipv4SessionsStop_leavesAMissedAddressSuspect(String named, String user) {
        startWithoutAPool("a", "prefix");

        report(new RadiusPacket(session("Start", "2", named).attributes(), user, "bng-1", 0));
        report(new RadiusPacket(session("Stop", "2", named).attributes(), user, "bng-1", 0));

        assertThat(state("a", 6)).isEqualTo("suspect");
    }

    @Test
    void renamedStopWithoutAStart_leavesAMissedAddressSuspect() {
        startWithoutAPool("a", "prefix", ID, "2");

        report(new RadiusPacket(session("Stop", "2", "ipv4").attributes(), "wholesale", "bng-1", 0));

        assertThat(state("a", 6)).isEqualTo("suspect");
    }

    @Test
    void stopWithANewRemoteId_leavesAMissedAddressSuspect() {
        startWithoutAPool("a", "prefix", CIRCUIT, "c1", REMOTE, "old");
        report(session("Start", "2", "ipv4"));

        report(with(session("Stop", "2", "ipv4"), CIRCUIT, "c1", REMOTE, "new"));

        assertThat(state("a", 6)).isEqualTo("suspect");
    }

    /** The other lease is a leftover of the line, or belongs to another line with the same session id. */
    @ParameterizedTest
    @CsvSource({DEVICE + ", bng-1", "02:00:00:00:00:09, bng-2"})
    void otherIpv4LeaseOfTheName_hidesNoMissedSession(String mac, String bng) {
        node.login(packet(MAC, mac, ID, "1", "NAS-Identifier", bng), "b");
        startWithoutAPool("a", "prefix");

        report(session("Start", "2", "ipv4"));
        report(session("Stop", "2", "ipv4"));

        assertThat(state("a", 6)).isEqualTo("suspect");
    }

    @Test
    void stopWithAnotherPortThanItsLogin_leavesAMissedAddressSuspect() {
        createPrefixPool();
        int segment = node.cluster.directory.byId("a").segment();
        RadiusPacket line = packet("NAS-Port-Id", "eth1", "NAS-Port", "2");
        reportBefore(
                () -> {
                    node.login(with(line, "NAS-Port", "1", "reply:Framed-IP-Address", IPV4), "a,pd", "Class");
                    node.cluster.router.leaderless(segment, true);
                },
                with(line, TYPE, "Start", ID, "1", "Delegated-IPv6-Prefix", FIRST_PREFIX));
        node.cluster.router.leaderless(segment, false);

        report(with(line, TYPE, "Stop", ID, "2", "Framed-IP-Address", IPV4));

        assertThat(state("a", 6)).isEqualTo("suspect");
    }

    @Test
    void secondSessionsStopWithoutAStart_leavesAMissedPrefixSuspect() {
        startWithoutThePrefixPool();

        report(session("Stop", "2", "both"));

        assertThat(prefixState()).isEqualTo("suspect");
    }

    @ParameterizedTest
    @CsvSource({"a", "pd"})
    void secondSessionsStopThatFailsInOnePool_leavesAMissedPrefixSuspect(String poolId) {
        startWithoutThePrefixPool();
        report(session("Start", "2", "both"));
        int segment = node.cluster.directory.byId(poolId).segment();

        node.cluster.router.leaderless(segment, true);
        assertThatThrownBy(() -> report(session("Stop", "2", "both"))).hasCauseInstanceOf(ProblemException.class);
        node.cluster.router.leaderless(segment, false);
        report(session("Stop", "2", "both"));

        assertThat(prefixState()).isEqualTo("suspect");
    }

    @Test
    void startWithoutAnAddress_reachesItsLeaseWhileAnotherSegmentHasNoLeader() {
        node.cluster.router.leaderless(node.cluster.directory.byId("b").segment(), true);
        reportBefore(() -> node.login(packet(MAC, DEVICE), "a"), packet(TYPE, "Start", MAC, DEVICE, ID, "1"));
        node.cluster.router.leaderless(node.cluster.directory.byId("b").segment(), false);

        report(packet(TYPE, "Start", MAC, DEVICE, ID, "2"));
        report(packet(TYPE, "Stop", MAC, DEVICE, ID, "2"));

        assertThat(node.held("cpe")).hasSize(1);
    }

    /** No lease lists session 1. The leader has committed the suspension, or has just been elected. */
    @ParameterizedTest
    @CsvSource({"true", "false"})
    void startThatReachedNoLease_letsNoStopFreeTheAddress(boolean isSuspended) {
        startWithoutAnyLease();
        suspendExpiry(isSuspended);

        report(session("Start", "2", "ipv4"));
        report(session("Stop", "2", "ipv4"));

        assertThat(state("a", 6)).isEqualTo("suspect");
    }

    @Test
    void missedSession_getsItsSuspectAddressBackByReporting() {
        startWithoutAnyLease();
        suspendExpiry(true);
        report(session("Start", "2", "ipv4"));
        report(session("Stop", "2", "ipv4"));
        pass(3_500);
        assertThat(state("a", 6)).isEqualTo("suspect");

        report(packet(TYPE, "Interim-Update", MAC, DEVICE, ID, "1", "Acct-Session-Time", "3510"));

        pass(200);
        node.cluster.router.expire();

        assertThat(state("a", 6)).isEqualTo("leased");
    }

    /** The session began too shortly before the Stop to resume the lease. Without reports, a suspicion lasts seven days at most.
     * From feature level 6 on it lasts longer, because no time counts while a node is out of touch or the BNG is silent. */
    @ParameterizedTest
    @CsvSource({"5, true, suspect", "5, false, free", "6, true, suspect", "6, false, suspect"})
    void addressThatAReportingSessionMayUse_staysSuspect(int level, boolean keepsReporting, String state) {
        featureLevel = level;
        node.cluster.router.featureLevel(level);
        startWithoutAnyLease();
        suspendExpiry(true);
        report(session("Start", "2", "ipv4"));
        report(session("Stop", "2", "ipv4"));
        pass(3_000);
        report(packet(TYPE, "Interim-Update", MAC, DEVICE, ID, "1", "Acct-Session-Time", "3001"));

        for (int day = 1; day <= 8; day++) {
            node.cluster.router.expire();
            assertThat(state("a", 6)).isEqualTo("suspect");
            pass(day == 7 ? 80_000 : 86_400);
            if (keepsReporting) {
                report(packet(TYPE, "Interim-Update", MAC, DEVICE, ID, "1", "Acct-Session-Time", "3001"));
            }
        }
        node.cluster.router.expire();

        assertThat(state("a", 6)).isEqualTo(state);
    }

    /** The pool's lease time is 3,600 s. The second line asks for the first one's address as its static one. */
    @ParameterizedTest
    @CsvSource({"1700, false", "1900, true"})
    void loginWhoseStartMayBeMissed_isAbandonedOnlyAfterHalfALeaseTime(int seconds, boolean isTaken) {
        startWithoutAnyLease();
        suspendExpiry(true);
        pass(seconds);

        RadiusPacket other = packet(MAC, "02:00:00:00:00:02", "reply:Framed-IP-Address", IPV4);
        Throwable refusal = catchThrowable(() -> node.login(other, "a", "Class"));

        assertThat(refusal == null).as(String.valueOf(refusal)).isEqualTo(isTaken);
    }

    /** The interval of 3,600 s gives the lease three times the pool's lease time. */
    @ParameterizedTest
    @CsvSource({"0, 10700, suspect", "0, 10900, free", "10700, 0, suspect"})
    void missedSessionWithALongInterval_hasItsOwnLeaseTimeToReport(int beforeStop, int afterStop, String state) {
        node.interval = new InterimInterval(3_600);
        startWithoutAnyLease();
        suspendExpiry(true);
        pass(180);
        suspendExpiry(false);
        report(session("Start", "2", "ipv4"));
        pass(beforeStop);
        report(session("Stop", "2", "ipv4"));
        pass(afterStop);
        node.cluster.router.expire();

        assertThat(state("a", 6)).isEqualTo(state);
    }

    @Test
    void outageThatOutlastsTheAnnouncement_leavesAMissedAddressSuspect() {
        startWithoutAnyLease();
        node.cluster.clockMillis.addAndGet(1_200_000);

        report(session("Start", "2", "ipv4"));
        report(session("Stop", "2", "ipv4"));

        assertThat(state("a", 6)).isEqualTo("suspect");
    }

    /** The node acknowledges a Start with a prefix from the BNG, while its replica lacks the IPv4 lease and that pool has no leader. */
    private void startWithoutAnyLease() {
        int segment = node.cluster.directory.byId("a").segment();
        reportBefore(
                () -> {
                    node.login(packet(MAC, DEVICE, "reply:Framed-IP-Address", IPV4), "a", "Class");
                    suspendExpiry(false);
                    node.cluster.router.leaderless(segment, true);
                },
                packet(TYPE, "Start", MAC, DEVICE, ID, "1", "Delegated-IPv6-Prefix", "2001:db8:ffff::/56"));
        node.cluster.router.leaderless(segment, false);
        assertThat(node.dropped.isAnyRecent()).isTrue();
    }

    private void suspendExpiry(boolean isSuspended) {
        node.cluster.router.expiryLimits(ExpiryLimits.DEFAULT.at(featureLevel, isSuspended));
        node.cluster.router.expire();
    }

    /** Lets time pass without a gap in the log, which would be an outage. */
    private void pass(int seconds) {
        int segment = node.cluster.directory.byId("a").segment();
        for (int left = seconds; left > 0; left -= 60) {
            node.cluster.clockMillis.addAndGet(Math.min(left, 60) * 1_000L);
            node.cluster
                    .router
                    .submit(segment, 0, new Command.Tick(), LocalCluster.deadlineNanos())
                    .join();
        }
    }

    private void startWithoutThePrefixPool() {
        startWithoutAPool("pd", "ipv4");
    }

    /** The node acknowledges the Start of session 1 while its replica lacks the line's lease in a pool that has no leader. */
    private void startWithoutAPool(String poolId, String named, String... loginAttributes) {
        node.cluster.router.expiryLimits(ExpiryLimits.DEFAULT.at(featureLevel, false));
        createPrefixPool();
        int segment = node.cluster.directory.byId(poolId).segment();
        reportBefore(
                () -> {
                    RadiusPacket login = with(packet(MAC, DEVICE, "reply:Framed-IP-Address", IPV4), loginAttributes);
                    assertThat(node.login(login, "a,pd", "Delegated-IPv6-Prefix"))
                            .isEqualTo(FIRST_PREFIX);
                    node.cluster.router.expire(); // stores the expiry limits
                    node.cluster.router.leaderless(segment, true);
                },
                session("Start", "1", named));
        node.cluster.router.leaderless(segment, false);
    }

    private String prefixState() {
        return state("pd", 0);
    }

    private String state(String poolId, long number) {
        PoolEntry pool = node.cluster.directory.byId(poolId);
        return node.cluster
                .allocations
                .lineLeases()
                .unit(pool, number)
                .join()
                .filter(unit -> unit.lastLease() != null)
                .map(unit -> unit.row().suspicion() == null ? "leased" : "suspect")
                .orElse("free");
    }

    /** Returns a report that names "ipv4", "prefix" or "both". */
    private static RadiusPacket session(String type, String id, String named) {
        List<String> attributes = new ArrayList<>(List.of(TYPE, type, MAC, DEVICE, ID, id));
        if (!named.equals("prefix")) {
            attributes.addAll(List.of("Framed-IP-Address", IPV4));
        }
        if (!named.equals("ipv4")) {
            attributes.addAll(List.of("Delegated-IPv6-Prefix", FIRST_PREFIX));
        }
        return packet(attributes.toArray(String[]::new));
    }

    private void createPrefixPool() {
        PoolSpec prefixes = NewPools.of("pd", "2001:db8::/48", 56, "", List.of(), List.of(), "", 3_600, Map.of());
        node.cluster
                .pools
                .create(prefixes, "", Idempotency.NONE, LocalCluster.deadline())
                .join();
    }

    /** Runs the logins after the node has read its replica, which it does between its first two looks at the clock. */
    private void reportBefore(Runnable logins, RadiusPacket report) {
        node.meanwhile(() -> node.meanwhile(logins));
        report(report);
    }

    private void report(RadiusPacket report) {
        node.accounting().report(report, "", LocalCluster.deadline()).join();
    }

    private static RadiusPacket packet(String... namesAndValues) {
        return with(new RadiusPacket(Map.of("NAS-Identifier", List.of("bng-1")), "cpe", "bng-1", 0), namesAndValues);
    }

    private static RadiusPacket with(RadiusPacket packet, String... namesAndValues) {
        Map<String, List<String>> attributes = new HashMap<>(packet.attributes());
        for (int i = 0; i < namesAndValues.length; i += 2) {
            attributes.put(namesAndValues[i], List.of(namesAndValues[i + 1]));
        }
        return new RadiusPacket(
                attributes, "cpe", attributes.get("NAS-Identifier").get(0), 0);
    }
}
