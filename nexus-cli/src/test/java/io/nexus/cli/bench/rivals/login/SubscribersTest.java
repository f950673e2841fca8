package io.nexus.cli.bench.rivals.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

final class SubscribersTest {
    private static final long FIRST = 10L << 24;

    private final Subscribers subscribers = new Subscribers(2, 100);

    @Test
    void addressThatIsAllocatedTwiceFailsTheRun() {
        subscribers.recordAddress(new PppoeSubscriber(0, "pool-0", false), FIRST);
        subscribers.recordAddress(new PppoeSubscriber(1, "pool-1", false), FIRST + 256);
        subscribers.requireNoViolations();
        subscribers.recordAddress(new PppoeSubscriber(2, "pool-0", false), FIRST);
        assertThatThrownBy(subscribers::requireNoViolations).hasMessageContaining("10.0.0.0 was allocated to both");
    }

    @Test
    void redialThatChangesItsAddressFailsTheRun() {
        subscribers.recordAddress(new PppoeSubscriber(0, "pool-0", false), FIRST);
        subscribers.recordAddress(subscribers.redialing(0), FIRST);
        subscribers.requireNoViolations();
        subscribers.recordAddress(subscribers.redialing(0), FIRST + 1);
        assertThatThrownBy(subscribers::requireNoViolations).hasMessageContaining("a second address");
    }

    @Test
    void addressOutsideThePoolFailsTheRun() {
        assertThat(subscribers.cidr(1)).isEqualTo("10.0.1.0/24");
        subscribers.recordAddress(new PppoeSubscriber(1, "pool-1", false), FIRST);
        assertThatThrownBy(subscribers::requireNoViolations).hasMessageContaining("not in pool-1");
    }
}
