package io.nexus.statemachine.allocator.radius;

import io.nexus.statemachine.allocator.lease.AllocateHandler;
import io.nexus.statemachine.allocator.session.ReportRules;
import io.nexus.statemachine.allocator.session.SessionStates;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.LeaseClaims;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.StrictQuarantine;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.model.UserNames;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.UnitRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Allocates an address that accounting shows in use although it has no lease. Lives for one batch. */
public record AddressReclaimer(BatchTransaction transaction, AllocateHandler allocateHandler) {
    /** The rejections that reported use overrides: the address is in use already, so its hold or quarantine ends. */
    private static final Set<Reason> OVERRIDDEN =
            Set.of(Reason.ADDRESS_HELD, Reason.ADDRESS_QUARANTINED, Reason.ADDRESS_DECLINED);

    /** Allocates the unit to the reporting subscriber. Returns the rejection, or null if the unit has a lease now. */
    @Nullable
    Rejected reclaim(long commandId, UnitState unit, SessionReport report, long leaseSeconds, ReportRules rules) {
        return rules.protectsUnavailableAddresses()
                ? allocateOrQuarantine(commandId, unit, report, leaseSeconds)
                : allocate(allocateHandler, commandId, unit, report, leaseSeconds);
    }

    private @Nullable Rejected allocateOrQuarantine(
            long commandId, UnitState unit, SessionReport report, long leaseSeconds) {
        Rejected rejected = allocate(allocateHandler.forReports(), commandId, unit, report, leaseSeconds);
        if (rejected != null && rejected.reason() == Reason.ADDRESS_RESERVED) {
            // Like the lease of a silent BNG, the quarantine outlasts an outage. The session's Stop shortens it.
            long silenceMillis = transaction.guard().silenceMillis();
            FormerRow before = unit.former();
            FormerRow after =
                    quarantine(unit, identity(unit, report), TimeUnit.SECONDS.toMillis(leaseSeconds) + silenceMillis);
            if (before == null) {
                transaction.addFormer(unit, after);
            } else if (before.suspicion() != null || before.freeAtMillis() < after.freeAtMillis()) {
                transaction.setFormer(unit, before, after);
            }
        }
        return rejected;
    }

    /** Shortens the quarantine that the session caused to one lease time, within which any other user of the unit reports. */
    void stopped(UnitState unit, SessionReport report, long leaseSeconds) {
        FormerRow before = unit.former();
        Claimant claimant = unit.pool().reservations().claimantOf(unit.unit());
        if (before != null
                && before.kind().isStrictQuarantine()
                && claimant != null
                && !transaction
                        .rules()
                        .isClaimant(claimant, before.holder(), report.line().macOctets())
                && UserNames.areRelated(before.holder().subscriber(), report.subscriber())) {
            FormerRow after = quarantine(unit, before.holder(), TimeUnit.SECONDS.toMillis(leaseSeconds));
            if (after.freeAtMillis() < before.freeAtMillis()) {
                transaction.setFormer(unit, before, after);
            }
        }
    }

    /** A unit that is reserved for another subscriber can have no lease, so a quarantine keeps it from that subscriber. */
    private FormerRow quarantine(UnitState unit, Identity user, long millis) {
        return new FormerRow(
                StrictQuarantine.AFTER_CONFLICT,
                user,
                unit.pool().freeCausalLength(),
                transaction.incarnation(),
                transaction.seq(),
                transaction.clockMillis(),
                0,
                millis);
    }

    private @Nullable Rejected allocate(
            AllocateHandler handler, long commandId, UnitState unit, SessionReport report, long leaseSeconds) {
        PoolState pool = unit.pool();
        Command.Allocate allocate = new Command.Allocate(
                pool.instance(),
                identity(unit, report),
                report.line().macOctets(),
                pool.plan().prefix(unit.unit()),
                AllocType.SESSION,
                leaseSeconds,
                report.attachment());
        transaction.statics().onReport(unit, allocate.holder().subscriber());
        FormerRow overridden = null;
        FormerRow former = unit.former();
        if (former != null
                && handler.dryRun(allocate, pool) instanceof Rejected rejected
                && OVERRIDDEN.contains(rejected.reason())) {
            transaction.setFormer(unit, former, null);
            overridden = former;
        }
        // One report may name several units, and each lease needs a command id of its own.
        Outcome outcome = handler.allocate(Long.rotateLeft(commandId, Integer.SIZE) + unit.unit(), allocate, pool);
        if (outcome instanceof Rejected rejected) {
            return rejected;
        }
        UnitState lease = transaction.unit(pool, unit.unit());
        if (overridden != null && lease.isAllocated()) {
            inheritClaims(lease, overridden);
        }
        return lease.isAllocated()
                ? null
                : Rejected.because(Reason.NO_SUCH_ALLOCATION, "The lease that this report created earlier has ended.");
    }

    /**
     * Leases a disputed address to the other line's session when the holder's lease has ended. An address that is reserved
     * for another subscriber is quarantined instead.
     */
    public void handOver(BatchTransaction.DisputedUnit disputed) {
        List<AccountingSession> sessions = new ArrayList<>(disputed.sessions());
        AccountingSession heir = sessions.remove(sessions.size() - 1);
        Bng bng = heir.bng();
        String label = Stream.of(bng.name(), bng.ipv4(), bng.ipv6())
                .filter(part -> !part.isEmpty())
                .findFirst()
                .orElse("");
        Attachment attachment = new Attachment(label, "");
        SessionReport report = new SessionReport(
                Set.of(),
                heir.related(),
                bng,
                AccessLine.UNKNOWN,
                attachment.isPossible() ? attachment : Attachment.NONE,
                heir.id(),
                "",
                0,
                0,
                0,
                0,
                null);
        UnitState unit = transaction.unit(disputed.pool(), disputed.unit());
        long leaseSeconds = Math.max(1, TimeUnit.MILLISECONDS.toSeconds(heir.expiresAtMillis() - heir.seenAtMillis()));
        if (unit.isAllocated()
                || allocateOrQuarantine(~disputed.ended().commandId(), unit, report, leaseSeconds) != null) {
            return;
        }
        ReportedUseRecorder.onHandOver(transaction, unit, report);
        sessions.add(SessionStates.heir(heir));
        UnitState lease = transaction.unit(disputed.pool(), disputed.unit());
        LeaseUsage.Binding binding = new LeaseUsage.Binding(AccessLine.UNKNOWN, 1, false, 0, 0)
                .at(report.attachment().gateway());
        transaction.replace(
                lease,
                lease.row().withUsage(new LeaseUsage(binding, sessions), transaction.incarnation(), transaction.seq()));
        inheritClaims(lease, disputed.ended());
    }

    private void inheritClaims(UnitState lease, UnitRow former) {
        LeaseClaims claims = transaction.claims();
        claims.write(lease, claims.inheriting(lease.pool(), lease.row(), former).claims());
    }

    /** The last holder if the report may be its own; otherwise the first identity of the user name without a lease. */
    private Identity identity(UnitState unit, SessionReport report) {
        FormerRow former = unit.former();
        // A report without a name is the last holder's, unless lost writes may have given the address to another line.
        if (former != null
                && former.holder().duid().length == 0
                && ((former.kind().isForItsOwner() && !unit.pool().lostWrites().isUnverified(former))
                        || !report.subscriber().isEmpty())
                && UserNames.areRelated(former.holder().subscriber(), report.subscriber())
                && transaction.subscribers().find(unit.pool(), former.holder()) == null) {
            return former.holder();
        }
        String name = name(report);
        Identity identity = Identity.of(name);
        for (int probe = 0; transaction.subscribers().find(unit.pool(), identity) != null; probe++) {
            identity = report.line().identity(name, report.bng(), probe);
        }
        return identity;
    }

    static String name(SessionReport report) {
        return report.subscriber().isEmpty() ? "session:" + report.sessionId() : report.subscriber();
    }
}
