package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nexus.api.client.ClientSecurity;
import io.nexus.api.client.NexusClient;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.Allocation;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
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
 * Sends the logins and reports of a BNG to the RADIUS routes over HTTPS. Every user name has two lines. Sessions stay open
 * for many rounds and the nodes take turns, so in a rolling upgrade each build continues sessions that the other opened.
 */
final class RadiusLoad implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration THINK_TIME = Duration.ofMillis(100);
    private static final int ROUNDS_MAX = 10_000;

    /** A session on a line. Its number counts the line's logins. */
    private record Session(int line, int number, String address, String classValue) {}

    private final List<String> nodes;
    private final String pool;
    private final String key;
    private final HttpClient client;
    private final Thread thread = new Thread(this::run, "radius-load");
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final AtomicLong rounds = new AtomicLong();
    private final Lock pause = new ReentrantLock(true);
    private volatile boolean stopped;

    // Only the thread uses these until it has ended.
    private final Deque<Session> online = new ArrayDeque<>();
    private int lines;
    private int requests;

    /** Starts the load. The nodes are HTTP addresses, and the settings have TLS and an API key. */
    RadiusLoad(List<String> nodes, String pool, ClientSecurity security) {
        this.nodes = nodes;
        this.pool = pool;
        this.key = security.apiKey().orElseThrow();
        this.client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(security.newSslContext().orElseThrow())
                .build();
        thread.start();
    }

    private void run() {
        try {
            for (int round = 0; round < ROUNDS_MAX && !stopped; round++) {
                pause.lock();
                try {
                    online.add(logIn(lines++, 0));
                    continueSession(online.remove(), round);
                } finally {
                    pause.unlock();
                }
                rounds.incrementAndGet();
                LockSupport.parkNanos(THINK_TIME.toNanos());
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
        JsonNode reply = JSON.readTree(post("access?pool_id=" + pool, attributes(line, number)));
        Session session = new Session(
                line,
                number,
                reply.requiredAt("/reply:Framed-IP-Address/value/0").asText(),
                reply.requiredAt("/reply:Class/value/0").asText());
        report("Start", session);
        return session;
    }

    private void report(String type, Session session) throws IOException, InterruptedException {
        Map<String, String> attributes = attributes(session.line, session.number);
        attributes.put("Acct-Status-Type", type);
        attributes.put("Framed-IP-Address", session.address);
        attributes.put("Class", session.classValue);
        post("accounting", attributes);
    }

    private static Map<String, String> attributes(int line, int number) {
        return new HashMap<>(Map.of(
                "User-Name",
                user(line),
                "NAS-Identifier",
                "radius-bng",
                "NAS-IP-Address",
                "192.0.2.1",
                "NAS-Port-Id",
                "1/1/1:" + line,
                "ADSL-Agent-Circuit-Id",
                "circuit-" + line,
                "Acct-Session-Id",
                line + "-" + number));
    }

    private static String user(int line) {
        return "radius-" + line / 2;
    }

    /** Like FreeRADIUS, it asks the next node after a connection error or a 5xx status. Like a BNG, it retransmits. */
    private String post(String route, Map<String, String> attributes) throws IOException, InterruptedException {
        String body = JSON.writeValueAsString(attributes);
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        String error = "";
        while (System.nanoTime() < deadline) {
            String node = nodes.get(requests++ % nodes.size());
            HttpRequest request = HttpRequest.newBuilder(URI.create("https://" + node + "/api/v1/radius/" + route))
                    .header("Authorization", "Bearer " + key)
                    .header("Content-Type", "application/json")
                    .timeout(TIMEOUT)
                    .POST(HttpRequest.BodyPublishers.ofString(body))
                    .build();
            try {
                HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
                if (response.statusCode() < 500) {
                    assertThat(response.statusCode())
                            .as("%s answers %s with %s", node, body, response.body())
                            .isLessThan(300);
                    return response.body();
                }
                error = response.body();
            } catch (IOException e) {
                error = e.toString();
            }
            LockSupport.parkNanos(THINK_TIME.toNanos() / 10);
        }
        throw new AssertionError("No node served " + body + ": " + error);
    }

    /** Waits for this many more rounds; fails if any packet has failed so far. */
    void awaitRounds(int count) {
        long target = rounds.get() + count;
        await().atMost(Duration.ofMinutes(2)).until(() -> rounds.get() >= target || !failures.isEmpty());
        assertThat(failures).as("failed RADIUS packets").isEmpty();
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

    /** Checks, after {@link #close}, that a node's replica has a lease for every open session and for no other. */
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
        await().atMost(TIMEOUT.multipliedBy(5)).until(() -> !thread.isAlive());
    }
}
