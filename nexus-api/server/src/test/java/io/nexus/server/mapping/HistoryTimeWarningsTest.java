package io.nexus.server.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.Tenure;
import io.nexus.api.v1.WhoHadResponse;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class HistoryTimeWarningsTest {
    @Test
    void failedReadOfTheNeighbours_becomesAWarning() {
        assertThat(warning(CompletableFuture.failedFuture(new IllegalStateException())))
                .contains("could not check");
    }

    @Test
    void flappingSession_isListedByItsFourNearestEntries() {
        WhoHadResponse.Builder around = WhoHadResponse.newBuilder();
        for (long millis = 1_000; millis < 60_000; millis += 1_000) {
            around.addTenures(Tenure.newBuilder().setFromMs(millis).setToMs(millis + 500));
        }
        assertThat(warning(CompletableFuture.completedFuture(around.build())))
                .containsSubsequence(":29Z", ":30Z", ":31Z", ":32Z")
                .doesNotContain(":28Z", ":33Z");
    }

    private static String warning(CompletableFuture<WhoHadResponse> around) {
        return HistoryTimeWarnings.nearbyChanges(WhoHadResponse.getDefaultInstance(), 30_750, (from, to) -> around)
                .join()
                .get(0);
    }
}
