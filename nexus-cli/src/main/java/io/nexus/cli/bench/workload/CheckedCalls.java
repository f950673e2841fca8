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
import io.nexus.cli.bench.verify.PoolBook;
import java.util.List;
import java.util.function.Consumer;

/**
 * Sends a call for one subscriber to the target node, checks the response against the pool's ledger and completes the
 * ticket. Pools are identified by their index. Thread-safe.
 */
final class CheckedCalls {
    private final List<PoolBook> books;
    private final Fleet.Target target;

    CheckedCalls(List<PoolBook> books, Fleet.Target target) {
        this.books = List.copyOf(books);
        this.target = target;
    }

    int pools() {
        return books.size();
    }

    PoolBook book(int pool) {
        return books.get(pool);
    }

    private Calls to(int pool, Ticket ticket) {
        return target.of(pool, ticket.number());
    }

    void allocate(int pool, int subscriber, long ttlSeconds, Ticket ticket, int kind) {
        allocate(pool, subscriber, ttlSeconds, ticket, kind, answer -> {});
    }

    /**
     * @param more receives the response before the ticket is completed
     */
    void allocate(int pool, int subscriber, long ttlSeconds, Ticket ticket, int kind, Consumer<AllocateResponse> more) {
        PoolBook book = books.get(pool);
        AllocateRequest request = AllocateRequest.newBuilder()
                .setSubscriberId(book.enter(subscriber))
                .setPoolId(book.pool())
                .setTtlSeconds(ttlSeconds)
                .build();
        to(pool, ticket)
                .allocate(
                        request,
                        answer -> {
                            book.granted(subscriber, answer.getAllocation());
                            more.accept(answer);
                            ticket.succeeded(kind);
                        },
                        failed(ticket, kind));
    }

    void renew(int pool, int subscriber, long ttlSeconds, Ticket ticket, int kind) {
        renew(pool, subscriber, ttlSeconds, "", ticket, kind);
    }

    /**
     * @param gateway the subscriber's new BNG, or empty to keep the current one
     */
    void renew(int pool, int subscriber, long ttlSeconds, String gateway, Ticket ticket, int kind) {
        PoolBook book = books.get(pool);
        RenewRequest request = RenewRequest.newBuilder()
                .setSubscriberId(book.enter(subscriber))
                .setPoolId(book.pool())
                .setTtlSeconds(ttlSeconds)
                .setGatewayId(gateway)
                .build();
        to(pool, ticket)
                .renew(
                        request,
                        answer -> {
                            book.granted(subscriber, answer.getAllocation());
                            ticket.succeeded(kind);
                        },
                        failed(ticket, kind));
    }

    void release(int pool, int subscriber, Ticket ticket, int kind) {
        PoolBook book = books.get(pool);
        ReleaseRequest request = ReleaseRequest.newBuilder()
                .setSubscriberId(book.enter(subscriber))
                .setPoolId(book.pool())
                .build();
        book.letGo(subscriber);
        to(pool, ticket).release(request, answer -> ticket.succeeded(kind), failed(ticket, kind));
    }

    /** Looks up a subscriber that holds an address throughout the call. */
    void lookup(int pool, int subscriber, Ticket ticket, int kind) {
        PoolBook book = books.get(pool);
        lookup(pool, book.name(subscriber), ticket, kind, found -> book.found(subscriber, found));
    }

    void lookupNobody(int pool, Ticket ticket, int kind) {
        String nobody = "nobody-" + ticket.number();
        lookup(pool, nobody, ticket, kind, found -> books.get(pool).nobody(nobody, found));
    }

    private void lookup(int pool, String name, Ticket ticket, int kind, Consumer<List<Allocation>> check) {
        LookupRequest request = LookupRequest.newBuilder()
                .setSubscriberId(name)
                .setPoolId(books.get(pool).pool())
                .build();
        to(pool, ticket).lookup(request, checked(check, ticket, kind), failed(ticket, kind));
    }

    /** Looks up the address of a subscriber that holds it throughout the call. */
    void lookupAddress(int pool, int subscriber, Ticket ticket, int kind) {
        PoolBook book = books.get(pool);
        lookupAddress(pool, book.address(subscriber), ticket, kind, found -> book.found(subscriber, found));
    }

    /** Looks up the default gateway, which is never allocated. A node confirms such a miss with the segment leader. */
    void lookupFreeAddress(int pool, Ticket ticket, int kind) {
        PoolBook book = books.get(pool);
        lookupAddress(pool, book.gateway(), ticket, kind, found -> book.nobody(book.gateway(), found));
    }

    private void lookupAddress(int pool, String ip, Ticket ticket, int kind, Consumer<List<Allocation>> check) {
        LookupByIPRequest request = LookupByIPRequest.newBuilder()
                .setIp(ip)
                .setSpace(books.get(pool).space())
                .build();
        to(pool, ticket).lookupByIp(request, checked(check, ticket, kind), failed(ticket, kind));
    }

    /**
     * Queries the history of an address that the subscriber held throughout the period.
     *
     * @param intervalsMax the maximum number of history entries that a correct response has
     */
    void whoHad(int pool, int subscriber, long fromMillis, long toMillis, int intervalsMax, Ticket ticket, int kind) {
        PoolBook book = books.get(pool);
        WhoHadRequest request = WhoHadRequest.newBuilder()
                .setIp(book.address(subscriber))
                .setSpace(book.space())
                .setFromMs(fromMillis)
                .setToMs(toMillis)
                .build();
        to(pool, ticket)
                .whoHad(
                        request,
                        answer -> {
                            book.had(subscriber, answer.getTenuresList(), intervalsMax);
                            ticket.succeeded(kind);
                        },
                        failed(ticket, kind));
    }

    private static Consumer<LookupResponse> checked(Consumer<List<Allocation>> check, Ticket ticket, int kind) {
        return answer -> {
            check.accept(answer.getAllocationsList());
            ticket.succeeded(kind);
        };
    }

    private static Consumer<Throwable> failed(Ticket ticket, int kind) {
        return failure -> ticket.failed(kind, FailureReason.of(failure));
    }
}
