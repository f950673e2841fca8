package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.api.client.ClientSecurity;
import io.nexus.api.client.ClientSettings;
import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.ConfirmRequest;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.RenewRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/** Drives subscriber sessions through the client library, and records every acknowledged result and every failure. */
final class LedgerLoad implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int SESSIONS_PER_CALLER_MAX = 10_000;
    private static final int LOOKUPS_IN_FLIGHT = 64;
    private static final long THINK_NANOS = Duration.ofMillis(100).toNanos();

    private record Session(String subscriber, String pool) {}

    /** The acknowledged address of each session; empty after its release. */
    private final Map<Session, String> ledger = new ConcurrentHashMap<>();

    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final AtomicLong sessions = new AtomicLong();
    private final LongestCall longestCall = new LongestCall();
    private final ReadWriteLock pause = new ReentrantReadWriteLock(true);
    private final List<Thread> callers = new ArrayList<>();
    private volatile ClientSecurity security;
    private volatile boolean stopped;
    private volatile boolean throttled;

    /** Starts one caller in plaintext for each pool or pool group. */
    LedgerLoad(List<String> servers, List<String> pools) {
        this(servers, pools, ClientSecurity.plaintext());
    }

    LedgerLoad(List<String> servers, List<String> pools, ClientSecurity security) {
        this.security = security;
        for (String pool : pools) {
            Thread caller = new Thread(() -> call(servers, pool), "load-" + pool);
            callers.add(caller);
            caller.start();
        }
    }

    private void call(List<String> servers, String pool) {
        ClientSecurity used = security;
        NexusClient client = client(servers, used);
        try {
            for (int i = 0; i < SESSIONS_PER_CALLER_MAX && !stopped; i++) {
                Session session = new Session(pool + "-" + i, pool);
                pause.readLock().lock();
                try {
                    if (used != security) {
                        client.close();
                        used = security;
                        client = client(servers, used);
                    }
                    run(client, session, i);
                    sessions.incrementAndGet();
                } catch (RuntimeException | AssertionError e) {
                    failures.add(session + ": " + e);
                } finally {
                    pause.readLock().unlock();
                }
                LockSupport.parkNanos(THINK_NANOS * (throttled ? 15 : 1));
            }
        } finally {
            client.close();
        }
    }

    private static NexusClient client(List<String> servers, ClientSecurity security) {
        return new NexusClient(ClientSettings.only(servers, TIMEOUT).withSecurity(security));
    }

    /** Makes every later call use these settings. */
    void switchTo(ClientSecurity newSecurity) {
        whilePaused(() -> security = newSecurity);
    }

    private void run(NexusClient client, Session session, int number) {
        AllocateRequest request = AllocateRequest.newBuilder()
                .setSubscriberId(session.subscriber)
                .setPoolId(session.pool)
                .setGatewayId("bng-1")
                .setTtlSeconds(3600)
                .build();
        String ip;
        if (number % 2 == 0) {
            ip = longestCall.join(client.allocate(request)).getIp();
        } else {
            ip = longestCall.join(client.offer(request)).getIp();
            longestCall.join(client.confirm(ConfirmRequest.newBuilder()
                    .setSubscriberId(session.subscriber)
                    .setPoolId(session.pool)
                    .setGatewayId("bng-1")
                    .setTtlSeconds(3600)
                    .build()));
        }
        ledger.put(session, ip);
        longestCall.join(client.renew(RenewRequest.newBuilder()
                .setSubscriberId(session.subscriber)
                .setPoolId(session.pool)
                .setGatewayId("bng-2")
                .setTtlSeconds(7200)
                .build()));
        assertThat(longestCall.join(lookUp(client, session))).isEqualTo(ip);
        if (number % 3 == 0) {
            longestCall.join(client.release(ReleaseRequest.newBuilder()
                    .setSubscriberId(session.subscriber)
                    .setPoolId(session.pool)
                    .build()));
            ledger.put(session, "");
        }
    }

    private static CompletableFuture<String> lookUp(NexusClient client, Session session) {
        return client.lookupBySubscriber(LookupRequest.newBuilder()
                        .setSubscriberId(session.subscriber)
                        .setPoolId(session.pool)
                        .build())
                .thenApply(response -> String.join(
                        ",",
                        response.getAllocationsList().stream()
                                .map(Allocation::getIp)
                                .toList()));
    }

    /** Waits until the callers have completed this many more sessions; fails if any call has failed so far. */
    void awaitSessions(int count) {
        long target = sessions.get() + count;
        await().atMost(Duration.ofMinutes(2)).until(() -> sessions.get() >= target || !failures.isEmpty());
        assertThat(failures).as("failed calls").isEmpty();
    }

    /** A throttled load waits longer between its sessions, which leaves the CPU to a node that is starting. */
    void setThrottled(boolean throttled) {
        this.throttled = throttled;
    }

    /** Runs the check with no call in flight. */
    void whilePaused(Runnable check) {
        pause.writeLock().lock();
        try {
            check.run();
        } finally {
            pause.writeLock().unlock();
        }
    }

    /** Checks that no call failed, no address has two holders, and the node answers what was acknowledged. */
    void verifyOn(String server) {
        assertThat(failures).as("failed calls").isEmpty();
        assertThat(ledger.values().stream().filter(ip -> !ip.isEmpty()))
                .isNotEmpty()
                .doesNotHaveDuplicates();
        try (NexusClient client = client(List.of(server), security)) {
            List<Session> all = List.copyOf(ledger.keySet());
            for (int first = 0; first < all.size(); first += LOOKUPS_IN_FLIGHT) {
                Map<Session, CompletableFuture<String>> answers = new HashMap<>();
                all.subList(first, Math.min(all.size(), first + LOOKUPS_IN_FLIGHT))
                        .forEach(session -> answers.put(session, lookUp(client, session)));
                answers.forEach((session, answer) -> assertThat(answer.join())
                        .as("%s on %s", session, server)
                        .isEqualTo(ledger.get(session)));
            }
        }
    }

    LongestCall longestCall() {
        return longestCall;
    }

    long sessions() {
        return sessions.get();
    }

    @Override
    public void close() {
        stopped = true;
        await().atMost(TIMEOUT.multipliedBy(5)).until(() -> callers.stream().noneMatch(Thread::isAlive));
    }
}
