package io.nexus.statemachine.allocator.session;

import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.Suspicion.Cause;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Why the end of a lease is, or is not, proved. Only PROOF lets the address be held or free. Any other result leaves it
 * <em>suspect</em>: a session may still use it, so it is given out last. Among those, a <em>probable</em> end goes
 * before an <em>inferred</em> one. If several claims remain, the last constant that applies decides. Pure.
 */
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
    /** The Stop lacks only Nexus' Class. */
    STOP_WITHOUT_CLASS(Cause.STOP_WITHOUT_CLASS),
    /** The last known session has stopped, but a session that the lease does not list may use the address. */
    UNPROVEN_STOP(Cause.UNPROVEN_STOP),
    /** A node that was out of touch may have acknowledged the Start of another session. */
    STOP_AFTER_OUTAGE(Cause.STOP_AFTER_OUTAGE),
    /** Only up to feature level 3: the Stop may end only a part of the line's connection. */
    PARTIAL_STOP(Cause.PARTIAL_STOP),
    /** Only up to feature level 3: like STOP_AFTER_OUTAGE, but no probable end. */
    START_MAY_BE_MISSED(Cause.PARTIAL_STOP),
    /** The Stop is no proof, and the lease has dropped another session without proof. */
    UNPROVEN_STOP_IN_DOUBT(Cause.PARTIAL_STOP),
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
            case UNLISTED, UNLISTED_ONCE -> UNLISTED;
            case UNPROVEN_RELEASE -> UNPROVEN_RELEASE;
            case GATEWAY_RELEASED -> GATEWAY_RELEASED;
            case RELEASED -> RELEASED_IN_USE;
        };
    }

    /**
     * Judges an expiry by its RADIUS sessions. It is proof for a lease that has dropped none and lists none, and for a new
     * offer that no BNG was given.
     */
    public static EndEvidence ofExpiry(AllocationRow lease, SessionLiveness liveness) {
        if (lease.usage().hasImportedSession()) {
            return NO_START;
        }
        List<AccountingSession> own = liveness.withoutInference().ownSessions(lease);
        if (own.isEmpty() && liveness.hasDroppedSession(lease.usage())) {
            return MISSING_REPORTS;
        }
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
            case STOP_WITHOUT_CLASS, STOP_AFTER_OUTAGE, UNPROVEN_STOP, UNPROVEN_STOP_IN_DOUBT, START_MAY_BE_MISSED ->
                Math.max(liveness.remainingDoubtMillis(after), Math.min(leaseMillis, liveness.silenceMillis()));
            default -> liveness.silenceMillis();
        };
    }
}
