package io.nexus.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StartupBacklogTest {
    private int pending = 10_000;
    private long nanos;
    private final StartupBacklog backlog = new StartupBacklog(() -> pending, () -> nanos);

    @Test
    void backlog_delaysOnlyTheFirstReadiness() {
        assertThat(backlog.delaysReadiness()).isTrue();
        pending = StartupBacklog.PENDING_MAX;
        assertThat(backlog.delaysReadiness()).isFalse();
        pending = 10_000;
        assertThat(backlog.delaysReadiness()).isFalse();
    }

    @Test
    void lastingOverload_delaysForALimitedTime_afterTheNodeIsOtherwiseReady() {
        nanos += 2 * StartupBacklog.DELAY_NANOS_MAX;
        assertThat(backlog.delaysReadiness()).isTrue();
        nanos += StartupBacklog.DELAY_NANOS_MAX;
        assertThat(backlog.delaysReadiness()).isFalse();
    }
}
