package io.nexus.statemachine.allocator.radius;

import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.statemachine.allocator.lease.BngReleaseHandler;
import io.nexus.statemachine.allocator.session.DisplacedSessions;
import io.nexus.statemachine.allocator.session.LostMoveMatcher;
import io.nexus.statemachine.allocator.session.ReportMatcher;
import io.nexus.statemachine.allocator.session.ReportMatcher.Reference;
import io.nexus.statemachine.allocator.session.ReportRule;
import io.nexus.statemachine.allocator.session.UnboundLeases;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AccountingSession.State;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.LeaseUsage.Binding;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.model.SessionReport.Flag;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.LineKeys;
import io.nexus.statemachine.rows.UnitRow;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Finds the units that a report may concern, and compares their leases with it. The <em>candidates</em> are the units that the
 * packet names by address or Class, and the leases and suspect addresses of its user name. Lives for one command.
 */
final class ReportCandidates {
    private final PoolReport input;
    private final BatchTransaction transaction;
    private final PoolState pool;
    private final SessionReport report;
    private final ReportMatcher matcher;

    /** How the packet refers to each candidate, in ascending order of the units. */
    final Map<Long, Reference> references;

    /** A lease of the pool is the session's. */
    final boolean isKnown;

    /** Without an address, the packet singles out more than one lease. */
    final boolean isPortShared;

    /** A lease of the pool lists the session as open. */
    final boolean isSessionOpen;

    /** Without an address or Class, the packet fits the waiting logins of more than one lease. */
    final boolean fitsSeveralLogins;

    ReportCandidates(PoolReport input, BngReleaseHandler bngReleases) {
        this.input = input;
        this.transaction = input.transaction;
        this.pool = input.pool;
        this.report = input.command.report();
        this.matcher = input.rules.matcher();
        references = find(bngReleases);
        references.replaceAll((unit, reference) -> {
            UnitState unitState = transaction.unit(pool, unit);
            return unitState.isAllocated() ? matcher.refine(unitState.row(), reference) : reference;
        });
        isKnown = any(references.entrySet(), each -> {
            UnitState unit = transaction.unit(pool, each.getKey());
            return isOfSession(unit, each.getValue())
                    && !matcher.mayBeOfSimilarDroppedSession(unit.row(), each.getValue());
        });
        List<Long> fitting = filter(
                List.copyOf(references.keySet()),
                unit -> references.get(unit) == Reference.UNNAMED && fitsWithoutAddress(unit));
        isPortShared = fitting.size() > 1;
        fitsSeveralLogins = isPortShared
                && report.login() == 0
                && input.rules.claimsInOneLease()
                && filter(fitting, this::hasPendingLogin).size() > 1;
        isSessionOpen = references.containsValue(Reference.UNNAMED) && any(references.keySet(), this::listsSession);
    }

    private Map<Long, Reference> find(BngReleaseHandler bngReleases) {
        Map<Long, Reference> candidates = new TreeMap<>();
        for (Prefix prefix : input.named) {
            pool.plan().unitContaining(prefix).ifPresent(unit -> candidates.put(unit, Reference.NAMED));
        }
        boolean isReplaced = input.command.namesOthers() || !candidates.isEmpty();
        if (pool.isInside(input.command.taggedUnit())) {
            candidates.putIfAbsent(input.command.taggedUnit(), isReplaced ? Reference.REPLACED : Reference.TAGGED);
            if (!isReplaced && matcher.followsBundle()) {
                addLeasesOfBundle(candidates);
            }
        }
        // A shared user name may have many rows. A report that extends what it names need not read them.
        if (!report.subscriber().isEmpty() && (!isReplaced || report.is(Flag.STOP))) {
            List<UnitState> leases = input.rules.readsAllLines()
                    ? transaction.subscribers().rowsOf(pool, report.subscriber())
                    : transaction.subscribers().rowsLike(pool, report.subscriber(), () -> LineKeys.of(report));
            Reference ofSuspect =
                    isReplaced ? Reference.REPLACED : leases.size() == 1 ? Reference.ONLY_LEASE : Reference.UNNAMED;
            filter(leases, unit -> unit.suspicion() != null)
                    .forEach(unit -> candidates.putIfAbsent(unit.unit(), ofSuspect));
            leases.removeIf(unitState -> !isLineLease(unitState));
            boolean isOnly = leases.size() == 1
                    && (input.rules.readsAllLines()
                            || isReplaced
                            || !transaction.subscribers().isCrowded(pool, report.subscriber()));
            Reference unnamed = isOnly ? Reference.ONLY_LEASE : Reference.UNNAMED;
            leases.forEach(
                    unitState -> candidates.putIfAbsent(unitState.unit(), isReplaced ? Reference.REPLACED : unnamed));
        }
        if (pool.gatewayIds().hasCutoffs()) {
            candidates.keySet().forEach(unit -> bngReleases.applyCutoff(transaction.unit(pool, unit)));
        }
        return candidates;
    }

    /** A link's Class names the lease of its own login. That holder has the bundle's lease too, whatever name the link reports. */
    private void addLeasesOfBundle(Map<Long, Reference> candidates) {
        UnitRow tagged = transaction.unit(pool, input.command.taggedUnit()).currentRow();
        if (tagged != null) {
            for (UnitState unit :
                    transaction.subscribers().rowsLike(pool, tagged.holder().subscriber(), () -> LineKeys.of(report))) {
                if (isLineLease(unit) && matcher.isLinkOf(unit.row().usage().sessions())) {
                    candidates.putIfAbsent(unit.unit(), Reference.UNNAMED);
                }
            }
        }
    }

    static boolean isLineLease(UnitState unitState) {
        return unitState.isAllocated() && UnboundLeases.isOpenToRadius(unitState.row());
    }

    boolean isOfSession(UnitState unitState, Reference reference) {
        return isLineLease(unitState) && match(unitState, reference).matches();
    }

    ReportRule match(UnitState lease, Reference reference) {
        if (isOtherLineAfterLoss(lease, reference)) {
            return ReportRule.OTHER_LINE_AFTER_LOSS;
        }
        AllocationRow row = rowForReport(lease, reference);
        return mayBeOfForgottenUser(lease.row(), row, reference) || isOfForgottenLogin(lease, lease.row(), reference)
                ? ReportRule.NO_PROOF
                : matcher.match(row, reference);
    }

    /** True if a table or a reclaim has verified the lease since lost writes, and the report shows its address on another device. */
    private boolean isOtherLineAfterLoss(UnitState lease, Reference reference) {
        AllocationRow row = lease.row();
        return pool.lostWrites().isAvoiding()
                && (reference == Reference.NAMED || reference == Reference.TAGGED)
                && row.usage().binding() == null
                && !pool.lostWrites().isUnverified(row)
                && transaction.rules().lostMoves().ofReported(row, report) == LostMoveMatcher.Match.OTHER_LINE;
    }

    /**
     * True if the report shows a login that a restored lease has lost. The circuit may have a new subscriber by now, or the
     * address another line of its user name.
     *
     * @param row the unit's lease, or the ended lease of a suspect unit
     */
    boolean isOfForgottenLogin(UnitState unit, AllocationRow row, Reference reference) {
        return input.rules.revealsLostWrites()
                && (input.isRecovering || pool.lostWrites().isUnverified(unit.currentRow()))
                && reference == Reference.NAMED
                && row.type() != AllocType.PERMANENT
                && pool.reservations().claimantOf(unit.unit()) == null
                && matcher.mayBeOfSuccessor(row);
    }

    /** A new session under a new name is the renamed holder's, unless lost writes may have given the address to that name. */
    boolean mayBeOfForgottenUser(UnitRow stored, AllocationRow lease, Reference reference) {
        return pool.lostWrites().isUnverified(stored)
                && matcher.mayBeOfOtherUser(lease)
                && matcher.match(lease, reference) == ReportRule.SAME_LINE;
    }

    /** Returns the lease's row, bound to the line of a displaced session if the report comes from that line. */
    AllocationRow rowForReport(UnitState lease, Reference reference) {
        AllocationRow row = lease.row();
        if (!row.usage().hasDisplacedSession()) {
            return row;
        }
        AllocationRow rebound = row.withUsage(
                DisplacedSessions.bindToReporter(row.usage(), report), transaction.incarnation(), transaction.seq());
        return matcher.match(rebound, reference).matches() ? rebound : row;
    }

    private boolean listsSession(long unit) {
        UnitState lease = transaction.unit(pool, unit);
        return isOfSession(lease, Reference.UNNAMED)
                && any(
                        lease.row().usage().sessions(),
                        session -> session.state() == State.OPEN && matcher.isSameSession(session));
    }

    private boolean fitsWithoutAddress(long unit) {
        UnitState lease = transaction.unit(pool, unit);
        Binding binding = isOfSession(lease, Reference.UNNAMED)
                ? rowForReport(lease, Reference.UNNAMED).usage().binding()
                : null;
        return binding != null && matcher.singlesOut(binding.line(), Reference.UNNAMED, false);
    }

    private boolean hasPendingLogin(long unit) {
        return any(transaction.unit(pool, unit).row().usage().sessions(), AccountingSession::isPending);
    }
}
