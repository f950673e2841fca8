package io.nexus.cli.systemd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Test;

final class WatchdogTest {
    private static final int TIMEOUT_SECONDS = 80;

    private final List<String> sent = new ArrayList<>();
    private CompletableFuture<Void> probe = CompletableFuture.completedFuture(null);
    private final Watchdog watchdog = new Watchdog(sent::addAll, Duration.ofSeconds(TIMEOUT_SECONDS), () -> probe);
    private Duration uptime = Duration.ZERO;

    @Test
    void liveNode_sendsEightMessagesPerTimeout() throws IOException {
        assertThat(pollForOneTimeout()).hasSize(8).containsOnly("WATCHDOG=1");
    }

    @Test
    void stuckHeartbeatThread_withholdsMessagesUntilItResponds() throws IOException {
        probe = new CompletableFuture<>();
        assertThat(pollForOneTimeout()).hasSize(1);
        assertThat(pollForOneTimeout()).isEmpty();
        probe.complete(null);
        assertThat(pollForOneTimeout()).hasSize(8);
    }

    @Test
    void deadlock_withholdsMessages() throws IOException, InterruptedException {
        Lock a = new ReentrantLock();
        Lock b = new ReentrantLock();
        CountDownLatch bothLocked = new CountDownLatch(2);
        List<Thread> threads =
                List.of(new Thread(() -> lockBoth(a, b, bothLocked)), new Thread(() -> lockBoth(b, a, bothLocked)));
        threads.forEach(Thread::start);
        try {
            await().until(() -> pollForOneTimeout().isEmpty());
        } finally {
            threads.forEach(Thread::interrupt);
            for (Thread thread : threads) {
                thread.join();
            }
        }
        assertThat(pollForOneTimeout()).hasSize(8);
    }

    private static void lockBoth(Lock first, Lock second, CountDownLatch bothLocked) {
        first.lock();
        try {
            bothLocked.countDown();
            bothLocked.await();
            second.lockInterruptibly();
            second.unlock();
        } catch (InterruptedException expected) {
            // The test ends the deadlock this way.
        } finally {
            first.unlock();
        }
    }

    private List<String> pollForOneTimeout() throws IOException {
        sent.clear();
        for (int i = 0; i < TIMEOUT_SECONDS; i++) {
            watchdog.poll(uptime);
            uptime = uptime.plusSeconds(1);
        }
        return List.copyOf(sent);
    }
}
