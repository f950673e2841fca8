package io.nexus.cli.bench.workload;

import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.AllocateResponse;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.LookupByIPRequest;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.LookupResponse;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.RenewRequest;
import io.nexus.api.v1.WhoHadRequest;
import io.nexus.cli.bench.fleet.Calls;
import io.nexus.cli.bench.fleet.FailureReason;
import io.nexus.cli.bench.fleet.Fleet;
import io.nexus.cli.bench.load.Job.Ticket;
import io.nexus.cli.bench.verify.PoolLedger;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * Sends a call for one subscriber to the target node, checks the response against the pool's ledger and completes the
 * ticket. Pools are identified by their index. Thread-safe.
 */
final class CheckedCalls {
    private final List<PoolLedger> ledgers;
    private final Fleet.Target target;
    private final IntFunction<String> gatewayIds;

    CheckedCalls(List<PoolLedger> ledgers, Fleet.Target target) {
        this(ledgers, target, subscriber -> "");
    }

    /**
     * @param gatewayIds returns the gateway id that a subscriber's allocations and releases carry
     */
    CheckedCalls(List<PoolLedger> ledgers, Fleet.Target target, IntFunction<String> gatewayIds) {
        this.gatewayIds = gatewayIds;
        this.ledgers = List.copyOf(ledgers);
        this.target = target;
    }

    CheckedCalls via(Fleet.Target other) {
        return new CheckedCalls(ledgers, other, gatewayIds);
    }

    int pools() {
        return ledgers.size();
    }

    PoolLedger ledger(int pool) {
        return ledgers.get(pool);
    }

    private Calls route(int pool, Ticket ticket) {
        return target.of(pool, ticket.number());
    }

    void allocate(int pool, int subscriber, long ttlSeconds, Ticket ticket, int kind) {
        allocate(pool, subscriber, ttlSeconds, ticket, kind, response -> {});
    }

    /**
     * @param onResponse receives the response before the ticket is completed
     */
    void allocate(
            int pool, int subscriber, long ttlSeconds, Ticket ticket, int kind, Consumer<AllocateResponse> onResponse) {
        PoolLedger ledger = ledgers.get(pool);
        AllocateRequest request = AllocateRequest.newBuilder()
                .setSubscriberId(ledger.markUsed(subscriber))
                .setPoolId(ledger.pool())
                .setTtlSeconds(ttlSeconds)
                .setGatewayId(gatewayIds.apply(subscriber))
                .build();
        route(pool, ticket)
                .allocate(
                        request,
                        response -> {
                            ledger.recordAllocation(subscriber, response.getAllocation());
                            onResponse.accept(response);
                            ticket.succeeded(kind);
                        },
                        failed(ticket, kind));
    }

    void renew(int pool, int subscriber, long ttlSeconds, Ticket ticket, int kind) {
        renew(pool, subscriber, ttlSeconds, "", ticket, kind);
    }

    /**
     * @param bngId the subscriber's new BNG, or empty to keep the current one
     */
    void renew(int pool, int subscriber, long ttlSeconds, String bngId, Ticket ticket, int kind) {
        PoolLedger ledger = ledgers.get(pool);
        RenewRequest request = RenewRequest.newBuilder()
                .setSubscriberId(ledger.markUsed(subscriber))
                .setPoolId(ledger.pool())
                .setTtlSeconds(ttlSeconds)
                .setGatewayId(bngId)
                .build();
        route(pool, ticket)
                .renew(
                        request,
                        response -> {
                            ledger.recordAllocation(subscriber, response.getAllocation());
                            ticket.succeeded(kind);
                        },
                        failed(ticket, kind));
    }

    void release(int pool, int subscriber, Ticket ticket, int kind) {
        PoolLedger ledger = ledgers.get(pool);
        ReleaseRequest request = ReleaseRequest.newBuilder()
                .setSubscriberId(ledger.markUsed(subscriber))
                .setPoolId(ledger.pool())
                .setGatewayId(gatewayIds.apply(subscriber))
                .build();
        ledger.recordRelease(subscriber);
        route(pool, ticket).release(request, response -> ticket.succeeded(kind), failed(ticket, kind));
    }

    /** Looks up a subscriber that holds an address throughout the call. */
    void lookup(int pool, int subscriber, Ticket ticket, int kind) {
        PoolLedger ledger = ledgers.get(pool);
        lookup(pool, ledger.subscriberId(subscriber), ticket, kind, found -> ledger.checkLookup(subscriber, found));
    }

    void lookupUnknownSubscriber(int pool, Ticket ticket, int kind) {
        String unknownId = "nobody-" + ticket.number();
        lookup(pool, unknownId, ticket, kind, found -> ledgers.get(pool).checkMiss(unknownId, found));
    }

    private void lookup(int pool, String name, Ticket ticket, int kind, Consumer<List<Allocation>> check) {
        LookupRequest request = LookupRequest.newBuilder()
                .setSubscriberId(name)
                .setPoolId(ledgers.get(pool).pool())
                .build();
        route(pool, ticket).lookup(request, checked(check, ticket, kind), failed(ticket, kind));
    }

    /** Looks up the address of a subscriber that holds it throughout the call. */
    void lookupAddress(int pool, int subscriber, Ticket ticket, int kind) {
        PoolLedger ledger = ledgers.get(pool);
        lookupAddress(pool, ledger.address(subscriber), ticket, kind, found -> ledger.checkLookup(subscriber, found));
    }

    /** Looks up the default gateway, which is never allocated. A node confirms such a miss with the segment leader. */
    void lookupFreeAddress(int pool, Ticket ticket, int kind) {
        PoolLedger ledger = ledgers.get(pool);
        lookupAddress(pool, ledger.gateway(), ticket, kind, found -> ledger.checkMiss(ledger.gateway(), found));
    }

    private void lookupAddress(int pool, String ip, Ticket ticket, int kind, Consumer<List<Allocation>> check) {
        LookupByIPRequest request = LookupByIPRequest.newBuilder()
                .setIp(ip)
                .setSpace(ledgers.get(pool).space())
                .build();
        route(pool, ticket).lookupByIp(request, checked(check, ticket, kind), failed(ticket, kind));
    }

    /**
     * Queries the history of an address that the subscriber held throughout the period.
     *
     * @param intervalsMax the maximum number of history entries that a correct response has
     */
    void whoHad(int pool, int subscriber, long fromMillis, long toMillis, int intervalsMax, Ticket ticket, int kind) {
        PoolLedger ledger = ledgers.get(pool);
        WhoHadRequest request = WhoHadRequest.newBuilder()
                .setIp(ledger.address(subscriber))
                .setSpace(ledger.space())
                .setFromMs(fromMillis)
                .setToMs(toMillis)
                .build();
        route(pool, ticket)
                .whoHad(
                        request,
                        response -> {
                            ledger.checkHistory(subscriber, response.getTenuresList(), intervalsMax);
                            ticket.succeeded(kind);
                        },
                        failed(ticket, kind));
    }

    private static Consumer<LookupResponse> checked(Consumer<List<Allocation>> check, Ticket ticket, int kind) {
        return response -> {
            check.accept(response.getAllocationsList());
            ticket.succeeded(kind);
        };
    }

    private static Consumer<Throwable> failed(Ticket ticket, int kind) {
        return failure -> ticket.failed(kind, FailureReason.of(failure));
    }
}
