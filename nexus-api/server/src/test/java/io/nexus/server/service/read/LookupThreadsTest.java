package io.nexus.server.service.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LookupThreadsTest {
    @Test
    void fullQueue_refusesNewLookups_butFinishesThoseAtABarrier() {
        CompletableFuture<Void> release = new CompletableFuture<>();
        try (LookupThreads threads = new LookupThreads(1)) {
            ReadBarrierBatcher batcher = new ReadBarrierBatcher((segments, lookups) ->
                    CompletableFuture.supplyAsync(() -> Map.of(1, (long) lookups), threads::executeShared));
            List<CompletableFuture<Long>> roundSizes;
            try {
                for (int i = 0; i <= 4_096; i++) {
                    threads.execute(release::join);
                }
                assertThatThrownBy(() -> threads.execute(() -> {})).hasMessageContaining("too many lookups");

                roundSizes = Stream.generate(
                                () -> batcher.join(Set.of(1)).thenApplyAsync(confirmed -> confirmed.get(1), threads))
                        .limit(10_001)
                        .toList();
            } finally {
                release.complete(null);
            }

            assertThat(roundSizes.stream().map(CompletableFuture::join).distinct())
                    .containsExactly(1L, 10_000L);
        }
    }
}
