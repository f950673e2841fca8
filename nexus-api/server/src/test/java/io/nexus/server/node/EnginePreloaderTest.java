package io.nexus.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

class EnginePreloaderTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @Test
    void node_isNotReadyUntilTheLastLoadEnds_evenIfAnEarlierOneFails() {
        Semaphore lastLoad = new Semaphore(0);
        Runnable failing = () -> {
            throw new IllegalStateException("undecodable row");
        };
        try (EnginePreloader preloader = new EnginePreloader()) {
            assertThat(preloader.isLoading()).isTrue();

            preloader.start(List.of(failing, lastLoad::acquireUninterruptibly));
            await().atMost(TIMEOUT).until(lastLoad::hasQueuedThreads);
            assertThat(preloader.problems()).containsExactly("this node is loading its segments into memory");

            lastLoad.release();
            await().atMost(TIMEOUT).until(() -> !preloader.isLoading());
            assertThat(preloader.problems()).isEmpty();
        }
    }
}
