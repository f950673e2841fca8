package io.nexus.statemachine.allocator.lease;

import io.nexus.crdt.Token;
import io.nexus.statemachine.allocator.index.ClaimIndex;
import io.nexus.statemachine.allocator.index.RecentCommands;
import io.nexus.statemachine.allocator.session.ReleaseRule;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.LostWrites;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.Claim.State;
import io.nexus.statemachine.model.Claims;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.UnitRow;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One release of a BNG on the API. It chooses the {@link ReleaseRule} for each claim on an address, and changes nothing.
 *
 * @param generation the generation that the release states, or 0
 * @param token the token that the release quotes; null if it has none, or if that may come from a lost log
 * @param afterLoss what the release shows although its token may come from a lost log; null if the pool trusts its rows, and
 *     below feature level 5
 * @param sentMillis the time of the first attempt. It omits the time in the network, so it may be too late.
 * @param mayBeLost the release may be that of a session whose grant was lost
 * @param hasOffer the BNG has an offer of the address
 * @param mayMeanOtherPool the release names no address, so a pool group may have led it to another lease than its sender means;
 *     false below feature level 5
 * @param quotesOtherLease a pool group has led the release here, and its token is not that of the lease's latest change
 */
record BngRelease(
        String gateway,
        int generation,
        @Nullable Token token,
        @Nullable AfterLoss afterLoss,
        long sentMillis,
        LostWrites lost,
        boolean mayBeLost,
        boolean hasOffer,
        boolean mayMeanOtherPool,
        boolean quotesOtherLease) {
    /** The longest time for which a request can stay in the network. */
    private static final long DELAY_MILLIS_MAX = RecentCommands.RETENTION_MILLIS;

    /**
     * A token that may come from a lost log. It cannot prove that a release follows a grant, but it can show the opposite.
     *
     * @param isOfLostLog the present log has not reached the token's position, so it cannot have issued the token
     */
    record AfterLoss(@Nullable Token quoted, boolean isOfLostLog) {
        static AfterLoss of(BatchTransaction transaction) {
            Token quoted = transaction.call().token();
            return new AfterLoss(
                    quoted,
                    quoted != null
                            && (quoted.incarnation() != transaction.incarnation() || quoted.seq() > transaction.seq()));
        }

        boolean precedes(Claim.Grant grant, LostWrites lost) {
            return quoted != null && (grant.isAfter(quoted) || (isOfLostLog && lost.isGrantedSinceLoss(grant)));
        }
    }

    /** Describes the current command as a release of the address that has these claims. */
    static BngRelease of(BatchTransaction transaction, UnitState unit, Claims claims, String gateway, int generation) {
        LostWrites lost = unit.pool().lostWrites();
        long sentMillis = transaction.clockMillis() - transaction.call().ageMillis();
        // A BNG that synchronizes has no claim with a log position for a lost session, so its later tokens do no harm.
        boolean synchronizes = claims.has(claim -> claim.isAt(gateway) && claim.isSynchronized());
        boolean mayBeLost = lost.isAvoiding() && (!synchronizes || lost.precedesRepair(sentMillis - DELAY_MILLIS_MAX));
        Token token = mayBeLost ? null : transaction.call().token();
        boolean hasOffer = claims.has(claim -> claim.isAt(gateway) && claim.isHolders(State.OFFERED));
        AfterLoss afterLoss =
                lost.isAvoiding() && transaction.rules().ordersReleasesAfterLoss() ? AfterLoss.of(transaction) : null;
        boolean mayMeanOtherPool =
                transaction.rules().tiesTokensToGrants() && transaction.call().releasesAnyAddress();
        boolean quotesOtherLease = transaction.call().needsOwnToken()
                && !isOfLatestChange(transaction.call().token(), unit);
        return new BngRelease(
                gateway,
                generation,
                token,
                afterLoss,
                sentMillis,
                lost,
                mayBeLost,
                hasOffer,
                mayMeanOtherPool,
                quotesOtherLease);
    }

    /**
     * True if the token can come from the latest response about this lease. Each renewal rewrites the row, so the token of its
     * response is the row's position. The renewal of a permanent allocation writes nothing, so any later token may be its own.
     */
    private static boolean isOfLatestChange(@Nullable Token token, UnitState unit) {
        UnitRow row = Objects.requireNonNull(unit.currentRow());
        AllocationRow lease = row instanceof AllocationRow own
                ? own
                : Objects.requireNonNull(row.suspicion()).lease();
        return token != null
                && token.incarnation() == lease.incarnation()
                && (token.seq() == lease.seq() || (token.seq() > lease.seq() && lease.type() == AllocType.PERMANENT));
    }

    /** Judges the release of a lease on which the BNG has no claim. */
    ReleaseRule judgeUnclaimed(UnitState lease, Claims claims) {
        if (claims.isProvisioned() && !mayBeAllocatedWithoutId(lease)) {
            return ReleaseRule.PROVISIONED;
        }
        if (!lease.row().attachment().mayBeAt(gateway)) {
            return ReleaseRule.OTHER_BNG;
        }
        return lease.matchesGeneration(generation) ? ReleaseRule.UNCLAIMED_LEASE : ReleaseRule.OTHER_GENERATION;
    }

    /**
     * A BNG may allocate without its gateway id, and in a pool without a lease time that is permanent too. After lost writes, it is
     * more likely that the claim on billing's allocation is lost.
     */
    private boolean mayBeAllocatedWithoutId(UnitState lease) {
        AllocationRow row = lease.row();
        if (!row.claims().isNone() || ClaimIndex.mayBeProvisioned(row)) {
            return false;
        }
        return row.type() != AllocType.PERMANENT || (lease.pool().ttlSeconds() <= 0 && !lost.isUnverified(row));
    }

    ReleaseRule judge(Claim claim) {
        if (!claim.isAt(gateway)) {
            return ReleaseRule.OTHER_BNG;
        }
        Claim.Grant grant = claim.grant();
        // A BNG that synchronizes never renews, so its session may know only an earlier generation. The order of the
        // log then decides.
        boolean goesByOrder = claim.isSynchronized() && (token != null || !grant.hasLogPosition());
        if (!fitsGeneration(claim, goesByOrder)) {
            return ReleaseRule.OTHER_GENERATION;
        }
        boolean isIdentified = !goesByOrder && statesOwnGeneration() && !grant.isRepeat();
        boolean isGrantNewer = token == null ? grant.atMillis() > sentMillis : grant.isAfter(token);
        if (isGrantNewer && !isIdentified) {
            return ReleaseRule.SENT_BEFORE_GRANT;
        }
        return claim.isSynchronized() ? judgeAtSyncingBng(grant) : judgeAtRenewingBng(claim, isIdentified);
    }

    /**
     * A release whose token is of another segment may mean a lease in another pool of the group. A different generation still
     * shows that it does not mean this lease, but an equal one shows nothing.
     */
    private boolean statesOwnGeneration() {
        return generation != 0 && !(quotesOtherLease && token == null);
    }

    private boolean fitsGeneration(Claim claim, boolean acceptsEarlierOnes) {
        if (acceptsEarlierOnes) {
            return claim.mayKnow(generation) || claim.grant().generation() == 0;
        }
        return generation == 0 || generation == claim.grant().generation();
    }

    /** Such a BNG can be asked, so any doubt is enough. */
    private ReleaseRule judgeAtSyncingBng(Claim.Grant grant) {
        if (!grant.hasLogPosition()) {
            return ReleaseRule.NO_LOG_POSITION;
        }
        if (mayBeLost) {
            return ReleaseRule.TOKEN_MAY_BE_LOST;
        }
        if (grant.isRepeat()) {
            return ReleaseRule.REPEATED_GRANT;
        }
        if (hasOffer) {
            return ReleaseRule.OPEN_OFFER;
        }
        if (mayMeanOtherPool && token != null && !grant.isAt(token)) {
            return ReleaseRule.TOKEN_OF_OTHER_GRANT;
        }
        return token == null && !statesOwnGeneration() ? ReleaseRule.NAMES_NO_GRANT : ReleaseRule.PROVEN;
    }

    private ReleaseRule judgeAtRenewingBng(Claim claim, boolean isIdentified) {
        if (afterLoss != null) {
            // A restored pool repeats generations, so the generation identifies only a session that it has restored.
            if (afterLoss.precedes(claim.grant(), lost) && (!isIdentified || lost.isGrantedSinceLoss(claim.grant()))) {
                return ReleaseRule.TOKEN_PRECEDES_GRANT;
            }
            if (mayEndLostSession(claim)) {
                return ReleaseRule.MAY_END_LOST_SESSION;
            }
        }
        if (quotesOtherLease && claim.mayContinue()) {
            return ReleaseRule.TOKEN_OF_OTHER_LEASE;
        }
        if (lost.precedesRepair(sentMillis)) {
            return ReleaseRule.SENT_BEFORE_REPAIR;
        }
        if (token != null || sentMillis - claim.grant().atMillis() >= DELAY_MILLIS_MAX) {
            return ReleaseRule.PROVEN;
        }
        return claim.grant().isRepeat() || mayRepeatLostGrant(claim)
                ? ReleaseRule.SOON_AFTER_REPEAT
                : ReleaseRule.PROVEN;
    }

    /** True if the release may have been delayed in the network while the subscriber began the session of this claim. */
    private boolean mayEndLostSession(Claim claim) {
        if (claim.state() == State.OFFERED || claim.end() != Claim.End.NONE) {
            return false;
        }
        long earliestSentMillis = sentMillis - DELAY_MILLIS_MAX;
        return lost.precedesRepair(earliestSentMillis)
                || (earliestSentMillis < claim.grant().atMillis() && mayRepeatLostGrant(claim));
    }

    /** A restored pool repeats generations. A lost session releases within a lease time, and that release may come late. */
    private boolean mayRepeatLostGrant(Claim claim) {
        long grantedMillis = claim.grant().atMillis();
        return lost.isAvoiding()
                && !lost.precedesRepair(grantedMillis)
                && lost.precedesRepair(grantedMillis - claim.leaseMillis() - DELAY_MILLIS_MAX);
    }
}
