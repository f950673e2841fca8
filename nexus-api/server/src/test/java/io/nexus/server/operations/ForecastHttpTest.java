package io.nexus.server.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.mapping.ApiV1Json;
import io.nexus.server.service.directory.PoolForecast;
import io.nexus.server.service.pool.PoolService.PoolView;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** How fast a pool fills is told once it is known. */
final class ForecastHttpTest {
    private final HttpFixture nexus = new HttpFixture();

    @AfterEach
    void close() {
        nexus.close();
    }

    @Test
    void rates_areLeftOut_untilThePoolWasWatchedForFiveMinutes() {
        nexus.pool("p", "10.0.0.0/24");
        assertThat(nexus.get("/api/v1/pools/p").json().path("forecast").properties())
                .extracting(field -> field.getKey() + field.getValue())
                .containsExactly("observed_seconds0");
        assertThat(told(299).has("net_per_hour_1h")).isFalse();
        assertThat(told(299).has("net_per_hour_24h")).isFalse();
        assertThat(told(300).path("net_per_hour_1h").asDouble()).isEqualTo(12.5);
        assertThat(told(300).path("net_per_hour_24h").asDouble()).isEqualTo(2.5);
    }

    private JsonNode told(long observedSeconds) {
        PoolView view = nexus.cluster.pools.list("", LocalCluster.deadline()).get(0);
        PoolForecast forecast = new PoolForecast(12.5, 2.5, observedSeconds, -1);
        return ApiV1Json.pool(new PoolView(
                        view.entry(),
                        view.leader(),
                        view.node(),
                        view.usage(),
                        forecast,
                        view.restoring(),
                        view.lastEndMillis(),
                        null,
                        null,
                        view.kept(),
                        view.reuse(),
                        view.addresses()))
                .path("forecast");
    }
}
