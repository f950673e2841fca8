package io.nexus.server.radius.plan;

import static io.nexus.server.radius.plan.ReportPlan.areOfOneKind;
import static io.nexus.server.radius.plan.ReportPlan.usageOf;
import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.server.radius.packet.Subscriber;
import io.nexus.server.service.read.StoredUnit;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.LeaseMatch;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.model.SessionReport.Flag;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.Suspicion;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Searches a holder's rows in the local replica for the pools of a report's second round. A pool gets the report if it has a lease
 * that may be the line's, or such a <em>suspect address</em>: one whose lease has ended without proof. An instance serves one search.
 */
public final class ReplicaSearch {
    private final ReportPlan plan;
    private final SessionReport original;
    private final Subscriber holder;
    private final List<LeaseMatch> anchors;

    /** The pools in which a MAC address or circuit id has identified the line. */
    private final Set<String> poolsOfLine = new HashSet<>();

    public ReplicaSearch(ReportPlan plan, Subscriber holder, List<LeaseMatch> anchors) {
        this.plan = plan;
        this.original = plan.report();
        this.holder = holder;
        this.anchors = anchors;
    }

    public Map<String, SessionReport> reportsByPool() {
        Map<String, SessionReport> reports = plan.restrictClaims(
                reportsForLeases(),
                poolId -> poolsOfLine.contains(poolId) && plan.isOnlyOfItsKind(poolId, poolsOfLine));
        if (!original.is(Flag.STOP)) {
            // A login takes its line's latest suspect address, so that pool must be the one that permits the claim.
            List<StoredUnit> suspects =
                    new ArrayList<>(filter(holder.units(), unit -> unit.row().suspicion() != null));
            suspects.sort(Comparator.comparingLong(unit -> -((FormerRow) unit.row()).endedAtMillis()));
            suspects.forEach(suspect -> addReportForSuspect(suspect, reports));
        }
        return reports;
    }

    private Map<String, SessionReport> reportsForLeases() {
        Map<String, SessionReport> reports = new LinkedHashMap<>();
        for (StoredUnit unit : holder.leases()) {
            LeaseUsage usage = usageOf(unit);
            for (AccessLine line : usage.lines()) {
                SessionReport report = reportFor(line);
                if (report == null && plan.matcher().hasOnlyNewRemoteId(line, usage.sessions())) {
                    report = reportFor(original.line());
                }
                if (report == null && plan.matcher().isLinkOf(usage.sessions())) {
                    report = original.resolved(holder.id(), original.line(), 0, false);
                }
                if (report != null) {
                    reports.putIfAbsent(unit.pool().spec().id(), report);
                    if (identifies(line, report)) {
                        poolsOfLine.add(unit.pool().spec().id());
                    }
                }
            }
        }
        return reports;
    }

    /** The replica may lag behind a login that has taken the address back. */
    private void addReportForSuspect(StoredUnit unit, Map<String, SessionReport> reports) {
        Suspicion suspicion = Objects.requireNonNull(unit.row().suspicion());
        AccessLine line = suspicion.lease().usage().lines().get(0);
        SessionReport report = reportFor(line);
        if (report == null
                || any(holder.leases(), lease -> areOfOneKind(lease.pool(), unit.pool()) && plan.listsSession(lease))) {
            return;
        }
        String poolId = unit.pool().spec().id();
        if (identifies(line, report) && poolsOfLine.add(poolId) && plan.isOnlyOfItsKind(poolId, poolsOfLine)) {
            // This only permits the claim. A report with another line would miss the pool's lease.
            reports.remove(poolId, report.withoutLoginClaim());
            reports.putIfAbsent(poolId, report);
        } else {
            reports.putIfAbsent(
                    poolId, plan.isOnlyOfItsKind(poolId, reports.keySet()) ? report : report.withoutLoginClaim());
        }
    }

    /** Returns the report for a lease of this line; null if the lease is another line's. */
    private @Nullable SessionReport reportFor(AccessLine line) {
        for (LeaseMatch anchor : anchors) {
            if (anchor.binding().line().equals(line)) {
                return plan.resolved(anchor);
            }
        }
        if (anchors.isEmpty()) {
            return line.isContradictedBy(original.line()) ? null : original;
        }
        LeaseMatch first = anchors.get(0);
        if (line.isConfirmedBy(original.line())) {
            return original.resolved(first.subscriber(), original.line(), 0, first.isFirstReport());
        }
        return line.isContradictedBy(first.binding().line()) ? null : plan.resolved(first);
    }

    /** True if the packet has the line's MAC address or circuit id. A cloned MAC address on another port does not count. */
    private boolean identifies(AccessLine line, SessionReport report) {
        AccessLine reported = original.line();
        return (line.hasSameDevice(reported) && line.isConfirmedBy(report.line()))
                || AccessLine.agree(line.agentCircuit(), reported.agentCircuit());
    }
}
