package io.nexus.cli.command.pool;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.Forecast;
import org.junit.jupiter.api.Test;

final class ForecastTextTest {
    @Test
    void risingUsageWithoutNewPeaks_isNoSustainedGrowth() {
        Forecast forecast = Forecast.newBuilder()
                .setNetPerHour1H(6_344)
                .setFullInSeconds(-1)
                .build();

        assertThat(PoolCommand.forecast(forecast)).isEqualTo("no sustained growth");
    }
}
