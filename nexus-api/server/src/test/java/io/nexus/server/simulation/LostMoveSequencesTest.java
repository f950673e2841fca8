package io.nexus.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.SessionEnd;
import io.nexus.api.v1.TablePage;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A forced recovery loses ann's RADIUS session and her later move to BNG {@code a}, which synchronizes. The RADIUS session
 * has stayed behind, and takes the lease by reporting before that BNG sends its table. The pool has one address.
 */
class LostMoveSequencesTest {
    private static final String USER = "ann@" + Isp.REALM;

    @ParameterizedTest
    @CsvSource({"5, true", "5, false", "6, true", "6, false"})
    void reportOfTheEarlierRadiusSession_endsTheListedSession_onlyAtLevel5(int level, boolean hasSessionTime) {
        try (LostMove move = new LostMove(level, hasSessionTime)) {
            move.reportEarlierSession("Interim-Update");
            move.reportEarlierSession("Stop");

            assertThat(move.reasonsToEnd()).isEqualTo(level == FeatureLevel.LEVEL_5 ? Set.of("MOVED") : Set.of());
            assertThat(move.call(ApiRequest.allocate("bob", move.pool, "c", true))
                            .refusal())
                    .isEqualTo(Reason.POOL_EXHAUSTED);
        }
    }

    @ParameterizedTest
    @CsvSource({"5, true", "5, false", "6, true", "6, false"})
    void reauthenticationOfTheEarlierRadiusSession_endsTheListedSession_onlyAtLevel5(
            int level, boolean hasSessionTime) {
        try (LostMove move = new LostMove(level, hasSessionTime)) {
            move.radius("earlier", Map.of());
            move.reportEarlierSession("Interim-Update");
            move.reportEarlierSession("Interim-Update");

            assertThat(move.reasonsToEnd()).isEqualTo(level == FeatureLevel.LEVEL_5 ? Set.of("MOVED") : Set.of());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {FeatureLevel.LEVEL_5, FeatureLevel.LEVEL_6})
    void radiusSessionThatBeginsAfterTheTable_endsTheListedSession(int level) {
        try (LostMove move = new LostMove(level, true)) {
            move.begin("later");

            assertThat(move.reasonsToEnd()).containsExactly("MOVED");
        }
    }

    /** A cluster a minute after the table that has contested the listed session. */
    private static final class LostMove implements AutoCloseable {
        private static final List<String> ADDRESS = List.of("10.0.0.2");

        private final Run run;
        private final SimulatedCluster cluster;
        private final String pool;
        private final boolean hasSessionTime;
        private final long beganMillis;
        private final Allocation running;
        private int requests;

        LostMove(int level, boolean hasSessionTime) {
            this.hasSessionTime = hasSessionTime;
            run = new Run(new Setup(
                    1,
                    Population.IDENTIFIED,
                    PoolSize.SMALL,
                    random -> new Model(false, true, Set.of(), false, false),
                    random -> Faults.NONE,
                    level));
            cluster = new SimulatedCluster(run, new Outages(run));
            pool = Isp.source(run, cluster, PoolSettings.DEFAULT, "v4", List.of("10.0.0.0/30"), 0, 600);
            cluster.await(RadiusEndpoint.putIsp(cluster.nodes().get(0), run.isp(), List.of(pool)));
            int segment = cluster.pool(pool).segment();
            Map<Integer, SegmentImage> survivor = Map.of(segment, cluster.image(segment));
            beganMillis = run.loop().now();
            begin("earlier");
            running = call(ApiRequest.allocate(USER, pool, "a", true)).allocation();
            cluster.run(60_000);
            new Repairs(run, cluster).recover(survivor, survivor);
            cluster.run(30_000);
            reportEarlierSession("Interim-Update");
            assertThat(table()).isEmpty();
            cluster.run(60_000);
        }

        void begin(String sessionId) {
            radius(sessionId, Map.of());
            radius(sessionId, Map.of("Acct-Status-Type", List.of("Start"), Answer.IPV4, ADDRESS));
        }

        void reportEarlierSession(String status) {
            Map<String, List<String>> packet =
                    new HashMap<>(Map.of("Acct-Status-Type", List.of(status), Answer.IPV4, ADDRESS));
            if (hasSessionTime) {
                packet.put(
                        "Acct-Session-Time", List.of(Long.toString((run.loop().now() - beganMillis) / 1_000)));
            }
            radius("earlier", packet);
        }

        /** Sends a packet of a RADIUS session. Without a status, that is its login. */
        void radius(String sessionId, Map<String, List<String>> further) {
            Map<String, List<String>> packet = new HashMap<>(further);
            packet.put("User-Name", List.of(USER));
            packet.put("NAS-Identifier", List.of("radius"));
            packet.put("ADSL-Agent-Circuit-Id", List.of("circuit"));
            packet.put("Acct-Session-Id", List.of(sessionId));
            cluster.await(new RadiusEndpoint(run.loop(), cluster.nodes().get(0), run.isp(), "0", false)
                    .overHttp(
                            packet,
                            !packet.containsKey("Acct-Status-Type"),
                            run.loop().now()));
            cluster.run(500);
        }

        /** Ends the learning, during which a pool orders no session to end, and sends some tables. */
        Set<String> reasonsToEnd() {
            PoolEntry entry = cluster.pool(pool);
            cluster.commit(entry.segment(), new LearningCommand.End(entry.instance(), false));
            Set<String> reasons = new HashSet<>();
            for (int round = 0; round < 4; round++) {
                table().forEach(end -> reasons.add(end.getReason()));
                cluster.run(9_000);
            }
            return reasons;
        }

        /** Sends a complete table with the running session, and returns the sessions to end. */
        List<SessionEnd> table() {
            TablePage page = TablePage.newBuilder()
                    .setToken(call(ApiRequest.sync("a", "first", null)).sync().getTableToken())
                    .setLast(true)
                    .addSessions(running)
                    .build();
            return call(ApiRequest.sync("a", "first", page)).sync().getEndList();
        }

        ApiReply call(ApiRequest request) {
            CompletableFuture<ApiReply> reply = request.serve(cluster.nodes().get(0), "request-" + requests++, 0);
            cluster.run(500);
            return reply.getNow(null);
        }

        @Override
        public void close() {
            cluster.close();
        }
    }
}
