package io.nexus.server.radius.disconnect;

import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.Problems;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.server.radius.LogLimiter;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.pool.PoolCommands;
import io.nexus.server.service.read.StoredUnit;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks BNGs to end sessions. It ends no lease: the address is in use until the BNG's Stop or release says otherwise.
 * Thread-safe; never blocks. Futures fail with a {@code ProblemException}.
 */
public final class DisconnectService {
    private static final Logger LOG = LoggerFactory.getLogger(DisconnectService.class);
    private static final long BACKGROUND_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final Result SESSION_GONE = new Result(Status.GONE, "The lease no longer lists the session.", 0);

    private final SessionFinder finder;
    private final DisconnectPlanner planner;
    private final Sender sender;
    private final CommandRouter router;
    private final LogLimiter unsentLog = new LogLimiter(Duration.ofSeconds(10));

    /** Exchanges a Disconnect-Request with a BNG. */
    @FunctionalInterface
    public interface Sender {
        /** Sends at once or fails, and sends nothing after the deadline, which is a {@link System#nanoTime} value. */
        CompletableFuture<Result> send(DisconnectPlan.Request request, long deadlineNanos);
    }

    /** How an attempt ended. The names are part of the API. */
    public enum Status {
        ACK,
        NAK,
        NO_RESPONSE,
        NOT_SENT,
        GONE,
        /** A BNG on the API learns of the order at its next renewal or SyncGateway call. */
        SCHEDULED
    }

    /**
     * The end of one attempt.
     *
     * @param errorCause 0 if the response had none
     */
    public record Result(Status status, String detail, int errorCause) {}

    /** Exactly one of a subscriber, an address in a space, and a page of a draining pool. */
    public record Selection(String subscriber, String ip, String space, String poolId, long fromUnit) {}

    /** A session, and what {@link #disconnect} would do with it now. */
    public record Planned(LeaseSession session, DisconnectPlan plan) {
        private boolean isVisible() {
            return session.isOwn() || plan instanceof DisconnectPlan.Request;
        }
    }

    /** The result of a dry run; see {@link SessionFinder.Page}. */
    public record PlannedPage(List<Planned> sessions, long nextUnit) {}

    public DisconnectService(SessionFinder finder, DisconnectPlanner planner, Sender sender, CommandRouter router) {
        this.router = router;
        this.finder = finder;
        this.planner = planner;
        this.sender = sender;
    }

    /** Lists the selected sessions, and sends nothing. */
    public CompletableFuture<PlannedPage> plan(Selection selection, CallContext context) {
        return find(selection, context)
                .thenApply(page -> new PlannedPage(
                        page.sessions().stream()
                                .map(session -> new Planned(session, planFor(session, context)))
                                .filter(Planned::isVisible)
                                .toList(),
                        page.nextUnit()));
    }

    private DisconnectPlan planFor(LeaseSession session, CallContext context) {
        return session.onApi() == null ? planner.plan(session, context.scope()) : session.onApi();
    }

    private CompletableFuture<SessionFinder.Page> find(Selection selection, CallContext context) {
        if (Stream.of(selection.subscriber, selection.ip, selection.poolId)
                        .filter(text -> !text.isEmpty())
                        .count()
                != 1) {
            return CompletableFuture.failedFuture(
                    Problem.field("subscriber_id", "Give exactly one of subscriber_id, ip and pool_id.")
                            .exception());
        }
        if (!selection.ip.isEmpty()) {
            return finder.atAddress(selection.ip, selection.space, context);
        }
        return selection.poolId.isEmpty()
                ? finder.ofSubscriber(selection.subscriber, context)
                : finder.inDrainingPool(selection.poolId, selection.fromUnit, context);
    }

    /** Sends the request for one session, if its lease still lists it. */
    public CompletableFuture<Result> disconnect(LeaseSession.SessionKey key, CallContext context) {
        return finder.withKey(key, context)
                .thenCompose(found -> context.confirmCredential().thenCompose(confirmed -> send(found, context)))
                .thenApply(result -> log(key, result));
    }

    /** Disconnects in the background a session whose address a newer login claims. */
    public void disconnectReplaced(StoredUnit lease, AccountingSession entry, CallContext context) {
        LeaseSession.SessionKey key = new LeaseSession(
                        lease.pool(), lease.prefix(), lease.row().holder().subscriber(), entry, true)
                .key();
        var unused = Futures.guarded(
                        () -> disconnect(key, context.withDeadline(System.nanoTime() + BACKGROUND_TIMEOUT_NANOS)))
                .whenComplete((result, thrown) -> {
                    if ((thrown != null || result.status == Status.NOT_SENT) && unsentLog.tryAcquire()) {
                        LOG.atWarn()
                                .addKeyValue("address", key.ip())
                                .addKeyValue("session", key.sessionId())
                                .addKeyValue(
                                        "cause",
                                        thrown == null
                                                ? result.detail
                                                : Problems.of(thrown).message())
                                .log(
                                        "A newer login claims a static address, but the earlier session got no Disconnect-Request");
                    }
                });
    }

    private CompletableFuture<Result> send(List<LeaseSession> found, CallContext context) {
        if (found.stream().noneMatch(listed -> new Planned(listed, planFor(listed, context)).isVisible())) {
            return CompletableFuture.completedFuture(SESSION_GONE);
        }
        // A login may be listed beside the open session that has its id.
        LeaseSession session = found.stream()
                .filter(listed -> !listed.entry().isPending())
                .findFirst()
                .orElse(found.get(0));
        DisconnectPlan plan = planFor(session, context);
        if (plan instanceof DisconnectPlan.RefuseRenewal refusal) {
            return schedule(session.pool().spec().id(), refusal, context);
        }
        return plan instanceof DisconnectPlan.Obstacle obstacle
                ? CompletableFuture.completedFuture(new Result(Status.NOT_SENT, obstacle.reason(), 0))
                : sender.send((DisconnectPlan.Request) plan, context.deadlineNanos());
    }

    private CompletableFuture<Result> schedule(String poolId, DisconnectPlan.RefuseRenewal plan, CallContext context) {
        String detail = plan.synchronizes()
                ? "The BNG learns of this at its next call, and keeps the address until it has answered."
                : plan.isPermanent()
                        ? "The BNG learns of this only at a renewal, and a permanent allocation has none. End the session on the BNG."
                        : "The BNG learns of this at its next renewal.";
        return Futures.either(
                new PoolCommands(router).submit(poolId, context.ids().next(), pool -> plan.command(), context),
                applied -> CompletableFuture.completedFuture(new Result(Status.SCHEDULED, detail, 0)),
                problem -> problem.reason() == Reason.NO_SUCH_ALLOCATION
                        ? CompletableFuture.completedFuture(SESSION_GONE)
                        : CompletableFuture.failedFuture(problem.exception()));
    }

    private static Result log(LeaseSession.SessionKey key, Result result) {
        if (result.status != Status.GONE && result.status != Status.NOT_SENT) {
            LOG.atInfo()
                    .addKeyValue("subscriber", key.subscriber())
                    .addKeyValue("address", key.ip())
                    .addKeyValue("bng", key.bng().describe())
                    .addKeyValue("session", key.sessionId())
                    .addKeyValue("result", result.status)
                    .addKeyValue("detail", result.detail)
                    .log(
                            result.status == Status.SCHEDULED
                                    ? "Scheduled the end of a session"
                                    : "Sent a Disconnect-Request");
        }
        return result;
    }
}
