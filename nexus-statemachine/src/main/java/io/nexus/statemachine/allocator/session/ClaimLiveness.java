package io.nexus.statemachine.allocator.session;

import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.rows.BngRow;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Decides how long a {@link Claim} of one pool counts. Pure.
 *
 * <ol>
 *   <li>Until its deadline the claim is <em>live</em>, and keeps all other subscribers from the address.
 *   <li>It has then <em>lapsed</em>. A BNG that is cut off may keep its session, so the claim leaves the address suspect.
 *   <li>It is <em>settled</em> a lease time later if its BNG has kept calling without reclaiming the address. Otherwise, or if
 *       somebody else has ended it, it is settled after {@code silent_bng_max}.
 * </ol>
 *
 * <p>A probable end is judged again after one lease time, because the BNG may have been cut off just after it. A release that is
 * no proof waits for two, because the session that it may have ended has not reached its deadline.
 *
 * @param bngs returns the pool's row for a BNG
 * @param deadlines returns a claim's deadline, with the time that it gets back from clock steps
 */
public record ClaimLiveness(
        long nowMillis, long silenceMillis, Function<Bng, @Nullable BngRow> bngs, ToLongFunction<Claim> deadlines) {
    /** Stands in for the lease time of a permanent allocation. */
    public static final long DEFAULT_LEASE_MILLIS = 3_600_000;

    public boolean isLive(Claim claim) {
        return claim.end() == Claim.End.NONE && nowMillis < deadlines.applyAsLong(claim);
    }

    /** A BNG that synchronizes can be asked, so its claim counts even after a release that was no proof. */
    public boolean keepsOthersOut(Claim claim) {
        return claim.isSynchronized() || isLive(claim);
    }

    /** True if the claim has ended less than a lease time ago, so that its session may not have reached its deadline. */
    public boolean mayPrecedeDeadline(Claim ended) {
        return nowMillis - ended.expiresAtMillis() < leaseMillis(ended);
    }

    public boolean isSettled(Claim claim) {
        if (isLive(claim)) {
            return false;
        }
        long lapsedMillis = nowMillis - deadlines.applyAsLong(claim);
        if (claim.state() == Claim.State.OFFERED || lapsedMillis >= silenceMillis) {
            return true;
        }
        return switch (claim.end()) {
            case UNLISTED -> lapsedMillis >= leaseMillis(claim);
            case NONE -> hasHadTimeToReclaim(claim, lapsedMillis, leaseMillis(claim));
            // The release may have hit a session whose deadline is still a lease time away. Without a lease time, no
            // renewal ever
            // shows that.
            case UNPROVEN_RELEASE ->
                claim.leaseMillis() > 0 && hasHadTimeToReclaim(claim, lapsedMillis, 2 * claim.leaseMillis());
            case GATEWAY_RELEASED, RELEASED, UNLISTED_ONCE -> false;
        };
    }

    private boolean hasHadTimeToReclaim(Claim claim, long lapsedMillis, long waitMillis) {
        return lapsedMillis >= waitMillis && hasCalledFor(claim, waitMillis / 2);
    }

    /**
     * True if the BNG has called without an outage for this long since the lapse. A renewal falls due within half a lease time.
     * After a release, only that renewal tells the BNG of the lapse, so its reclaim needs further time.
     */
    private boolean hasCalledFor(Claim claim, long millis) {
        BngRow bng = bngs.apply(Bng.ofApi(claim.gateway()));
        return bng != null
                && bng.heard().untilMillis() - Math.max(bng.heard().sinceMillis(), deadlines.applyAsLong(claim))
                        >= millis;
    }

    /** True if the BNG has called within half a lease time, which for an expiring lease is after its renewal fell due. */
    boolean isCalling(Claim claim) {
        BngRow bng = bngs.apply(Bng.ofApi(claim.gateway()));
        return bng != null && nowMillis - bng.reportedAtMillis() < leaseMillis(claim) / 2;
    }

    /** Returns how long a claim with a deadline keeps others out even in a full pool. Its BNG was told the deadline in whole seconds. */
    public long remainingLiveMillis(Claim claim) {
        return isLive(claim) && !claim.isSynchronized()
                ? Math.min(deadlines.applyAsLong(claim) - nowMillis, Math.max(claim.leaseMillis(), silenceMillis))
                        + 1_000
                : 0;
    }

    /** Returns the time after which an unsettled claim is judged again. */
    public long remainingSuspectMillis(Claim claim) {
        if (claim.isSynchronized()) {
            return Math.max(silenceMillis, leaseMillis(claim));
        } else if (isLive(claim)) {
            return remainingLiveMillis(claim) + leaseMillis(claim);
        }
        long limit = silenceMillis - (nowMillis - deadlines.applyAsLong(claim));
        return EndEvidence.ofClaim(claim, this).isProbable() ? Math.min(limit, leaseMillis(claim)) : limit;
    }

    private static long leaseMillis(Claim claim) {
        return claim.leaseMillis() == 0 ? DEFAULT_LEASE_MILLIS : claim.leaseMillis();
    }
}
