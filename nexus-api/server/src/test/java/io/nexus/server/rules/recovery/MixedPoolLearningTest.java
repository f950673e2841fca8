package io.nexus.server.rules.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.radius.http.RadiusLine;
import io.nexus.server.rules.claims.ClaimFixture;
import io.nexus.server.rules.sync.SyncCaller;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.model.PoolEntry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a restored pool that has no claim of the BNG that synchronizes, and that other BNGs use too. */
final class MixedPoolLearningTest {
    private static final String WAITS = "SEGMENT_RECOVERING";

    private final ClaimFixture node = new ClaimFixture();
    private final SyncCaller synchronizing = new SyncCaller(node.cluster, "bng-9", "first");

    @BeforeEach
    void start() {
        node.create(ClaimFixture.Layout.POOL);
    }

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void renewingBng_waitsThreeCallIntervals_andRadiusStillStartsTheLearning() {
        loseWrites();
        node.pass(100);

        assertThat(allocate()).isEqualTo(WAITS);
        node.pass(25);
        assertThat(allocate()).isEqualTo(WAITS);
        node.pass(5);
        assertThat(allocate()).isEqualTo(ClaimFixture.OK);
        assertThat(line(1).access().text("reason")).isEqualTo(WAITS);
    }

    @Test
    void renewingBng_waitsForTheTableOfACaller() {
        loseWrites();
        callWithoutATable();

        assertThat(allocate()).isEqualTo(WAITS);
        synchronizing.list();
        synchronizing.list();
        assertThat(allocate()).isEqualTo(ClaimFixture.OK);
    }

    @Test
    void radiusLogin_waitsForTheTableOfACaller() {
        RadiusLine running = line(1).up();
        loseWrites();
        for (int minutes = 0; minutes < 8; minutes++) {
            callWithoutATable();
            running.report("Interim-Update");
        }

        assertThat(line(2).access().text("reason")).isEqualTo(WAITS);
        synchronizing.list();
        synchronizing.list();
        assertThat(line(2).access().status()).isEqualTo(200);
    }

    private void callWithoutATable() {
        for (int seconds = 0; seconds < 60; seconds += 10) {
            synchronizing.call();
            node.pass(10);
        }
    }

    private String allocate() {
        return ClaimFixture.result(() -> node.second.allocate("bob"));
    }

    private RadiusLine line(int number) {
        return new RadiusLine(node.http, "user" + number, number).query("pool_id=p");
    }

    private void loseWrites() {
        PoolEntry pool = node.entry();
        node.cluster
                .router
                .submit(pool.segment(), 7, new LearningCommand.Begin(pool.instance(), 7, 0, 0, 0), Long.MAX_VALUE)
                .join();
    }
}
