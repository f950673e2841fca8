package io.nexus.statemachine.allocator.sync;

import io.nexus.statemachine.allocator.recovery.RecoveryHandler;
import io.nexus.statemachine.allocator.session.ClaimLiveness;
import io.nexus.statemachine.allocator.session.LostMoveMatcher;
import io.nexus.statemachine.allocator.session.LostMoveMatcher.Match;
import io.nexus.statemachine.allocator.session.TableRule;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.LostWrites;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.command.Reclaim;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.Claim.State;
import io.nexus.statemachine.model.Claims;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.TableToken;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.HistoryRow;
import io.nexus.statemachine.rows.UnitRow;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One session of a table page, with what the segment knows about its address. It chooses the session's {@link TableRule}, and changes
 * nothing; {@link ListedSessionWriter} applies the rule. Lives for one session of one command.
 *
 * <p>A listed session displaces only claims with a lower generation, because a late request can make an earlier session the owner
 * again. An order to end a session does not apply to one with a higher generation, which the BNG has taken over as a standby. A
 * claim that a table has added, or has listed with another generation, counts as a repeated grant.
 */
final class ListedSession {
    final Reclaim listed;
    final UnitState target;

    /** The session's subscriber, in the row's spelling if the row is that subscriber's. */
    final Identity holder;

    /** The claims on the address, as a row of the session's subscriber would have them. */
    final Claims claims;

    /** The listing BNG's claim for this subscriber, unless that is only an offer. */
    final @Nullable Claim own;

    /** Lost writes have granted the address to this session, after all others that the row knows. */
    final boolean isLostGrant;

    private final BatchTransaction transaction;
    private final PoolState pool;
    private final LostWrites lost;
    private final TableToken token;
    private final String gateway;

    ListedSession(BatchTransaction transaction, Reclaim listed, UnitState target, TableToken token) {
        this.transaction = transaction;
        this.listed = listed;
        this.target = target;
        this.token = token;
        pool = target.pool();
        lost = pool.lostWrites();
        gateway = listed.inUse().attachment().gateway();
        Identity named = listed.inUse().holder();
        UnitRow row = target.currentRow();
        Identity stored = row == null ? named : row.holder();
        holder = stored.equals(named) || isSpellingOf(stored) ? stored : named;
        Claims ofRow = transaction.claims().ofAny(target);
        claims = holder.equals(stored) ? ofRow : ofRow.changing(claim -> true, claim -> claim.moved(stored, holder));
        own = claims.newest(this::isOwn);
        isLostGrant = isLostGrant();
    }

    /**
     * Returns the first rule that applies. If that is {@link TableRule#NEW_LEASE}, {@link #judgeNewLease} has the last word.
     *
     * @param isAnswer the page is no table, but answers the question whether the BNG uses certain addresses
     */
    TableRule judge(boolean isAnswer) {
        if (own == null && isAnswer) {
            return TableRule.ANSWER_WITHOUT_CLAIM;
        }
        if (own != null && token.precedes(own)) {
            return TableRule.GRANTED_AFTER_TOKEN;
        }
        Claim known = claimOfThisSession();
        if (known != null && (known.hasToEnd() || known.end() == Claim.End.RELEASED)) {
            return TableRule.HAS_TO_END;
        }
        ClaimLiveness liveness = transaction.claims().liveness(pool);
        Claim owner = claims.newest(claim -> claim.isHolders(State.ACTIVE) && liveness.isLive(claim));
        boolean hasLease = target.isAllocated() && target.row().holder().equals(holder);
        boolean isInUse = hasLease && !target.row().stage().isOffer() && (owner != null || isUsedAtOtherRadiusBng());
        boolean hasOpenClaim = known != null && known.end() == Claim.End.NONE;
        if (hasOpenClaim && isInUse && !target.row().attachment().gateway().isEmpty() && !takesBack(owner)) {
            return TableRule.AGREED;
        }
        if (isReleasedAfterToken(known)) {
            return TableRule.RELEASED_AFTER_TOKEN;
        }
        if (hasChangedAfterToken() && !lost.isUnverified(target.currentRow())) {
            return known != null && known.isSynchronized()
                    ? TableRule.CHANGED_WITH_CLAIM
                    : TableRule.CHANGED_AFTER_TOKEN;
        }
        Match radius = matchRadiusSession();
        if (radius == Match.OTHER_LINE) {
            return TableRule.OTHER_LINE_AFTER_LOSS;
        }
        if (isEarlierSession(isInUse, owner)) {
            return TableRule.EARLIER_SESSION;
        }
        if (hasLease) {
            return TableRule.TAKES_LEASE;
        }
        if (!RecoveryHandler.mayHaveHolder(pool.plan(), target.unit())) {
            return TableRule.EXCLUDED_ADDRESS;
        }
        if (isTaken()) {
            return radius == Match.SAME_LINE ? TableRule.SECOND_LINE_AFTER_LOSS : TableRule.CONFLICT;
        }
        return TableRule.NEW_LEASE;
    }

    /**
     * Decides whether the subscriber can have an address that nobody else uses.
     *
     * @param other the subscriber's lease or hold in this pool; the caller has ended it if it was {@linkplain #isOutdated outdated}
     */
    TableRule judgeNewLease(@Nullable UnitState other) {
        if (other != null && other.isAllocated()) {
            return TableRule.LEASE_ELSEWHERE;
        }
        if (!pool.hasCausalLengthLeft()) {
            return TableRule.UNAVAILABLE;
        }
        if (target.isReservedForAnother(holder, listed.inUse().mac())) {
            return transaction.rules().leasesReservedAddressesInUse()
                    ? TableRule.RESERVED_ADDRESS
                    : TableRule.UNAVAILABLE;
        }
        return TableRule.NEW_LEASE;
    }

    boolean isOwn(Claim claim) {
        return claim.isAt(gateway) && !claim.isHolders(State.OFFERED);
    }

    /** True for a restored lease that no renewal, report or table has shown since, so that lost writes may have ended it. */
    boolean isOutdated(UnitState lease) {
        return lost.isUnverified(lease.row()) && lease.row().usage().foreignUseUntilMillis() == 0;
    }

    private boolean isSpellingOf(Identity stored) {
        Identity named = listed.inUse().holder();
        return Ids.spellings(named.subscriber()).contains(stored.subscriber())
                && stored.equals(new Identity(stored.subscriber(), named.duid(), named.iaid()));
    }

    private boolean isLostGrant() {
        if (!lost.isAvoiding() || listed.generation() >= Claim.STATED_GENERATION_MAX) {
            return false;
        }
        if (claims.all().isEmpty()) {
            return lost.isUnverified(target.currentRow());
        }
        return !claims.has(claim -> claim.otherHolder() == null
                && claim.state() != State.OFFERED
                && (mayBeNewer(claim.grant()) || isLaterInLostWrites(claim)));
    }

    private boolean mayBeNewer(Claim.Grant grant) {
        return grant.generation() >= listed.generation() || lost.isGrantedSinceLoss(grant);
    }

    /**
     * A reclaim dates its claim by the session's last renewal, but leaves it the generation of the restored lease, which may be lower.
     * The date says nothing after two losses, because a stale session may have renewed or been listed between them.
     * A claim without a generation is always dated by a table, and its session precedes every grant.
     */
    private boolean isLaterInLostWrites(Claim claim) {
        long grantedMillis = claim.grant().atMillis();
        return transaction.rules().ordersListedSessionsByTime()
                && claim.grant().generation() != 0
                && lost.earlierLosses() == 0
                && listed.renewedAtSeconds() != 0
                && lost.precedesRepair(grantedMillis)
                && TimeUnit.MILLISECONDS.toSeconds(grantedMillis) > listed.renewedAtSeconds();
    }

    /**
     * Returns the BNG's claim if it is that of the listed session, and otherwise null. A standby may still have the claim of an earlier
     * session, whose state says nothing about the listed one.
     */
    private @Nullable Claim claimOfThisSession() {
        if (own == null || isLostGrant || listed.generation() > own.grant().generation()) {
            return null;
        }
        boolean hasEndedAsOrdered = own.isHolders(State.DISPLACED) && own.isUnlisted();
        return hasEndedAsOrdered ? null : own;
    }

    /** True if the BNG lists a session that its standby had taken over before the table was read, so that it has the session again. */
    private boolean takesBack(@Nullable Claim owner) {
        return transaction.rules().returnsLeasesFromStandby()
                && own != null
                && own.isHolders(State.HANDED_OVER)
                && owner != null
                && owner.mayKnow(listed.generation())
                && !hasChangedAfterToken();
    }

    /** A RADIUS session has no claim, so only the lease's sessions show it. */
    private boolean isUsedAtOtherRadiusBng() {
        if (own != null && own.isHolders(State.ACTIVE)) {
            return false;
        }
        return !target.row().attachment().gateway().equals(gateway)
                && transaction.guard().liveness(pool).isInUse(target.row());
    }

    /** True if the BNG has released the subscriber's lease since the token, and the claims do not show that this was another session. */
    private boolean isReleasedAfterToken(@Nullable Claim known) {
        Predicate<Claim> isOfSessionBeforeTakeover =
                claim -> claim.otherHolder() == null && claim.isSynchronized() && claim.mayKnow(listed.generation());
        if (own == null && claims.has(isOfSessionBeforeTakeover)) {
            return false;
        }
        if (own != null && (known == null || !known.isSynchronized())) {
            return false;
        }
        Predicate<HistoryRow> isByThisBng = entry -> entry.reason() != EndReason.GATEWAY_RELEASED
                && entry.attachment().mayBeAt(gateway);
        return transaction.history().isReleasedSince(pool, target.unit(), holder, token.atMillis() - 1, isByThisBng);
    }

    private boolean hasChangedAfterToken() {
        if (target.currentRow() instanceof AllocationRow lease) {
            return token.precedes(lease.incarnation(), lease.seq());
        }
        return target.currentRow() instanceof FormerRow former && token.precedes(former.incarnation(), former.seq());
    }

    /**
     * A standby lists a generation that the owner's session knows, whereas an earlier session lists another one.
     *
     * @param isInUse a session uses the subscriber's lease of this address
     * @param owner the claim of that session; null if it is a RADIUS session
     */
    private boolean isEarlierSession(boolean isInUse, @Nullable Claim owner) {
        if (isLostGrant) {
            return false;
        }
        if (isInUse) {
            return owner == null || !owner.mayKnow(listed.generation());
        }
        // The newer session's lease has ended without proof, so that session may still be up.
        Claims ofOtherSessions =
                claims.without(claim -> listed.generation() != 0 && claim.mayKnow(listed.generation()));
        return own != null && own.isHolders(State.CONTESTED) && ofOtherSessions.mayHaveNewestSession();
    }

    /** True if somebody else uses the address, or may. Nobody uses an offer. */
    boolean isTaken() {
        if (target.isAllocated()) {
            return !isOutdated(target) && !target.isOnlyOffered();
        }
        if (pool.widePrefixes().covers(target.unit())) {
            return true;
        }
        FormerRow former = target.former();
        if (former == null || !former.kind().isStrictQuarantine() || !lost.followsRepair(former.endedAtMillis())) {
            return false;
        }
        return former.isDecline() || !former.holder().equals(holder);
    }

    /** Compares the listed session with the RADIUS session that has been given the address since lost writes, if there is one. */
    private Match matchRadiusSession() {
        boolean wasSpared = own != null && own.isHolders(State.CONTESTED) && own.end() == Claim.End.NONE;
        boolean mayBeLost = lost.hasOccurred() && (lost.isAvoiding() || wasSpared);
        if (!mayBeLost || !target.isAllocated() || isOutdated(target)) {
            return Match.UNKNOWN;
        }
        LostMoveMatcher.Sessions sessions = lost.possibleMove(target.row(), listed.inUse());
        return transaction.rules().lostMoves().ofListed(sessions, wasSpared);
    }
}
