package io.nexus.api.service.radius;

import static io.nexus.statemachine.allocator.session.Loops.any;

import io.nexus.api.service.access.CallContext;
import io.nexus.api.service.allocation.LineLeaseService;
import io.nexus.api.service.radius.packet.Subscriber;
import io.nexus.api.service.radius.plan.MissedSessions;
import io.nexus.api.service.radius.plan.NamedLeases;
import io.nexus.api.service.radius.plan.ReportPlan;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.LeaseMatch;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.SessionReport;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Decides at feature level 3 whether a Stop without Class is proof. At later levels it never is, so the node checks nothing. */
record Level3StopCheck(
        LineLeaseService leases,
        DroppedReports dropped,
        ReportPlan plan,
        NamedLeases named,
        ReportSender sender,
        CallContext context) {
    /**
     * Yields the report for the pools of its addresses. A Stop without Class loses its proof of the lease's end if the line may have
     * another session, by {@link MissedSessions}, {@link #mayPrecedeSuspension} or {@link #stopFirst}.
     */
    CompletableFuture<SessionReport> check(CompletableFuture<Subscriber> holderRows, SessionReport report) {
        Set<String> poolIds = named.byPool().keySet();
        String first = poolToStopFirst(poolIds);
        return holderRows
                .thenApply(holder -> new MissedSessions(plan.report(), holder, named).exist())
                .thenCombine(mayPrecedeSuspension(poolIds), Boolean::logicalOr)
                .thenApply(mayLeaveSession -> mayLeaveSession ? report.withoutProofOfEnd() : report)
                .thenCompose(stop -> first == null ? CompletableFuture.completedFuture(stop) : stopFirst(first, stop));
    }

    /** Yields true if a Start may have been dropped, and a pool's leader may not know yet, as just after its election. */
    private CompletableFuture<Boolean> mayPrecedeSuspension(Set<String> poolIds) {
        if (!dropped.mayAnyNodeDrop()) {
            return CompletableFuture.completedFuture(false);
        }
        List<PoolEntry> known = poolIds.stream()
                .map(context.directory()::byId)
                .filter(Objects::nonNull)
                .toList();
        return leases.isExpirySuspended(known).thenApply(isSuspended -> !isSuspended);
    }

    /**
     * Sends the Stop to one pool, and returns its form for the other named pools. If the line may still have a session in that
     * pool, the Stop must free no other address. A failure or a repeated Stop does not rule such a session out.
     */
    private CompletableFuture<SessionReport> stopFirst(String poolId, SessionReport stop) {
        sender.send(poolId, stop);
        return sender.outcomeIn(poolId)
                .thenApply(reported -> reported.isLate() || any(reported.matches(), LeaseMatch::isInUse))
                .exceptionally(thrown -> true)
                .thenApply(mayBeOnline -> mayBeOnline ? stop.withoutProofOfEnd() : stop);
    }

    /**
     * Returns the IPv4 pool that must answer a Stop without Class before the other named pools get it, or null if all get it at once.
     * The Start of the line's other session may have reached only the IPv4 lease.
     */
    private @Nullable String poolToStopFirst(Set<String> namedPoolIds) {
        if (namedPoolIds.size() < 2) {
            return null;
        }
        for (String poolId : namedPoolIds) {
            PoolEntry pool = context.directory().byId(poolId);
            if (pool != null && pool.spec().cidr().family() == Family.IPV4) {
                return poolId;
            }
        }
        return null;
    }
}
