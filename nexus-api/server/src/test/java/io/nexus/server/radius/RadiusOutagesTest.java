package io.nexus.server.radius;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.server.local.LocalCluster;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.record.RecordKind;
import io.nexus.statemachine.model.AllocType;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a report does while other pools have no owner, where this node is behind, and after another node had it. */
class RadiusOutagesTest {
    private static final String JANE = "jane";
    private static final String JOE = "joe";
    private static final String GATEWAY = "bng-1";

    /** An equal Accounting-On counts as a retransmission for ten minutes. */
    private static final int EQUAL_RESTART_SECONDS = 601;

    private final RadiusNode node = new RadiusNode();
    private final LocalCluster cluster = node.cluster;
    private final RadiusAccounting accounting = node.accounting();

    @BeforeEach
    void createPools() {
        node.createPool("v4", "10.0.0.0/24", 0);
        node.createPool("few", "10.1.0.0/30", 900);
        node.createPool("fewer", "10.2.0.0/30", 0);
        node.createPool("short", "10.3.0.0/24", 900);
    }

    @AfterEach
    void close() {
        node.close();
    }

    private String login(String subscriber, String pool) {
        return node.login(new RadiusPacket(Map.of(), subscriber, GATEWAY, 0), pool);
    }

    /** @param ip empty: the gateway does not say it */
    private void report(String type, String subscriber, String session, String ip) {
        Map<String, List<String>> attributes = Map.of(
                "Acct-Status-Type", List.of(type),
                "Acct-Session-Id", List.of(session),
                "Framed-IP-Address", ip.isEmpty() ? List.of() : List.of(ip));
        accounting
                .report(new RadiusPacket(attributes, subscriber, GATEWAY, 0), "", LocalCluster.deadline())
                .join();
    }

    private void restart(long receivedSeconds) {
        Map<String, List<String>> attributes = Map.of("Acct-Status-Type", List.of("Accounting-On"));
        accounting
                .report(new RadiusPacket(attributes, "", GATEWAY, receivedSeconds), "", LocalCluster.deadline())
                .join();
    }

    private Object state(String subscriber) {
        return cluster.records
                .get(RecordKind.SESSION, subscriber, LocalCluster.deadline())
                .handle((found, thrown) ->
                        found == null ? "none" : found.fields().get("state"))
                .join();
    }

    private void onlyOwnerIs(String pool, boolean alone) {
        int own = cluster.directory.byId(pool).segment();
        LocalCluster.segments()
                .filter(segment -> segment != own)
                .forEach(segment -> cluster.router.leaderless(segment, alone));
    }

    @Test
    void reports_whileOtherPoolsHaveNoOwner_areCarriedOut() {
        String ip = login(JANE, "v4");
        onlyOwnerIs("v4", true);

        report("Start", JANE, "s1", ip);
        report("Stop", JANE, "s1", "");
        report("Stop", JANE, "s1", ip);
        for (String type : List.of("Start", "Interim-Update", "Stop")) {
            report(type, "static", "s2", "192.0.2.1");
        }

        onlyOwnerIs("v4", false);
        assertThat(node.held(JANE)).isEmpty();
    }

    @Test
    void nodeThatHasNotHeardOfTheCatalogueLately_leavesWhatItDoesNotKnowToTheNext() {
        RadiusPacket user = new RadiusPacket(Map.of("User-Name", List.of("ann@new.example")), "", GATEWAY, 0);
        for (long age : new long[] {-1, 3_001}) {
            cluster.ageMillis.set(age);
            for (String type : List.of("Start", "Interim-Update", "Stop")) {
                assertThatThrownBy(() -> report(type, JANE, "s1", "192.0.2.1"))
                        .as(type)
                        .hasMessageContaining("use another node");
            }
            assertThatThrownBy(() -> node.loginByRealm(user)).hasMessageContaining("use another node");
        }

        cluster.ageMillis.set(3_000);
        report("Stop", JANE, "s1", "192.0.2.1");
        assertThatThrownBy(() -> node.loginByRealm(user)).hasMessageContaining("no ISP has the realm");
    }

    @Test
    void stop_onANodeThatHasNotHeardOfTheLogin_releases() {
        String ip = login(JANE, "v4");
        login(JOE, "v4");
        cluster.lookups.behind(true);

        report("Stop", JANE, "s1", ip);
        report("Stop", JOE, "s1", "");

        assertThat(node.held(JANE)).isEmpty();
        assertThat(node.held(JOE)).as("by the address that was recorded").isEmpty();
    }

    @Test
    void reportThatComesAfterTheStop_takesNothing() {
        String ip = login(JANE, "v4");
        report("Start", JANE, "s1", ip);
        report("Stop", JANE, "s1", ip);

        report("Interim-Update", JANE, "s1", ip);

        assertThat(node.held(JANE)).isEmpty();
        assertThat(state(JANE)).isEqualTo("stopped");
        report("Start", JANE, "s2", ip);
        assertThat(node.held(JANE)).as("another session").hasSize(1);
    }

    @Test
    void recordOfASessionThatEnded_isDeletedWhenNoReportOfItComesAnyMore() {
        for (String subscriber : List.of(JANE, JOE)) {
            report("Start", subscriber, "s1", login(subscriber, "v4"));
            report("Stop", subscriber, "s1", "");
        }
        cluster.passSeconds(10); // a login without an id right after a Stop could be that of the stopped session
        login(JOE, "v4");
        cluster.passSeconds(601);
        report("Stop", "ann", "s1", "");

        Awaitility.await().untilAsserted(() -> assertThat(state(JANE)).isEqualTo("none"));
        assertThat(state(JOE)).as("begun since").isEqualTo("accepted");
        assertThat(state("ann")).isEqualTo("stopped");
    }

    @Test
    void whoeverIsGivenAnAddressOfTheNextPoolOfAGroup_hasALease_thatARestartEnds() {
        for (List<String> pools : List.of(List.of("few", "v4"), List.of("fewer", "short"))) {
            String group = "all-" + pools.get(1);
            cluster.catalogue
                    .groups()
                    .create(group, pools, Idempotency.NONE, LocalCluster.deadline())
                    .join();
            List<String> subscribers =
                    IntStream.range(0, 4).mapToObj(i -> group + "-" + i).toList();
            subscribers.forEach(subscriber -> login(subscriber, group));

            assertThat(subscribers.stream().flatMap(subscriber -> node.held(subscriber).stream()))
                    .hasSize(4)
                    .allMatch(holding -> holding.allocation().type() != AllocType.PERMANENT)
                    .anyMatch(holding -> holding.allocation().poolId().equals(pools.get(1)));

            cluster.passSeconds(EQUAL_RESTART_SECONDS);
            restart(0);
            assertThat(subscribers).allMatch(subscriber -> node.held(subscriber).isEmpty());
        }
    }

    @Test
    void restartThatAnotherNodeWasAskedFirst_endsNothingThatBeganSince() {
        login(JOE, "v4");
        cluster.passSeconds(60);
        long received = cluster.clockMillis.get() / 1_000;
        cluster.passSeconds(2);
        login(JANE, "v4");
        cluster.passSeconds(4);

        restart(received);

        assertThat(node.held(JOE)).isEmpty();
        assertThat(node.held(JANE)).hasSize(1);
        for (long wrong : new long[] {received - 3_600, received + 3_600}) {
            login(JANE, "v4");
            cluster.passSeconds(EQUAL_RESTART_SECONDS);
            restart(wrong);
            assertThat(node.held(JANE)).as("a clock that is wrong says nothing").isEmpty();
        }
    }
}
