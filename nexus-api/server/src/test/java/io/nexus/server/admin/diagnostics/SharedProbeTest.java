package io.nexus.server.admin.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class SharedProbeTest {
    @Test
    void result_startsNoRunWhileOneIsInFlightOrRecent() {
        AtomicLong nanos = new AtomicLong();
        List<CompletableFuture<String>> runs = new ArrayList<>();
        SharedProbe<String> probe = new SharedProbe<>(
                () -> {
                    runs.add(new CompletableFuture<>());
                    return runs.get(runs.size() - 1);
                },
                Duration.ofNanos(10),
                nanos::get);

        CompletableFuture<String> first = probe.result();
        nanos.set(100);
        assertThat(probe.result()).isSameAs(first);

        runs.get(0).complete("first");
        nanos.set(109);
        assertThat(probe.result()).isCompletedWithValue("first");

        nanos.set(110);
        assertThat(probe.result()).isNotDone();
        assertThat(runs).hasSize(2);
    }
}
