package io.nexus.statemachine.rows;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.codec.LeaseUsageCodec;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.Claims;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.ListingMark;
import io.nexus.statemachine.model.SessionTiming;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link FormerRow} remembers of a lease that ended by inference, so that its session may still use the address.
 * Needs feature level 3.
 *
 * @param bng the BNG whose session Nexus took for ended
 * @param lease the lease with the sessions that it had
 * @param millis how long the address stays suspect
 * @param reservedMillis how long it goes only to its own line, even if the pool has no other
 * @param hasStrictHold the pool or the lease promises the address to its holder for the hold time
 * @param queuedMillis how long the lease outlasted the inference, because the restart was queued
 * @param withholding how long it goes only to its own user name; null if any other may get it as a last resort
 */
public record Suspicion(
        Cause cause,
        Bng bng,
        AllocationRow lease,
        long millis,
        long reservedMillis,
        boolean hasStrictHold,
        long queuedMillis,
        @Nullable Withholding withholding) {
    private static final int HAS_STRICT_HOLD = 0x01;
    private static final int IS_WITHHELD = 0x02;

    /** The inference. The order is part of the durable format. */
    public enum Cause {
        /** The session fell silent while its path delivered other reports. */
        MISSING_REPORTS,
        /** The session was kept for the whole of {@code silent_bng_max}. */
        SILENCE_LIMIT,
        /** A login or an imported session had no report. */
        NO_START,
        /** A Stop has ended the lease, but there is a sign of another session. At feature level 3, any Stop that is no proof. */
        PARTIAL_STOP,
        /** The BNG sent Accounting-On or Accounting-Off. */
        RESTART,
        /** The lease was restored or recovered, and lost writes may have renewed it or given its address away. */
        LOST_WRITES,
        /** An operator or API caller released the lease, which does not end its sessions. */
        RELEASED,
        /** Another BNG's claim has not lapsed. This cause and the following need feature level 4. */
        CLAIM_REMAINS,
        /** A BNG on the API let the lease expire while it kept calling. */
        NOT_RENEWED,
        /** A release without a token followed a repeated grant, so it may have been that of the earlier session. */
        UNPROVEN_RELEASE,
        /** All leases of a BNG on the API were released. */
        GATEWAY_RELEASED,
        /** The lease expired while its BNG on the API was silent. */
        SILENT_BNG,
        /** The BNG's session table lacks the address. */
        UNLISTED,
        /** Every known session has sent its Stop, but the last Stop was no proof. */
        UNPROVEN_STOP,
        /** The last Stop would have been proof with Nexus' Class. The user name keeps its hold. */
        STOP_WITHOUT_CLASS,
        /** Like UNPROVEN_STOP, soon after an outage in which the lease may have missed another session's Start. */
        STOP_AFTER_OUTAGE;

        private boolean isUnprovenStop() {
            return this == UNPROVEN_STOP || this == STOP_WITHOUT_CLASS || this == STOP_AFTER_OUTAGE;
        }

        /** True if the use has probably ended. Such an address goes before one whose end is only inferred. */
        public boolean isProbable() {
            return this == CLAIM_REMAINS
                    || this == NOT_RENEWED
                    || this == UNPROVEN_RELEASE
                    || this == UNLISTED
                    || isUnprovenStop();
        }

        /** True if the history warns for as long as the address is suspect. */
        public boolean warns() {
            return !isProbable() || this == STOP_AFTER_OUTAGE;
        }

        /** True if only the BNG's other accounting can show that a running session would have been heard. */
        public boolean needsAccounting() {
            return this == MISSING_REPORTS
                    || this == SILENCE_LIMIT
                    || this == NO_START
                    || this == PARTIAL_STOP
                    || this == RESTART;
        }

        /** True if a Stop has ended the lease. */
        public boolean isStop() {
            return this == PARTIAL_STOP || isUnprovenStop();
        }
    }

    public Suspicion(
            Cause cause,
            Bng bng,
            AllocationRow lease,
            long millis,
            long reservedMillis,
            boolean hasStrictHold,
            long queuedMillis) {
        this(cause, bng, lease, millis, reservedMillis, hasStrictHold, queuedMillis, null);
    }

    /** True if the deletion or shrink of the pool has to wait. */
    public boolean isAwaited() {
        return reservedMillis > 0
                || withholding != null
                || listedUntilMillis() > 0
                || lease.claims().has(Claim::isSynchronized)
                || !(isFromRelease() || cause == Cause.GATEWAY_RELEASED || cause.isProbable());
    }

    /** Returns the time until which a {@link ListingMark} keeps the address; 0 if it has none. */
    public long listedUntilMillis() {
        return lease.usage().markedUntilMillis();
    }

    /** True if nothing but claims makes the address suspect. */
    public boolean isOfClaims() {
        return bng.isOnApi();
    }

    public Suspicion withClaims(Claims claims, long millisMin, long reservedMillisMin) {
        return new Suspicion(
                cause,
                bng,
                lease.withClaims(claims),
                Math.max(millis, millisMin),
                Math.max(reservedMillis, reservedMillisMin),
                hasStrictHold,
                queuedMillis,
                withholding);
    }

    /**
     * True if the suspicion only makes the address go last once it is no longer withheld. The caller of a release expects the address
     * to be gone, so no deletion or shrink waits any longer, and the next lease of the address inherits no doubt.
     */
    public boolean isFromRelease() {
        return cause == Cause.RELEASED;
    }

    /** True if a report that disproves the restart has to reserve this address. */
    public boolean trustsRestart() {
        return cause == Cause.RESTART && reservedMillis == 0;
    }

    /** A report disproves silence whenever it was sent, but a Stop or a restart only if it was sent afterwards. */
    public boolean isDisprovedBy(long sentAtMillis, long endedAtMillis) {
        if (cause == Cause.UNLISTED && !isOfClaims()) {
            return false; // a listing has left this row, and no inference from the BNG's accounting
        }
        long roundingMillis = 2_000; // RADIUS counts whole seconds
        return (cause != Cause.RESTART && !cause.isStop())
                || sentAtMillis + roundingMillis >= endedAtMillis - queuedMillis;
    }

    /** Returns 1.5 report intervals, within which a live session shows itself. */
    public long answerMillis() {
        return answerMillis(false);
    }

    /**
     * Like {@link #answerMillis()}, for a {@link Withholding}. A session on the lease of a BNG that synchronizes takes over the lease's
     * lack of a deadline, which says nothing about its interval.
     */
    public long withholdingMillis() {
        return answerMillis(true);
    }

    private long answerMillis(boolean ignoresMissingDeadline) {
        long interval = lease.usage().sessions().isEmpty() ? lease.leaseMillis() / 3 : 0;
        for (AccountingSession session : lease.usage().sessions()) {
            if (session.isMark()) {
                continue;
            }
            long longest = (session.expiresAtMillis() - session.seenAtMillis()) / 3;
            // A service's reports move the deadline of a silent parent, which does not lengthen its interval.
            long grantedMillis = ignoresMissingDeadline && session.expiresAtMillis() == Claim.SYNCHRONIZED
                    ? lease.leaseMillis()
                    : Math.max(lease.leaseMillis(), session.expiresAtMillis() - lease.renewedAtMillis());
            SessionTiming timing = session.timing();
            boolean hasInterval =
                    timing.isMeasured() && timing.intervalMillis() > 0; // a gap across lost writes sets none
            interval = Math.max(interval, Math.min(longest, hasInterval ? timing.intervalMillis() : grantedMillis / 3));
        }
        return interval + interval / 2;
    }

    /** Reserves the address for its line until a live session has shown itself. */
    public Suspicion reserved() {
        return new Suspicion(
                cause,
                bng,
                lease,
                millis,
                Math.max(lease.claims().isNone() ? 1 : Math.max(1, reservedMillis), answerMillis()),
                hasStrictHold,
                queuedMillis,
                withholding);
    }

    /** True for the probable end that everyday Stops leave. */
    public boolean isFromUnprovenStop() {
        return cause.isUnprovenStop();
    }

    /** Returns the suspicion after a sign of another session, with which the end by a Stop is no longer probable. */
    public Suspicion withOtherSession() {
        return isFromUnprovenStop()
                ? new Suspicion(
                        Cause.PARTIAL_STOP,
                        bng,
                        lease,
                        millis,
                        reservedMillis,
                        hasStrictHold,
                        queuedMillis,
                        withholding)
                : this;
    }

    /** Withholds the address from now on for at least this long. The first argument is the time since the end of the lease. */
    public Suspicion withheldFor(long elapsedMillis, long owedMillis) {
        return owedMillis <= (withholding == null ? 0 : Math.max(0, withholding.untilMillis() - elapsedMillis))
                ? this
                : with(Withholding.starting(elapsedMillis, owedMillis));
    }

    public Suspicion with(@Nullable Withholding next) {
        return new Suspicion(cause, bng, lease, millis, reservedMillis, hasStrictHold, queuedMillis, next);
    }

    public Suspicion lasting(long totalMillis) {
        return new Suspicion(cause, bng, lease, totalMillis, reservedMillis, hasStrictHold, queuedMillis, withholding);
    }

    public Suspicion queuedFor(long elapsedMillis) {
        return new Suspicion(cause, bng, lease, millis, reservedMillis, hasStrictHold, elapsedMillis, withholding);
    }

    public Suspicion withoutStrictHold() {
        return new Suspicion(cause, bng, lease, millis, reservedMillis, false, queuedMillis, withholding);
    }

    public Suspicion withUsage(LeaseUsage usage, int incarnation, long seq) {
        return new Suspicion(
                cause,
                bng,
                lease.withUsage(usage, incarnation, seq),
                millis,
                reservedMillis,
                hasStrictHold,
                queuedMillis,
                withholding);
    }

    void write(ByteWriter out) {
        LeaseUsageCodec.writeBng(out.vint(cause.ordinal()), bng);
        out.bytes(lease.encode())
                .vint(millis)
                .vint(reservedMillis)
                .u8((hasStrictHold ? HAS_STRICT_HOLD : 0) | (withholding == null ? 0 : IS_WITHHELD))
                .vint(queuedMillis);
        if (withholding != null) {
            withholding.write(out);
        }
    }

    static Suspicion read(ByteReader in) {
        Cause cause = Cause.values()[in.vint(Cause.values().length - 1)];
        Bng bng = LeaseUsageCodec.readBng(in);
        AllocationRow lease = AllocationRow.decode(in.bytes());
        long millis = in.vint();
        long reservedMillis = in.vint();
        int flags = in.vint(HAS_STRICT_HOLD | IS_WITHHELD);
        return new Suspicion(
                cause,
                bng,
                lease,
                millis,
                reservedMillis,
                (flags & HAS_STRICT_HOLD) != 0,
                in.vint(),
                (flags & IS_WITHHELD) == 0 ? null : Withholding.read(in));
    }
}
