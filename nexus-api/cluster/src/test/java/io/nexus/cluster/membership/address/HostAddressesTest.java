package io.nexus.cluster.membership.address;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class HostAddressesTest {
    private static final InetAddress OLD = InetAddresses.forString("192.0.2.1");
    private static final InetAddress NEW = InetAddresses.forString("192.0.2.2");
    private static final Duration PATIENT = Duration.ofMinutes(1);

    private final AtomicLong nanos = new AtomicLong();

    @Test
    void formerAddressOfAHost_isForgotten() {
        AtomicReference<InetAddress> current = new AtomicReference<>(OLD);
        HostAddresses hosts = new HostAddresses(host -> new InetAddress[] {current.get()}, PATIENT, nanos::get);
        assertThat(hosts.contains(Set.of("pod"), OLD)).isTrue();

        current.set(NEW);
        assertThat(hosts.contains(Set.of("pod"), NEW)).isFalse();
        nanos.addAndGet(HostAddresses.ANSWER_KEPT.toNanos());
        assertThat(hosts.contains(Set.of("pod"), NEW)).isTrue();
        assertThat(hosts.contains(Set.of("pod"), OLD)).isFalse();
    }

    @Test
    void nameWithoutAnAnswer_neitherHidesAnotherHost_norBlocksTheCaller() {
        CompletableFuture<InetAddress[]> late = new CompletableFuture<>();
        HeadlessService.Resolver dns = host -> host.equals("slow") ? late.join() : new InetAddress[] {OLD};
        try {
            assertThat(new HostAddresses(dns, PATIENT, nanos::get).contains(Set.of("slow", "fast"), OLD))
                    .isTrue();
            assertThat(new HostAddresses(dns, Duration.ofMillis(1), nanos::get).contains(Set.of("slow"), OLD))
                    .isFalse();
        } finally {
            late.complete(new InetAddress[0]);
        }
    }
}
