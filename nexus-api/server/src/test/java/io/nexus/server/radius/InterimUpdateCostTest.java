package io.nexus.server.radius;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.local.LocalCluster;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.radius.session.HeartbeatRelay;
import io.nexus.statemachine.command.ExpiryCommand.RelayHeartbeat;
import io.nexus.statemachine.command.SessionCommand;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Heartbeat;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.rows.LeaseIdentifiers;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.RowUpdate;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Counts the work of an Interim-Update that changes only times, on a node that both receives and applies it. */
class InterimUpdateCostTest {
    private static final int USERS = 70;

    private final RadiusNode node = new RadiusNode();
    private final LocalCluster cluster = node.cluster;
    private final RadiusAccounting accounting = node.accounting();
    private final List<RowUpdate> written = new CopyOnWriteArrayList<>();

    @BeforeEach
    void startSessions() {
        node.createPool("a", "10.0.0.0/24", 180);
        node.createPool("b", "10.0.1.0/24", 180);
        for (String type : List.of("Start", "Interim-Update", "Interim-Update")) {
            IntStream.range(0, USERS).forEach(user -> report(type, user));
            cluster.clockMillis.addAndGet(60_000);
        }
        cluster.store.listen((position, updates) -> written.addAll(updates));
        cluster.router.drainSubmitted();
    }

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void updateReadsItsRowOnReceiptAndInApply() {
        report("Interim-Update", 0);
        cluster.store.drainReads();

        report("Interim-Update", 2);

        assertThat(cluster.store.drainReads()).isEqualTo(2);
    }

    @Test
    void updateCostsOneCommandAndOneRow_andKeepsItsSearchTerms() {
        IntStream.range(0, USERS).forEach(user -> report("Interim-Update", user));

        assertThat(cluster.router.drainSubmitted()).hasSize(USERS);
        assertThat(written).hasSize(USERS + 2); // each pool also writes the BNG's row once
        assertThat(written)
                .filteredOn(
                        row -> RowKeys.isAllocation(row.key()) && LeaseIdentifiers.areSame(row.before(), row.after()))
                .hasSize(USERS);
    }

    @Test
    void relayVisitsOnlyThePoolsWithFewSessionsOfTheBng() {
        Bng bng = Bng.named("bng");
        PoolEntry pool = cluster.catalogueDirectory.byId("a");
        assertThat(cluster.catalogueDirectory.bngIn(pool.instance(), bng).leases())
                .isEqualTo(USERS / 2);
        assertThat(cluster.catalogueDirectory.relayRowsOf(bng)).isEmpty();

        IntStream.range(1, USERS / 2).forEach(half -> report("Stop", 2 * half));
        assertThat(cluster.catalogueDirectory.relayRowsOf(bng)).containsOnlyKeys(pool.instance());

        cluster.catalogueDirectory.onInstalled(pool.segment());
        assertThat(cluster.catalogueDirectory.relayRowsOf(bng)).containsOnlyKeys(pool.instance());

        report("Stop", 0);
        assertThat(cluster.catalogueDirectory.relayRowsOf(bng)).isEmpty();
    }

    @Test
    void deferredRelay_isNotRepeatedForReportsInOtherPools() {
        IntStream.range(1, USERS / 2).forEach(half -> report("Stop", 2 * half));
        SessionReport report =
                ((SessionCommand.Report) cluster.router.drainSubmitted().get(0)).report();
        HeartbeatRelay relay = new HeartbeatRelay();
        CountDownLatch deferral = new CountDownLatch(1);
        cluster.router.hold(deferral);

        for (int otherPool = 100; otherPool < 103; otherPool++) {
            relay.relay(
                    cluster.allocations.lineLeases(),
                    otherPool,
                    report,
                    new Heartbeat(0, 60_000, false, false),
                    cluster.clockMillis.get(),
                    LocalCluster.deadline().deferredBy(1));
        }
        deferral.countDown();

        assertThat(cluster.router.drainSubmitted()).singleElement().isInstanceOf(RelayHeartbeat.class);
    }

    /** Even users are in pool a, and odd users in pool b. */
    private void report(String type, int user) {
        Map<String, List<String>> attributes = Map.of(
                "Acct-Status-Type", List.of(type),
                "Acct-Session-Id", List.of("session" + user),
                "Calling-Station-Id", List.of("02:00:00:00:00:" + (10 + user)),
                "Framed-IP-Address", List.of("10.0." + user % 2 + "." + (10 + user)));
        accounting
                .report(new RadiusPacket(attributes, "user" + user, "bng", 0), "", LocalCluster.deadline())
                .join();
    }
}
