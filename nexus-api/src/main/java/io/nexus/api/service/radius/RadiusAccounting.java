package io.nexus.api.service.radius;

import io.nexus.api.error.Problem;
import io.nexus.api.service.access.Scope;
import io.nexus.api.service.access.Scoped;
import io.nexus.api.service.allocation.AllocationService;
import io.nexus.api.service.allocation.BngReleaseService;
import io.nexus.api.service.allocation.LineLeaseService;
import io.nexus.api.service.lookup.LookupService;
import io.nexus.api.service.pool.PoolService;
import io.nexus.api.service.radius.packet.RadiusPacket;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;

/**
 * Dispatches an Accounting-Request by its Acct-Status-Type and the cluster's feature level. Thread-safe, never blocks;
 * futures fail with {@link io.nexus.api.error.ProblemException}.
 */
public final class RadiusAccounting implements Scoped<RadiusAccounting> {
    private final LineLeaseService leases;
    private final SessionAccounting sessions;
    private final BngRestarts restarts;
    private final BaseLevelAccounting baseLevel;
    private final Scoped<RadiusAccounting> views;

    public RadiusAccounting(
            AllocationService allocations,
            LookupService lookups,
            PoolService pools,
            BngReleaseService bngReleases,
            RadiusSessions records,
            InstantSource clock) {
        this.leases = allocations.lineLeases();
        this.sessions = new SessionAccounting(leases, lookups, pools, records);
        this.restarts = new BngRestarts(leases, clock);
        this.baseLevel = new BaseLevelAccounting(allocations, lookups, pools, bngReleases, records, clock);
        this.views = scope -> new RadiusAccounting(
                allocations.within(scope),
                lookups.within(scope),
                pools.within(scope),
                bngReleases.within(scope),
                records.within(scope),
                clock);
    }

    @Override
    public RadiusAccounting within(Scope scope) {
        if (scope.isUnlimited()) {
            return this;
        }
        leases.requireAvailable();
        return views.within(scope);
    }

    /**
     * Status types that say nothing about addresses are acknowledged without an effect.
     *
     * @param space of the addresses in the packet; empty for the default space
     */
    public CompletableFuture<Void> report(RadiusPacket packet, String space, long deadlineNanos) {
        boolean tracksLines = leases.isAvailable();
        return switch (packet.text("Acct-Status-Type")) {
            case "Start", "1", "Interim-Update", "Alive", "3" ->
                tracksLines
                        ? sessions.report(packet, false, space, deadlineNanos)
                        : baseLevel.renew(packet.requireSubscriber(), space, deadlineNanos);
            case "Stop", "2" ->
                tracksLines
                        ? sessions.report(packet, true, space, deadlineNanos)
                        : baseLevel.stop(packet.requireSubscriber(), space, deadlineNanos);
            case "Accounting-On", "7", "Accounting-Off", "8" -> {
                if (!packet.isWholeBngRestart()) {
                    yield CompletableFuture.completedFuture(null);
                }
                yield tracksLines ? restarts.report(packet, deadlineNanos) : baseLevel.restart(packet, deadlineNanos);
            }
            case "" -> throw Problem.field("Acct-Status-Type", "is missing").exception();
            default -> CompletableFuture.completedFuture(null);
        };
    }
}
