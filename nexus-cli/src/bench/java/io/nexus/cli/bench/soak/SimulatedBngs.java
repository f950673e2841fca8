package io.nexus.cli.bench.soak;

import io.nexus.cli.bench.rivals.login.BngRequests;
import io.nexus.cli.bench.rivals.login.PppoeSession;
import io.nexus.cli.bench.rivals.login.PppoeSubscriber;
import io.nexus.cli.bench.rivals.login.Subscribers;
import io.nexus.cli.bench.verify.PoolLedger;
import io.nexus.cli.bench.verify.Verification;
import io.nexus.server.radius.transport.codec.RadiusMessage;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Holds the sessions of all BNGs, sends their requests, and checks that no two running sessions have one address. Each
 * line of the {@link AddressPlan} has at most one exchange in progress, during which it is <em>busy</em>. Thread-safe.
 */
final class SimulatedBngs {
    /** One turn in this many ends its session. With a turn every 15 minutes, the mean session lasts a day. */
    static final int TURNS_PER_SESSION = 97;

    private static final long BUSY_POLL_MILLIS = 10;

    /** Sends a request. The result is empty after a timeout or an Access-Reject. */
    interface Transport {
        CompletableFuture<Optional<RadiusMessage>> send(int bng, RadiusMessage request);
    }

    private final AddressPlan plan;
    private final Transport transport;
    private final Verification verification;
    private final AtomicReferenceArray<PppoeSubscriber> subscribers;
    private final AtomicReferenceArray<@Nullable PppoeSession> sessions;
    private final AtomicIntegerArray busy;
    /** Maps the index of an address to the line that uses it, plus 1. */
    private final AtomicIntegerArray holders;

    private final AtomicInteger online = new AtomicInteger();
    private final AtomicInteger nextSubscriber;

    SimulatedBngs(AddressPlan plan, Transport transport, Verification verification) {
        this.plan = plan;
        this.transport = transport;
        this.verification = verification;
        this.subscribers = new AtomicReferenceArray<>(plan.lines());
        this.sessions = new AtomicReferenceArray<>(plan.lines());
        this.busy = new AtomicIntegerArray(plan.lines());
        this.holders = new AtomicIntegerArray(plan.pools() * plan.poolSize());
        this.nextSubscriber = new AtomicInteger(plan.lines());
        List<String> pools =
                IntStream.range(0, plan.pools()).mapToObj(Subscribers::poolName).toList();
        for (int line = 0; line < plan.lines(); line++) {
            subscribers.set(line, new PppoeSubscriber(line, pools.get(plan.pool(line)), plan.bng(line), 0));
        }
    }

    int online() {
        return online.get();
    }

    /** Sends an Access-Request and a Start for a line without a session. */
    CompletableFuture<Void> logIn(int line) {
        return releaseAfter(line, dial(line));
    }

    /** Sends only a Start, with an address that Nexus has not allocated. */
    CompletableFuture<Void> announceExisting(int line) {
        return releaseAfter(
                line,
                start(
                        line,
                        new PppoeSession(
                                subscribers.get(line),
                                plan.existingAddress(line),
                                List.of(),
                                System.currentTimeMillis())));
    }

    /**
     * Gives the next line its turn, unless it is busy. Most turns send an Interim-Update. The others send a Stop, after which
     * the same subscriber and a new one log in alternately. A line whose login has failed tries again.
     */
    void takeTurn(long turn) {
        int line = (int) (turn % plan.lines());
        if (busy.compareAndSet(line, 0, 1)) {
            var unused = releaseAfter(line, exchangeOf(turn, line));
        }
    }

    private CompletableFuture<Void> exchangeOf(long turn, int line) {
        PppoeSession session = sessions.get(line);
        if (session == null) {
            return dial(line);
        }
        if (turn % TURNS_PER_SESSION != 0) {
            return report(line, BngRequests.interimUpdate(session, System.currentTimeMillis()));
        }
        end(line);
        if (turn % 2 == 0) {
            subscribers.set(
                    line,
                    new PppoeSubscriber(
                            nextSubscriber.getAndIncrement(),
                            session.subscriber().pool(),
                            plan.bng(line),
                            0));
        }
        return report(line, BngRequests.stop(session, System.currentTimeMillis()))
                .thenCompose(done -> dial(line));
    }

    /** Ends a BNG's sessions without Stops. Each of its lines stays busy until {@link #logIn} has finished. */
    void powerOff(int bng) throws InterruptedException {
        // Take all idle lines first. Waiting line by line would trail the turns, which keep making the next line busy.
        int[] busyLines = plan.linesOf(bng)
                .filter(line -> !busy.compareAndSet(line, 0, 1))
                .toArray();
        for (int line : busyLines) {
            acquire(line);
        }
        plan.linesOf(bng).forEach(this::end);
    }

    /** Sends an Accounting-On, and returns whether it was answered. */
    boolean powerOn(int bng) {
        PppoeSubscriber any = subscribers.get(plan.linesOf(bng).findFirst().orElseThrow());
        return transport
                .send(bng, BngRequests.accountingOn(any, System.currentTimeMillis()))
                .join()
                .isPresent();
    }

    /** Waits for the exchanges in progress. Later turns do nothing. */
    void drain() throws InterruptedException {
        for (int line = 0; line < plan.lines(); line++) {
            acquire(line);
        }
    }

    private void acquire(int line) throws InterruptedException {
        while (!busy.compareAndSet(line, 0, 1)) {
            TimeUnit.MILLISECONDS.sleep(BUSY_POLL_MILLIS);
        }
    }

    private CompletableFuture<Void> releaseAfter(int line, CompletableFuture<Void> exchange) {
        return exchange.whenComplete((done, thrown) -> {
            if (thrown != null) {
                verification.violation("The client failed on line " + line + ": " + thrown);
            }
            busy.set(line, 0);
        });
    }

    private CompletableFuture<Void> dial(int line) {
        PppoeSubscriber subscriber = subscribers.updateAndGet(line, PppoeSubscriber::redialing);
        return transport.send(subscriber.bng(), BngRequests.access(subscriber)).thenCompose(accept -> {
            Optional<PppoeSession> session = accept.flatMap(message -> PppoeSession.accepted(subscriber, message))
                    .filter(accepted -> plan.isInPoolOf(line, accepted.address()));
            if (accept.isPresent() && session.isEmpty()) {
                verification.violation(
                        subscriber.userName() + " was accepted without an address of " + subscriber.pool());
            }
            return session.isPresent() ? start(line, session.get()) : CompletableFuture.completedFuture(null);
        });
    }

    private CompletableFuture<Void> start(int line, PppoeSession session) {
        verification.countResponse();
        int holder = holders.compareAndExchange(plan.index(session.address()), 0, line + 1);
        if (holder != 0) {
            verification.violation(PoolLedger.formatAddress(session.address()) + " was allocated to both "
                    + subscribers.get(holder - 1).userName() + " and "
                    + session.subscriber().userName());
        }
        sessions.set(line, session);
        online.incrementAndGet();
        return report(line, BngRequests.start(session));
    }

    private void end(int line) {
        PppoeSession session = sessions.getAndSet(line, null);
        if (session != null) {
            holders.compareAndSet(plan.index(session.address()), line + 1, 0);
            online.decrementAndGet();
        }
    }

    private CompletableFuture<Void> report(int line, RadiusMessage request) {
        return transport.send(plan.bng(line), request).thenAccept(response -> {});
    }
}
