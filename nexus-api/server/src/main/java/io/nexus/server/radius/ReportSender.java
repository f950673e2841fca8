package io.nexus.server.radius;

import static io.nexus.statemachine.allocator.session.Loops.any;

import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.cluster.error.Problems;
import io.nexus.server.radius.plan.NamedLeases;
import io.nexus.server.radius.plan.ReportPlan;
import io.nexus.server.radius.report.ReportObserver;
import io.nexus.server.radius.session.RadiusSessions;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.allocation.LineLeaseService;
import io.nexus.statemachine.command.Outcome.Reported;
import io.nexus.statemachine.model.Heartbeat;
import io.nexus.statemachine.model.LeaseMatch;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.SessionReport;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Proposes one accounting report to pools, and keeps each pool's result. Its caller runs one step at a time, so it needs no lock. */
final class ReportSender {
    private static final Reported NOTHING = new Reported(List.of(), List.of(), false, null, null);

    private final LineLeaseService leases;
    private final RadiusSessions records;
    private final ReportPlan plan;
    private final NamedLeases named;
    private final ReportObserver observer;
    private final CallContext context;
    private final Map<String, CompletableFuture<Reported>> sent = new LinkedHashMap<>();
    private boolean mayBeLate;

    ReportSender(
            LineLeaseService leases,
            RadiusSessions records,
            ReportPlan plan,
            NamedLeases named,
            ReportObserver observer,
            CallContext context) {
        this.leases = leases;
        this.records = records;
        this.plan = plan;
        this.named = named;
        this.observer = observer;
        this.context = context;
    }

    /** Does nothing if the pool has been sent the report, in whatever form. */
    void send(String poolId, SessionReport original) {
        if (!sent.containsKey(poolId)) {
            SessionReport report = mayBeLate ? original.withoutLoginClaim().withoutProofOfEnd() : original;
            sent.put(
                    poolId,
                    leases.submit(poolId, pool -> plan.command(pool, report, named), context)
                            .thenApply(outcome -> applied(poolId, (Reported) outcome.orElse(NOTHING))));
        }
    }

    /** A pool that has reported a match or a conflict keeps its result. */
    void sendAgain(String poolId, SessionReport report) {
        CompletableFuture<Reported> earlier = sent.get(poolId);
        if (earlier != null
                && earlier.join().matches().isEmpty()
                && earlier.join().conflicts().isEmpty()) {
            sent.remove(poolId, earlier);
        }
        send(poolId, report);
    }

    private Reported applied(String poolId, Reported reported) {
        reported.conflicts().forEach(conflict -> leases.reportConflict(poolId, conflict));
        PoolEntry pool = context.directory().byId(poolId);
        if (pool != null) {
            observer.applied(pool, named.byPool().getOrDefault(poolId, List.of()), plan.isOutdated(pool), reported);
            Heartbeat heartbeat = reported.heartbeat();
            if (heartbeat != null) {
                records.heartbeats()
                        .relay(leases, pool.instance(), plan.report(), heartbeat, records.nowMillis(), context);
            }
        }
        return reported;
    }

    /** If a pool remembers the session's Stop or has failed, the report may be late. It then claims and proves nothing in further pools. */
    void restrictIfLate() {
        mayBeLate = any(
                sent.values(),
                result -> result.isCompletedExceptionally() || result.join().isLate());
    }

    Set<String> poolIds() {
        return sent.keySet();
    }

    boolean hasSent() {
        return !sent.isEmpty();
    }

    boolean hasFailure() {
        return any(sent.values(), CompletableFuture::isCompletedExceptionally);
    }

    List<String> unavailablePoolIds() {
        return sent.entrySet().stream()
                .filter(entry -> hasFailedByOutage(entry.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static boolean hasFailedByOutage(CompletableFuture<Reported> result) {
        return result.handle((reported, thrown) -> thrown != null && UncommittedReports.isOutage(Problems.of(thrown)))
                .getNow(false);
    }

    /** Fails if any pool has failed. */
    CompletableFuture<List<Reported>> outcomes() {
        return Futures.all(List.copyOf(sent.values()));
    }

    /** The leases that the report has reached, once every pool has answered or failed. */
    CompletableFuture<List<LeaseMatch>> matches() {
        return Futures.successes(List.copyOf(sent.values())).thenApply(ReportSender::matchesOf);
    }

    static List<LeaseMatch> matchesOf(List<Reported> outcomes) {
        List<LeaseMatch> matches = new ArrayList<>();
        outcomes.forEach(outcome -> matches.addAll(outcome.matches()));
        return matches;
    }
}
