package io.nexus.api.client.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** For how long a node that does not answer is avoided, by times that the test gives. */
final class NodeHealthTest {
    private static final long MILLI = 1_000_000L;
    private static final long SECOND = 1_000 * MILLI;

    private final NodeHealth health = new NodeHealth(() -> 0);

    @Test
    void callsThatFailTogether_areOneFailure() {
        for (int i = 0; i < 1_000; i++) {
            health.recordFailure(2 * SECOND + i, SECOND);
        }
        assertThat(health.consecutiveFailures()).isOne();
        assertThat(health.avoidedNanos(2 * SECOND)).isBetween(1L, SECOND / 10);
    }

    @Test
    void silentNode_whoseCallsTimeOutOneAfterTheOther_isAvoidedForLongerEachTime() {
        long timeout = 2 * SECOND;
        for (long began = 0; began < timeout; began += 10 * MILLI) {
            health.recordFailure(began + timeout, timeout); // all were asked before the first of them failed
        }
        assertThat(health.avoidedNanos(2 * timeout)).isGreaterThan(SECOND);
    }
}
