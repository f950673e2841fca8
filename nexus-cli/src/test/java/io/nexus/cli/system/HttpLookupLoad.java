package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.api.client.ClientSecurity;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Looks up one subscriber over HTTP until it is closed. As a load balancer would, it takes the nodes in turn, and tries
 * the next one after a connection error or status 503.
 */
final class HttpLookupLoad implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final long THINK_NANOS = Duration.ofMillis(200).toNanos();

    private final List<String> addresses;
    private final String subscriber;
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final AtomicLong answers = new AtomicLong();
    private final Thread thread = new Thread(this::run, "http-lookups");
    private volatile HttpLookups client = new HttpLookups(ClientSecurity.plaintext(), TIMEOUT);
    private volatile boolean stopped;

    /** Starts the lookups in plaintext. Every node must already know the subscriber. */
    HttpLookupLoad(List<String> addresses, String subscriber) {
        this.addresses = addresses;
        this.subscriber = subscriber;
        thread.start();
    }

    private void run() {
        for (int first = 0; !stopped; first++) {
            lookUp(first);
            LockSupport.parkNanos(THINK_NANOS);
        }
    }

    private void lookUp(int first) {
        List<String> errors = new ArrayList<>();
        for (int i = 0; i < addresses.size(); i++) {
            String address = addresses.get((first + i) % addresses.size());
            try {
                HttpResponse<String> response = client.get(address, subscriber);
                if (response.statusCode() == 200) {
                    answers.incrementAndGet();
                    return;
                }
                errors.add(address + ": " + response.statusCode() + " " + response.body());
                if (response.statusCode() != 503) {
                    break;
                }
            } catch (UncheckedIOException e) {
                errors.add(address + ": " + e.getCause());
            }
        }
        failures.add(errors.toString());
    }

    void switchTo(ClientSecurity security) {
        client = new HttpLookups(security, TIMEOUT);
    }

    /** Waits for another round over the nodes; fails if any lookup has failed so far. */
    void awaitRound() {
        long target = answers.get() + addresses.size();
        await().atMost(Duration.ofMinutes(2)).until(() -> answers.get() >= target || !failures.isEmpty());
        assertThat(failures).as("failed HTTP lookups").isEmpty();
    }

    @Override
    public void close() {
        stopped = true;
        await().atMost(TIMEOUT.multipliedBy(5)).until(() -> !thread.isAlive());
    }
}
