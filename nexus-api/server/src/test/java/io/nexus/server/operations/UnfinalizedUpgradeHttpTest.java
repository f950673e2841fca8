package io.nexus.server.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.local.HttpFixture;
import io.nexus.statemachine.model.FeatureLevel;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what callers get from a cluster whose feature level is below the highest one. */
final class UnfinalizedUpgradeHttpTest {
    private static final String ANN = "/api/v1/allocations/ann";
    private static final String AT_BNG = "\"gateway_id\":\"bng-1\"";

    private final HttpFixture http = new HttpFixture();

    @BeforeEach
    void allocate() {
        http.pool("p", "10.0.0.0/24", "\"ttl\":60");
        assertThat(http.allocate("ann", "p", AT_BNG).status()).isEqualTo(201);
    }

    @AfterEach
    void close() {
        http.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {FeatureLevel.BASE, FeatureLevel.LOWEST_SERVED - 1})
    void belowTheLowestServedLevel_writesAreRefused_andReadsAreAnswered(int level) {
        http.cluster.router.featureLevel(level);

        for (HttpFixture.Answer write :
                List.of(http.allocate("bob", "p", AT_BNG), http.delete(ANN, "Accept", "application/json"))) {
            assertThat(write.status()).isEqualTo(503);
            assertThat(write.text("reason")).isEqualTo("UPGRADE_NOT_FINALIZED");
        }
        for (String path : List.of(ANN, "/api/v1/pools/p", "/api/v1/alerts")) {
            assertThat(http.get(path).status()).as(path).isEqualTo(200);
        }
        assertThat(http.get("/api/v1/bngs").status()).isEqualTo(level < FeatureLevel.LEVEL_2 ? 503 : 200);
    }

    @Test
    void atTheLowestServedLevel_writesSucceed() {
        http.cluster.router.featureLevel(FeatureLevel.LOWEST_SERVED);

        assertThat(http.allocate("bob", "p", AT_BNG).status()).isEqualTo(201);
        assertThat(http.delete(ANN).status()).isEqualTo(204);
    }

    @Test
    void markOfAPoolsFile_isIgnoredBelowLevel6_andRecordedFromThen() {
        String path = "/api/v1/pools/p/reservations";
        String body = "{\"ip\":\"10.0.0.9\",\"subscriber_id\":\"bob\",\"managed_by_file\":true}";
        String prune = path + "/10.0.0.9?if_managed_by_file=true";
        http.cluster.router.featureLevel(FeatureLevel.LEVEL_5);
        assertThat(http.post(path, body).text("managed_by_file")).isEqualTo("false");
        assertThat(http.post(path, body).status()).isEqualTo(200);

        http.cluster.router.featureLevel(FeatureLevel.LEVEL_6);
        assertThat(http.delete(prune).status()).isEqualTo(204);
        assertThat(http.get(path).body()).contains("bob");
        assertThat(http.post(path, body).text("managed_by_file")).isEqualTo("true");
        assertThat(http.delete(prune).status()).isEqualTo(204);
        assertThat(http.get(path).body()).doesNotContain("bob");
    }
}
