package io.nexus.cli.demo;

import io.nexus.api.client.ClientSettings;
import io.nexus.api.client.NexusClient;
import io.nexus.api.client.Outcome;
import io.nexus.api.client.gateway.Gateway;
import io.nexus.api.client.gateway.SessionLease;
import io.nexus.api.client.gateway.SyncingGateway;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.BngServiceGrpc;
import io.nexus.api.v1.RequestTableRequest;
import io.nexus.api.v1.SyncGatewayResponse;
import io.nexus.api.v1.TablePageResult;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Level;
import java.util.logging.Logger;

/** A BNG that uses gRPC and synchronizes its session table. It records its leases and any violation in the ledger. */
final class DemoBng implements AutoCloseable {
    static final String ID = "bng-grpc-1";
    static final String POOL = "demo-pppoe";

    /** Without a quorum, a call fails only after this time, so it also sets the length of the outage. */
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(6);

    private static final Duration TABLE_TIMEOUT = Duration.ofSeconds(60);
    private static final int IN_FLIGHT = 16;

    /** The field keeps the logger's level, because java.util.logging holds its loggers weakly. */
    private static final Logger GATEWAY_LOG = Logger.getLogger(SyncingGateway.class.getName());

    private final Ledger ledger;
    private final NexusClient client;
    private final SyncingGateway gateway;
    private final AtomicInteger ordersToEnd = new AtomicInteger();

    DemoBng(List<String> servers, Ledger ledger) {
        // The gateway warns when it cannot synchronize. The demo causes that on purpose, and prints it itself.
        GATEWAY_LOG.setLevel(Level.SEVERE);
        this.ledger = ledger;
        this.client = new NexusClient(ClientSettings.of(servers, CALL_TIMEOUT));
        this.gateway = Gateway.synchronizing(client, ID, List.of(), (lease, reason) -> {
            ordersToEnd.incrementAndGet();
            ledger.violation("Nexus told " + ID + " to end the session on " + lease + ": " + reason);
        });
    }

    /** Asks for the address of a new session. The lease must have no deadline, because this BNG never renews it. */
    CompletableFuture<Outcome<SessionLease>> connect(String subscriber) {
        AllocateRequest request = AllocateRequest.newBuilder()
                .setSubscriberId(subscriber)
                .setPoolId(POOL)
                .build();
        return gateway.allocate(request).whenComplete((outcome, thrown) -> {
            if (outcome instanceof Outcome.Success) {
                ledger.acknowledged(outcome.value().allocation());
                if (outcome.value().allocation().getExpiresAt() != 0) {
                    ledger.violation("the lease on " + outcome.value() + " has a deadline");
                }
            }
        });
    }

    void connectAll(List<String> subscribers) throws InterruptedException {
        ConcurrentCalls.Result result = ConcurrentCalls.run(
                subscribers, IN_FLIGHT, (subscriber, i) -> connect(subscriber).thenApply(Outcome::value), done -> {});
        if (result.failed() > 0) {
            ledger.violation(ID + " could not start " + result.failed() + " of its sessions");
        }
    }

    CompletableFuture<Outcome<SyncGatewayResponse>> synchronize() {
        return gateway.syncNow();
    }

    /** Uploads the session table, and returns Nexus' comparison of it with the leases. They must agree on every session. */
    TablePageResult uploadTable() throws InterruptedException {
        // The gateway's timer may answer the request first, so an attempt can end without a result.
        TablePageResult result = Polling.until(
                TABLE_TIMEOUT,
                this::tryToUploadTable,
                attempt -> !attempt.equals(TablePageResult.getDefaultInstance()));
        if (result.getAgreed() != sessions()) {
            ledger.violation("Nexus knew " + result.getAgreed() + " of the " + sessions() + " sessions of " + ID);
        }
        return result;
    }

    /** Nexus asks for a table only every 15 minutes, unless an operator requests one as this method does. */
    private TablePageResult tryToUploadTable() {
        RequestTableRequest request =
                RequestTableRequest.newBuilder().setGatewayId(ID).build();
        Outcome<SyncGatewayResponse> outcome = Outcome.of(client.ask(BngServiceGrpc.getRequestTableMethod(), request))
                .thenCompose(requested -> synchronize())
                .join();
        return outcome instanceof Outcome.Success ? outcome.value().getResult() : TablePageResult.getDefaultInstance();
    }

    int sessions() {
        return gateway.leases().size();
    }

    /** Counts how often Nexus has told the BNG to end a session. */
    int ordersToEnd() {
        return ordersToEnd.get();
    }

    /** Ends all sessions, and returns the number of leases that Nexus has released. */
    long releaseAll() throws InterruptedException {
        ConcurrentCalls.Result result = ConcurrentCalls.run(
                gateway.leases(),
                IN_FLIGHT,
                (lease, i) -> gateway.release(lease).thenApply(Outcome::value),
                done -> {});
        if (result.failed() > 0) {
            ledger.violation(ID + " could not release " + result.failed() + " of its leases");
        }
        return result.succeeded();
    }

    @Override
    public void close() {
        gateway.close();
        client.close();
    }
}
