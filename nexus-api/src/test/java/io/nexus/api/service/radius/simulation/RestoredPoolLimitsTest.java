package io.nexus.api.service.radius.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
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
