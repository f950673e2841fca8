package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nexus.api.client.ClientSecurity;
import io.nexus.api.client.ClientSettings;
import io.nexus.api.client.NexusClient;
import io.nexus.api.client.Outcome;
import io.nexus.api.client.ReadAt;
import io.nexus.api.client.gateway.Gateway;
import io.nexus.api.client.gateway.SessionLease;
import io.nexus.api.client.gateway.SyncingGateway;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Allocation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;

/**
 * A BNG that synchronizes its session table during a rolling upgrade. Its gateway keeps calling while nodes restart, and so
 * has to fail over between the builds. Sessions stay open for several rounds, so each build continues those of the other.
 */
final class SyncingBng implements AutoCloseable {
    static final String ID = "syncing";
    static final String POOL = "synced";

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int LOGINS_PER_ROUND = 3;

    private final NexusClient client;
    private final SyncingGateway gateway;
    private final Function<String[], String> operator;
    private final Queue<String> orders = new ConcurrentLinkedQueue<>();
    private final Deque<SessionLease> online = new ArrayDeque<>();
    private int subscribers;

    /** @param operator runs a command with the admin's credentials, and returns its output */
    SyncingBng(List<String> servers, ClientSecurity security, Function<String[], String> operator) {
        this.operator = operator;
        client = new NexusClient(ClientSettings.of(servers, TIMEOUT).withSecurity(security));
        gateway = Gateway.synchronizing(client, ID, List.of(), (lease, reason) -> orders.add(lease + " " + reason));
    }

    /** Starts some sessions, ends the oldest, and sends a table, which must agree with the cluster. */
    void runRound() {
        for (int login = 0; login < LOGINS_PER_ROUND; login++) {
            online.add(succeeded(gateway.allocate(AllocateRequest.newBuilder()
                            .setSubscriberId(subscriber(subscribers++))
                            .setPoolId(POOL)
                            .build())
                    .join()));
        }
        succeeded(gateway.release(online.remove()).join());
        assertTableFindsNoDifference();
    }

    /** A table restores a lease that the cluster has lost, so only its figures show that loss. */
    private void assertTableFindsNoDifference() {
        succeeded(gateway.syncNow().join());
        long requestedAt = System.currentTimeMillis();
        JsonNode figures = await().atMost(TIMEOUT)
                .until(this::sendTable, sync -> sync.path("last_table_ms").asLong() >= requestedAt);

        assertThat(List.of("added", "removed", "conflicts"))
                .as("%s", figures)
                .allMatch(difference -> figures.required(difference).asLong() == 0);
        assertThat(figures.required("duplicate_id").asBoolean())
                .as("the builds take the BNG for two processes")
                .isFalse();
    }

    private JsonNode sendTable() throws IOException {
        assertThat(operator.apply(new String[] {"bng", "request-table", ID})).contains(ID);
        succeeded(gateway.syncNow().join());
        for (JsonNode sync : new ObjectMapper()
                .readTree(operator.apply(new String[] {"bng", "list", "-o", "json"}))
                .findValues("sync")) {
            if (sync.path("last_call_ms").asLong() > 0) { // the RADIUS BNGs are listed too, with zeros
                return sync;
            }
        }
        return new ObjectMapper().missingNode();
    }

    /** Checks that a node's replica has a lease without a deadline for every open session, and no other lease of the BNG. */
    void verifyOn(NexusClient node) {
        List<Allocation> leases = new ArrayList<>();
        for (int number = 0; number < subscribers; number++) {
            leases.addAll(node.lookupBySubscriber(subscriber(number), ReadAt.LOCAL)
                    .join()
                    .getAllocationsList());
        }
        assertThat(orders).as("orders to end a session").isEmpty();
        assertThat(leases).extracting(Allocation::getIp).isNotEmpty().doesNotHaveDuplicates();
        assertThat(leases).extracting(Allocation::getExpiresAt).containsOnly(0L);
        assertThat(leases.stream().map(SyncingBng::describe))
                .containsExactlyElementsOf(online.stream()
                        .map(lease -> describe(lease.allocation()))
                        .toList());
    }

    private static String describe(Allocation lease) {
        return lease.getSubscriberId() + " " + lease.getIp() + " generation " + lease.getGeneration();
    }

    private static String subscriber(int number) {
        return ID + "-" + number;
    }

    private static <T> T succeeded(Outcome<T> outcome) {
        assertThat(outcome).isInstanceOf(Outcome.Success.class);
        return outcome.value();
    }

    @Override
    public void close() {
        gateway.close();
        client.close();
    }
}
