package io.nexus.api.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Pins the results of feature level 4 for the faults of a restored pool that the manual states as limits. These results are not
 * the desired ones, so a feature level that corrects one also removes its {@link Exemption}.
 */
class RestoredPoolLimitsTest {
    private final Run run = new Run(new Setup(
            1,
            FeatureLevel.LEVEL_4,
            Population.IDENTIFIED,
            PoolSize.SMALL,
            random -> new Model(true, false, true, Set.of(), false, false),
            random -> Faults.NONE));
    private final SimulatedCluster cluster = new SimulatedCluster(run, new Outages(run));
    private final Repairs repairs = new Repairs(run, cluster);
    private int requests;

    @AfterEach
    void close() {
        cluster.close();
    }

    /** See {@link Exemption#TOKEN_IGNORED_AFTER_LOSS}. */
    @Test
    void level4Limit_lateReleaseWithATokenAfterARestore_givesAwayAnAddressBeforeItsDeadline() {
        String pool = pool("10.0.0.0/30", 600);
        restore();
        repairs.endLearning();
        cluster.run(Duration.ofHours(1).toMillis());

        ApiReply running = redialAheadOfTheRelease(pool);

        assertThat(call(ApiRequest.allocate("bob", pool, "b")).address()).isEqualTo(running.address());
    }

    @Test
    void lateReleaseWithAToken_sparesTheNextSession_withoutLostWrites() {
        String pool = pool("10.0.0.0/30", 600);

        redialAheadOfTheRelease(pool);

        assertThat(call(ApiRequest.allocate("bob", pool, "b")).refusal()).isEqualTo(Reason.POOL_EXHAUSTED);
    }

    /** Returns the grant of ann's second session. The release of her first one arrives after it. */
    private ApiReply redialAheadOfTheRelease(String pool) {
        ApiReply ended = call(ApiRequest.allocate("ann", pool, "a"));
        ApiReply running = call(ApiRequest.allocate("ann", pool, "a"));
        call(ApiRequest.release(ended.allocation(), pool, "a", ended.token()));
        return running;
    }

    /** See {@link Exemption#LEARNING_AWAITS_DAY_LONG_LEASE}. The BNG calls far more often than its lease requires. */
    @Test
    void level4Limit_radiusLeaseThatARenewingBngHasTakenOver_makesAPoolWithoutTtlLearnFor18Hours() {
        String pool = pool("10.0.0.0/29", 0);
        String user = "ann@" + Isp.REALM;
        cluster.await(RadiusEndpoint.putIsp(cluster.nodes().get(0), run.isp(), List.of(pool)));
        radius(user, Map.of());
        radius(user, report("Start"));
        ApiReply moved = call(ApiRequest.allocate(user, pool, "a"));
        radius(user, report("Stop"));
        restore();

        for (int hour = 0; hour < 18; hour++) {
            assertThat(call(ApiRequest.renew(moved.allocation(), pool, "a")).refusal())
                    .isNull();
            assertThat(call(ApiRequest.allocate("bob", pool, "a")).refusal()).isEqualTo(Reason.SEGMENT_RECOVERING);
            cluster.run(Duration.ofHours(1).toMillis());
        }
        call(ApiRequest.renew(moved.allocation(), pool, "a"));

        assertThat(call(ApiRequest.allocate("bob", pool, "a")).refusal()).isNull();
    }

    private static Map<String, List<String>> report(String status) {
        return Map.of("Acct-Status-Type", List.of(status), Answer.IPV4, List.of("10.0.0.2"));
    }

    /** Sends a packet of the user's only RADIUS session. Without further attributes, that is its login. */
    private void radius(String user, Map<String, List<String>> further) {
        Map<String, List<String>> packet = new HashMap<>(further);
        packet.put("User-Name", List.of(user));
        packet.put("NAS-Identifier", List.of("radius"));
        packet.put("Acct-Session-Id", List.of(user));
        cluster.await(new RadiusEndpoint(run.loop(), cluster.nodes().get(0), run.isp(), "0", false)
                .overHttp(packet, further.isEmpty(), run.loop().now()));
    }

    private String pool(String cidr, int ttlSeconds) {
        return Isp.source(run, cluster, PoolSettings.DEFAULT, "v4", List.of(cidr), 0, ttlSeconds);
    }

    private void restore() {
        int segment = cluster.pools().iterator().next().segment();
        repairs.restore(Map.of(segment, cluster.image(segment)));
    }

    private ApiReply call(ApiRequest request) {
        CompletableFuture<ApiReply> reply = request.serve(cluster.nodes().get(0), "request-" + requests++, 0);
        cluster.run(500);
        return reply.getNow(null);
    }
}
