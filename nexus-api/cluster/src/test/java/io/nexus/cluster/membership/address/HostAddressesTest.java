package io.nexus.cluster.membership.address;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.net.InetAddresses;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class HostAddressesTest {
    private static final InetAddress OLD = InetAddresses.forString("192.0.2.1");
    private static final InetAddress NEW = InetAddresses.forString("192.0.2.2");
    private static final Set<String> POD = Set.of("pod");
    private static final Duration PATIENT = Duration.ofMinutes(1);

    private final AtomicLong nanos = new AtomicLong();

    @Test
    void restartedPod_isKnownByItsNewAddressOnly() {
        AtomicReference<InetAddress> current = new AtomicReference<>(OLD);
        HostAddresses hosts = new HostAddresses(host -> new InetAddress[] {current.get()}, nanos::get);
        assertThat(hosts.contains(POD, OLD, PATIENT)).isTrue();

        current.set(NEW);
        assertThat(hosts.contains(POD, NEW, PATIENT)).isFalse();
        nanos.addAndGet(HostAddresses.REFRESH_INTERVAL_AFTER_MISS.toNanos());
        await().until(() -> hosts.contains(POD, NEW, Duration.ZERO));
        assertThat(hosts.contains(POD, OLD, PATIENT)).isFalse();

        current.set(OLD);
        nanos.addAndGet(HostAddresses.REFRESH_INTERVAL.toNanos());
        await().until(() -> !hosts.contains(POD, NEW, Duration.ZERO));
    }

    @Test
    void dnsFailure_keepsTheLastAddresses() {
        AtomicInteger lookups = new AtomicInteger();
        HostAddresses hosts = new HostAddresses(
                host -> {
                    if (lookups.incrementAndGet() > 1) {
                        throw new UnknownHostException(host);
                    }
                    return new InetAddress[] {OLD};
                },
                nanos::get);
        assertThat(hosts.contains(POD, OLD, PATIENT)).isTrue();

        await().until(() -> {
            nanos.addAndGet(Duration.ofHours(1).toNanos());
            assertThat(hosts.contains(POD, OLD, Duration.ZERO)).isTrue();
            return lookups.get() > 3;
        });
    }

    @Test
    void nameWithoutAnAnswer_neitherHidesAnotherHost_norBlocksTheCaller() {
        CompletableFuture<InetAddress[]> late = new CompletableFuture<>();
        HeadlessService.Resolver dns = host -> host.equals("slow") ? late.join() : new InetAddress[] {OLD};
        try {
            assertThat(new HostAddresses(dns, nanos::get).contains(Set.of("slow", "fast"), OLD, PATIENT))
                    .isTrue();
            for (Duration wait : List.of(Duration.ZERO, Duration.ofMillis(1))) {
                assertThat(new HostAddresses(dns, nanos::get).contains(Set.of("slow"), OLD, wait))
                        .isFalse();
            }
        } finally {
            late.complete(new InetAddress[0]);
        }
    }
}
