package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.Allocation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Sends the logins and reports of a BNG. Every user name has two lines. Sessions stay open
 * for many rounds and the nodes take turns, so in a rolling upgrade each build continues sessions that the other opened.
 */
final class RadiusLoad implements AutoCloseable {
    private static final Duration THINK_TIME = Duration.ofMillis(100);
    private static final int ROUNDS_MAX = 10_000;

    /** No session stops in the first rounds, so that a slow node's copy of a login does not arrive after the Stop. */
    private static final int LOGIN_ROUNDS = 12;

    /** A session on a line. Its number counts the line's logins. */
    private record Session(int line, int number, String address, String classValue) {}

    private final String name;
    private final RadiusTransport transport;
    private final Thread thread = new Thread(this::run, "radius-load");
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final AtomicLong rounds = new AtomicLong();
    private final LongestCall longestCall = new LongestCall();
    private final Lock pause = new ReentrantLock(true);
    private volatile boolean stopped;
    private volatile boolean throttled;

    // Only the thread uses these until it has ended or is paused.
    private final Deque<Session> online = new ArrayDeque<>();
    private int lines;

    /** Starts the load. Its name is that of the BNG, and the prefix of the user names. */
    RadiusLoad(String name, RadiusTransport transport) {
        this.name = name;
        this.transport = transport;
        thread.start();
    }

    private void run() {
        try {
            for (int round = 0; round < ROUNDS_MAX && !stopped; round++) {
                pause.lock();
                try {
                    online.add(logIn(lines++, 0));
                    if (round >= LOGIN_ROUNDS) {
                        continueSession(online.remove(), round);
                    }
                } finally {
                    pause.unlock();
                }
                rounds.incrementAndGet();
                LockSupport.parkNanos(THINK_TIME.toNanos() * (throttled ? 15 : 1));
            }
        } catch (IOException | InterruptedException | RuntimeException | AssertionError e) {
            failures.add(e.toString());
        }
    }

    private void continueSession(Session session, int round) throws IOException, InterruptedException {
        switch (round % 3) {
            case 0 -> {
                report("Interim-Update", session);
                online.add(session);
            }
            case 1 -> {
                Session redial = logIn(session.line, session.number + 1);
                assertThat(redial.address).as("redial of %s", session).isEqualTo(session.address);
                report("Stop", session);
                online.add(redial);
            }
            default -> report("Stop", session);
        }
    }

    private Session logIn(int line, int number) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        RadiusTransport.Accept accept = transport.logIn(attributes(line, number));
        longestCall.recordSince(startNanos);
        Session session = new Session(line, number, accept.address(), accept.classValue());
        assertThat(online)
                .as("other sessions on the address of %s", session)
                .noneMatch(other -> other.address.equals(session.address));
        report("Start", session);
        return session;
    }

    private void report(String type, Session session) throws IOException, InterruptedException {
        Map<String, String> attributes = attributes(session.line, session.number);
        attributes.put("Acct-Status-Type", type);
        attributes.put("Framed-IP-Address", session.address);
        attributes.put("Class", session.classValue);
        long startNanos = System.nanoTime();
        transport.report(attributes);
        longestCall.recordSince(startNanos);
    }

    private Map<String, String> attributes(int line, int number) {
        return new HashMap<>(Map.of(
                "User-Name",
                user(line),
                "NAS-Identifier",
                name,
                "NAS-IP-Address",
                "192.0.2.1",
                "NAS-Port-Id",
                "1/1/1:" + line,
                "ADSL-Agent-Circuit-Id",
                "circuit-" + line,
                "Acct-Session-Id",
                line + "-" + number));
    }

    private String user(int line) {
        return name + "-" + line / 2;
    }

    String name() {
        return name;
    }

    LongestCall longestCall() {
        return longestCall;
    }

    /** Waits for this many more rounds; fails if any packet has failed so far. */
    void awaitRounds(int count) {
        long target = Math.max(rounds.get(), LOGIN_ROUNDS) + count;
        await().atMost(Duration.ofMinutes(2)).until(() -> rounds.get() >= target || !failures.isEmpty());
        assertThat(failures).as("failed RADIUS packets").isEmpty();
    }

    /** A throttled load waits longer between its rounds, which leaves the CPU to a node that is starting. */
    void setThrottled(boolean throttled) {
        this.throttled = throttled;
    }

    /** Runs the check with no packet in flight. */
    void whilePaused(Runnable check) {
        pause.lock();
        try {
            check.run();
        } finally {
            pause.unlock();
        }
    }

    /** Checks, in a pause or after {@link #close}, that a node's replica has a lease for every open session and for no other. */
    void verifyOn(NexusClient node) {
        assertThat(failures).as("failed RADIUS packets").isEmpty();
        assertThat(online).extracting(Session::address).isNotEmpty().doesNotHaveDuplicates();
        List<String> leases = new ArrayList<>();
        for (int line = 0; line < lines; line += 2) {
            for (Allocation lease :
                    node.lookupBySubscriber(user(line), ReadAt.LOCAL).join().getAllocationsList()) {
                leases.add(lease.getSubscriberId() + " " + lease.getIp());
            }
        }
        assertThat(leases)
                .containsExactlyInAnyOrderElementsOf(online.stream()
                        .map(session -> user(session.line) + " " + session.address)
                        .toList());
    }

    @Override
    public void close() {
        stopped = true;
        await().atMost(RadiusTransport.TIMEOUT.multipliedBy(5)).until(() -> !thread.isAlive());
    }
}
