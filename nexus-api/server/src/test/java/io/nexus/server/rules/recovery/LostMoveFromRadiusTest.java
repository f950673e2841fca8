package io.nexus.server.rules.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.Allocation;
import io.nexus.server.radius.http.RadiusLine;
import io.nexus.server.rules.claims.ClaimFixture;
import io.nexus.server.rules.sync.SyncCaller;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.model.PoolEntry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * After lost writes, a RADIUS session and a session on the API use one address under the user name ann. If a restored lease has
 * ann's plain identity and the RADIUS session reports first, it gets the identity of a second line.
 */
final class LostMoveFromRadiusTest {
    private static final String ADDRESS = "10.0.0.9";
    private static final String UPDATE = "Interim-Update";

    private final ClaimFixture node = new ClaimFixture();
    private final RadiusLine radius = new RadiusLine(node.http, "ann", 1)
            .query("pool_id=p")
            .with("NAS-Identifier", "radius", "Framed-IP-Address", ADDRESS);

    /** The MAC address of the session on the API, compared with that of the RADIUS session. */
    enum Mac {
        SAME("02:aa:00:00:00:01"),
        OTHER("02:aa:00:00:00:02"),
        NONE("");

        final String text;

        Mac(String text) {
            this.text = text;
        }
    }

    enum Result {
        MOVE,
        CONFLICT,
        REFUSED
    }

    @AfterEach
    void close() {
        node.close();
    }

    @ParameterizedTest
    @CsvSource({
        // is a second line, MAC address, authenticates again, result
        "false, OTHER, false, CONFLICT",
        "true, OTHER, false, CONFLICT",
        "true, NONE, false, MOVE",
        "true, SAME, true, MOVE",
        "true, NONE, true, CONFLICT",
        "false, NONE, true, MOVE"
    })
    void table(boolean isSecondLine, Mac mac, boolean authenticatesAgain, Result expected) {
        Allocation session = loseWrites(isSecondLine, mac);
        report(authenticatesAgain);
        SyncCaller bng = new SyncCaller(node.cluster, "bng-1", "first");

        assertThat(result(bng.list(session).getEndCount() == 0)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "false, OTHER, false, CONFLICT",
        "true, OTHER, false, CONFLICT",
        "true, SAME, false, MOVE",
        "true, NONE, false, MOVE",
        "true, SAME, true, CONFLICT",
        "false, SAME, true, REFUSED"
    })
    void reclaim(boolean isSecondLine, Mac mac, boolean authenticatesAgain, Result expected) {
        Allocation session = loseWrites(isSecondLine, mac);
        report(authenticatesAgain);

        assertThat(result(node.first.reclaim(session).equals(ClaimFixture.OK))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"OTHER, CONFLICT", "SAME, MOVE", "NONE, MOVE"})
    void reportAfterTheTable(Mac mac, Result expected) {
        Allocation session = loseWrites(false, mac);
        SyncCaller bng = new SyncCaller(node.cluster, "bng-1", "first");
        bng.list(session);

        boolean isAccepted = radius.accounting(UPDATE).status() == 204 && !isAlerted();

        assertThat(result(isAccepted)).isEqualTo(expected);
        assertThat(bng.list(session).getEndList()).isEmpty();
    }

    /** Returns the session on the API, of which the pool knows nothing. */
    private Allocation loseWrites(boolean isSecondLine, Mac mac) {
        node.create(ClaimFixture.Layout.POOL);
        if (isSecondLine) {
            node.second.allocate("ann");
        }
        node.pass(5);
        Allocation session = Allocation.newBuilder()
                .setSubscriberId("ann")
                .setPoolId("p")
                .setIp(ADDRESS)
                .setMac(mac.text)
                .setGeneration(9)
                .setLastRenewed(node.cluster.clockMillis.get() / 1_000)
                .build();
        node.pass(5);
        PoolEntry pool = node.entry();
        node.cluster
                .router
                .submit(pool.segment(), 1, new LearningCommand.Begin(pool.instance(), 1, 0, 0, 0), Long.MAX_VALUE)
                .join();
        node.pass(5);
        return session;
    }

    private void report(boolean authenticatesAgain) {
        radius.report(UPDATE);
        if (authenticatesAgain) {
            assertThat(radius.login().ip()).isEqualTo(ADDRESS);
            node.pass(5);
            radius.report(UPDATE);
        }
    }

    /** A conflict is one that the operator sees. */
    private Result result(boolean continues) {
        boolean isAlerted = isAlerted();
        assertThat(continues && isAlerted).isFalse();
        return continues ? Result.MOVE : isAlerted ? Result.CONFLICT : Result.REFUSED;
    }

    private boolean isAlerted() {
        return node.http.get("/api/v1/alerts").body().contains("ADDRESS_CONFLICT");
    }
}
