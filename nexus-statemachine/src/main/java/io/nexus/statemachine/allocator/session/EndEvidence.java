package io.nexus.statemachine.allocator.session;

import io.nexus.crdt.Internal;
import io.nexus.statemachine.allocator.session.ReportMatcher.Reference;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.model.SessionReport.Flag;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.Suspicion.Cause;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Why the end of a lease is, or is not, proved. Only PROOF lets the address be held or free. Any other result leaves it
 * <em>suspect</em>: a session may still use it, so it is given out last. Among those, a <em>probable</em> end goes
 * before an <em>inferred</em> one. If several claims remain, the last constant that applies decides. Pure.
 */
@Internal
public enum EndEvidence {
    /** No session can still use the address. */
    PROOF(null),
    /** The BNG's session table lacks the address. */
    UNLISTED(Cause.UNLISTED),
    /** A BNG on the API has let the lease expire while it kept calling. */
    NOT_RENEWED(Cause.NOT_RENEWED),
    /** The BNG's release may have been that of an earlier session. */
    UNPROVEN_RELEASE(Cause.UNPROVEN_RELEASE),
    /** Another BNG has a live claim. */
    CLAIM_REMAINS(Cause.CLAIM_REMAINS),
    /** The Stop does not name the address, so it may end only the session of another address family. */
    ADDRESS_NOT_NAMED(Cause.PARTIAL_STOP),
    /** The Stop ends a service, or a link of a bundle whose size is unknown. */
    PART_OF_CONNECTION(Cause.PARTIAL_STOP),
    /** The node has seen a sign of another session of the line, which this lease may not list. */
    OTHER_SESSION_SEEN(Cause.PARTIAL_STOP),
    /** A node that was out of touch may have acknowledged the Start of another session. A Class attribute rules that out. */
    START_MAY_BE_MISSED(Cause.PARTIAL_STOP),
    /** The Stop ends its own session, but the lease has dropped another without proof. */
    EARLIER_DOUBT(Cause.PARTIAL_STOP),
    /** The lease has expired, and its login or imported session has never reported. */
    NO_START(Cause.NO_START),
    /** The lease has expired, because its session fell silent while its BNG reported. */
    MISSING_REPORTS(Cause.MISSING_REPORTS),
    /** The lease has expired after {@code silent_bng_max}. */
    SILENCE_LIMIT(Cause.SILENCE_LIMIT),
    /** An operator or API caller has released a lease that a session may use. */
    RELEASED_IN_USE(Cause.RELEASED),
    /** All leases of a BNG on the API were released, although a standby may have its sessions. */
    GATEWAY_RELEASED(Cause.GATEWAY_RELEASED),
    /** The lease has expired while its BNG on the API was silent. */
    SILENT_BNG(Cause.SILENT_BNG);

    private final @Nullable Cause cause;

    EndEvidence(@Nullable Cause cause) {
        this.cause = cause;
    }

    /** Returns the cause that a suspect address stores; null for PROOF. */
    public @Nullable Cause cause() {
        return cause;
    }

    /**
     * Judges the Stop of a lease's last listed session.
     *
     * @param after the lease's usage without that session
     * @param leaseMillis the time within which a live session reports
     */
    public static EndEvidence ofStop(
            ReportRules rules,
            Reference reference,
            AllocationRow before,
            LeaseUsage after,
            SessionLiveness liveness,
            long leaseMillis) {
        SessionReport stop = rules.report;
        boolean hasParent = !stop.parentId().isEmpty() && !stop.parentId().equals(stop.sessionId());
        if (reference != Reference.NAMED) {
            return ADDRESS_NOT_NAMED;
        } else if (stop.is(Flag.SERVICE) || (hasParent && stop.links() == 0)) {
            return PART_OF_CONNECTION;
        } else if (rules.hasNodeSeenOtherSession()) {
            return OTHER_SESSION_SEEN;
        } else if (!stop.is(Flag.HAS_TAGGED_LEASE) && liveness.mayHaveMissedStart(before, leaseMillis)) {
            return START_MAY_BE_MISSED;
        }
        return liveness.isInDoubt(after) ? EARLIER_DOUBT : PROOF;
    }

    public boolean isProbable() {
        return cause != null && cause.isProbable();
    }

    /** Judges a claim that its BNG has not released when the lease ends. */
    public static EndEvidence ofClaim(Claim claim, ClaimLiveness liveness) {
        if (claim.state() == Claim.State.OFFERED || liveness.isSettled(claim)) {
            return PROOF;
        }
        return switch (claim.end()) {
            case NONE -> liveness.isLive(claim) ? CLAIM_REMAINS : liveness.isCalling(claim) ? NOT_RENEWED : SILENT_BNG;
            case UNLISTED -> UNLISTED;
            case UNPROVEN_RELEASE -> UNPROVEN_RELEASE;
            case GATEWAY_RELEASED -> GATEWAY_RELEASED;
            case RELEASED -> RELEASED_IN_USE;
        };
    }

    /** Judges an expiry by its RADIUS sessions. It is proof for a lease without any, and for a new offer that no BNG was given. */
    public static EndEvidence ofExpiry(AllocationRow lease, SessionLiveness liveness) {
        if (lease.usage().hasImportedSession()) {
            return NO_START;
        }
        List<AccountingSession> own = liveness.withoutInference().ownSessions(lease);
        if (own.isEmpty()
                || (lease.stage().isOffer() && own.get(0).state() == AccountingSession.State.PENDING_CREATOR)) {
            return PROOF;
        }
        AccountingSession last = own.get(own.size() - 1);
        return liveness.isOverLimit(last) ? SILENCE_LIMIT : last.isPending() ? NO_START : MISSING_REPORTS;
    }

    /** Judges a release through the API, which ends no RADIUS session. */
    public static EndEvidence ofRelease(AllocationRow lease, SessionLiveness liveness) {
        LeaseUsage usage = lease.usage();
        boolean mayBeInUse = usage.isInUse(session -> true)
                || usage.hasImportedSession()
                || (usage.binding() != null && liveness.isInDoubt(usage));
        return mayBeInUse && !lease.stage().isOffer() ? RELEASED_IN_USE : PROOF;
    }

    /** Returns how long the address stays suspect. After a Stop that ends its own session, only the other doubts remain. */
    public long suspectMillis(LeaseUsage after, SessionLiveness liveness, long leaseMillis) {
        return switch (this) {
            case EARLIER_DOUBT -> liveness.remainingDoubtMillis(after);
            case START_MAY_BE_MISSED ->
                Math.max(liveness.remainingDoubtMillis(after), Math.min(leaseMillis, liveness.silenceMillis()));
            default -> liveness.silenceMillis();
        };
    }
}
