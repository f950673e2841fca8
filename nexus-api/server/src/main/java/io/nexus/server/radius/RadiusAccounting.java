package io.nexus.server.radius;

import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.cluster.error.Problem;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.radius.report.RadiusCounters;
import io.nexus.server.radius.session.RadiusSessions;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.allocation.LineLeaseService;
import io.nexus.server.service.lookup.LookupService;
import io.nexus.server.service.pool.PoolService;
import io.nexus.server.service.read.ReplicaFreshness;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;

/**
 * Dispatches an Accounting-Request by its Acct-Status-Type. Thread-safe, never blocks; futures fail with
 * {@link io.nexus.cluster.error.ProblemException}.
 */
public final class RadiusAccounting {
    private final SessionReports reports;
    private final BngRestarts restarts;
    private final ReplicaFreshness replicas;
    private final UncommittedReports uncommitted;
    private final DroppedReports dropped;

    public RadiusAccounting(
            LineLeaseService leases,
            LookupService lookups,
            PoolService pools,
            RadiusSessions records,
            InstantSource clock,
            RadiusCounters counters,
            DroppedReports dropped) {
        this.restarts = new BngRestarts(leases, clock, counters::restarted);
        this.reports = new SessionReports(leases, lookups, pools, records, counters, dropped);
        this.replicas = pools.replicaFreshness();
        this.uncommitted = new UncommittedReports(leases, pools);
        this.dropped = dropped;
    }

    /**
     * Status types that say nothing about addresses are acknowledged without an effect.
     *
     * @param space of the addresses in the packet; empty for the default space
     */
    public CompletableFuture<Void> report(RadiusPacket packet, String space, CallContext context) {
        return report(packet, space, false, context);
    }

    /** Like {@link #report(RadiusPacket, String, CallContext)}, but can leave Accounting-On and Accounting-Off without an effect. */
    public CompletableFuture<Void> report(
            RadiusPacket packet, String space, boolean ignoresRestarts, CallContext context) {
        return switch (packet.text("Acct-Status-Type")) {
            case "Start", "1", "Interim-Update", "Alive", "3" -> startOrUpdate(packet, space, context);
            case "Stop", "2" -> reports.report(packet, true, space, context);
            case "Accounting-On", "7", "Accounting-Off", "8" ->
                !ignoresRestarts && packet.isWholeBngRestart()
                        ? restart(packet, context)
                        : CompletableFuture.completedFuture(null);
            case "" -> throw Problem.field("Acct-Status-Type", "is missing").exception();
            default -> CompletableFuture.completedFuture(null);
        };
    }

    private CompletableFuture<Void> startOrUpdate(RadiusPacket packet, String space, CallContext context) {
        return Futures.guarded(() -> reports.report(packet, false, space, context))
                .whenComplete((done, thrown) -> {
                    if (thrown != null) {
                        dropped.recordFailure(thrown);
                    }
                });
    }

    private CompletableFuture<Void> restart(RadiusPacket packet, CallContext context) {
        replicas.requirePoolOrRecentCatalogue(context.directory().all());
        return restarts.report(packet, context);
    }

    /** Returns the rule for reports whose commit is late or has failed. */
    public UncommittedReports uncommitted() {
        return uncommitted;
    }

    /** Returns the record of drops. A transport adds the reports that it never passes to {@link #report}. */
    public DroppedReports dropped() {
        return dropped;
    }
}
