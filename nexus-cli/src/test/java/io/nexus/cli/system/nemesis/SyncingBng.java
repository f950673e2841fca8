package io.nexus.cli.system.nemesis;

import io.nexus.api.client.ClientSettings;
import io.nexus.api.client.NexusClient;
import io.nexus.api.client.Outcome;
import io.nexus.api.client.ReadAt;
import io.nexus.api.client.gateway.Gateway;
import io.nexus.api.client.gateway.SessionLease;
import io.nexus.api.client.gateway.SyncingGateway;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.LookupResponse;
import io.nexus.api.v1.ReleaseResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A BNG that uses a real {@link SyncingGateway} as docs/guides/java-client.md describes, and records its sessions in a
 * {@link GatewayHistory}. Each method waits for its calls, which end within the client's timeout. Thread-safe.
 */
final class SyncingBng implements AutoCloseable {
    static final String POOL_FULL = "logins that failed with POOL_EXHAUSTED";
    static final String LOST_RELEASES = "releases that never reached the cluster";

    /** Exceeds what the load needs, but is so low that a few lookups reach it. */
    private static final int CALLS_IN_FLIGHT_MAX = 8;

    private final String id;
    private final String pool;
    private final GatewayHistory history;
    private final NexusClient client;
    private final SyncingGateway gateway;

    /** A session that has started and not yet ended. */
    record Session(SyncingBng bng, String subscriber, SessionLease lease) {}

    SyncingBng(String id, String pool, ClientSettings settings, GatewayHistory history) {
        this.id = id;
        this.pool = pool;
        this.history = history;
        this.client = new NexusClient(settings.withUnderWayMax(CALLS_IN_FLIGHT_MAX));
        this.gateway = Gateway.synchronizing(client, id, List.of(), history::toldToEnd);
    }

    String id() {
        return id;
    }

    /** Returns the new session, or empty if the login was refused or got no answer. */
    Optional<Session> logIn(String subscriber) {
        long requestedNanos = System.nanoTime();
        Outcome<SessionLease> outcome = gateway.allocate(AllocateRequest.newBuilder()
                        .setSubscriberId(subscriber)
                        .setPoolId(pool)
                        .build())
                .join();
        if (outcome instanceof Outcome.Success) {
            history.started(id, subscriber, outcome.value(), requestedNanos);
            return Optional.of(new Session(this, subscriber, outcome.value()));
        }
        history.count(
                outcome instanceof Outcome.Rejected<SessionLease> rejected
                        ? "logins that failed with " + rejected.reason()
                        : "logins that got no answer");
        return Optional.empty();
    }

    /** Stops using the address, and then releases it. */
    void hangUp(Session session) {
        history.ended(session.lease());
        Outcome<ReleaseResponse> outcome = gateway.release(session.lease()).join();
        if (outcome instanceof Outcome.NotDone) {
            history.count(LOST_RELEASES);
        }
    }

    /**
     * Hangs up while lookups keep the client at its limit of calls in flight. Unless a lookup ends just then, the release fails
     * with CLIENT_BUSY and is never sent, so that only a table can end the lease.
     */
    void hangUpAndLoseRelease(Session session) {
        List<CompletableFuture<Outcome<LookupResponse>>> lookups = new ArrayList<>();
        while (client.stats().underWay() < CALLS_IN_FLIGHT_MAX && lookups.size() < 4 * CALLS_IN_FLIGHT_MAX) {
            lookups.add(
                    Outcome.of(client.lookupByIp(session.lease().allocation().getIp(), ReadAt.OWNER)));
        }
        hangUp(session);
        lookups.forEach(CompletableFuture::join);
    }

    /** Calls {@code SyncGateway} without waiting for the gateway's timer, and sends the table if the cluster wants it. */
    void synchronize() {
        if (!(gateway.syncNow().join() instanceof Outcome.Success)) {
            history.count("failed attempts to synchronize");
        }
    }

    @Override
    public void close() {
        gateway.close();
        client.close();
    }
}
