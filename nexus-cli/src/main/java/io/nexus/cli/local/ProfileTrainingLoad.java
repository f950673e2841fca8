package io.nexus.cli.local;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.LookupByIPRequest;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.RenewRequest;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Loads the nodes of a training run with leases, lookups and RADIUS over UDP and HTTP. From Java 25, the archive stores the method
 * profiles that this load produces, so a starting node need not collect them again before it compiles its hot paths.
 */
final class ProfileTrainingLoad {
    private static final Duration DURATION = Duration.ofSeconds(30);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int POOLS = 6;

    /** Keeps the pools from filling up on a fast machine. */
    private static final int MAX_SUBSCRIBERS = 100_000;

    private static final int SUBSCRIBERS_PER_ROUND = 32;

    /** A session's accounting takes seconds, so it continues during later rounds, for at most this many sessions. */
    private static final int ACCOUNTING_SESSIONS_MAX = 512;

    /** One subscriber in this many logs in over HTTP, and as many renew and release their leases. */
    private static final int VARIANT_INTERVAL = 4;

    private final List<EmbeddedNode> nodes;
    private final List<NexusClient> clients;
    private final ProxyTraining proxy;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private ProfileTrainingLoad(List<EmbeddedNode> nodes, ProxyTraining proxy) {
        this.proxy = proxy;
        this.nodes = nodes;
        this.clients = nodes.stream()
                .map(node -> new NexusClient(List.of(node.grpc()), TIMEOUT))
                .toList();
    }

    /** Before Java 25, the archive stores only classes, and one round of calls loads them all. */
    static Duration usefulDuration() {
        return Runtime.version().feature() >= 25 ? DURATION : Duration.ZERO;
    }

    /** Runs at least one round of calls. */
    static void run(List<EmbeddedNode> nodes, ProxyTraining proxy, Duration duration) throws IOException {
        ProfileTrainingLoad load = new ProfileTrainingLoad(nodes, proxy);
        try {
            load.createPools();
            load.serveSubscribers(duration);
        } catch (CompletionException e) {
            throw new IOException("A training call failed: " + e.getMessage(), e);
        } finally {
            load.clients.forEach(NexusClient::close);
        }
    }

    private void createPools() {
        for (int i = 0; i < POOLS; i++) {
            PoolSpec spec = PoolSpec.newBuilder()
                    .setId(pool(i))
                    .setCidr("10." + i + ".0.0/16")
                    .build();
            for (NexusClient client : clients) { // Idempotent. Afterwards, each node knows the pool.
                client.createPool(CreatePoolRequest.newBuilder().setSpec(spec).build())
                        .join();
            }
        }
    }

    private void serveSubscribers(Duration duration) {
        long end = System.nanoTime() + duration.toNanos();
        int served = 0;
        Deque<CompletableFuture<?>> accounting = new ArrayDeque<>();
        do {
            List<CompletableFuture<?>> round = new ArrayList<>();
            for (int i = 0; i < SUBSCRIBERS_PER_ROUND; i++, served++) {
                round.add(served % VARIANT_INTERVAL == 0 ? logIn(served) : lease(served));
                CompletableFuture<ProxyTraining.Session> login = proxy.logIn(nodeIndex(served), served, pool(served));
                round.add(login);
                accounting.addLast(login.thenCompose(proxy::account));
            }
            round.forEach(CompletableFuture::join);
            while (accounting.size() > ACCOUNTING_SESSIONS_MAX) {
                accounting.removeFirst().join();
            }
        } while (System.nanoTime() - end < 0 && served < MAX_SUBSCRIBERS);
        accounting.forEach(CompletableFuture::join);
    }

    private CompletableFuture<?> lease(int number) {
        NexusClient client = clients.get(nodeIndex(number));
        String subscriber = "subscriber-" + number;
        String pool = pool(number);
        CompletableFuture<?> found = client.allocate(AllocateRequest.newBuilder()
                        .setSubscriberId(subscriber)
                        .setPoolId(pool)
                        .build())
                .thenCompose(allocated -> client.lookupByIp(
                        LookupByIPRequest.newBuilder().setIp(allocated.getIp()).build()))
                .thenCompose(byAddress -> client.lookupBySubscriber(
                        LookupRequest.newBuilder().setSubscriberId(subscriber).build()));
        if (number % VARIANT_INTERVAL != 1) {
            return found;
        }
        return found.thenCompose(bySubscriber -> client.renew(RenewRequest.newBuilder()
                        .setSubscriberId(subscriber)
                        .setPoolId(pool)
                        .setTtlSeconds(7_200)
                        .build()))
                .thenCompose(renewed -> client.release(ReleaseRequest.newBuilder()
                        .setSubscriberId(subscriber)
                        .setPoolId(pool)
                        .build()));
    }

    private CompletableFuture<?> logIn(int number) {
        String routes = "http://" + nodes.get(nodeIndex(number)).http() + "/api/v1/radius/";
        String line = attribute("User-Name", "user-" + number) + "," + attribute("NAS-Identifier", "bng") + ","
                + attribute("Acct-Session-Id", "session-" + number);
        return post(routes + "access?pool_id=" + pool(number), line)
                .thenCompose(
                        accepted -> post(routes + "accounting", line + "," + attribute("Acct-Status-Type", "Start")));
    }

    private CompletableFuture<Void> post(String url, String attributes) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                .timeout(TIMEOUT)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("{" + attributes + "}"))
                .build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.ofString()).thenAccept(response -> {
            if (response.statusCode() / 100 != 2) {
                throw new IllegalStateException(url + " returned " + response.statusCode() + ": " + response.body());
            }
        });
    }

    private static String attribute(String name, String value) {
        return "\"" + name + "\":{\"type\":\"string\",\"value\":[\"" + value + "\"]}";
    }

    /** Every node gets every kind of call for every pool, so that the nodes also forward commands. */
    private int nodeIndex(int number) {
        return number / (POOLS * VARIANT_INTERVAL) % nodes.size();
    }

    private static String pool(int number) {
        return "training-" + number % POOLS;
    }
}
