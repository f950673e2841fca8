package io.nexus.api.service.radius.plan;

import static io.nexus.api.service.radius.plan.ReportPlan.areOfOneKind;
import static io.nexus.api.service.radius.plan.ReportPlan.usageOf;
import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.api.service.radius.packet.Subscriber;
import io.nexus.api.service.read.StoredUnit;
import io.nexus.statemachine.allocator.session.ReportMatcher;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.SessionReport;
import java.util.List;

/**
 * Finds the <em>missed sessions</em> of a Stop's line: those that one of its leases lists and another does not. For example, only
 * the prefix's lease lists the IPv6 session, because the IPv4 pool had no leader when that session started. Only feature level 3
 * needs this. Pure.
 */
public final class MissedSessions {
    private final SessionReport stop;
    private final ReportMatcher matcher;
    private final List<StoredUnit> namedLeases;
    private final List<StoredUnit> leasesOfLine;

    public MissedSessions(SessionReport stop, Subscriber holder, NamedLeases named) {
        this.stop = stop;
        this.matcher = new ReportMatcher(stop);
        this.namedLeases = filter(
                holder.leases(),
                lease -> any(
                        named.byPool().getOrDefault(lease.pool().spec().id(), List.of()), lease.prefix()::overlaps));
        this.leasesOfLine = filter(holder.leases(), this::mayBeOfLine);
    }

    /** True if a lease that the Stop names by address lacks another session of the line. */
    public boolean exist() {
        return any(namedLeases, lease -> mayBeOfLine(lease) && lacksSession(lease));
    }

    private boolean mayBeOfLine(StoredUnit lease) {
        LeaseUsage.Binding binding = usageOf(lease).binding();
        if (binding == null || binding.leases() <= 1) {
            return false;
        }
        AccessLine line = binding.line();
        return line.isConfirmedBy(stop.line())
                || any(usageOf(lease).sessions(), matcher::isSameSession)
                || any(namedLeases, named -> any(usageOf(named).lines(), line::isSameButForRemoteId))
                || (!line.isContradictedBy(stop.line())
                        && !AccessLine.differ(line.nasPort(), stop.line().nasPort()));
    }

    /** Without a MAC address or circuit id, a session that another lease of the same kind lists counts as another line's. */
    private boolean lacksSession(StoredUnit named) {
        List<StoredUnit> ofKind = filter(leasesOfLine, lease -> areOfOneKind(named.pool(), lease.pool()));
        List<StoredUnit> compared = stop.line().mac() != 0 || stop.line().agentCircuit() != 0 ? List.of(named) : ofKind;
        return leasesOfLine.stream()
                .filter(lease -> !areOfOneKind(named.pool(), lease.pool()))
                .flatMap(lease -> usageOf(lease).sessions().stream())
                .filter(session -> session.isReporting() && session.isAt(stop.bng()) && !matcher.isSameSession(session))
                .anyMatch(session -> !any(compared, lease -> lists(lease, session)));
    }

    private boolean lists(StoredUnit lease, AccountingSession session) {
        return any(usageOf(lease).sessions(), listed -> listed.id().equals(session.id()) && listed.isAt(stop.bng()));
    }
}
