package io.nexus.cli.bench.workload;

import io.nexus.api.client.ClientSettings;
import io.nexus.api.client.NexusClient;
import io.nexus.api.client.Outcome;
import io.nexus.api.client.gateway.Gateway;
import io.nexus.api.client.gateway.SyncingGateway;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.BngServiceGrpc;
import io.nexus.api.v1.ListBngsRequest;
import io.nexus.api.v1.SyncGatewayResponse;
import io.nexus.cli.bench.fleet.FailureReason;
import io.nexus.cli.bench.fleet.Fleet;
import io.nexus.cli.bench.fleet.FleetNode;
import io.nexus.cli.bench.load.Job.Ticket;
import io.nexus.cli.bench.verify.PoolLedger;
import io.nexus.cli.bench.verify.Verification;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Simulated BNGs, each of which is the Java client's {@link SyncingGateway} with its own connections. They therefore
 * call, retry and send their tables exactly as real ones do. Thread-safe.
 */
final class SyncingGateways implements AutoCloseable {
    /** A node asks for the next call within this time only while it still needs something from the BNG. */
    private static final long BACKLOG_MILLIS = 1_000;

    private final Fleet fleet;
    private final List<PoolLedger> ledgers;
    private final List<NexusClient> clients = new ArrayList<>();
    private final List<SyncingGateway> gateways = new ArrayList<>();

    SyncingGateways(int count, Fleet fleet, Duration timeout, List<PoolLedger> ledgers, Verification verification) {
        this.fleet = fleet;
        this.ledgers = ledgers;
        List<String> servers = fleet.nodes().stream().map(FleetNode::grpc).toList();
        for (int i = 0; i < count; i++) {
            NexusClient client =
                    new NexusClient(ClientSettings.of(servers, timeout).withSecurity(fleet.security()));
            clients.add(client);
            gateways.add(Gateway.synchronizing(
                    client,
                    "bng-" + i,
                    List.of(),
                    (lease, reason) -> verification.violation("The cluster ends " + lease + " with " + reason)));
        }
    }

    int size() {
        return gateways.size();
    }

    /**
     * Starts the session with the given number. Consecutive numbers use the pools in turn, and every BNG uses all
     * pools.
     */
    void logIn(long number, Ticket ticket) {
        int pool = (int) (number % ledgers.size());
        int subscriber = (int) (number / ledgers.size());
        PoolLedger ledger = ledgers.get(pool);
        AllocateRequest request = AllocateRequest.newBuilder()
                .setSubscriberId(ledger.markUsed(subscriber))
                .setPoolId(ledger.pool())
                .build();
        var unused = gateways.get((subscriber + pool) % size())
                .allocate(request)
                .whenComplete((outcome, thrown) -> {
                    String failure = thrown == null ? failureOf(outcome) : FailureReason.of(thrown);
                    if (failure == null) {
                        ledger.recordAllocation(subscriber, outcome.value().allocation());
                        ticket.succeeded(0);
                    } else {
                        ticket.failed(0, failure.isEmpty() ? "NO_RESPONSE" : failure);
                    }
                });
    }

    private static @Nullable String failureOf(Outcome<?> outcome) {
        return outcome instanceof Outcome.Success
                ? null
                : outcome.fold(value -> "", Outcome.Rejected::reason, Outcome.NotDone::reason, Outcome.Unknown::reason);
    }

    /**
     * Makes all BNGs call at the same instant. Each future completes once its BNG has done what the response asks for.
     */
    List<CompletableFuture<Outcome<SyncGatewayResponse>>> callAll() {
        return gateways.stream().map(SyncingGateway::syncNow).toList();
    }

    /** Lets all BNGs call, and returns whether the cluster then wants nothing more from any, such as a second table. */
    boolean areSettled() {
        return callAll().stream()
                .map(CompletableFuture::join)
                .allMatch(outcome -> outcome instanceof Outcome.Success
                        && !outcome.value().getTableWanted()
                        && outcome.value().getAskedCount() == 0
                        && outcome.value().getNextCallMs() > BACKLOG_MILLIS);
    }

    /**
     * Counts the BNGs of which every segment has a complete table that was read after that time; 0 if no node answers.
     */
    long tablesSince(long unixMillis) {
        return fleet.admin()
                .ask(BngServiceGrpc.getListBngsMethod(), ListBngsRequest.getDefaultInstance())
                .thenApply(response -> response.getBngsList().stream()
                        .filter(bng -> bng.getSync().getLastTableMs() > unixMillis)
                        .count())
                .exceptionally(thrown -> 0L)
                .join();
    }

    /** Returns how many attempts of logins and pages the clients have repeated so far. */
    long retries() {
        return clients.stream()
                .mapToLong(client -> client.stats().calls().retries())
                .sum();
    }

    @Override
    public void close() {
        gateways.forEach(SyncingGateway::close);
        clients.forEach(NexusClient::close);
    }
}
