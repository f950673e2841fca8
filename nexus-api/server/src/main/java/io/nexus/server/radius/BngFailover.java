package io.nexus.server.radius;

import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.cluster.error.Problem;
import io.nexus.server.radius.plan.FailoverPlan;
import io.nexus.server.radius.plan.LoginPlan;
import io.nexus.server.radius.session.LeaseSource;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.bng.FailedBngRelease;
import io.nexus.server.service.bng.FailoverEvidence;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.read.StoredUnit;
import io.nexus.statemachine.command.FailoverCommand;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.BngRow;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Handles a login whose subscriber has a lease at another BNG: carries out its {@link FailoverPlan}, and explains its refusal. */
final class BngFailover {
    /** A pool records a refusal at most this often for each BNG, so that retrying routers cause few writes. */
    private static final long REFUSAL_PRECISION_MILLIS = 10_000;

    private BngFailover() {}

    /** Returns the login to go on with, once its pools know whether the other BNGs have failed. Refuses a login that must wait. */
    static CompletableFuture<LineLogin> prepare(LineLogin login, CallContext context) {
        if (!login.leases().detectsFailovers()) {
            return CompletableFuture.completedFuture(login);
        }
        FailoverPlan guess = new FailoverPlan(login.request(), login.plan());
        if (guess.isEmpty()) {
            return CompletableFuture.completedFuture(login);
        }
        // Routers that dial at the same moment, or through other nodes, must see each other's departures.
        return submitIfPossible(login, guess.departures(), context)
                .thenCompose(done -> login.caughtUp(guess.poolsToAwait(), step(context)))
                .thenCompose(fresh -> decide(fresh, context));
    }

    private static CompletableFuture<LineLogin> decide(LineLogin login, CallContext context) {
        FailoverPlan plan = new FailoverPlan(login.request(), login.plan());
        FailoverPlan.Wait wait = plan.waitsFor();
        if (wait != null) {
            throw new LoginRefusedException(waiting(wait, login.request()), login);
        }
        List<String> markedPools =
                plan.marks().stream().flatMap(mark -> poolIdOf(mark, context)).toList();
        return submit(login, plan.marks(), context).thenCompose(done -> login.caughtUp(markedPools, step(context)));
    }

    /** The refusal is final, because a BNG that gets no answer may take the server for dead. The router dials again. */
    private static Problem waiting(FailoverPlan.Wait wait, LoginPlan.Request request) {
        return Problem.of(
                Reason.ADDRESS_TAKEN,
                "%s is leased to this user at %s, which may have failed. Nexus waits up to %d seconds for evidence, so"
                        + " that the router can keep its address when it dials again. If the refusals go on and that BNG has"
                        + " failed, run `%s`.",
                wait.lease().prefix(),
                describe(wait.bng()),
                FailoverEvidence.WAIT_MILLIS_MAX / 1_000,
                release(wait.lease(), wait.bng(), request));
    }

    /** Fails with the problem. If the subscriber's only lease is at another BNG, it names that BNG, and records the refusal for the alerts. */
    static <T> CompletableFuture<T> refuse(LineLogin login, LeaseSource source, Problem problem, CallContext context) {
        LoginPlan.Request request = login.request();
        List<StoredUnit> leases = LoginPlan.in(source, request.subscriber().leases());
        boolean mayBeCause = leases.size() == 1
                && (problem.reason() == Reason.POOL_EXHAUSTED || problem.reason() == Reason.SUBSCRIBER_LIMIT);
        BngRow row = !mayBeCause
                ? null
                : FailoverPlan.otherBngsOf(leases.get(0), request)
                        .map(bng ->
                                request.directory().bngIn(leases.get(0).pool().instance(), bng))
                        .filter(Objects::nonNull)
                        .reduce((earlier, later) -> later)
                        .orElse(null);
        if (row == null) {
            return CompletableFuture.failedFuture(problem.exception());
        }
        StoredUnit lease = leases.get(0);
        String message = lease.prefix() + " is leased to this user at " + describe(row.bng())
                + ". If that BNG has failed, run `"
                + release(lease, row.bng(), request)
                + "`. " + problem.message();
        boolean isNews = login.leases().detectsFailovers()
                && request.nowMillis() - row.failover().refusedAtMillis() >= REFUSAL_PRECISION_MILLIS;
        List<FailoverCommand> note =
                isNews ? List.of(new FailoverCommand.NoteRefusal(lease.pool().instance(), row.bng())) : List.of();
        return submitIfPossible(login, note, context)
                .thenCompose(done -> CompletableFuture.failedFuture(
                        new Problem(problem.reason(), message, problem.field(), problem.retryAfter()).exception()));
    }

    /** Returns the command that releases the BNG's leases, or only this lease if another BNG has the same name. */
    private static String release(StoredUnit lease, Bng bng, LoginPlan.Request request) {
        PoolDirectory directory = request.directory();
        Stream<Bng> withLeases = directory.all().stream()
                .flatMap(pool -> directory.bngsIn(pool.instance()).stream())
                .map(BngRow::bng);
        Stream<Bng> others =
                Stream.concat(Stream.of(request.identity().bng()), withLeases).filter(other -> !other.mayBe(bng));
        return FailedBngRelease.command(bng, others).orElseGet(() -> OwnSessionRefusal.release(lease));
    }

    private static String describe(Bng bng) {
        return bng.isAnonymous() ? "the BNG at " + bng.source() : "BNG " + bng.describe();
    }

    /** The login does not depend on these commands, and its next attempt repeats one that has failed. */
    private static CompletableFuture<Boolean> submitIfPossible(
            LineLogin login, List<FailoverCommand> commands, CallContext context) {
        return commands.isEmpty()
                ? CompletableFuture.completedFuture(true)
                : submit(login, commands, step(context)).handle((done, thrown) -> thrown == null);
    }

    private static CompletableFuture<?> submit(LineLogin login, List<FailoverCommand> commands, CallContext context) {
        return Futures.all(commands.stream()
                .flatMap(command ->
                        poolIdOf(command, context).map(id -> login.leases().submit(id, pool -> command, context)))
                .toList());
    }

    /** Returns nothing if the pool has been deleted. */
    private static Stream<String> poolIdOf(FailoverCommand command, CallContext context) {
        PoolEntry pool = context.directory().byInstance(command.instance());
        return pool == null ? Stream.of() : Stream.of(pool.spec().id());
    }

    /** A segment without a leader must leave time for the login itself. */
    private static CallContext step(CallContext context) {
        return context.withDeadline(Futures.partialDeadline(context.deadlineNanos(), 4));
    }
}
