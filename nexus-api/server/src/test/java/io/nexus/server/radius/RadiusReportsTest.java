package io.nexus.server.radius;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.api.v1.AllocateRequest;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.service.AllocationRequests;
import io.nexus.server.service.record.RecordKind;
import io.nexus.statemachine.command.SessionCommand;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Reports that come late, or twice, or of sessions that are not the subscriber's latest: they take nobody's address. */
class RadiusReportsTest {
    private static final String JANE = "jane";
    private static final String FIRST = "bng-1";
    private static final String OTHER = "bng-2";

    private final RadiusNode node = new RadiusNode();
    private final LocalCluster cluster = node.cluster;
    private final RadiusAccounting accounting = node.accounting();

    @BeforeEach
    void createPools() {
        node.createPool("v4", "10.0.0.0/24", 0);
        node.createPool("short", "10.1.0.0/24", 900);
        node.createPool("tiny", "10.2.0.0/30", 0);
    }

    @AfterEach
    void close() {
        node.close();
    }

    /** @param more names and values in turn */
    private static RadiusPacket packet(String subscriber, String gateway, String... more) {
        Map<String, List<String>> attributes = new HashMap<>();
        for (int i = 0; i < more.length; i += 2) {
            attributes.put(more[i], List.of(more[i + 1]));
        }
        return new RadiusPacket(attributes, subscriber, gateway, 0);
    }

    private String login(String subscriber, String gateway, String pool) {
        return node.login(packet(subscriber, gateway), pool);
    }

    private void report(String type, String gateway, String session, String ip, long seconds) {
        report(
                accounting,
                packet(
                        JANE,
                        gateway,
                        "Acct-Status-Type",
                        type,
                        "Acct-Session-Id",
                        session,
                        "Framed-IP-Address",
                        ip,
                        "Acct-Session-Time",
                        Long.toString(seconds)));
    }

    private static void report(RadiusAccounting to, RadiusPacket packet) {
        to.report(packet, "", LocalCluster.deadline()).join();
    }

    private static RadiusPacket restart(String... more) {
        String[] all = new String[more.length + 2];
        System.arraycopy(more, 0, all, 2, more.length);
        all[0] = "Acct-Status-Type";
        all[1] = "Accounting-On";
        return packet("", FIRST, all);
    }

    private List<String> gatewaysOf(String subscriber) {
        return node.held(subscriber).stream()
                .map(holding -> holding.allocation().attachment().gateway())
                .toList();
    }

    private Object recorded(String field) {
        return cluster.records
                .get(RecordKind.SESSION, JANE, LocalCluster.deadline())
                .join()
                .fields()
                .get(field);
    }

    @Test
    void sessionThatIsNotTheLatest_keepsWhatItStillHas() {
        String ip = login(JANE, FIRST, "short");
        report("Start", FIRST, "s1", ip, 0);
        cluster.passSeconds(600);
        login(JANE, OTHER, "v4");

        report("Interim-Update", FIRST, "s1", ip, 600);
        cluster.passSeconds(600);

        assertThat(gatewaysOf(JANE)).containsExactlyInAnyOrder(FIRST, OTHER);
    }

    @Test
    void poolThatIsGivenAShorterLeaseTime_leavesTheAddressToWhoReportsAsSeldomAsBefore() {
        String ip = login(JANE, FIRST, "v4");
        node.changeLeaseTime("v4", 3_600);
        assertThat(node.login(packet("joe", FIRST), "v4", "Acct-Interim-Interval"))
                .isEqualTo("1200");
        for (long seconds = 28_800; seconds <= 4 * 28_800; seconds += 28_800) {
            cluster.passSeconds(28_800);
            assertThat(node.held(JANE)).as("after %d seconds", seconds).hasSize(1);
            report("Interim-Update", FIRST, "s1", ip, seconds);
        }

        assertThat(node.login(packet(JANE, FIRST), "v4", "Acct-Interim-Interval"))
                .as("what is left of the longer lease does not count")
                .isEqualTo("1200");
    }

    @Test
    void poolThatIsGivenAShorterLeaseTime_givesThatToWhoReportsOftenEnough() {
        String ip = login(JANE, FIRST, "short");
        node.changeLeaseTime("short", 300);
        login(JANE, FIRST, "short");
        for (long seconds = 100; seconds <= 900; seconds += 100) {
            cluster.passSeconds(100);
            report("Interim-Update", FIRST, "s1", ip, seconds);
        }

        long ends = node.held(JANE).get(0).allocation().expiresAtMillis();
        assertThat(ends - cluster.clockMillis.get()).isEqualTo(300_000);
    }

    @Test
    void whoeverHasAnAddressForGood_isOnlineAfterYearsToo() {
        AllocateRequest request = AllocationRequests.allocate(JANE, "v4")
                .setIp("10.0.0.9")
                .setAllocType(io.nexus.api.v1.AllocType.ALLOC_TYPE_PERMANENT)
                .setGatewayId(FIRST)
                .build();
        cluster.allocations.allocate(request, LocalCluster.deadline()).join();
        cluster.passSeconds(200_000_000);

        report("Interim-Update", FIRST, "s1", "10.0.0.9", 600);

        assertThat(recorded("state")).isEqualTo("active");
    }

    @Test
    void addressThatTheSubscriberHasLeft_isNotExtended() {
        String left = login(JANE, FIRST, "short");
        report("Start", FIRST, "s1", left, 0);
        cluster.passSeconds(300);
        String ip = login(JANE, FIRST, "v4");
        report("Stop", FIRST, "s1", left, 300);

        for (long seconds = 0; seconds <= 900; seconds += 300) {
            report("Interim-Update", FIRST, "s2", ip, seconds);
            cluster.passSeconds(300);
        }

        assertThat(node.held(JANE))
                .extracting(holding -> holding.allocation().poolId())
                .containsExactly("v4");
    }

    @Test
    void loginThatIsRefused_leavesTheSessionBeforeAsItWas() {
        login("joe", FIRST, "tiny");
        assertThatThrownBy(() -> login(JANE, OTHER, "tiny")).hasMessageContaining("tiny");
        assertThatThrownBy(() -> recorded("state")).hasMessageContaining("has no session record");
        report("Start", FIRST, "s1", login(JANE, FIRST, "v4"), 0);
        cluster.passSeconds(60);

        assertThatThrownBy(() -> login(JANE, OTHER, "tiny")).hasMessageContaining("tiny");

        assertThat(recorded("session_id")).isEqualTo("s1");
        report("Stop", FIRST, "s1", "", 60);
        assertThat(node.held(JANE)).isEmpty();
    }

    @Test
    void secondRestart_whileAPoolHasNoOwner_isToldFromTheFirstByItsDelay() {
        int away = cluster.directory.byId("short").instance();
        cluster.router.fail(command -> command instanceof SessionCommand.FindBngs find && find.instance() == away);
        for (int restart = 0; restart < 2; restart++) {
            login(JANE, FIRST, "v4");
            cluster.passSeconds(60);
            assertThatThrownBy(() -> report(accounting, restart("Acct-Delay-Time", "1")))
                    .hasMessageContaining("no leader");
            assertThat(node.held(JANE)).isEmpty();
        }
    }

    @Test
    void restartThatIsSentAgainUnchanged_takesNothingFromWhoLoggedInSince() {
        int away = cluster.directory.byId("short").instance();
        cluster.router.fail(command -> command instanceof SessionCommand.FindBngs find && find.instance() == away);
        assertThatThrownBy(() -> report(accounting, restart("Acct-Delay-Time", "0")))
                .hasMessageContaining("no leader");
        cluster.passSeconds(10);
        login(JANE, FIRST, "v4");
        cluster.passSeconds(10);
        assertThatThrownBy(() -> report(accounting, restart("Acct-Delay-Time", "0")))
                .hasMessageContaining("no leader");
        assertThat(node.held(JANE)).hasSize(1);
    }

    @Test
    void restart_endsLeasesThatAreLongerThanThePoolGivesByNow_unlessTheyWereUsedSince() {
        login(JANE, FIRST, "v4");
        login("joe", FIRST, "v4");
        node.changeLeaseTime("v4", 3_600);
        cluster.passSeconds(100);
        login(JANE, FIRST, "v4");
        cluster.passSeconds(30);

        report(accounting, restart("Acct-Delay-Time", "60"));

        assertThat(node.held("joe")).isEmpty();
        assertThat(node.held(JANE)).hasSize(1);
    }

    @Test
    void restartThatIsReportedAgain_endsTheRest_andNothingThatBeganSince() {
        login(JANE, FIRST, "v4");
        login("joe", FIRST, "short");
        login("ann", OTHER, "v4");
        cluster.passSeconds(60);
        int away = cluster.directory.byId("short").instance();
        cluster.router.fail(command -> command instanceof SessionCommand.FindBngs find && find.instance() == away);
        assertThatThrownBy(() -> report(accounting, restart())).hasMessageContaining("no leader");
        assertThat(node.held(JANE)).isEmpty();
        assertThat(node.held("joe")).hasSize(1);
        cluster.passSeconds(20);
        login(JANE, FIRST, "v4");
        login("new", FIRST, "short");
        cluster.passSeconds(20);
        cluster.router.fail(command -> false);

        report(accounting, restart());

        assertThat(node.held("joe")).isEmpty();
        assertThat(List.of(node.held(JANE), node.held("new"), node.held("ann"))).allMatch(held -> held.size() == 1);
        cluster.passSeconds(800);
        report(node.accounting(), restart("Acct-Delay-Time", "840"));
        assertThat(node.held(JANE))
                .as("much later, on a node that knows nothing of it")
                .hasSize(1);
        report(accounting, restart());
        assertThat(node.held(JANE)).as("another restart").isEmpty();
        assertThat(node.held("ann")).hasSize(1);
    }
}
