package io.nexus.statemachine.allocator.recovery;

import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.SessionPath;
import io.nexus.statemachine.model.SessionTiming;
import io.nexus.statemachine.model.TrafficCounters;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.ClockRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.LeaseBuilder;
import io.nexus.statemachine.rows.Suspicion;
import io.nexus.statemachine.rows.UnitRow;
import java.util.List;

/**
 * Moves restored rows back to the present if they come from a log that was far ahead of the real time. A one-hour lease
 * that was "renewed" next year then ends an hour after the restore. Its real renewal was earlier, so it does not end early.
 */
final class FutureRows {
    private FutureRows() {}

    static UnitRow redate(UnitRow row, long nowMillis) {
        if (row instanceof AllocationRow lease) {
            return redateLease(lease, nowMillis);
        }
        FormerRow former = (FormerRow) row;
        if (former.endedAtMillis() - nowMillis <= ClockRow.PLAUSIBLE_MILLIS_MAX) {
            return former;
        }
        Suspicion suspicion = former.suspicion();
        return new FormerRow(
                former.kind(),
                former.holder(),
                former.generation(),
                former.incarnation(),
                former.seq(),
                nowMillis,
                former.heldMillis(),
                former.restMillis(),
                suspicion == null
                        ? null
                        : new Suspicion(
                                suspicion.cause(),
                                suspicion.bng(),
                                redateLease(suspicion.lease(), nowMillis),
                                suspicion.millis(),
                                suspicion.reservedMillis(),
                                suspicion.hasStrictHold(),
                                suspicion.queuedMillis(),
                                suspicion.withholding()),
                former.isDecline());
    }

    private static AllocationRow redateLease(AllocationRow lease, long now) {
        long lead = lease.renewedAtMillis() - now;
        if (lead <= ClockRow.PLAUSIBLE_MILLIS_MAX) {
            return lease;
        }
        LeaseUsage usage = lease.usage();
        List<AccountingSession> sessions = usage.sessions().stream()
                .map(session -> redateSession(session, now))
                .toList();
        return new LeaseBuilder(lease)
                .since(Math.min(lease.allocatedAtMillis(), now))
                .attachedAt(Math.min(lease.attachedAtMillis(), now))
                .renewedAt(now)
                .expiresAt(
                        lease.expiresAtMillis() == 0 || lease.isSynchronized()
                                ? lease.expiresAtMillis()
                                : lease.expiresAtMillis() - lead)
                .usage(new LeaseUsage(
                        usage.binding(),
                        sessions,
                        Math.min(usage.inferredAtMillis(), now),
                        usage.importState(),
                        usage.claims()
                                .changing(
                                        claim -> claim.expiresAtMillis() < Claim.SYNCHRONIZED,
                                        claim -> claim.ended(Claim.End.NONE, now + claim.leaseMillis()))))
                .build();
    }

    /** The session loses what the wrong clock has measured: its login time, its interval and the BNG's clock offset. */
    private static AccountingSession redateSession(AccountingSession session, long now) {
        long lead = session.seenAtMillis() - now;
        if (lead <= 0) {
            return session;
        }
        SessionTiming old = session.timing();
        SessionTiming timing = new SessionTiming(
                0,
                0,
                Math.min(old.measuredAtMillis(), now),
                0,
                old.namesAddress(),
                old.hasUpdated(),
                old.hasTwin(),
                old.spannedBits(),
                old.displacedLine(),
                SessionPath.None.UNMEASURED,
                old.names(),
                old.rollbackLine(),
                old.rollbackWaitMillis(),
                TrafficCounters.NONE);
        return new AccountingSession(
                session.state(),
                session.bng(),
                session.id(),
                session.related(),
                session.login(),
                session.attempt(),
                session.links(),
                now,
                session.expiresAtMillis() - lead,
                timing);
    }
}
